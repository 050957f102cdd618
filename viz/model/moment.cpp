#include "viz/model/moment.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "viz/model/sketches.hpp"

namespace viz {

namespace {

LogGrid::Cell cell_of(const Sketch::Log& copy, std::uint64_t index) {
  const auto stretch =
      std::partition_point(copy.stretches.begin(), copy.stretches.end(), [&](const auto& one) { return one.last < index; });
  LogGrid::Cell out{.committed = index <= copy.committed};
  if (stretch != copy.stretches.end() && stretch->first <= index) {
    out.kind = LogGrid::Cell::Kind::held;
    out.term = stretch->term;
  } else if (index <= copy.snapshot) {
    out.kind = LogGrid::Cell::Kind::compacted;
  }
  return out;
}

/// By type: the longest wait of the timers that fire near an event.
std::map<std::string, sim::Duration> longest_waits(const sim::Timeline& timeline, std::size_t event) {
  constexpr std::size_t kNear = 2000;  // events
  std::map<std::string, sim::Duration> out;
  for (std::size_t i = event - std::min(event, kNear); i < std::min(event + kNear, timeline.events.size()); ++i) {
    const sim::Timeline::Event& fired = timeline.events[i];
    if (fired.kind != sim::RecordKind::timer || fired.cause == 0) continue;
    sim::Duration& longest = out[timeline.text(fired.type)];
    longest = std::max(longest, fired.at - timeline.event(fired.cause).at);
  }
  return out;
}

sim::Time time_of_last_event(const sim::Timeline& timeline, std::uint32_t node, std::size_t until) {
  const std::vector<std::uint32_t>& own = timeline.by_node[node];
  const auto after = std::lower_bound(own.begin(), own.end(), until);
  return after == own.begin() ? sim::Time{} : timeline.events[*std::prev(after)].at;
}

}  // namespace

float Moment::Timer::share_left(sim::Time now) const {
  if (longest <= sim::Duration{}) return 0;
  return std::clamp(static_cast<float>((due - now).ns) / static_cast<float>(longest.ns), 0.0F, 1.0F);
}

std::vector<Moment::Timer> next_timers(const sim::Run& run, const sim::Timeline& timeline) {
  const sim::World& world = run.world();
  const auto event = static_cast<std::size_t>(world.counters().events);
  std::map<std::string, sim::Duration> longest = longest_waits(timeline, event);
  std::vector<Moment::Timer> out;
  for (std::uint32_t node = 0; node < world.size(); ++node) {
    if (world.gone(sim::NodeId{node}) || !world.up(sim::NodeId{node}) || timeline.nodes[node].has_packets) continue;
    Moment::Timer next{.node = node, .type = {}, .due = sim::Time::max()};
    world.for_each_timer(sim::NodeId{node}, [&](const sim::Payload& what, sim::Time due) {
      if (due < next.due) next = {.node = node, .type = std::string(what.name()), .due = due};
    });
    if (next.type.empty()) continue;
    // A timer that is always set again never fires. It was set at the node's last event or before.
    longest[next.type] = std::max(longest[next.type], next.due - time_of_last_event(timeline, node, event));
    out.push_back(std::move(next));
  }
  for (Moment::Timer& timer : out) timer.longest = longest[timer.type];
  return out;
}

LogGrid grid_of(std::span<const Sketch::Log> copies, std::size_t max_columns) {
  std::set<std::uint64_t> borders{0};  // a column begins after each, and ends with the next
  for (const Sketch::Log& copy : copies) {
    borders.insert({copy.snapshot, copy.committed});
    for (const Sketch::Log::Stretch& stretch : copy.stretches) borders.insert({stretch.first - 1, stretch.last});
  }
  for (std::uint64_t index = *borders.rbegin(); index > 0 && borders.size() <= max_columns; --index) borders.insert(index);
  while (borders.size() > max_columns + 1) borders.erase(borders.begin());

  LogGrid out;
  for (auto it = borders.begin(); std::next(it) != borders.end(); ++it) out.columns.push_back({*it + 1, *std::next(it)});
  for (const Sketch::Log& copy : copies) {
    std::vector<LogGrid::Cell>& row = out.rows.emplace_back();
    for (const LogGrid::Entries& column : out.columns) row.push_back(cell_of(copy, column.first));
  }
  return out;
}

void mark_cycles(std::vector<Moment::Wait>& waits) {
  std::multimap<std::uint32_t, std::uint32_t> waits_on;
  for (const Moment::Wait& wait : waits) waits_on.emplace(wait.node, wait.on);
  std::map<std::uint32_t, std::set<std::uint32_t>> reached_from;
  for (Moment::Wait& wait : waits) {
    std::set<std::uint32_t>& reached = reached_from[wait.on];
    // A node that was searched from before has reached itself, and is not searched from again.
    for (std::vector<std::uint32_t> open{wait.on}; !open.empty();) {
      const std::uint32_t node = open.back();
      open.pop_back();
      if (!reached.insert(node).second) continue;
      for (auto [it, end] = waits_on.equal_range(node); it != end; ++it) open.push_back(it->second);
    }
    wait.in_cycle = reached.contains(wait.node);
  }
}

Moment moment_of(const sim::Run& run) {
  Moment out;
  const auto& groups = run.world().directory().systems;
  for (std::size_t group = 0; group < groups.size(); ++group) {
    Sketch sketch = sketch_of(run, group, true);
    if (!sketch.logs.empty()) out.logs.push_back({groups[group].name, std::move(sketch.logs)});
    out.tallies.insert(out.tallies.end(), sketch.tallies.begin(), sketch.tallies.end());
    out.holdings.insert(out.holdings.end(), sketch.holdings.begin(), sketch.holdings.end());
    for (const Sketch::Wait& wait : sketch.waits) out.waits.push_back({.node = index(wait.node), .on = index(wait.on)});
  }
  mark_cycles(out.waits);
  return out;
}

Moment moment_of(const sim::Timeline& trace, std::uint32_t event) {
  Moment out;
  for (const sim::Timeline::RoleDetail& detail : trace.role_details) {
    if (detail.waits_for.empty() || detail.event > event) continue;
    const auto roles = trace.roles_of(detail.node);
    const auto next =
        std::partition_point(roles.begin(), roles.end(), [&](const auto& role) { return role.event <= detail.event; });
    if (next != roles.end() && next->event <= event) continue;
    for (const sim::NodeId other : detail.waits_for) out.waits.push_back({.node = detail.node, .on = index(other)});
  }
  mark_cycles(out.waits);
  return out;
}

}  // namespace viz
