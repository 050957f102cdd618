#include "tools/host/report/capacity.hpp"

#include <algorithm>

#include "sim/check/cluster.hpp"
#include "sim/node/span_event.hpp"

namespace sim::cli {

namespace {

double in_seconds(Duration time) { return static_cast<double>(time.ns) / 1e9; }

}  // namespace

void Capacity::see(const World& world) {
  const Step& step = world.last();
  if (step.kind == EventKind::start) {
    if (index(step.node) >= lives_of_.size()) lives_of_.resize(world.size());
    lives_of_[index(step.node)].push_back(lives_.size());
    running_.push_back(lives_.size());
    lives_.push_back({.node = step.node, .incarnation = world.incarnation(step.node), .begin = world.now()});
  }
  for (const SpanEvent& event : check::Told<SpanEvent>(world.told())) {
    if (event.workers == 0 || index(step.node) >= lives_of_.size() || lives_of_[index(step.node)].empty()) continue;
    lives_[lives_of_[index(step.node)].back()].workers = event.workers;
    has_workers_ = true;
  }
  // The world knows when a node went down only until it starts again. The looks cost one node for each event, on average.
  const bool due = ++steps_since_look_ >= running_.size();
  if (step.kind == EventKind::fault || (has_workers_ && due)) look_for_ends(world);
}

void Capacity::look_for_ends(const World& world) {
  steps_since_look_ = 0;
  std::erase_if(running_, [&](std::size_t place) {
    Life& life = lives_[place];
    if (world.incarnation(life.node) == life.incarnation) return false;
    life.end = std::clamp(world.since(life.node), life.begin, world.now());
    return true;
  });
}

// The recorder ends the span of a crashed instance with that of its caller, which may wait much longer.
Duration Capacity::after_crash(const spans::Span& span, NodeId node) const {
  const Time started = span.begin + span.queued;
  for (const std::size_t place : lives_of_[index(node)]) {
    const std::optional<Time>& end = lives_[place].end;
    if (end && *end >= span.begin) return std::max(span.end - std::max(*end, started), Duration{});
  }
  return {};
}

void Capacity::finish(const World& world, const std::vector<spans::Trace>& last, const spans::Names& names) {
  if (!has_workers_) return;
  look_for_ends(world);
  const Directory& directory = world.directory();
  std::map<std::string_view, NodeId> nodes;
  for (const Life& life : lives_) {
    nodes.emplace(directory.node_names[index(life.node)], life.node);
    Service& service = services_[directory.systems[directory.system_of[index(life.node)]].name];
    const double seconds = in_seconds(life.end.value_or(world.now()) - life.begin);
    service.worker_seconds += seconds * life.workers;
    if (life.workers == 0) service.untold_seconds += seconds;
  }
  for (const spans::Trace& trace : last) {
    for (const spans::Span& span : trace) {
      const auto node = nodes.find(names[span.instance]);
      if (span.workers == 0 || node == nodes.end()) continue;
      services_[names[span.service]].after_crashes += in_seconds(after_crash(span, node->second));
    }
  }
}

double Capacity::percent_busy(const spans::ServiceRow& row) const {
  const auto found = services_.find(row.name);
  if (found == services_.end()) return 0;
  const Service& service = found->second;
  const double had = service.worker_seconds + service.untold_seconds * static_cast<double>(row.workers);
  const double busy = static_cast<double>(row.busy_us) / 1e6 - service.after_crashes;
  return had > 0 ? std::clamp(100 * busy / had, 0.0, 100.0) : 0;
}

}  // namespace sim::cli
