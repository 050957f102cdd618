// Runs one seed of a test, and collects what the report and the files need.
#pragma once

#include <cstdint>

#include "tools/programs/maelstrom/command.hpp"
#include "tools/programs/maelstrom/results.hpp"

namespace sim::cli {

/// It prints the logs that the options ask for. With `may_stop`, it only finds MaelstromResults::later_start if there is one.
MaelstromResults run_maelstrom_seed(const Scenario& scenario, std::uint64_t seed, const MaelstromOptions& options, bool may_stop);

}  // namespace sim::cli
