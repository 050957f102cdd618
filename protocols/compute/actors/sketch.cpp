#include "protocols/compute/actors/sketch.hpp"

#include <numeric>
#include <string>

namespace protocols::actors {

using sim::check::Sketch;

namespace {

/// The first slots only: a program may have a million actors, and those that supervise it begin first.
void draw_lives(const Node& node, const std::string& node_name, Sketch& out) {
  constexpr std::uint32_t kSlots = 8;
  for (std::uint32_t slot = 0; slot < kSlots && slot < node.cells.size(); ++slot) {
    const Cell& cell = node.cells[slot];
    if (!cell.behaviour || !cell.name) continue;
    const bool full = cell.capacity > 0 && cell.mailbox.size() >= cell.capacity;
    out.items.push_back({.name = node_name + "/" + node.name_of(slot),
                         .phase = full ? "mailbox full" : "alive",
                         .health = full ? Sketch::Health::bad : Sketch::Health::good,
                         .version = cell.restarts == 0 ? "" : "restart " + std::to_string(cell.restarts)});
  }
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  std::size_t in_mailboxes = 0;
  std::size_t alive = 0;
  std::uint64_t dead_letters = 0;
  std::uint64_t restarts = 0;
  for (const NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    const Node& node = cluster.node(id);
    for (const Cell& cell : node.cells) in_mailboxes += cell.mailbox.size();
    alive += node.cells.size() - node.vacant.size();
    dead_letters += std::accumulate(node.counts.dead.begin(), node.counts.dead.end(), std::uint64_t{0});
    restarts += node.counts.restarts;
    draw_lives(node, cluster.name(id), out);
  }
  out.gauge("messages", "in mailboxes", in_mailboxes);
  out.gauge("messages", "dead letters so far", dead_letters);
  out.gauge("actors", "alive", alive);
  out.gauge("actors", "restarts so far", restarts);
}

}  // namespace protocols::actors
