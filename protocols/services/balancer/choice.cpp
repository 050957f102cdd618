// The choice of a host: first a priority, then a locality, then the policy.
#include <algorithm>
#include <limits>

#include "protocols/parts/balancing/bounded.hpp"
#include "protocols/services/balancer/pool.hpp"

namespace protocols::balancer {

namespace {

constexpr std::int64_t kWhole = 1000;  // weights that change are in thousandths
constexpr std::uint64_t kLargestRing = 8U << 20U;
constexpr std::uint32_t kMaxRehashes = 100;

bool among(std::span<const std::uint32_t> places, std::uint32_t place) {
  return std::find(places.begin(), places.end(), place) != places.end();
}

/// Envoy's reselection `n` on a ring: `n` points further, which may be of the same host. Its ring has only the candidates' points.
std::uint32_t later_point(const balancing::Ring& ring, std::uint64_t hash, std::span<const std::uint32_t> candidates,
                          std::uint32_t n) {
  const std::vector<balancing::Point>& points = ring.points;
  const auto before = [&](const balancing::Point& point) { return point.position < hash; };
  const auto first = static_cast<std::size_t>(std::partition_point(points.begin(), points.end(), before) - points.begin());
  for (std::size_t step = 0; step < points.size(); ++step) {
    const std::uint32_t host = points[(first + step) % points.size()].host;
    if (!among(candidates, host)) continue;
    if (n == 0) return host;
    --n;
  }
  return candidates.front();
}

/// Envoy's reselection `n` in Maglev's table: with most bits of the hash flipped.
std::uint32_t rehashed(const balancing::Maglev& table, std::uint64_t hash, std::uint32_t n) {
  return table.owner(hash ^ (~std::uint64_t{0} - n + 1));
}

/// nginx's smooth weighted round robin: each gains its weight, and the richest pays for all.
template <class WeightOf>
std::uint32_t smoothly(std::vector<Host>& hosts, std::span<const std::uint32_t> candidates, std::int64_t Host::*purse,
                       WeightOf weight_of) {
  std::uint32_t best = candidates.front();
  std::int64_t total = 0;
  for (const std::uint32_t place : candidates) {
    const std::int64_t weight = weight_of(place);
    total += weight;
    hosts[place].*purse += weight;
    if (hosts[place].*purse > hosts[best].*purse) best = place;
  }
  hosts[best].*purse -= total;
  return best;
}

template <class WeightOf>
std::uint32_t by_chance(sim::Ctx& ctx, std::span<const std::uint32_t> candidates, WeightOf weight_of) {
  std::int64_t total = 0;
  for (const std::uint32_t place : candidates) total += weight_of(place);
  auto rest = static_cast<std::int64_t>(ctx.choose("host", static_cast<std::uint64_t>(total)));
  return *std::find_if(candidates.begin(), candidates.end(), [&](std::uint32_t place) { return (rest -= weight_of(place)) < 0; });
}

}  // namespace

Choice Pool::choose(sim::Ctx& ctx, const Wish& wish) {
  if (config.policy == Policy::original) {
    const auto at = places.find(wish.addressed);
    if (at == places.end() || hosts[at->second].standing != Standing::available) return {};
    return full(at->second) ? Choice{.busy = true} : Choice{.host = at->second};
  }
  if (const auto session = sessions.find(wish.caller); session != sessions.end() && !among(wish.tried, session->second)) {
    bool stays = hosts[session->second].standing == Standing::available;
    BUG(sticky_outlives_host) stays = true;
    if (stays) return full(session->second) ? Choice{.busy = true} : Choice{.host = session->second};
  }
  const Choice choice = wish.tried.empty() ? choose_once(ctx, wish) : choose_again(ctx, wish);
  if (config.sticky && choice.host) sessions[wish.caller] = *choice.host;
  return choice;
}

// For a retry. nginx chooses among the hosts that are left. Envoy and HAProxy choose as for a new request, so a retry uses up a
// turn of the rotation. They choose again if they get a host to avoid: for HAProxy the last one, and for Envoy none unless
// previous_hosts is set. When Envoy's reselections are used up, it takes what it gets.
Choice Pool::choose_again(sim::Ctx& ctx, const Wish& wish) {
  if (config.tries_each_once() || (config.previous_hosts && config.host_selection_retries == 0)) return choose_once(ctx, wish);
  const bool avoids_last = config.preset == Preset::haproxy && !config.previous_hosts;
  const Places avoided = config.previous_hosts ? wish.tried : wish.tried.last(avoids_last ? 1 : 0);
  Wish fresh = wish;
  fresh.tried = {};
  for (;; ++fresh.reselection) {
    const Choice choice = choose_once(ctx, fresh);
    if (!choice.host || !among(avoided, *choice.host)) return choice;
    if (!avoids_last && fresh.reselection == config.host_selection_retries) return choice;
    ctx.tell(Deed{.did = Did::skipped, .router = router, .host = *choice.host, .plain = choice.plain});
    if (avoids_last && fresh.reselection == 1) break;  // it has a great weight, or is the only one
  }
  fresh.tried = avoided;
  return choose_once(ctx, fresh);
}

Choice Pool::choose_once(sim::Ctx& ctx, const Wish& wish) {
  Group* group = choose_group(ctx, wish);
  if (group == nullptr) return {};
  const auto is_full = [&](std::uint32_t place) { return full(place); };
  const bool free = wish.tried.empty() && std::none_of(group->usable.begin(), group->usable.end(), is_full);
  return free ? choose_in(ctx, *group, group->usable, wish) : choose_elsewhere(ctx, *group, wish);
}

// Localities take turns by earliest deadline, as in Envoy. Nullptr: no host is usable.
Group* Pool::choose_group(sim::Ctx& ctx, const Wish& wish) {
  std::uint64_t draw = 0;
  if (levels.size() > 1) draw = config.hashes() ? wish.hash % 100 : ctx.choose("priority", 100);
  for (auto& [priority, level] : levels) {
    if (draw >= level.share.load) {
      draw -= level.share.load;
      continue;
    }
    Group* best = nullptr;
    for (auto& [name, group] : level.groups) {
      if (group.weight == 0 || group.usable.empty()) continue;
      if (best == nullptr || (group.picks + 1) * best->weight < (best->picks + 1) * group.weight) best = &group;
    }
    if (best != nullptr) ++best->picks;
    return best;
  }
  return nullptr;
}

// Some hosts are full, or were tried. The rest of the group comes first, then the other groups by priority, then those again that
// were tried. Only nginx turns to a priority that has no share of the load.
Choice Pool::choose_elsewhere(sim::Ctx& ctx, Group& first, const Wish& wish) {
  std::vector<Group*> order{&first};
  for (auto& [priority, level] : levels) {
    if (level.share.load == 0 && !config.tries_each_once()) continue;
    for (auto& [name, group] : level.groups) order.push_back(&group);
  }
  bool busy = false;
  for (const bool again : {false, true}) {
    if (again && config.tries_each_once()) break;
    for (Group* group : order) {
      std::vector<std::uint32_t> candidates = group->usable;
      if (!again) std::erase_if(candidates, [&](std::uint32_t place) { return among(wish.tried, place); });
      busy = std::erase_if(candidates, [&](std::uint32_t place) { return full(place); }) > 0 || busy;
      if (!candidates.empty()) return choose_in(ctx, *group, candidates, wish);
    }
  }
  return {.busy = busy};
}

Choice Pool::choose_in(sim::Ctx& ctx, Group& group, Places candidates, const Wish& wish) {
  const Time now = ctx.steady_now();
  const auto weight = [&](std::uint32_t place) { return weight_of(place, now); };
  const auto whole = [&](std::uint32_t place) { return weight(place) == hosts[place].server.weight * kWhole; };
  const bool plain = candidates.data() == group.usable.data() && std::all_of(candidates.begin(), candidates.end(), whole);
  std::optional<std::uint32_t> host;
  if (config.hashes()) {
    host = by_hash(ctx, group, candidates, wish);
  } else if (config.policy == Policy::random) {
    host = by_chance(ctx, candidates, weight);
  } else if (config.policy == Policy::round_robin || config.policy == Policy::smooth_weighted) {
    // nginx has one rotation for everything, and never begins it anew.
    const bool as_nginx = config.preset == Preset::nginx && config.policy == Policy::smooth_weighted;
    host = plain && !as_nginx ? in_turn(candidates) : smoothly(hosts, candidates, &Host::credit, weight);
  } else if (config.policy == Policy::least_request && config.choices == 0 && config.preset != Preset::envoy) {
    host = least_connections(candidates, now);
  } else if (const std::int64_t one = weight(candidates.front());
             config.policy == Policy::peak_ewma ||
             std::all_of(candidates.begin(), candidates.end(), [&](std::uint32_t place) { return weight(place) == one; })) {
    host = least_loaded(ctx, candidates);
  } else {  // Envoy's least request with unequal weights
    host = smoothly(hosts, candidates, &Host::credit,
                    [&](std::uint32_t place) { return weight(place) * kWhole / (hosts[place].active + 1); });
  }
  for (const std::uint32_t place : candidates) hosts[place].penalty -= std::min(hosts[place].penalty, 1U);
  return {.host = host, .plain = plain && !(config.hashes() && wish.reselection > 0)};
}

std::int64_t Pool::weight_of(std::uint32_t place, Time now) const {
  const Host& host = hosts[place];
  const std::uint64_t weight = std::uint64_t{host.server.weight - host.penalty} * kWhole;
  const Ratio part = host.warming_since ? warmth(now - *host.warming_since, config.slow_start, config.aggression) : Ratio::one();
  return std::max<std::int64_t>(1, static_cast<std::int64_t>(weight * part.billionths / Ratio::kOne));
}

// Envoy's round robin takes the earliest deadline: a host's next pick is due at (picks + 1) / weight.
std::uint32_t Pool::in_turn(Places candidates) {
  const auto weight = [&](std::uint32_t place) { return std::int64_t{hosts[place].server.weight}; };
  if (config.policy == Policy::smooth_weighted) return smoothly(hosts, candidates, &Host::turn, weight);
  const std::uint32_t best = *std::min_element(candidates.begin(), candidates.end(), [&](std::uint32_t a, std::uint32_t b) {
    return (hosts[a].turn + 1) * weight(b) < (hosts[b].turn + 1) * weight(a);
  });
  ++hosts[best].turn;
  return best;
}

// The draws are with replacement, and the first stays on a tie. A full scan begins at a random host, so that ties are spread.
std::uint32_t Pool::least_loaded(sim::Ctx& ctx, Places candidates) const {
  const Time now = ctx.steady_now();
  const auto load = [&](std::uint32_t place) -> std::int64_t {
    const Host& host = hosts[place];
    if (config.policy == Policy::least_request) return host.active;
    // Finagle: a host that has requests and has never answered is worse than any other.
    if (host.cost == Duration{} && host.active > 0) return std::numeric_limits<std::int64_t>::max() / 2 + host.active;
    const Duration cost = std::min(peak_ewma(host.cost, {}, now - host.measured, config.ewma_decay), 3600_s);
    return cost.ns * kWhole / weight_of(place, now) * (host.active + 1);
  };
  const std::size_t first = ctx.choose("host", candidates.size());
  std::uint32_t best = candidates[first];
  for (std::size_t n = 1; n < (config.choices == 0 ? candidates.size() : config.choices); ++n) {
    const std::uint32_t other =
        candidates[config.choices == 0 ? (first + n) % candidates.size() : ctx.choose("host", candidates.size())];
    if (load(other) < load(best)) best = other;
  }
  return best;
}

// nginx's least_conn and HAProxy's leastconn: the fewest for its weight. HAProxy counts the new one too, unless the host is idle.
// Equals take turns, in nginx by their weights.
std::uint32_t Pool::least_connections(Places candidates, Time now) {
  const bool haproxy = config.preset == Preset::haproxy;
  const auto count = [&](std::uint32_t place) -> std::int64_t {
    const std::uint32_t active = hosts[place].active;
    return haproxy && active > 0 ? active + 1 : active;
  };
  const auto lighter = [&](std::uint32_t a, std::uint32_t b) {
    return count(a) * weight_of(b, now) < count(b) * weight_of(a, now);
  };
  const std::uint32_t lightest = *std::min_element(candidates.begin(), candidates.end(), lighter);
  std::vector<std::uint32_t> equals(candidates.begin(), candidates.end());
  std::erase_if(equals, [&](std::uint32_t place) { return lighter(lightest, place); });
  return smoothly(hosts, equals, &Host::credit, [&](std::uint32_t place) { return haproxy ? kWhole : weight_of(place, now); });
}

std::vector<balancing::Host> Pool::named(sim::Ctx& ctx, Places some) const {
  std::vector<balancing::Host> out;
  for (const std::uint32_t place : some) out.push_back({place, ctx.name_of(hosts[place].node), hosts[place].server.weight});
  return out;
}

// The ring keeps the points of hosts that are out, and a key walks past them. So no other key moves.
std::optional<std::uint32_t> Pool::by_hash(sim::Ctx& ctx, Group& group, Places candidates, const Wish& wish) const {
  const std::uint64_t hash = wish.hash;
  Table& table = group.table;
  const bool ring = config.policy == Policy::ring_hash;
  if (ring && !table.ring) {
    const std::vector<balancing::Host> all = named(ctx, group.hosts);
    table.ring = sim::Rc<balancing::Ring>::make();
    table.ring.write().add(all, balancing::envoy_points(all, config.ring_size, kLargestRing));
  }
  if (!ring && !table.maglev) table.maglev = sim::Rc<balancing::Maglev>::make(named(ctx, group.usable), config.table_size);
  std::uint32_t owner = ring ? table.ring->owner(hash) : table.maglev->owner(hash);
  BUG(ring_without_wrap)
    if (ring && hash > table.ring->points.back().position) return std::nullopt;
  if (wish.reselection > 0) {
    owner = ring ? later_point(*table.ring, hash, candidates, wish.reselection) : rehashed(*table.maglev, hash, wish.reselection);
  }
  for (std::uint32_t n = 1; !ring && !wish.tried.empty() && !among(candidates, owner) && n <= kMaxRehashes; ++n)
    owner = rehashed(*table.maglev, hash, n);
  if (!among(candidates, owner)) {
    const auto next = ring ? table.ring->owners(hash, group.hosts.size()) : table.maglev->owners(hash, group.usable.size());
    const auto found = std::find_first_of(next.begin(), next.end(), candidates.begin(), candidates.end());
    owner = found == next.end() ? candidates.front() : *found;  // a small table has no slot for some hosts
  }
  if (config.load_factor == 0) return owner;
  const std::vector<balancing::Host> open = named(ctx, candidates);
  std::vector<std::uint32_t> active;
  for (const std::uint32_t place : candidates) active.push_back(hosts[place].active);
  const auto at = static_cast<std::size_t>(std::find(candidates.begin(), candidates.end(), owner) - candidates.begin());
  return candidates[balancing::BoundedLoad{open, active, config.load_factor}.choose(at, hash)];
}

}  // namespace protocols::balancer
