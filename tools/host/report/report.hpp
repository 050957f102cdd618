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
/// The scenario's remarks, as a list.
std::string remarks_text(const Scenario& scenario);
/// The full report, for `--verbose`.
std::string report_text(const Scenario& scenario, const Report& report, double wall);
/// The report as one JSON object.
std::string report_json(const Scenario& scenario, const Report& report, double wall);

}  // namespace sim::cli
