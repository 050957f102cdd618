// The coordinator runs on the oldest active node. It has no state of its own: it changes the journal's table by compare-and-swap,
// so two nodes that both take themselves for it do no harm.
#include <algorithm>

#include "protocols/compute/actors/node.hpp"

namespace protocols::actors {

std::vector<std::uint32_t> shards_to_move(const std::map<NodeId, std::vector<std::uint32_t>>& regions, std::size_t limit) {
  std::size_t all = 0;
  for (const auto& [node, shards] : regions) all += shards.size();
  if (all == 0) return {};
  const std::size_t optimum = (all + regions.size() - 1) / regions.size();
  std::vector<std::uint32_t> out;
  std::size_t missing = 0;
  for (const auto& [node, shards] : regions) {
    for (std::size_t i = 0; i + optimum < shards.size(); ++i) out.push_back(shards[i]);
    missing += std::max(optimum - 1, shards.size()) - shards.size();
  }
  if (out.empty()) {
    for (const auto& [node, shards] : regions) {
      if (shards.size() >= optimum && out.size() < missing) out.push_back(shards.front());
    }
  }
  out.resize(std::min(out.size(), limit));
  return out;
}

std::vector<std::uint32_t> Node::wanted() const {
  std::vector<std::uint32_t> out;
  for (const auto& [shard, letters] : region.buffers) {
    if (!region.table.homes.contains(shard)) out.push_back(shard);
  }
  return out;
}

void Node::coordinate(sim::Ctx& ctx) {
  const std::map<NodeId, std::uint64_t> epochs = membership.hosts(ctx.self());
  region.coordinator = !epochs.empty() && epochs.begin()->first == ctx.self();
  if (!region.coordinator || region.swapping) return;

  Table next{region.table.version + 1, region.table.homes};
  std::erase_if(next.homes, [&](const auto& entry) {
    const auto& [shard, home] = entry;
    const auto peer = membership.peers.find(home.node);
    const auto& released = peer == membership.peers.end() ? region.released : peer->second.beat.released;
    return (released.contains(shard) && released.at(shard) == home.since) || membership.gone(ctx, config, home);
  });
  std::map<NodeId, std::vector<std::uint32_t>> regions;
  for (const auto& [node, epoch] : epochs) regions[node];
  bool calm = true;  // no hand-off is on, and every home is reachable
  for (const auto& [shard, home] : next.homes) {
    calm = calm && home.leaving == 0 && epochs.contains(home.node);
    if (epochs.contains(home.node) && home.leaving == 0) regions[home.node].push_back(shard);
  }

  if (calm && config.rebalance_interval > Duration{} && ctx.steady_now() - region.rebalanced >= config.rebalance_interval) {
    region.rebalanced = ctx.steady_now();
    for (const std::uint32_t shard : shards_to_move(regions, config.rebalance_limit)) next.homes.at(shard).leaving = next.version;
  }

  std::vector<std::uint32_t> asked = wanted();
  for (const auto& [id, peer] : membership.peers) {
    if (peer.reachable) asked.insert(asked.end(), peer.beat.wanted.begin(), peer.beat.wanted.end());
  }
  for (const std::uint32_t shard : asked) {
    if (next.homes.contains(shard)) continue;
    const auto emptiest = std::min_element(regions.begin(), regions.end(),
                                           [](const auto& a, const auto& b) { return a.second.size() < b.second.size(); });
    emptiest->second.push_back(shard);
    next.homes[shard] = {.node = emptiest->first, .epoch = epochs.at(emptiest->first), .since = next.version};
  }
  if (next.homes == region.table.homes) return;
  region.swapping = true;
  to_journal(ctx, ctx.share(Swap{std::move(next)}));
}

}  // namespace protocols::actors
