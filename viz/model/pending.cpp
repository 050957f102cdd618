#include "viz/model/pending.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "sim/engine/pattern.hpp"

namespace viz {

namespace {

std::string fields_text(const sim::World& world, const sim::Payload& what) {
  std::string out;
  what.json(out);
  sim::name_nodes(out, world.directory().node_names);
  return out;
}

/// Orders and counts as the faults `fire`, `deliver` and `drop` do, for which a process stands for all nodes within it.
void rank_pending(const sim::World& world, std::vector<PendingEvent>& events) {
  std::stable_sort(events.begin(), events.end(), [](const PendingEvent& a, const PendingEvent& b) {
    return std::tie(a.due, a.from, a.number) < std::tie(b.due, b.from, b.number);
  });
  const auto with_process = [&](std::uint32_t node) { return std::set{node, index(world.process_of(sim::NodeId{node}))}; };
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::string>, std::uint32_t> earlier;
  for (PendingEvent& event : events) {
    event.skip = earlier[{event.node, event.from, event.type}];
    for (const std::uint32_t to : with_process(event.node)) {
      for (const std::uint32_t from : with_process(event.from)) ++earlier[{to, from, event.type}];
    }
  }
}

}  // namespace

Pending pending_of(const sim::Run& run) {
  const sim::World& world = run.world();
  Pending out;
  for (std::uint32_t node = 0; node < world.size(); ++node) {
    const sim::NodeId id{node};
    if (world.gone(id)) continue;
    if (world.process_of(id) == id && !run.scenario().is_client(id)) out.processes.push_back({node, world.up(id)});
    world.for_each_timer(id, [&](const sim::Payload& what, sim::Time due) {
      out.timers.push_back(
          {.due = due, .node = node, .from = node, .type = std::string(what.name()), .fields = fields_text(world, what)});
    });
  }
  world.queue().for_each([&](sim::Time due, const sim::Event& event) {
    if (event.kind != sim::EventKind::message || event.detail.message.within) return;
    const sim::Payload& what = sim::unwrapped(event.what);
    out.messages.push_back({.due = due,
                            .node = index(event.to),
                            .from = index(event.from),
                            .number = event.detail.message.number,
                            .type = std::string(what.name()),
                            .fields = fields_text(world, what)});
  });
  rank_pending(world, out.timers);
  rank_pending(world, out.messages);
  for (std::uint32_t fault = 0; fault < world.faults(); ++fault) {
    if (sim::hits_links(world.fault(fault).kind) && !world.ailed_by(fault).empty()) out.links_disturbed = true;
  }
  return out;
}

}  // namespace viz
