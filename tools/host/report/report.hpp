// A run's report, for people and for machines.
#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/run.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The member "format" of the JSON of `run`, `sweep` and `describe`.
inline constexpr std::uint64_t kReportFormat = 1;

/// A run's outcome as an exit code.
Exit exit_of(const Report& report);
/// The report on one screen, which it shares with `last_lines`.
std::string summary_text(const Scenario& scenario, const Report& report, double wall, const std::string& last_lines = {});
/// No claim holds of servers that this machine has not let start.
ClaimStatus as_reported(ClaimStatus status, const std::vector<verdicts::Remark>& remarks);
/// The report's caveats, with those that its measures name.
check::Caveats caveats_in(const Scenario& scenario, const Report& report);
/// Those that are known before any seed has run.
check::Caveats caveats_in(const Scenario& scenario);
/// The same, with the remarks of many seeds.
check::Caveats caveats_with_remarks(const Scenario& scenario, const std::vector<verdicts::Remark>& remarks);
/// What the line `verdict` adds if requests have failed that no promise bounds: "; 17.0% of requests failed".
std::string failed_share_text(const Unpromised& unpromised);
Value unpromised_json(const Unpromised& unpromised);
/// The full report, for `--verbose`.
std::string report_text(const Scenario& scenario, const Report& report, double wall);
/// The same for a command that judges more than the claims, and gives the verdict itself.
std::string report_without_verdict(const Scenario& scenario, const Report& report, double wall);
/// The report as one JSON object.
std::string report_json(const Scenario& scenario, const Report& report, double wall);
/// The report as JUnit XML, with a test for each claim. `command` repeats the run.
std::string report_junit(const Scenario& scenario, const Report& report, const std::string& command);

}  // namespace sim::cli
