// The results of the clients' steps in a report.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim::cli {

/// An entry for each step, the first with a label. Empty if the report has no such measure.
std::vector<std::string> step_lines(const Report& report);

}  // namespace sim::cli
