#include "sim/engine/own_kernel.hpp"

#include <algorithm>

#include "sim/engine/stage.hpp"

namespace sim::own_kernel {

namespace {

/// All copies are equal, but a wipe may have taken any of them.
Bridge current_bridge(const Stage& stage) {
  for (std::uint32_t i = 0; i < stage.topology.size(); ++i) {
    const Payload saved = stage.topology[NodeId{i}].disk.saved(kPayloadType<Bridge>);
    if (saved) return *saved.as<Bridge>();
  }
  return {};
}

void put_port(Stage& stage, const Port& port) {
  Bridge bridge = current_bridge(stage);
  const auto place = std::ranges::lower_bound(bridge.ports, port.node, {}, &Port::node);
  if (place != bridge.ports.end() && place->node == port.node) {
    *place = port;
  } else {
    bridge.ports.insert(place, port);
  }
  const Payload shared = Payload::unhashed(*stage.pool, bridge);
  for (const Port& member : bridge.ports) {
    Disk& disk = stage.topology.change(member.node).disk;
    disk.save(Payload(shared));
    disk.sync(disk.written());  // it is no write of the node, so nothing waits for it
  }
}

template <class Change>
void change_port(Stage& stage, NodeId id, const Change& change) {
  const Payload saved = stage.topology[id].disk.saved(kPayloadType<Bridge>);
  if (!saved) return;
  Port port = *saved.as<Bridge>()->port_of(id);
  change(port);
  put_port(stage, port);
}

}  // namespace

const Port* Bridge::port_of(NodeId node) const {
  const auto found = std::ranges::find(ports, node, &Port::node);
  return found == ports.end() ? nullptr : &*found;
}

const Kernel* kernel_on(const Disk& disk) { return disk.saved(kPayloadType<Kernel>).as<Kernel>(); }

void hear(Stage& stage, NodeId from, const Payload& told) {
  if (const auto* direct = told.as<Direct>()) return stage.deliver_within(direct->to, from, direct->what, stage.last.event);
  if (const auto* port = told.as<Port>()) put_port(stage, *port);
}

void note_pause(Stage& stage, NodeId id, bool is_paused) {
  if (kernel_on(stage.topology[id].disk) == nullptr) return;
  stage.deliver_within(id, id, Payload::of(*stage.pool, Paused{is_paused}), stage.last.event);
}

void note_halt(Stage& stage, NodeId id) {
  change_port(stage, id, [](Port& port) { port.is_up = false; });
}

void note_move(Stage& stage, NodeId id) {
  change_port(stage, id, [](Port& port) { port.must_move = true; });
}

}  // namespace sim::own_kernel
