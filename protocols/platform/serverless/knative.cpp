// As Knative: the autoscaler chooses the number of pods, and the activator holds requests while no pod has room.
#include <algorithm>

#include "protocols/platform/serverless/front.hpp"

namespace protocols::serverless {

namespace {

constexpr std::size_t kActivatorQueue = 10'000;
constexpr std::int64_t kSecondsPerDecision = 2;

void record(Revision& revision, std::int64_t second, sim::Ratio load) {
  revision.autoscaler.record(second, load);
  revision.meter.least = std::min(revision.meter.least.value_or(load), load);
}

}  // namespace

void Front::route(sim::Ctx& ctx, std::uint64_t id) {
  Request& request = requests.at(id);
  const std::uint32_t function = request.function;
  const Config& c = settings(function);
  Revision& revision = *functions[function].revision;
  ctx.tell(Arrived{function, std::min(request.takes, c.time_limit())});
  revision.meter.advance(ctx.steady_now());
  ++revision.meter.open;
  ++revision.meter.requests;
  if (!revision.path.seen(ctx.steady_now(), c.route_delay)) {
    if (revision.ready == 0) return finish(ctx, {.request = id, .status = Status::no_endpoint});
    ctx.mark("past-the-activator");
    std::uint64_t turn = ctx.choose("pod", revision.ready);
    const auto chosen = [&](std::uint64_t pod) { return instances.at(pod).ready && turn-- == 0; };
    return dispatch(ctx, id, *std::find_if(revision.pods.begin(), revision.pods.end(), chosen));
  }
  if (revision.waiting.size() >= kActivatorQueue) return finish(ctx, {.request = id, .status = Status::overloaded});
  request.cold = revision.ready == 0;
  if (request.cold) ctx.mark("cold-start");
  revision.waiting.push_back(id);
  if (!revision.active) {  // the activator reports the first request at once
    revision.meter.reported = sim::Ratio::one();
    record(revision, second + 1, sim::Ratio::one());
    decide(ctx, function, second + 1);
  }
  drain_activator(ctx, function);
}

void Front::drain_activator(sim::Ctx& ctx, std::uint32_t function) {
  Revision& revision = *functions[function].revision;
  const std::uint32_t limit = settings(function).container_concurrency;
  const auto load = [&](std::uint64_t pod) {
    const Instance& instance = instances.at(pod);
    return instance.ready ? instance.activated : ~0U;
  };
  auto next = revision.waiting.begin();
  for (; next != revision.waiting.end() && revision.ready > 0; ++next) {
    const std::uint64_t pod = *std::min_element(revision.pods.begin(), revision.pods.end(),
                                                [&](std::uint64_t a, std::uint64_t b) { return load(a) < load(b); });
    if (limit > 0 && load(pod) >= limit) break;
    requests.at(*next).activated = true;
    ++instances.at(pod).activated;
    dispatch(ctx, *next, pod);
  }
  revision.waiting.erase(revision.waiting.begin(), next);
}

void Front::sample(sim::Ctx& ctx, std::uint32_t function) {
  __extension__ using Product = unsigned __int128;
  Revision& revision = *functions[function].revision;
  const Config& c = settings(function);
  const sim::Time now = ctx.steady_now();
  if (revision.asleep()) {
    revision.meter = {};
    return scale(ctx, function, 0, false);  // for min_scale, after a restart
  }
  while (!revision.waiting.empty() && requests.at(revision.waiting.front()).arrived + c.time_limit() <= now) {
    const std::uint64_t id = revision.waiting.front();
    revision.waiting.erase(revision.waiting.begin());
    finish(ctx, {.request = id, .status = Status::overloaded});
  }
  Meter& meter = revision.meter;
  meter.advance(now);
  const Product amount =
      c.metric == Metric::rps ? Product{meter.requests} * sim::Ratio::kOne : static_cast<Product>(meter.open_time.ns);
  const auto load = static_cast<std::uint64_t>(amount * sim::Ratio::kOne / static_cast<Product>(std::max(now - ticked, 1_ns).ns));
  record(revision, second, {load - std::min(load, meter.reported.billionths)});
  meter = {.open = meter.open, .since = now, .least = meter.least};
  if (second % kSecondsPerDecision == 0) decide(ctx, function, second);
}

void Front::decide(sim::Ctx& ctx, std::uint32_t function, std::int64_t at) {
  Revision& revision = *functions[function].revision;
  const std::optional<Decision> decision = revision.autoscaler.decide(settings(function), at, revision.ready);
  if (!decision) return;
  if (revision.autoscaler.panicked) ctx.mark("panic");
  ctx.tell(Decided{.function = function,
                   .second = at,
                   .least = std::exchange(revision.meter.least, {}).value_or(sim::Ratio{}),
                   .ready = revision.ready,
                   .desired = decision->desired,
                   .panics = revision.autoscaler.panicked.has_value()});
  // With the metric rps, a long request may outlast the window.
  scale(ctx, function, std::max(decision->desired, revision.meter.open > 0 ? 1U : 0U), decision->spare);
}

void Front::scale(sim::Ctx& ctx, std::uint32_t function, std::uint32_t desired, bool spare) {
  Revision& revision = *functions[function].revision;
  const Config& c = settings(function);
  const sim::Time now = ctx.steady_now();
  desired = std::max({desired, c.min_scale, revision.initial, c.enable_scale_to_zero ? 0U : 1U});
  if (c.max_scale > 0) desired = std::min(desired, c.max_scale);
  if (desired == 0 && revision.active && now < *revision.active + c.stable_window) desired = 1;
  if (desired == 0 && revision.active) revision.inactive = now;
  revision.active = desired == 0 ? std::nullopt : std::optional(revision.active.value_or(now));

  bool activator = desired == 0 || revision.ready == 0 || !spare;
  BUG(activator_leaves_early) activator = desired == 0 || !spare;
  revision.path.set(activator, now, c.route_delay);

  // The last pod stays until the ingress is known to use the activator.
  bool may_vanish = now >= revision.path.changed + std::max(c.route_delay, c.scale_to_zero_grace_period) &&
                    now >= revision.inactive + c.scale_to_zero_pod_retention_period;
  BUG(last_pod_goes_first) may_vanish = true;
  if (desired == 0 && !revision.pods.empty() && !may_vanish) desired = 1;
  if (desired == 0 && !revision.pods.empty()) ctx.mark("scaled-to-zero");

  while (revision.pods.size() < desired && launch(ctx, function, false)) {
  }
  while (revision.pods.size() > desired) {
    const auto starting =
        std::find_if(revision.pods.rbegin(), revision.pods.rend(), [&](std::uint64_t pod) { return !instances.at(pod).ready; });
    retire(ctx, starting == revision.pods.rend() ? revision.pods.back() : *starting, Change::stopped);
  }
  ctx.expect("scale-is-bounded", c.max_scale == 0 || revision.pods.size() <= c.max_scale);
}

}  // namespace protocols::serverless
