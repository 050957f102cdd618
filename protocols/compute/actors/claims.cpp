#include "protocols/compute/actors/claims.hpp"

#include <algorithm>
#include <numeric>

#include "sim/check/out_of_reach.hpp"

namespace protocols::actors {

namespace {

std::string describe(const Nodes& nodes, Ref ref) {
  if (ref.is_entity()) return "entity " + std::to_string(ref.uid);
  const Node* node = nodes.other<Node>(ref.node);
  const std::uint32_t slot = node == nullptr ? kNobody : node->find(ref);
  return slot == kNobody ? "an actor of " + nodes.name(ref.node) : node->name_of(slot);
}

}  // namespace

// The numbers alone decide nearly always, and this runs for every message.
bool PairOrder::Before::operator()(const std::pair<Ref, Ref>& a, const std::pair<Ref, Ref>& b) const {
  if (a.first.uid != b.first.uid) return a.first.uid < b.first.uid;
  if (a.first != b.first) return a.first < b.first;
  return a.second.uid != b.second.uid ? a.second.uid < b.second.uid : a.second < b.second;
}

std::uint64_t PairOrder::overtaken_by(const Take& take) {
  if (take.number == 0) {
    auto at = newest_.lower_bound({take.to, Ref{.slot = 0}});
    while (at != newest_.end() && at->first.first == take.to) at = newest_.erase(at);
    return 0;
  }
  std::uint64_t& newest = newest_[{take.to, take.from}];
  if (take.number <= newest) return newest;
  newest = take.number;
  return 0;
}

Violation PairOrder::operator()(const Nodes& nodes, NodeId) {
  for (const Takes& takes : nodes.told<Takes>()) {
    for (const Take& take : takes.all) {
      const std::uint64_t later = overtaken_by(take);
      if (later == 0) continue;
      return (describe(nodes, take.to) + " gets letter " + std::to_string(take.number) + " of ")
          .append(describe(nodes, take.from))
          .append(" after letter " + std::to_string(later));
    }
  }
  return {};
}

Violation OneLiveEntity::operator()(const Nodes& nodes, NodeId changed) {
  for (const Twin& twin : twins_) {
    if (twin.node != changed) continue;
    bool lives = nodes.up(changed) && nodes.node(changed).find(twin.actor) != kNobody;
    for (const Takes& takes : nodes.told<Takes>())
      lives = lives || std::any_of(takes.all.begin(), takes.all.end(), [&](const Take& it) { return it.to == twin.other.entity; });
    if (lives)
      return twin.other.name + " lives on " + nodes.name(changed) + ", and has also started on " + nodes.name(twin.other_node);
  }
  std::erase_if(twins_, [&](const Twin& twin) { return twin.node == changed; });
  for (const EntityStarted& started : nodes.told<EntityStarted>()) {
    for (const NodeId id : nodes.members()) {
      if (id == changed || !nodes.up(id)) continue;
      const Node& node = nodes.node(id);
      const auto found = node.region.entities.find(node.key_of(started.entity));
      if (found == node.region.entities.end() || !node.cells[found->second.slot].started) continue;
      twins_.push_back({id, {id, found->second.slot, node.cells[found->second.slot].uid}, started, changed});
    }
  }
  return {};
}

std::uint64_t waiting(const Node& node) {
  std::uint64_t out = 0;
  for (const Cell& cell : node.cells) out += cell.mailbox.size();
  for (const auto& [slot, extra] : node.extras) out += extra.stash.size();
  for (const auto& [shard, letters] : node.region.buffers) out += letters.size();
  for (const auto& [key, it] : node.region.entities) out += it.held.size();
  return out;
}

Violation Accounted::operator()(const Nodes& nodes, NodeId changed) {
  constexpr std::size_t kSmall = 64;
  const Node& node = nodes.node(changed);
  const Counts& counts = node.counts;
  const std::uint64_t in = counts.sent + counts.arrived;
  const std::uint64_t dead = std::accumulate(counts.dead.begin(), counts.dead.end(), std::uint64_t{0});
  Seen& seen = seen_.of(nodes, changed);
  const std::uint64_t fresh = in + counts.processed - seen.work;
  // The end of a program is looked at in any case.
  const bool due = fresh >= node.cells.size() || (fresh > 0 && (nodes.now() - seen.at >= 1_s || (node.result && !node.turning)));
  if (node.cells.size() > kSmall && !due) return {};
  seen = {in + counts.processed, nodes.now()};
  const std::uint64_t lying = waiting(node);
  if (in == counts.processed + dead + lying + counts.departed) return {};
  return nodes.name(changed) + " has had " + std::to_string(in) + " messages, but " + std::to_string(counts.processed) +
         " are processed, " + std::to_string(dead) + " dead, " + std::to_string(lying) + " waiting and " +
         std::to_string(counts.departed) + " sent to other nodes";
}

Violation WithinIntensity::operator()(const Nodes& nodes, NodeId changed) {
  for (const Restarted& it : nodes.told<Restarted>()) {
    const Time now = nodes.steady_clock(changed);
    std::vector<Time>& times = restarts_[{it.supervisor, it.life}];
    times.erase(times.begin(), std::lower_bound(times.begin(), times.end(), now - it.period));
    times.push_back(now);
    if (times.size() <= it.intensity) continue;
    return describe(nodes, it.supervisor) + " restarts " + std::to_string(times.size()) + " times within " + to_text(it.period) +
           ", and its intensity is " + std::to_string(it.intensity);
  }
  return {};
}

Violation exact_result(const Nodes& nodes, NodeId changed) {
  const Node& node = nodes.node(changed);
  if (!node.result || !node.expected || node.result == node.expected) return {};
  return nodes.name(changed) + " has the result " + std::to_string(*node.result) + ", and expects " +
         std::to_string(*node.expected);
}

Violation program_ends(const Nodes& nodes, NodeId) {
  for (const NodeId id : nodes.members()) {
    const Node& node = nodes.node(id);
    if (!nodes.up(id) || node.result || (!node.expected && node.births.empty() && !node.cells.empty())) continue;
    return nodes.name(id) + " has no result, and " + std::to_string(waiting(node)) + " messages wait there";
  }
  return {};
}

Violation shards_find_homes(const Nodes& nodes, NodeId) {
  for (const NodeId id : nodes.members()) {
    const Region& region = nodes.node(id).region;
    if (nodes.up(id) && !region.buffers.empty() && !sim::check::is_out_of_reach(nodes, id, nodes.members()))
      return nodes.name(id) + " still buffers messages for shard " + std::to_string(region.buffers.begin()->first);
  }
  return {};
}

}  // namespace protocols::actors
