#include "viz/model/framing.hpp"

#include <algorithm>

namespace viz {

namespace {

/// In a span of more usual flights than this, an arrow is upright and covers its answer.
constexpr std::int64_t kMaxFlights = 80;
/// So many arrows have room for their labels.
constexpr std::size_t kReadableMessages = 36;

Range with_margins(const sim::Timeline& timeline, sim::Time begin, sim::Time end) {
  const Range all = whole(timeline, Scale::time);
  if (end <= begin) return all;
  const auto length = static_cast<double>((end - begin).ns);
  // Labels stand to the right of what they name.
  return {std::max(all.begin, static_cast<double>(begin.ns) - length * 0.03),
          std::min(all.end, static_cast<double>(end.ns) + length * 0.1)};
}

/// When the messages between nodes were sent, ascending.
std::vector<sim::Time> send_times(const sim::Timeline& timeline) {
  std::vector<sim::Time> out;
  for (const sim::Timeline::Message& message : timeline.messages) {
    if (message.from != message.to) out.push_back(message.sent);
  }
  return out;
}

}  // namespace

Framing frame_short_run(const sim::Timeline& timeline) {
  const std::vector<sim::Time> sent = send_times(timeline);
  if (sent.empty()) return {Scale::time, whole(timeline, Scale::time)};
  // Often nothing happens between the start of the nodes and their first timeout.
  sim::Time begin = sent.front();
  for (const sim::Timeline::Event& event : timeline.events) {
    if (event.at > sim::Time{} && event.kind != sim::RecordKind::sync) begin = std::min(begin, event.at);
  }
  sim::Time end = timeline.events.back().at;
  for (const sim::Timeline::Message& message : timeline.messages) end = std::max(end, message.ended);
  if ((end - begin).ns / kMaxFlights <= timeline.usual_flight.ns) return {Scale::time, with_margins(timeline, begin, end)};
  return {Scale::events, {0, whole(timeline, Scale::events).end}};
}

Framing frame_span(const sim::Timeline& timeline, sim::Time from, sim::Time until) {
  const auto framed = [](Scale scale, double begin, double end) {
    const double length = std::max(end - begin, 1.0);
    return Framing{scale, {begin - length * 0.02, begin + length * 1.14}};
  };
  const std::uint32_t first = timeline.last_until(from);
  const std::uint32_t last = timeline.last_until(until);
  const bool too_steep = (until - from).ns / kMaxFlights > timeline.usual_flight.ns;
  if (too_steep && last > first && last - first < kShortRun) return framed(Scale::events, first, last);
  return framed(Scale::time, static_cast<double>(from.ns), static_cast<double>(until.ns));
}

Range readable_span(const sim::Timeline& timeline, std::uint32_t event) {
  const std::vector<sim::Time> sent = send_times(timeline);
  if (sent.empty()) return whole(timeline, Scale::time);
  const auto fault =
      std::ranges::find_if(timeline.faults, [&](const sim::Timeline::Fault& one) { return one.begin > sent.front(); });
  sim::Time anchor = fault != timeline.faults.end() ? fault->begin : sent.front();
  if (event != 0) anchor = timeline.event(event).at;

  // The span grows by the nearest message, until it has too many or they become too steep.
  constexpr std::size_t kMinMessages = 8;
  auto right = std::lower_bound(sent.begin(), sent.end(), anchor);
  auto left = right;
  sim::Time begin = anchor;
  sim::Time end = anchor;
  for (std::size_t count = 0; count < std::min(kReadableMessages, sent.size()); ++count) {
    const bool leftwards = right == sent.end() || (left != sent.begin() && anchor - left[-1] < *right - anchor);
    const sim::Time next = leftwards ? left[-1] : *right;
    const sim::Duration length = std::max(end, next) - std::min(begin, next);
    if (count >= kMinMessages && length.ns / kMaxFlights > timeline.usual_flight.ns) break;
    begin = std::min(begin, next);
    end = std::max(end, next);
    if (leftwards) {
      --left;
    } else {
      ++right;
    }
  }
  return with_margins(timeline, begin, end + std::max(timeline.usual_flight, sim::Duration{1000}));
}

Range span_of(const sim::Timeline& timeline, const Subject& subject) {
  sim::Time begin = subject.begin;
  sim::Time settled = subject.begin;
  for (const Subject::Phase& phase : subject.phases) {
    if (subject.has(phase.event)) settled = timeline.event(phase.event).at;
  }
  // The last answers belong to the picture. A repetition long afterwards would squeeze all the rest.
  const sim::Time limit = settled + std::max((settled - begin) / 2, timeline.usual_flight * 10);
  sim::Time end = settled + timeline.usual_flight;
  for (const sim::Timeline::Message& message : timeline.messages) {
    if (message.ended > limit || !subject.has(message)) continue;
    begin = std::min(begin, message.sent);
    end = std::max(end, message.ended);
  }
  return with_margins(timeline, begin, end);
}

}  // namespace viz
