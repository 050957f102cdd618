// Passive ejection: Envoy's outlier detection, and nginx's max_fails.
#include <algorithm>

#include "protocols/services/balancer/pool.hpp"

namespace protocols::balancer {

namespace {

constexpr std::size_t kLeastForSuccessRate = 5;  // Envoy: success_rate_minimum_hosts

std::int64_t success_rate(const Record& record) { return std::int64_t{record.successes} * 1'000'000 / record.requests; }

}  // namespace

void Pool::learn(sim::Ctx& ctx, std::uint32_t place, Result result, bool listed, Duration took) {
  Host& host = hosts[place];
  if (config.policy == Policy::peak_ewma) {
    host.cost = peak_ewma(host.cost, took, ctx.steady_now() - host.measured, config.ewma_decay);
    host.measured = ctx.steady_now();
  }
  const bool error = result >= Result::http_500;
  // nginx holds a status against a server only if proxy_next_upstream names it.
  if (config.ejection == Ejection::max_fails) return count_fail(ctx, host, error && (listed || result >= Result::connect_failure));
  Record& record = host.record;
  if (config.ejection == Ejection::off || record.ejected_until) return;
  ++record.requests;
  record.successes += error ? 0 : 1;
  record.errors = error ? record.errors + 1 : 0;
  if (!error || record.errors != config.consecutive_errors) return;
  record.errors = 0;
  eject(ctx, host);
  review(ctx);
}

// nginx compares whole seconds, so a host stays out until the end of a second. It would not accept a fail_timeout with a fraction.
Time Pool::end_of_fail_timeout(Time from) const {
  const Time end = from + config.fail_timeout;
  if (config.fail_timeout.ns % (1_s).ns != 0) return end;
  return end + Duration{(1_s).ns - end.ns % (1_s).ns};
}

// After fail_timeout nginx lets one request through. The host is out for the others until a request succeeds there, or until
// fail_timeout has passed again (ngx_http_upstream_get_peer).
void Pool::attempted(sim::Ctx& ctx, std::uint32_t place) {
  Record& record = hosts[place].record;
  const Time now = ctx.steady_now();
  if (config.ejection != Ejection::max_fails || record.errors == 0 || now < end_of_fail_timeout(record.checked)) return;
  record.checked = now;
  if (record.errors < config.max_fails) return;
  record.ejected_until = end_of_fail_timeout(now);
  await_returns(ctx);
  review(ctx);
}

// nginx never takes out its only server.
void Pool::count_fail(sim::Ctx& ctx, Host& host, bool failed) {
  if (config.max_fails == 0 || hosts.size() == 1) return;
  Record& record = host.record;
  const Time now = ctx.steady_now();
  if (!failed) {
    if (record.last_error >= record.checked || record.errors == 0) return;
    record.errors = 0;
    record.ejected_until.reset();
    return review(ctx);
  }
  record.last_error = now;
  record.checked = now;
  host.penalty = std::min(host.server.weight, host.penalty + host.server.weight / config.max_fails);
  if (++record.errors < config.max_fails) return;
  record.ejected_until = end_of_fail_timeout(now);
  ctx.mark("ejected");
  await_returns(ctx);
  review(ctx);
}

void Pool::await_returns(sim::Ctx& ctx) const {
  Time next = Time::max();
  for (const Host& host : hosts) next = std::min(next, host.record.ejected_until.value_or(Time::max()));
  if (next != Time::max()) ctx.set_timer(Sweep{router}, std::max(next - ctx.steady_now(), 1_us));
}

void Pool::eject(sim::Ctx& ctx, Host& host) {
  const auto is_out = [](const Host& one) { return !one.gone && one.record.ejected_until; };
  const auto all = static_cast<std::uint64_t>(std::count_if(hosts.begin(), hosts.end(), [](const Host& one) { return !one.gone; }));
  auto out = static_cast<std::uint64_t>(std::count_if(hosts.begin(), hosts.end(), is_out));
  UNLESS_BUG(ejection_limit_lags) out += 1;
  if (out * Ratio::kOne > config.max_ejection.billionths * all) return ctx.mark("ejection-refused");
  Record& record = host.record;
  const Duration longest = std::max(config.max_ejection_time, config.ejection_time);
  if (config.ejection_time * record.ejections < longest) ++record.ejections;
  record.ejected_until = ctx.steady_now() + std::min(config.ejection_time * record.ejections, longest);
  ctx.mark("ejected");
}

void Pool::sweep(sim::Ctx& ctx) {
  for (Host& host : hosts) {
    Record& record = host.record;
    if (!record.ejected_until) {
      record.ejections -= std::min(record.ejections, 1U);
    } else if (*record.ejected_until <= ctx.steady_now()) {
      record.ejected_until.reset();
      record.requests = 0;
    }
  }
  review(ctx);
  if (config.ejection == Ejection::outliers) {
    eject_by_success_rate(ctx);
    for (Host& host : hosts) host.record.requests = host.record.successes = 0;
    ctx.set_timer(Sweep{router}, config.ejection_interval);
  } else {
    await_returns(ctx);
  }
  review(ctx);
}

void Pool::eject_by_success_rate(sim::Ctx& ctx) {
  std::vector<Host*> judged;
  std::vector<std::int64_t> rates;
  for (Host& host : hosts) {
    if (config.success_rate_volume == 0 || host.record.requests < config.success_rate_volume || host.record.ejected_until) continue;
    judged.push_back(&host);
    rates.push_back(success_rate(host.record));
  }
  if (judged.size() < kLeastForSuccessRate) return;
  const std::int64_t threshold = outlier_threshold(rates, config.success_rate_factor);
  for (Host* host : judged) {
    if (success_rate(host->record) < threshold) eject(ctx, *host);
  }
}

}  // namespace protocols::balancer
