// How a replica of the Dynamo store gets what it has missed: hints, and the comparison of Merkle trees.
#include <algorithm>
#include <limits>
#include <utility>

#include "protocols/eventual/dynamo/node.hpp"

namespace protocols::dynamo {

namespace {

constexpr std::uint32_t kPatience = 5;  // deliveries that a silent owner may miss
constexpr std::size_t kRowsInHandoff = 1000;
constexpr std::uint64_t kHash = 12;  // bytes of a hash and its place

std::uint64_t bytes_of(const std::vector<std::pair<std::uint32_t, SharedRow>>& rows) {
  std::uint64_t out = 0;
  for (const auto& [key, row] : rows) out += row->bytes();
  return out;
}

}  // namespace

// ---- silent hosts ---------------------------------------------------------------------------------------------------

// Only this host's own view (Dynamo, 4.8.2). Any message from the other one ends it.
void Node::mark_down(sim::Ctx& ctx, sim::NodeId host) {
  if (down.empty()) ctx.set_timer(Probe{}, config.probe_interval);
  down.try_emplace(host, ctx.steady_now());
}

void Node::on(sim::Ctx& ctx, const Probe&) {
  ctx.tell(Probes{});
  for (const auto& [host, since] : down) ctx.send_at_once(host, Ping{});
  sim::Duration interval = config.probe_interval;
  BUG(probes_too_often) interval = interval / 10;
  if (!down.empty()) ctx.set_timer(Probe{}, interval);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Ping&) {
  heard(from);
  ctx.send_at_once(from, Pong{});
}

void Node::on(sim::Ctx&, sim::NodeId from, const Pong&) {
  UNLESS_BUG(pong_ignored) heard(from);
}

// ---- hints ----------------------------------------------------------------------------------------------------------

// With strict quorums, the coordinator keeps the row, unless the replica has been away for too long.
bool Node::wants_hint(const sim::Ctx& ctx, sim::NodeId owner) const {
  const auto silent = down.find(owner);
  const bool too_long = silent != down.end() && ctx.steady_now() - silent->second > config.max_hint_window;
  return config.hinted_handoff_enabled && !too_long;
}

void Node::keep_hint(sim::Ctx& ctx, sim::NodeId owner, std::uint32_t key, const SharedRow& row) {
  bool wanted = wants_hint(ctx, owner);
  BUG(hints_for_ever) wanted = config.hinted_handoff_enabled;
  if (wanted) store(ctx, key, owner, row, false);
}

// All hosts together send at most `hinted_handoff_throttle` bytes a second to a returning replica.
void Node::on(sim::Ctx& ctx, const Deliver&) {
  delivering = !hints.empty();
  if (!delivering) return;
  ctx.set_timer(Deliver{}, 1_s / kDeliveries);
  const auto others = static_cast<std::int64_t>(std::max<std::size_t>(ctx.peers().size(), 2) - 1);
  const std::int64_t share = static_cast<std::int64_t>(config.hinted_handoff_throttle) / kDeliveries / others;
  credit = std::min(credit, share * (kDeliveries - 1)) + share;  // in this order, no credit overflows
  BUG(throttle_ignored) credit = std::numeric_limits<std::int64_t>::max();
  for (auto at = hints.begin(); at != hints.end();) {
    const sim::NodeId owner = at->first.owner;
    deliver_to(ctx, owner);
    at = hints.lower_bound(Hint{sim::NodeId{index(owner) + 1}, 0});
  }
}

void Node::deliver_to(sim::Ctx& ctx, sim::NodeId owner) {
  if (down.contains(owner)) return;
  Delivery& delivery = deliveries[owner];
  if (delivery.number > 0) {  // the last ones are still under way
    if (++delivery.looks < kPatience) return;
    mark_down(ctx, owner);
    delivery = {};
    return;
  }
  for (auto at = hints.lower_bound(Hint{owner, 0}); at != hints.end() && at->first.owner == owner && credit > 0;) {
    const auto& [hint, record] = *at;
    // A hint that is older than a tombstone can be would bring a deleted value back.
    const std::int64_t age = ctx.now().ns / 1000 - record.row->newest()->at;
    bool too_old = age * 1000 >= config.gc_grace.ns;
    BUG(late_hint) too_old = false;
    if (too_old) {
      commit(ctx, hint.key, owner, record, true);
      at = hints.erase(at);
      continue;
    }
    credit -= static_cast<std::int64_t>(record.row->bytes());
    delivery.rows.emplace_back(hint.key, record.row);
    if (delivery.rows.size() == kRowsInHandoff) break;
    ++at;
  }
  if (delivery.rows.empty()) return;
  delivery.number = ++last_number;
  Handoff handoff{delivery.number, delivery.rows};
  BUG(hint_new_time) {
    for (auto& [key, row] : handoff.rows) row.write().versions.front().at = ctx.now().ns / 1000;
  }
  ctx.send(owner, std::move(handoff));
  BUG(hint_sent_once) on(ctx, owner, HandedOff{delivery.number});
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Handoff& handoff) {
  heard(from);
  ctx.mark("hint-delivered");
  for (const auto& [key, row] : handoff.rows) store(ctx, key, std::nullopt, row, false);
  ctx.send(from, HandedOff{handoff.number});
}

// A hint that has changed meanwhile stays.
void Node::on(sim::Ctx& ctx, sim::NodeId from, const HandedOff& handed) {
  heard(from);
  const auto delivery = deliveries.find(from);
  if (delivery == deliveries.end()) return;
  if (delivery->second.number != handed.number) {
    UNLESS_BUG(old_delivery_counts) return;
  }
  for (const auto& [key, row] : delivery->second.rows) {
    const auto at = hints.find(Hint{from, key});
    if (at == hints.end() || at->second.row != row) continue;
    commit(ctx, key, from, at->second, true);
    ctx.tell(Hinted{from, key, row, true});
    hints.erase(at);
  }
  deliveries.erase(delivery);
}

// ---- Merkle trees ---------------------------------------------------------------------------------------------------

bool Node::shared_with(sim::NodeId other, std::uint32_t key) const {
  const auto hosts = replicas(key);
  return std::find(hosts.begin(), hosts.end(), other) != hosts.end();
}

// Expired tombstones do not count. Otherwise a host that has dropped them would get them again.
Tree Node::tree_with(sim::NodeId other, sim::Time now) const {
  Tree tree(config.merkle_depth);
  for (const auto& [key, record] : rows) {
    if (shared_with(other, key) && !expired(*record.row, now)) tree.add(position_of(key), *record.row);
  }
  tree.finish();
  return tree;
}

// One host after the other.
void Node::on(sim::Ctx& ctx, const Repair&) {
  sim::Duration interval = config.repair_interval;
  BUG(compares_too_often) interval = interval / 10;
  ctx.set_timer(Repair{}, interval);
  ctx.tell(Compares{});
  const auto peers = ctx.peers();
  for (std::size_t tried = 0; tried < peers.size(); ++tried) {
    partner = (partner + 1) % static_cast<std::uint32_t>(peers.size());
    BUG(same_partner) partner = static_cast<std::uint32_t>(tried);
    const sim::NodeId other = peers[partner];
    if (other == ctx.self() || down.contains(other)) continue;
    std::uint64_t everything = 0;
    for (const auto& [key, record] : rows) {
      if (shared_with(other, key)) everything += record.row->bytes();
    }
    if (everything == 0) continue;
    ctx.tell(Compared{kHash, everything});
    ctx.tell(ComparesWith{other});
    ctx.send(other, Compare{0, {{0, tree_with(other, ctx.now()).hash(0, 0)}}});
    return;
  }
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Compare& compare) {
  heard(from);
  const Tree own = tree_with(from, ctx.now());
  Compare below{compare.level + 1, {}};
  Rows out;
  for (const auto& [place, hash] : compare.hashes) {
    if (own.hash(compare.level, place) == hash) continue;
    if (compare.level == config.merkle_depth) {
      out.leaves.push_back(place);
      continue;
    }
    for (const std::uint32_t child : {2 * place, 2 * place + 1}) {
      below.hashes.emplace_back(child, own.hash(below.level, child));
      BUG(half_a_tree) std::erase_if(below.hashes, [](const auto& it) { return it.first == 1; });
    }
  }
  if (!below.hashes.empty()) {
    ctx.tell(Compared{kHash * below.hashes.size(), 0});
    ctx.send(from, std::move(below));
  }
  if (out.leaves.empty()) return;
  ctx.mark("trees-differ");
  ctx.tell(Differs{from, out.leaves});
  out.answer = true;
  for (const auto& [key, record] : rows) {
    const std::uint32_t leaf = Tree::leaf_of(position_of(key), config.merkle_depth);
    if (std::binary_search(out.leaves.begin(), out.leaves.end(), leaf) && shared_with(from, key) &&
        !expired(*record.row, ctx.now()))
      out.rows.emplace_back(key, record.row);
  }
  ctx.tell(Compared{bytes_of(out.rows), 0});
  ctx.send(from, std::move(out));
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Rows& got) {
  heard(from);
  std::map<std::uint32_t, SharedRow> theirs(got.rows.begin(), got.rows.end());
  for (const auto& [key, row] : got.rows) store(ctx, key, std::nullopt, row, true);
  if (!got.answer) return;
  Rows back;
  for (const auto& [key, record] : rows) {
    const std::uint32_t leaf = Tree::leaf_of(position_of(key), config.merkle_depth);
    if (!std::binary_search(got.leaves.begin(), got.leaves.end(), leaf) || !shared_with(from, key)) continue;
    const auto known = theirs.find(key);
    bool equal = known != theirs.end() && known->second == record.row;
    BUG(equal_sent_back) equal = false;
    if (equal || expired(*record.row, ctx.now())) continue;
    back.rows.emplace_back(key, record.row);
  }
  if (back.rows.empty()) return;
  ctx.tell(SentBack{from, back.rows});
  ctx.tell(Compared{bytes_of(back.rows), 0});
  ctx.send(from, std::move(back));
}

}  // namespace protocols::dynamo
