// What a sweep's report says of its baseline. Each part is empty if there is none.
#pragma once

#include <string>

#include "tools/host/report/junit.hpp"
#include "tools/sweep/sweep_report.hpp"

namespace sim::cli {

/// The known causes that have occurred, those that have not, and the file that was written.
std::string baseline_text(const SweepReport& report);
/// The member "baseline".
Value baseline_json(const SweepReport& report);
/// A skipped test for each known cause that has occurred, and properties for the rest.
void add_baseline_junit(const SweepReport& report, JunitSuite& suite);
check::Caveats baseline_caveats(const SweepReport& report);

/// Whether there are seeds, and each has ended at a known failure.
inline bool is_used_up(const explore::Tally& tally) { return tally.known() > 0 && tally.known() == tally.seeds(); }

}  // namespace sim::cli
