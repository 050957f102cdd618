#include "protocols/compute/mpi/sketch.hpp"

#include <algorithm>
#include <span>

namespace protocols::mpi {

using sim::check::Sketch;

namespace {

void draw_waits(const sim::check::Cluster<Node>& cluster, sim::NodeId id, Sketch& out) {
  const Node& node = cluster.node(id);
  const std::span<const sim::NodeId> ranks = cluster.founders(id);
  std::vector<std::uint32_t> awaited = node.obstacle().ranks;
  std::sort(awaited.begin(), awaited.end());
  awaited.erase(std::unique(awaited.begin(), awaited.end()), awaited.end());
  for (const std::uint32_t rank : awaited) {
    // MPI_ANY_SOURCE waits for no rank in particular.
    const Node* peer = rank < ranks.size() ? cluster.other<Node>(ranks[rank]) : nullptr;
    if (peer == nullptr) continue;
    // With a packet in flight, it waits for the network. Otherwise each exchange of two ranks would look like a deadlock.
    if (node.has_packet_in_flight_to(*peer) || peer->has_packet_in_flight_to(node)) continue;
    out.waits.push_back({.node = id, .on = ranks[rank]});
  }
}

/// A wait for any rank has no arrow, so its text says it.
std::string wait_text(const Node& node) {
  const std::vector<std::uint32_t> awaited = node.obstacle().ranks;
  const bool for_any = std::find(awaited.begin(), awaited.end(), kAny) != awaited.end();
  return (for_any ? "for any rank in " : "") + node.blocking_call().text();
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  std::size_t waiting = 0;
  std::size_t computing = 0;
  for (const sim::NodeId id : cluster.members()) {
    const Node& node = cluster.node(id);
    if (!cluster.up(id) || node.state == State::finished || node.state == State::failed) continue;
    if (node.state != State::waiting && node.state != State::polling) {
      ++computing;
      continue;
    }
    ++waiting;
    out.roles.push_back({.node = id, .name = "waiting", .detail = wait_text(node)});
    draw_waits(cluster, id, out);
  }
  out.gauge("ranks", "computing", computing);
  out.gauge("ranks", "waiting", waiting);
}

}  // namespace protocols::mpi
