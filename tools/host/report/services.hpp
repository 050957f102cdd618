// Services in a report: their table, and the critical path of the slowest requests. For a run, and for imported traces.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/run.hpp"
#include "sim/spans/summary.hpp"
#include "tools/host/report/partitions.hpp"

namespace sim::cli {

inline constexpr std::string_view kServiceTable = "services.table";
inline constexpr std::string_view kCriticalPath = "services.critical-path";
/// The operations of clients that are open at the end. Reports show it with the clients' figures, and not among the measures.
inline constexpr std::string_view kInFlight = "clients.in-flight";

/// Runs to the end, like finish(), or until a DeferredSignal comes, and watches partitions. Returns those measures; the first two
/// only if a node tells spans.
std::vector<MeasureReport> finish_traced(Run& run, PartitionLog& partitions);

/// The rows as data, the most saturated first. Their `workers` are those of all instances. They were seen for `seconds`.
Value service_table(std::vector<spans::ServiceRow> rows, double seconds);
Value critical_path(const spans::SlowPath& path);

/// Whole lines with their label, an item for each service. The first item has the heading too.
std::vector<std::string> service_lines(const Value& table);
/// At most so many lines, with their label. Empty if no request has ended.
std::string critical_path_lines(const Value& path, std::size_t lines);
/// Whether it is one of the three measures above, which have their own places in a report.
bool has_own_place(const MeasureReport& measure);
/// The measure of that name, or nullptr.
const Value* measure_named(const Report& report, std::string_view name);

}  // namespace sim::cli
