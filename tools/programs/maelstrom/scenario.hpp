// The scenario that the flags of `simulate maelstrom test` mean.
#pragma once

#include <optional>
#include <string>

#include "sim/core/result.hpp"
#include "sim/core/time.hpp"
#include "sim/core/value.hpp"
#include "tools/programs/maelstrom/command.hpp"

namespace sim::cli {

/// `bin` is the path of the program. Requests and faults begin at `start`, by default when nodes that answer init at once have done
/// so. Error: `where` is a flag.
Result<Value> maelstrom_scenario(const MaelstromOptions& options, const std::string& bin, std::optional<Duration> start = {});

}  // namespace sim::cli
