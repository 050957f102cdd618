#include "sim/spans/summary.hpp"

#include <algorithm>
#include <tuple>

#include "sim/core/percentile.hpp"

namespace sim::spans {

void Summary::add(const Trace& trace) {
  std::vector<bool> served(trace.size());
  for (std::uint32_t i = 0; i < trace.size(); ++i) {
    const Span& span = trace[i];
    if (!is_request(trace, i)) continue;
    if (span.parent != kNoSpan) served[span.parent] = true;
    Service& service = services_[span.service];
    ++service.row.requests;
    service.row.errors += span.error ? 1 : 0;
    service.row.workers = span.workers;
    service.busy_ns += (span.took() - span.queued).ns;
    service.row.busy_us += static_cast<std::uint64_t>(service.busy_ns / 1000);
    service.busy_ns %= 1000;
    if (!span.open) service.took.push_back(span.took());
  }
  if (trace.front().open) return;
  const std::vector<Duration> own = critical_times(trace);
  const std::size_t first = steps_.size();
  for (std::uint32_t i = 0; i < trace.size(); ++i) {
    const Span& span = trace[i];
    if (own[i] == Duration{}) continue;
    // A call that no server has reported, such as one to a server that is down, is charged to the service that it waited for.
    const std::uint32_t service = span.calls() && span.peer != 0 ? span.peer : span.service;
    steps_.emplace_back(span.calls() && served[i] ? Operation(kNoSpan, 0) : Operation(service, span.name), own[i]);
  }
  paths_.push_back({trace.front().took(), first, steps_.size()});
}

std::vector<ServiceRow> Summary::rows(const Names& names) {
  std::vector<ServiceRow> out;
  for (auto& [name, service] : services_) {
    ServiceRow& row = out.emplace_back(service.row);
    row.name = names[name];
    std::sort(service.took.begin(), service.took.end());
    if (service.took.empty()) continue;
    row.p50 = percentile(service.took, Ratio::percent(50));
    row.p99 = percentile(service.took, Ratio::percent(99));
  }
  return out;
}

SlowPath Summary::slow_path(const Names& names) {
  SlowPath out;
  out.requests = (paths_.size() + 99) / 100;
  std::sort(paths_.begin(), paths_.end(),
            [](const Path& a, const Path& b) { return std::tie(b.took, a.first) < std::tie(a.took, b.first); });
  const auto count = static_cast<std::int64_t>(out.requests);
  std::map<Operation, Duration> means;
  for (std::size_t n = 0; n < out.requests; ++n) {
    out.took = out.took + paths_[n].took / count;
    for (std::size_t i = paths_[n].first; i < paths_[n].last; ++i) means[steps_[i].first].ns += steps_[i].second.ns / count;
  }
  for (const auto& [operation, time] : means)
    out.steps.push_back({operation.first == kNoSpan ? "network" : names[operation.first], names[operation.second], time});
  std::stable_sort(out.steps.begin(), out.steps.end(), [](const auto& a, const auto& b) { return a.time > b.time; });
  return out;
}

}  // namespace sim::spans
