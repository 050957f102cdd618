#include "tools/host/report/services.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>

#include "sim/scenario/client_requests.hpp"
#include "sim/scenario/step_results.hpp"
#include "sim/spans/recorder.hpp"
#include "tools/host/os/deferred_signal.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/capacity.hpp"
#include "tools/host/report/run_progress.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/table.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kServiceColumns = 24;

Value in_ms(Duration d) { return {static_cast<double>(d.ns) / 1e6}; }
double real_of(const Value& row, std::string_view key) { return *row.find(key)->real(); }
std::string time_of(const Value& row, std::string_view key) { return brief(Duration{std::llround(real_of(row, key) * 1e6)}); }
std::string name_of(const Value& row, std::string_view key) {
  return clipped(spans::printable(*row.find(key)->text()), kServiceColumns);
}

/// `percent_busy` is asked only for rows with workers.
Value table_of(std::vector<spans::ServiceRow> rows, double seconds,
               const std::function<double(const spans::ServiceRow&)>& percent_busy) {
  const auto saturation = [&](const spans::ServiceRow& row) { return row.workers == 0 ? 0 : percent_busy(row); };
  std::stable_sort(rows.begin(), rows.end(), [&](const auto& a, const auto& b) { return saturation(a) > saturation(b); });
  Value::List out;
  for (const spans::ServiceRow& row : rows) {
    const auto requests = static_cast<double>(row.requests);
    out.emplace_back(Value::Map{{"service", row.name},
                                {"requests", static_cast<std::int64_t>(row.requests)},
                                {"per-second", requests / seconds},
                                {"errors-percent", 100 * static_cast<double>(row.errors) / requests},
                                {"p50-ms", in_ms(row.p50)},
                                {"p99-ms", in_ms(row.p99)},
                                {"saturation-percent", row.workers == 0 ? Value() : Value(saturation(row))}});
  }
  return out;
}

}  // namespace

std::vector<MeasureReport> finish_traced(Run& run, PartitionLog& partitions) {
  RunProgress progress(RunProgress::Lines::without_terminal);
  const World& world = run.world();
  spans::Recorder recorder(true);
  spans::Summary summary;
  Capacity capacity;
  const auto sum_up = [&] {
    for (const spans::Trace& trace : recorder.done) summary.add(trace);
    recorder.done.clear();
  };
  while (run.step()) {
    partitions.see(run);
    capacity.see(world);
    if (!world.told().empty()) recorder.see(world, world.last().node);
    sum_up();
    progress.see(run);
    if (DeferredSignal::has_come()) run.interrupt(DeferredSignal::acknowledge() + " stopped the run at " + to_text(world.now()));
  }
  recorder.finish(world);
  capacity.finish(world, recorder.done, recorder.names);
  sum_up();
  std::vector<MeasureReport> out;
  if (std::vector<spans::ServiceRow> rows = summary.rows(recorder.names); !rows.empty()) {
    const double seconds = std::max(static_cast<double>(world.now().ns) / 1e9, 1e-9);
    out.push_back({std::string(kServiceTable), "rate, errors, latency and busy workers of each service",
                   table_of(std::move(rows), seconds, [&](const spans::ServiceRow& row) { return capacity.percent_busy(row); })});
    out.push_back({std::string(kCriticalPath), "where the slowest hundredth of the requests spent its time",
                   critical_path(summary.slow_path(recorder.names))});
  }
  out.push_back(
      {std::string(kInFlight), "operations that are open at the end", Value(static_cast<std::int64_t>(requests_in_flight(world)))});
  return out;
}

Value service_table(std::vector<spans::ServiceRow> rows, double seconds) {
  seconds = std::max(seconds, 1e-9);
  return table_of(std::move(rows), seconds, [&](const spans::ServiceRow& row) {
    return static_cast<double>(row.busy_us) / 1e4 / seconds / static_cast<double>(row.workers);
  });
}

Value critical_path(const spans::SlowPath& path) {
  Value::List steps;
  for (const spans::SlowPath::Step& step : path.steps)
    steps.emplace_back(Value::Map{{"service", step.service}, {"endpoint", step.endpoint}, {"ms", in_ms(step.time)}});
  return Value::Map{{"requests", static_cast<std::int64_t>(path.requests)}, {"ms", in_ms(path.took)}, {"steps", std::move(steps)}};
}

std::vector<std::string> service_lines(const Value& table) {
  if (table.list()->empty()) return {};
  using enum TableColumn::Kind;
  Table services{
      .columns = {{}, {"a second", number}, {"errors", number}, {"p50", number}, {"p99", number}, {"saturation", number}},
      .indent = kLabelColumns};
  for (const Value& row : *table.list()) {
    const std::string name = clipped(spans::printable(*row.find("service")->text()), kScreenColumns - kLabelColumns);
    const double* busy = row.find("saturation-percent")->real();
    services.rows.push_back(
        {{name, rate(real_of(row, "per-second")), fmt::format("{:.1f}%", real_of(row, "errors-percent")), time_of(row, "p50-ms"),
          time_of(row, "p99-ms"), busy == nullptr ? "-" : fmt::format("{:.0f}%", *busy)}});
  }
  // The report around it is never narrower than a screen, and counts one item for each service.
  std::vector<std::string> out = services.items(std::max(terminal_columns(), kScreenColumns));
  constexpr std::string_view label = "services";
  out.front().replace(0, label.size(), label);
  return out;
}

std::string critical_path_lines(const Value& path, std::size_t lines) {
  if (path.find("steps")->list()->empty()) return {};
  const double all = std::max(real_of(path, "ms"), 1e-9);
  std::string text;
  for (const Value& step : *path.find("steps")->list()) {
    const double share = 100 * real_of(step, "ms") / all;
    if (share < 0.5 && !text.empty()) break;
    const std::string endpoint = name_of(step, "endpoint");
    text += fmt::format("{} {}{} {:.0f}%", text.empty() ? "" : ",", name_of(step, "service"),
                        endpoint.empty() ? "" : " " + endpoint, share);
  }
  return "slowest 1% " + clipped_lines(fmt::format("{}, critical path:{}", time_of(path, "ms"), text), lines, kLabelColumns);
}

bool has_own_place(const MeasureReport& measure) {
  return measure.name == kServiceTable || measure.name == kCriticalPath || measure.name == kInFlight || measure.name == kStepsClaim;
}

const Value* measure_named(const Report& report, std::string_view name) {
  const auto at =
      std::find_if(report.measures.begin(), report.measures.end(), [&](const MeasureReport& m) { return m.name == name; });
  return at == report.measures.end() ? nullptr : &at->value;
}

}  // namespace sim::cli
