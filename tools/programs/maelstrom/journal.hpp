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

/// For programs of earlier releases: what all runs of this process have done outside of the seed's control. Report::remarks has
/// that of one run.
inline std::vector<std::string> remarks_on_programs() { return cli::remarks_of_programs(); }
/// Whether one has run in real time.
inline bool ran_in_real_time() { return cli::programs_ran_in_real_time(); }

}  // namespace sim::maelstrom
