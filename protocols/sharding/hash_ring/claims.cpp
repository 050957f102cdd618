#include "protocols/sharding/hash_ring/claims.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "protocols/parts/kv/client.hpp"

namespace protocols::hash_ring {

namespace {

std::string number(std::uint64_t n) { return std::to_string(n); }

/// The square root, rounded down, and at least 1.
std::uint64_t root(std::uint64_t n) {
  std::uint64_t out = 1;
  while ((out + 1) * (out + 1) <= n) ++out;
  return out;
}

// The newest map that any host knows.
const Map& newest(const Cluster& cluster) {
  const Map* out = &cluster.node(cluster.members().front()).shelf.map;
  for (const sim::NodeId id : cluster.members()) {
    if (const Map& map = cluster.node(id).shelf.map; map.epoch > out->epoch) out = &map;
  }
  return *out;
}

}  // namespace

Violation OneOwner::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Served& served : cluster.told<Served>()) {
    if (served.slot >= slots_.size()) slots_.resize(served.slot + 1);
    Last& last = slots_[served.slot];
    const bool stale = last.served && (served.moves < last.moves || (served.moves == last.moves && last.host != changed));
    if (stale) {
      return cluster.name(changed) + " serves slot " + number(served.slot) + " as its owner after move " + number(served.moves) +
             ", but " + cluster.name(last.host) + " has served it as its owner after move " + number(last.moves);
    }
    last = {served.moves, changed, true};
  }
  return {};
}

Violation EverySlotHasOwner::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Map& map = cluster.node(changed).shelf.map;
  if (map.epoch <= checked_) return {};
  checked_ = map.epoch;
  const auto& owners = map.owners->by_slot;
  for (std::size_t slot = 0; slot < owners.size(); ++slot) {
    if (std::find(map.hosts.begin(), map.hosts.end(), owners[slot]) != map.hosts.end()) continue;
    return "in epoch " + number(map.epoch) + " no member owns slot " + number(slot);
  }
  return {};
}

Violation OneMap::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Map& map = cluster.node(changed).shelf.map;
  std::uint64_t& compared = compared_[changed];
  if (map.epoch == compared) return {};
  compared = map.epoch;
  if (map.epoch >= maps_.size()) maps_.resize(map.epoch + 1);
  Map& known = maps_[map.epoch];
  if (known.epoch == 0) known = map;
  if (known.hosts == map.hosts && known.owners->by_slot == map.owners->by_slot) return {};
  return cluster.name(changed) + " has another map of epoch " + number(map.epoch) + " than other hosts: with " +
         number(map.hosts.size()) + " members, and not " + number(known.hosts.size());
}

Violation FewMove::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Map& map = node.shelf.map;
  if (map.epoch <= last_.epoch) return {};
  const Map before = std::exchange(last_, map);
  if (before.epoch == 0 || node.config.method == balancing::Method::modulo) return {};
  const auto member = [](const Map& m, sim::NodeId id) { return std::find(m.hosts.begin(), m.hosts.end(), id) != m.hosts.end(); };
  std::size_t may_stay = 0;
  std::size_t moved = 0;
  for (std::size_t slot = 0; slot < map.owners->by_slot.size(); ++slot) {
    const sim::NodeId from = before.owners->by_slot[slot];
    const sim::NodeId to = map.owners->by_slot[slot];
    if (!member(before, to) || !member(map, from)) continue;
    ++may_stay;
    moved += from == to ? 0 : 1;
  }
  if (moved <= (node.config.method == balancing::Method::maglev ? may_stay / 10 + 1 : 0)) return {};
  return "in epoch " + number(map.epoch) + " " + number(moved) + " slots move between hosts that were members before and still are";
}

// Points that fall by chance give a host more or less than its share: the standard deviation is the share divided by the square
// root of the number of points. The slots fall on it by chance too. Six times both together is more than any host has by chance.
Violation EvenlySpread::operator()(const Cluster& cluster, sim::NodeId changed) {
  using balancing::Method;
  const Node& node = cluster.node(changed);
  const Map& map = node.shelf.map;
  if (map.epoch <= checked_) return {};
  checked_ = map.epoch;
  const auto& owners = map.owners->by_slot;
  const std::uint64_t mean = (owners.size() + map.hosts.size() - 1) / map.hosts.size();
  const Method method = node.config.method;
  const std::uint64_t points = method == Method::ring ? node.config.points : method == Method::ketama ? 160 : mean;
  const std::uint64_t most = mean + 6 * (mean / root(points) + root(mean)) + 1;
  for (const sim::NodeId host : map.hosts) {
    const auto has = static_cast<std::uint64_t>(std::count(owners.begin(), owners.end(), host));
    if (has > most)
      return "in epoch " + number(map.epoch) + " " + cluster.name(host) + " has " + number(has) + " of " + number(owners.size()) +
             " slots, though there are " + number(map.hosts.size()) + " members";
  }
  return {};
}

Violation everything_in_place(const Cluster& cluster, sim::NodeId) {
  const Map& map = newest(cluster);
  if (map.epoch == 0) return "no host has a map";
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) return cluster.name(id) + " is down";
    if (cluster.node(id).shelf.map.epoch < map.epoch) {
      return cluster.name(id) + " knows the map of epoch " + number(cluster.node(id).shelf.map.epoch) + ", but there is epoch " +
             number(map.epoch);
    }
  }
  const auto& owners = map.owners->by_slot;
  for (std::uint32_t slot = 0; slot < owners.size(); ++slot) {
    if (!cluster.node(owners[slot]).has(owners[slot], slot)) {
      return "slot " + number(slot) + " has not arrived at " + cluster.name(owners[slot]);
    }
  }
  return {};
}

Violation AnyHostHelps::operator()(const Cluster& cluster, sim::NodeId changed) {
  calm_.look(cluster);
  if (cluster.now() - looked_ < 50_ms) return {};
  looked_ = cluster.now();
  if (!calm_.everywhere(cluster) || everything_in_place(cluster, changed)) moved_ = looked_;
  for (const sim::NodeId id : cluster.members("clients")) {
    const auto* client = cluster.other<kv::Client>(id);
    if (client == nullptr) continue;
    std::vector<Session>& known = sessions_[id];
    known.resize(client->sessions.size());
    for (std::size_t slot = 0; slot < known.size(); ++slot) {
      const kv::ClientSession& now = client->sessions[slot];
      Session& session = known[slot];
      if (now.sequence != session.sequence) session = {now.sequence, false, session.repeated ? session.in_row : 0};
      const sim::Duration wait = client->workload.retry_after;
      const sim::Duration waited = cluster.steady_clock(id) - now.began;
      const bool well = waited < looked_ - moved_ && cluster.up(id) &&
                        std::all_of(cluster.members().begin(), cluster.members().end(),
                                    [&](sim::NodeId host) { return cluster.in_touch(id, host); });
      if (!well) session = {now.sequence, false, 0};
      if (!well || !now.busy || session.repeated || waited <= wait) continue;
      session.repeated = true;
      if (++session.in_row == kMany)
        return cluster.name(id) + " had to repeat its last " + std::to_string(kMany) +
               " requests, though every host works and has its slots";
    }
  }
  return {};
}

Violation members_as_set(const Cluster& cluster, sim::NodeId) {
  const std::size_t hosts = newest(cluster).hosts.size();
  std::size_t wanted = 0;
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    wanted = cluster.node(id).config.members_at(cluster.steady_clock(id), cluster.members().size());
    if (hosts == wanted) return {};
  }
  return "the ring has " + number(hosts) + " hosts, expected " + number(wanted);
}

Violation nothing_left_behind(const Cluster& cluster, sim::NodeId) {
  for (const sim::NodeId id : cluster.members()) {
    for (const auto& [slot, held] : cluster.node(id).shelf.slots) {
      if (held.place == Place::here || (held.data.tables->values.empty() && held.data.tables->sessions.empty())) continue;
      return cluster.name(id) + " has given slot " + number(slot) + " away, and still has its data";
    }
  }
  return {};
}

void Arrived::operator()(const Cluster& cluster, sim::NodeId) {
  for (const Took& took : cluster.told<Took>()) sum_ += figure_ == nullptr ? 1 : took.*figure_;
}

void Busiest::operator()(const Cluster& cluster, sim::NodeId changed) {
  for ([[maybe_unused]] const Served& served : cluster.told<Served>()) {
    const std::int64_t second = cluster.now().ns / 1'000'000'000;
    if (second != second_) close();
    second_ = second;
    members_ = cluster.node(changed).shelf.map.hosts.size();
    if (index(changed) >= served_.size()) served_.resize(index(changed) + 1);
    ++served_[index(changed)];
  }
}

void Busiest::close() {
  const std::uint64_t all = std::accumulate(served_.begin(), served_.end(), std::uint64_t{0});
  if (all > 0)
    percent_.push_back(static_cast<std::int64_t>(*std::max_element(served_.begin(), served_.end()) * members_ * 100 / all));
  served_.clear();
}

sim::Value Busiest::value() const {
  sim::Value::List out;
  for (const std::int64_t percent : percent_) out.emplace_back(percent);
  return sim::Value(std::move(out));
}

std::string spread(const Cluster& cluster) {
  const Map& map = newest(cluster);
  std::uint64_t most = 0;
  for (const sim::NodeId host : map.hosts) {
    most = std::max<std::uint64_t>(
        most, static_cast<std::uint64_t>(std::count(map.owners->by_slot.begin(), map.owners->by_slot.end(), host)));
  }
  const std::uint64_t all = map.owners->by_slot.size();
  if (all == 0) return "none";
  const std::uint64_t hundredths = most * map.hosts.size() * 100 / all;
  return number(hundredths / 100) + "." + number(hundredths % 100 / 10) + number(hundredths % 10);
}

}  // namespace protocols::hash_ring
