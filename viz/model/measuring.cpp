#include "viz/model/measuring.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/tree.hpp"
#include "sim/scenario/judge_promises.hpp"
#include "viz/model/request_charts.hpp"

namespace viz {

namespace {

constexpr std::int64_t kSamples = 100;

/// The points of the sum of some measures. Empty if one of them is no quantity.
std::vector<sim::Quantity> sum_of(const std::vector<sim::MeasureReport>& measures, const std::vector<std::string>& parts,
                                  const std::string& member, bool of_series) {
  std::vector<sim::Quantity> out;
  for (const sim::MeasureReport& measure : measures) {
    if (std::find(parts.begin(), parts.end(), measure.name) == parts.end()) continue;
    const sim::Value& value = sim::tree::at(measure.value, member);
    if ((value.list() != nullptr) != of_series) return {};
    const sim::Value::List series = of_series ? *value.list() : sim::Value::List{value};
    out.resize(std::max(out.size(), series.size()));
    for (std::size_t i = 0; i < series.size(); ++i) {
      const std::optional<sim::Quantity> point = sim::quantity_in(series[i]);
      if (!point) return {};
      out[i] = {point->unit, out[i].value + point->value};
    }
  }
  return out;
}

}  // namespace

Measuring::Measuring(const sim::Scenario& scenario, std::uint64_t seed, const sim::Decisions& decisions,
                     const sim::Timeline& timeline)
    : timeline_(&timeline), run_(scenario, seed, {.decisions = decisions, .measures = true}) {
  run_.forget_claims();
  for (const sim::Promise& promise : scenario.promises) {
    if (promise.about_requests()) continue;
    Chart chart{.name = promise.name, .lines = {{.name = promise.measure}}, .bound = bound_of(promise, timeline)};
    probes_.push_back({std::move(chart), promise.parts, promise.member});
  }
  for (const sim::SystemPlan& system : scenario.systems) {
    for (const sim::check::MeasureInfo& measure : system.protocol->measures) {
      const std::string name = scenario.claim_name(system, measure.name);
      probes_.push_back({{.name = name, .lines = {{.name = measure.doc}}}, {name}, {}});
    }
  }
}

bool Measuring::advance(std::uint64_t events) {
  for (std::uint64_t i = 0; i < events; ++i) {
    // A run that a violation has ended would go on here, because no claims are checked.
    const bool violation_ends_it = timeline_->end < run_.scenario().duration;
    if (violation_ends_it && run_.world().counters().events >= timeline_->events.size()) return false;
    if (!run_.step()) return false;
    const bool last = run_.world().counters().events == timeline_->events.size();
    if (run_.world().now() < next_sample_ && !last) continue;
    sample();
    next_sample_ = run_.world().now() + sim::Duration{timeline_->end.ns / kSamples + 1};
    // A sample can take as long as many events, and the caller must not wait for several.
    return true;
  }
  return true;
}

double Measuring::progress() const {
  return static_cast<double>(run_.world().counters().events) / static_cast<double>(timeline_->events.size() + 1);
}

void Measuring::sample() {
  const std::vector<sim::MeasureReport> measures = run_.measures();
  for (Probe& probe : probes_) {
    std::vector<sim::Quantity> sum = sum_of(measures, probe.parts, probe.member, false);
    if (probe.parts.empty()) sum = {{.value = static_cast<double>(run_.world().counters().sent)}};
    if (!sum.empty()) probe.chart.unit = sum[0].unit;
    probe.chart.lines[0].add(run_.world().now(), sum.empty() ? kGap : sum[0].value);
  }
}

std::vector<Chart> Measuring::charts() && {
  sample();
  const std::vector<sim::MeasureReport> measures = run_.measures();
  std::vector<Chart> out;
  for (Probe& probe : probes_) {
    Line& line = probe.chart.lines[0];
    const std::vector<sim::Quantity> series = sum_of(measures, probe.parts, probe.member, true);
    if (!series.empty()) line.points.clear();
    for (std::size_t i = 0; i < series.size(); ++i) {
      probe.chart.unit = series[i].unit;
      const std::int64_t step = timeline_->end.ns / static_cast<std::int64_t>(series.size());
      line.add(sim::Time{step * static_cast<std::int64_t>(i)}, series[i].value);
    }
    if (!line.points.empty() || probe.chart.bound) out.push_back(std::move(probe.chart));
  }
  return out;
}

}  // namespace viz
