// The journal of a program (guest/journal.hpp), under the name that the nodes of Maelstrom and of labs know.
#pragma once

#include <string>
#include <vector>

#include "tools/host/os/programs.hpp"
#include "tools/programs/guest/journal.hpp"

namespace sim::maelstrom {

struct Journal : guest::Journal {
  Journal() = default;
  Journal(guest::Command command, std::uint64_t seed, std::string name)
      : guest::Journal(std::move(command), seed, std::move(name)) {}
};

}  // namespace sim::maelstrom
