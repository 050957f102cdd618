// Risks: the findings that a workload may have although a run has not shown them. They decide whether a trial gets another seed.
#pragma once

#include <vector>

#include "tools/drill/causes.hpp"

namespace sim::drill {

/// Those against which its manifest has no safeguard, and which this trial shows with some seeds only.
std::vector<Rule> risks_by_luck(const Examination& exam, std::size_t workload);

}  // namespace sim::drill
