// What the short and the full report of a run share. Internal to tools/host/report.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/run.hpp"

namespace sim::cli {

/// An entry of a report's list of faults.
struct ListedFault {
  Time at{};
  std::string text;
  std::string reason;  ///< why it was left out; empty: it happened
};
/// The faults that happened and those that were left out, by time.
std::vector<ListedFault> listed_faults(const Scenario& scenario, const Report& report);

/// Whole lines, each with its label.
std::string system_line(const Scenario& scenario, const SystemPlan& system);
/// "4 kv clients of store".
std::string clients_text(const ClientPlan& group);
std::string clients_line(const ClientPlan& group);
std::string network_lines(const Scenario& scenario);
std::string operations_line(const Scenario& scenario, const Report& report);
std::string latency_line(const ClientReport& clients);
std::string claim_line(const Scenario& scenario, const ClaimReport& claim);
/// The lines `run` and `verdict`.
std::string closing_lines(const Scenario& scenario, const Report& report, double wall);

/// Whether it is a measure that reports list as not checked.
bool is_remarks(const MeasureReport& measure);

/// A measure's value. If it has several lines, it begins with a line break.
std::string measure_text(const Value& value);

}  // namespace sim::cli
