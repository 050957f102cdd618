#include "protocols/services/balancer/claims.hpp"

#include <algorithm>

namespace protocols::balancer {

namespace {

std::string host_name(const Pool& pool, std::uint32_t host, const Names& names) { return names(pool.hosts[host].node); }

}  // namespace

bool Roster::update(const Deed& deed) {
  if (deed.did != Did::marked) return false;
  standings.resize(std::max<std::size_t>(standings.size(), deed.host + 1));
  standings[deed.host] = deed.standing;
  return true;
}

bool Roster::panics(const Pool& pool, std::uint32_t host) const {
  struct Count {
    std::uint64_t healthy = 0;
    std::uint64_t all = 0;
  };
  std::map<std::uint32_t, Count> levels;
  for (std::uint32_t i = 0; i < standings.size(); ++i) {
    Count& level = levels[pool.hosts[i].server.priority];
    level.healthy += available(i) ? 1 : 0;
    level.all += standings[i] == Standing::draining ? 0 : 1;
  }
  std::uint64_t capacity = 0;
  for (const auto& [priority, level] : levels)
    capacity += pool.config.overprovisioning * level.healthy / std::max<std::uint64_t>(level.all, 1);
  const Count& own = levels[pool.hosts[host].server.priority];
  return capacity < 100 && own.healthy * Ratio::kOne < pool.config.panic_threshold.billionths * std::max<std::uint64_t>(own.all, 1);
}

Violation EndsOnce::see(const Deed& deed, const Pool&, const Names& names) {
  if (deed.did == Did::began) open.insert(deed.tag);
  if (deed.did != Did::ended || open.erase(deed.tag) == 1) return {};
  return "answers request " + std::to_string(deed.tag.number) + " of " + names(deed.tag.caller) + ", which has ended already";
}

// A retry that stays at its host makes no choice. HAProxy decides on that before its pause, in which the host may go down.
Violation OnlyAvailableHosts::see(const Deed& deed, const Pool& pool, const Names& names) {
  const bool may_stay = !pool.config.redispatch || pool.config.preset == Preset::haproxy;
  if (deed.did == Did::retried && may_stay && (!pool.config.redispatch || roster.available(deed.host)))
    retried[deed.tag] = deed.host;
  if (deed.did == Did::sent || deed.did == Did::ended) {
    const auto earlier = retried.extract(deed.tag);
    if (earlier && earlier.mapped() == deed.host) return {};
  }
  if (roster.update(deed) || deed.did != Did::sent || roster.available(deed.host) || roster.panics(pool, deed.host)) return {};
  return "sends a request of " + names(deed.tag.caller) + " to " + host_name(pool, deed.host, names) + ", which is " +
         sim::enum_name(roster.standings[deed.host]) + ", and the pool is not in panic mode";
}

Violation RefusedOnlyWithoutHosts::see(const Deed& deed, const Pool& pool, const Names& names) {
  if (roster.update(deed) || deed.did != Did::no_host || pool.config.policy == Policy::original) return {};
  for (std::uint32_t host = 0; host < roster.standings.size(); ++host) {
    if (roster.available(host))
      return "finds no host for a request of " + names(deed.tag.caller) + ", but " + host_name(pool, host, names) + " is available";
  }
  return {};
}

// A round is over when each host of the group has had its weight. Until then none may have more. nginx carries what
// has disturbed its rotation into later rounds, so it is judged only until then.
Violation WeightsAreExact::see(const Deed& deed, const Pool& pool, const Names& names) {
  if (roster.update(deed)) picks.assign(roster.standings.size(), 0);
  begun = begun || deed.did == Did::sent;
  disturbed = disturbed || (deed.did == Did::sent && !deed.plain) || (deed.did == Did::marked && begun);
  if (disturbed && pool.config.preset == Preset::nginx) return {};
  const bool in_turn = pool.config.policy == Policy::round_robin || pool.config.policy == Policy::smooth_weighted;
  if ((deed.did != Did::sent && deed.did != Did::skipped) || !deed.plain || !in_turn) return {};
  const Server& server = pool.hosts[deed.host].server;
  if (server.priority > 0 && !pool.config.all_backups) return {};
  if (++picks[deed.host] <= server.weight) return {};
  const bool panic = roster.panics(pool, deed.host);
  for (std::uint32_t other = 0; other < picks.size(); ++other) {
    const Server& theirs = pool.hosts[other].server;
    if (theirs.priority != server.priority || theirs.locality != server.locality || !(panic || roster.available(other))) continue;
    if (pool.hosts[other].gone) continue;
    if (picks[other] < theirs.weight) {
      return "gives " + host_name(pool, deed.host, names) + " more requests than its weight of " + std::to_string(server.weight) +
             ", while " + host_name(pool, other, names) + " has had " + std::to_string(picks[other]) + " of its " +
             std::to_string(theirs.weight);
    }
    picks[other] -= theirs.weight;
  }
  return {};
}

// A key may move if its own host goes, or if any host comes. A session moves only with its own host, or with a retry. With several
// priorities, any change moves keys between them.
Violation KeysStay::see(const Deed& deed, const Pool& pool, const Names& names) {
  constexpr std::uint64_t kRemembered = 1024;
  const Config& config = pool.config;
  if (!config.sticky && (config.policy != Policy::ring_hash || config.load_factor > 0)) return {};
  if (deed.did == Did::marked) {
    const bool comes = deed.standing == Standing::available || deed.host >= roster.standings.size();
    const bool all = !config.sticky && (comes || pool.levels.size() > 1);
    std::erase_if(homes, [&](const auto& home) { return all || home.second.host == deed.host; });
  }
  const std::uint64_t key = config.sticky ? index(deed.tag.caller) : deed.hash;
  if (deed.did == Did::retried) retried.insert(deed.tag);
  if (deed.did == Did::ended) retried.erase(deed.tag);
  if (roster.update(deed) || deed.did != Did::sent || (!config.sticky && !deed.plain)) return {};
  if (roster.panics(pool, deed.host)) {
    homes.clear();
    return {};
  }
  Home& home = homes[key % kRemembered];
  const Home before = std::exchange(home, {key, deed.host});
  if (before.key != key || retried.contains(deed.tag) || before.host.value_or(deed.host) == deed.host) return {};
  return "moves " + (config.sticky ? "the session of " + names(deed.tag.caller) : std::string("a key")) + " from " +
         host_name(pool, *before.host, names) + ", which is available, to " + host_name(pool, deed.host, names);
}

Violation EjectionIsBounded::see(const Deed& deed, const Pool& pool, const Names&) {
  if (!roster.update(deed) || deed.standing != Standing::ejected || pool.config.ejection != Ejection::outliers) return {};
  const auto out = static_cast<std::uint64_t>(std::count(roster.standings.begin(), roster.standings.end(), Standing::ejected));
  if (out * Ratio::kOne <= pool.config.max_ejection.billionths * roster.standings.size()) return {};
  return "has ejected " + std::to_string(out) + " of " + std::to_string(roster.standings.size()) + " hosts; max_ejection is " +
         to_text(pool.config.max_ejection);
}

Violation RetriesWithinBudget::see(const Deed& deed, const Pool& pool, const Names&) {
  if (deed.did == Did::began) ++open;
  if (deed.did == Did::ended) --open;
  if (deed.did == Did::ended || deed.did == Did::accepted) retried.erase(deed.tag);
  const Config& config = pool.config;
  if (deed.did != Did::retried || !retried.insert(deed.tag).second) return {};
  if (config.max_retries == 0 && config.retry_budget == Ratio{}) return {};
  if (retried.size() <= config.max_retries || retried.size() * Ratio::kOne <= config.retry_budget.billionths * open) return {};
  return "retries " + std::to_string(retried.size()) + " of " + std::to_string(open) + " requests at once; max_retries is " +
         std::to_string(config.max_retries) + ", and retry_budget " + to_text(config.retry_budget);
}

Violation miscounted(const Router& router, const Names& names) {
  std::vector<std::uint32_t> attempts(router.pool.hosts.size());
  for (const auto& [id, e] : router.exchanges) {
    if (e.link || e.keeps_host) ++attempts[e.tried.back()];
  }
  for (std::uint32_t host = 0; host < attempts.size(); ++host) {
    const std::uint32_t counted = router.pool.hosts[host].active;
    if (counted == attempts[host]) continue;
    return "counts " + std::to_string(counted) + " active requests at " + host_name(router.pool, host, names) + ", but there are " +
           std::to_string(attempts[host]);
  }
  return {};
}

// Without `timeout`, each attempt may wait for a host, for its connection, for its answer, and before the next one.
Violation overdue(const Router& router, Time now, const Names& names) {
  const Config& config = router.pool.config;
  const Duration connecting = config.preset == Preset::envoy ? Duration{} : config.connect_timeout;
  const Duration per_attempt =
      config.longest_queueing() + connecting + config.try_timeout + config.backoff * 10 + config.turnaround();
  for (const auto& [id, e] : router.exchanges) {
    const Duration age = now - e.began;
    const bool late =
        config.timeout > Duration{} ? age > config.timeout : age / static_cast<std::int64_t>(e.tried.size() + 1) > per_attempt;
    if (late && e.tag.dialect != Dialect::opaque)
      return "has a request of " + names(e.tag.caller) + " that is " + to_text(age) + " old";
  }
  return {};
}

}  // namespace protocols::balancer
