// As Lambda: an instance runs one request at a time, and a request that finds none idle gets a new one, or is throttled.
#include <algorithm>

#include "protocols/platform/serverless/front.hpp"

namespace protocols::serverless {

namespace {

constexpr sim::Duration kScalingPeriod = 10_s;

std::uint64_t take_last(std::vector<std::uint64_t>& stack) {
  const std::uint64_t id = stack.back();
  stack.pop_back();
  return id;
}

/// Whether the scaling rate allows one more instance. It refills steadily, and saves up no more than one period's worth.
bool may_start(Pool& pool, const Config& c, sim::Time now) {
  const sim::Time paid_until = std::max(pool.paid_until, now) + kScalingPeriod / c.scaling_rate;
  if (paid_until > now + kScalingPeriod) return false;
  pool.paid_until = paid_until;
  return true;
}

}  // namespace

// The limits on requests a second. Asynchronous events have none.
bool Front::admits(sim::Ctx& ctx, const Request& request) {
  if (request.source == Source::event) return true;
  const Config& c = settings(request.function);
  RequestRate& own = functions[request.function].pool.reserved_rate;
  if (account_rate.allows(second, c.account_concurrency) &&
      (c.reserved_concurrency <= 0 || own.allows(second, c.reserved_concurrency)))
    return true;
  ctx.mark("request-rate-reached");
  return false;
}

void Front::place(sim::Ctx& ctx, std::uint64_t id) {
  Request& request = requests.at(id);
  const Config& c = settings(request.function);
  Pool& pool = functions[request.function].pool;
  if (!admits(ctx, request)) return finish(ctx, {.request = id, .status = Status::throttled});
  const bool synchronous = request.source != Source::event;
  const auto send_to = [&](std::uint64_t instance) {
    if (synchronous) account_rate.count(second);
    if (synchronous) pool.reserved_rate.count(second);
    dispatch(ctx, id, instance);
  };
  // Beyond their own rate, provisioned instances leave requests to the others.
  if (!pool.ahead.empty() && (!synchronous || pool.provisioned_rate.allows(second, c.provisioned_concurrency))) {
    if (synchronous) pool.provisioned_rate.count(second);
    return send_to(take_last(pool.ahead));
  }
  const bool reserved = c.reserved_concurrency >= 0;
  const bool room = reserved ? std::int64_t{pool.busy} + c.provisioned_concurrency < c.reserved_concurrency : unreserved > 0;
  if (!room || (pool.idle.empty() && !may_start(pool, c, ctx.steady_now()))) {
    ctx.mark(room ? "scaling-rate-reached" : "throttled");
    return finish(ctx, {.request = id, .status = Status::throttled});
  }
  const bool cold = pool.idle.empty();
  const std::optional<std::uint64_t> instance = cold ? launch(ctx, request.function, false) : take_last(pool.idle);
  if (!instance) return finish(ctx, {.request = id, .status = Status::crashed});
  if (cold) {
    ctx.mark("cold-start");
    request.cold = true;
    request.init = std::min(c.init, kInitLimit);
    if (c.init > kInitLimit) request.takes = request.takes + c.init;
    if (c.init > kInitLimit) request.waited = std::min(c.init, c.time_limit());
  }
  ++pool.busy;
  if (!reserved) --unreserved;
  send_to(*instance);
}

void Front::release(sim::Ctx& ctx, std::uint64_t id, Status status) {
  const Instance& instance = instances.at(id);
  if (!instance.provisioned) {
    --functions[instance.function].pool.busy;
    if (settings(instance.function).reserved_concurrency < 0) ++unreserved;
  }
  if (instance.leaves) return remove_if_idle(ctx, id);
  if (status == Status::timeout) return retire(ctx, id, Change::stopped);  // the handler may still hang in it
  offer(ctx, id);
}

void Front::offer(sim::Ctx& ctx, std::uint64_t id) {
  Instance& instance = instances.at(id);
  Pool& pool = functions[instance.function].pool;
  if (instance.provisioned) return pool.ahead.push_back(id);
  instance.idle_since = ctx.steady_now();
  pool.idle.push_back(id);
  if (!std::exchange(pool.expires, true)) ctx.set_timer(Expire{instance.function}, settings(instance.function).keep_alive);
}

void Front::on(sim::Ctx& ctx, const Expire& timer) {
  Pool& pool = functions[timer.function].pool;
  while (!pool.idle.empty()) {
    const sim::Duration left = instances.at(pool.idle.front()).idle_since + settings(timer.function).keep_alive - ctx.steady_now();
    if (left > 0_s) return ctx.set_timer(timer, left);
    retire(ctx, pool.idle.front(), Change::stopped);
  }
  pool.expires = false;
}

void Front::provision(sim::Ctx& ctx) {
  const auto provisions = [](const Config& c) { return c.provisioned_concurrency > 0; };
  if (std::none_of(plan->kinds.begin(), plan->kinds.end(), provisions)) return;
  for (std::uint32_t function = 0; function < functions.size(); ++function) {
    while (functions[function].pool.provisioned < settings(function).provisioned_concurrency) {
      if (!launch(ctx, function, true)) return;
    }
  }
}

}  // namespace protocols::serverless
