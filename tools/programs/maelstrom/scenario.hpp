// The scenario that the flags of `simulate maelstrom test` mean.
#pragma once

#include <string>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "tools/programs/maelstrom/command.hpp"

namespace sim::cli {

/// `bin` is the path of the program. Error: `where` is a flag.
Result<Value> maelstrom_scenario(const MaelstromOptions& options, const std::string& bin);

}  // namespace sim::cli
