#include "viz/model/waterfall.hpp"

#include <algorithm>

namespace viz {

namespace {

Waterfall::Row row_of_span(const sim::spans::Span& span, const sim::spans::Names& names, sim::Time from, sim::Duration whole) {
  const auto share = [&](sim::Time at) {
    return static_cast<float>(static_cast<double>(std::min(at - from, whole).ns) / static_cast<double>(whole.ns));
  };
  Waterfall::Row row;
  row.label = span.calls() ? "call " + names[span.peer] : names[span.instance] + (span.name == 0 ? "" : " " + names[span.name]);
  row.label = sim::spans::printable(row.label);
  row.status = span.open ? "not ended" : names[span.status];
  row.event = span.first_event;
  row.took = span.took();
  row.begin = share(span.begin);
  row.started = share(span.begin + span.queued);
  row.end = share(span.end);
  row.call = span.calls();
  row.error = span.error;
  return row;
}

}  // namespace

Requests::Requests(std::vector<sim::spans::Trace> traces, sim::spans::Names names)
    : traces_(std::move(traces)), names_(std::move(names)) {
  sim::Duration longest{-1};
  for (std::uint32_t n = 0; n < traces_.size(); ++n) {
    for (const sim::spans::Span& span : traces_[n])
      by_event_.insert(by_event_.end(), {{span.first_event, n}, {span.last_event, n}});
    const sim::spans::Span& root = traces_[n].front();
    if (root.open || root.took() <= longest) continue;
    longest = root.took();
    slowest_ = root.first_event;
  }
  std::sort(by_event_.begin(), by_event_.end());
}

std::optional<Waterfall> Requests::at(std::uint32_t event) const {
  // An event may end one request and begin the next. The newer one is shown, so that each request is found by its first event.
  const auto after = std::upper_bound(by_event_.begin(), by_event_.end(), std::pair(event, sim::spans::kNoSpan));
  if (after == by_event_.begin() || std::prev(after)->first != event) return std::nullopt;
  const sim::spans::Trace& trace = traces_[std::prev(after)->second];
  std::vector<sim::Duration> critical = sim::spans::critical_times(trace);
  std::vector<std::vector<std::uint32_t>> children(trace.size());  // the last first
  sim::Time until = trace.front().end;
  for (auto i = static_cast<std::uint32_t>(trace.size() - 1); i > 0; --i) {
    children[trace[i].parent].push_back(i);
    critical[trace[i].parent].ns += critical[i].ns;
    until = std::max(until, trace[i].end);
  }
  until = std::min(until, trace.front().end + trace.front().took() / 2);  // work that nobody waits for must not squeeze the rest
  Waterfall out{.took = trace.front().took(), .rows = {}, .shown = std::max(until - trace.front().begin, sim::Duration{1})};
  for (std::vector<std::pair<std::uint32_t, std::uint32_t>> open{{0, 0}}; !open.empty();) {
    const auto [i, depth] = open.back();
    open.pop_back();
    Waterfall::Row row = row_of_span(trace[i], names_, trace.front().begin, out.shown);
    row.depth = depth;
    row.critical = critical[i] > sim::Duration{};
    row.focused = trace[i].first_event == event || trace[i].last_event == event;
    out.rows.push_back(std::move(row));
    for (const std::uint32_t child : children[i]) open.emplace_back(child, depth + 1);
  }
  return out;
}

}  // namespace viz
