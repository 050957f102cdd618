// Whether a failed attempt may be repeated, when, and whether at the same host. Pool chooses any other.
#include <algorithm>
#include <utility>

#include "protocols/services/balancer/router.hpp"

namespace protocols::balancer {

namespace {

/// Backups do not count.
bool has_several_up(const Pool& pool) {
  const auto is_up = [](const Host& host) { return host.server.priority == 0 && host.standing == Standing::available; };
  return std::count_if(pool.hosts.begin(), pool.hosts.end(), is_up) > 1;
}

}  // namespace

bool Router::within_budget(sim::Ctx& ctx, const Exchange& e) const {
  const Mutant mutant = pool.mutant;
  const std::uint64_t allowed =
      std::max<std::uint64_t>(config().max_retries, config().retry_budget.billionths * exchanges.size() / Ratio::kOne);
  if (e.retried || (config().max_retries == 0 && config().retry_budget == Ratio{})) return true;
  std::int64_t under_way = retrying;
  const auto same_host = [&](const auto& other) { return other.second.retried && other.second.tried.front() == e.tried.front(); };
  BUG(budget_per_host) under_way = std::count_if(exchanges.begin(), exchanges.end(), same_host);
  if (std::cmp_less(under_way, allowed)) return true;
  ctx.mark("retry-refused");
  return false;
}

void Router::retry(sim::Ctx& ctx, Exchange& e, Result result) {
  ctx.mark("retried");
  ctx.tell(Deed{.did = Did::retried, .router = pool.router, .tag = e.tag, .host = e.tried.back()});
  retrying += std::exchange(e.retried, true) ? 0 : 1;
  e.keeps_host = stays_at_host(e);
  if (e.keeps_host) ++pool.hosts[e.tried.back()].active;
  Duration pause = ctx.jitter({}, backoff_ceiling(config().backoff, e.tried.size()));
  // A server that refuses may be restarting, so HAProxy waits unless it is sure to get another (back_handle_st_cer).
  const bool refused = result == Result::connect_failure && e.flag == Flag::refused;
  if (refused && (e.keeps_host || !has_several_up(pool))) pause = pause + config().turnaround();
  await(ctx, e, Wait::backoff, pause);
}

// Even with redispatch, HAProxy leaves the server of a session or a hash only when that is down, or for the last retry
// (stream_choose_redispatch).
bool Router::stays_at_host(const Exchange& e) const {
  if (config().tries_each_once() || config().previous_hosts) return false;
  if (!config().redispatch) return true;
  if (config().preset != Preset::haproxy) return false;
  const bool up = pool.hosts[e.tried.back()].standing == Standing::available;
  const bool last = e.tried.size() + 1 == config().attempts;
  return up && !last && (config().sticky || config().hashes() || !has_several_up(pool));
}

}  // namespace protocols::balancer
