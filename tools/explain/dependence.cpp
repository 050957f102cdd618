#include "tools/explain/dependence.hpp"

#include <utility>

namespace sim::cli {

void Dependence::see(const World& world) {
  constexpr std::size_t most = 2'000;  // to hash a state costs more than an event. Later events count as changes
  if (changed_.size() == most) return;
  const Step& step = world.last();
  bool changes = true;
  if (step.kind != EventKind::fault && world.up(step.node)) {
    Digest digest;
    world.node(step.node).hash(digest);
    digest.add(world.disk(step.node).written());
    digests_.resize(world.size());
    changes = std::exchange(digests_[index(step.node)], digest.value()) != digest.value();
  }
  changed_.push_back(changes);
}

std::vector<Bearing> Dependence::bearings(const Causality& causality, const std::vector<EventId>& events,
                                          const std::vector<NodeId>& nodes, EventId last) const {
  std::vector<Bearing> out(causality.size() + 1, Bearing::none);
  std::vector<bool> matters;  // by node: its state at the current event
  const auto add_node = [&](NodeId node) {
    if (matters.size() <= index(node)) matters.resize(index(node) + 1);
    matters[index(node)] = true;
  };
  for (const EventId event : events) {
    if (index(event) < out.size()) out[index(event)] = Bearing::needed;
  }
  for (std::uint64_t number = causality.size(); number > 0; --number) {
    if (number == index(last)) {
      for (const NodeId node : nodes) add_node(node);
    }
    const Causality::Entry& event = causality.at(EventId{number});
    if (event.kind == RecordKind::fault) continue;
    if (out[number] != Bearing::needed && index(event.node) < matters.size() && matters[index(event.node)])
      out[number] = changed(number) ? Bearing::needed : Bearing::idle;
    if (out[number] != Bearing::needed) continue;
    add_node(event.node);
    if (index(event.cause) == 0) continue;
    // A timer that only sets itself again is no reason for anything.
    const bool repeats = event.kind == RecordKind::timer && causality.at(event.cause).kind == RecordKind::timer;
    if (!repeats) out[index(event.cause)] = Bearing::needed;
  }
  return out;
}

}  // namespace sim::cli
