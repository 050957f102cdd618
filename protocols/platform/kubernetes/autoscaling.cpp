#include "protocols/platform/kubernetes/autoscaling.hpp"

#include <algorithm>
#include <limits>

namespace protocols::kubernetes {

namespace autoscaling {

namespace {

__extension__ using Sum = __int128;

// The defaults of kube-controller-manager.
constexpr Duration kCpuInitialization = 300_s;
constexpr Duration kInitialReadinessDelay = 30_s;
constexpr Duration kDownscaleStabilization = 300_s;

enum class Standing : std::uint8_t { ignored, unready, missing, counted };

/// A starting pod burns processor time that says nothing about the load.
Standing standing_of(const PodSample& sample, const Metric& metric, Time now) {
  const PodStatus& status = sample.pod->status;
  if (sample.pod->meta.deleted || status.phase == Phase::failed) return Standing::ignored;
  if (status.phase == Phase::pending) return Standing::unready;
  if (!(metric.memory ? sample.memory : sample.cpu)) return Standing::missing;
  if (metric.memory) return Standing::counted;
  if (!status.started) return Standing::unready;
  const bool unready = now < *status.started + kCpuInitialization
                           ? !status.ready || sample.at < status.ready_changed + sample.window
                           : !status.ready && status.ready_changed < *status.started + kInitialReadinessDelay;
  return unready ? Standing::unready : Standing::counted;
}

/// Those that run as long as the pod.
std::vector<const Container*> measured_containers(const PodSpec& spec) {
  std::vector<const Container*> out;
  out.reserve(spec.containers.size());
  for (const Container& container : spec.containers) out.push_back(&container);
  for (const Container& container : spec.init_containers) {
    if (container.sidecar) out.push_back(&container);
  }
  return out;
}

std::int64_t request_of(const Container& container, const Metric& metric) {
  return metric.memory ? container.requests.memory : container.requests.cpu;
}

/// 0 if a container has none.
Sum request_of(const PodSpec& spec, const Metric& metric) {
  Sum sum = 0;
  for (const Container* container : measured_containers(spec)) {
    if (request_of(*container, metric) == 0) return 0;
    sum += request_of(*container, metric);
  }
  return sum;
}

struct Usage {
  Sum used = 0;
  Sum requested = 0;
  Sum pods = 0;

  /// A whole number in the unit of the target, as the original rounds it.
  Sum level(const Metric& metric) const { return metric.utilization > 0 ? used * 100 / requested : used / pods; }
};

std::int32_t as_replicas(Sum count) {
  return static_cast<std::int32_t>(std::clamp<Sum>(count, 0, std::numeric_limits<std::int32_t>::max()));
}

/// The size that the rules allow, from the size at the start of each policy's period. `sign` is the direction.
std::int32_t rate_limit(const ScalingRules& rules, std::int32_t sign, std::int32_t current, Time now,
                        const ScalingHistory& history) {
  if (rules.select == Select::disabled) return current;
  std::optional<Sum> change;
  for (const ScalingPolicy& policy : rules.policies) {
    Sum start = current;
    for (const auto& [at, added] : history.changes) start -= at > now - policy.period ? added : 0;
    const Sum step = policy.change.percent ? (start * policy.change.value + 99) / 100 : policy.change.value;
    const Sum allowed = sign * (start - current) + step;
    if (!change || (rules.select == Select::max ? allowed > *change : allowed < *change)) change = allowed;
  }
  return as_replicas(current + sign * std::max<Sum>(0, change.value_or(0)));
}

std::int32_t normalized(const Autoscaler& autoscaler, std::int32_t current, std::int32_t wish, Time now,
                        const ScalingHistory& history) {
  if (!autoscaler.behavior) {
    for (const auto& [at, earlier] : history.wishes) wish = at >= now - kDownscaleStabilization ? std::max(wish, earlier) : wish;
    return std::min(wish, as_replicas(std::max<Sum>(Sum{2} * current, 4)));
  }
  const Behavior& behavior = *autoscaler.behavior;
  std::int32_t lowest = wish;
  std::int32_t highest = wish;
  for (const auto& [at, earlier] : history.wishes) {
    if (at > now - behavior.up.stabilization) lowest = std::min(lowest, earlier);
    if (at > now - behavior.down.stabilization) highest = std::max(highest, earlier);
  }
  return std::clamp(std::clamp(current, lowest, highest), rate_limit(behavior.down, -1, current, now, history),
                    rate_limit(behavior.up, 1, current, now, history));
}

/// The largest wish of all metrics. If one of them fails, the others may not shrink the target.
std::optional<std::int32_t> wish_of(const Autoscaler& autoscaler, std::int32_t current, std::span<const PodSample> pods, Time now) {
  std::optional<std::int32_t> wish;
  bool failed = *autoscaler.has_other_metric;
  for (const Metric& metric : autoscaler.metrics) {
    const std::optional<std::int32_t> one = replicas_for(metric, current, pods, now);
    failed = failed || !one;
    wish = std::max(wish, one);
  }
  return failed && wish.value_or(0) < current ? std::nullopt : wish;
}

}  // namespace

}  // namespace autoscaling

ScalingReach reach_of(const Autoscaler& autoscaler, const PodSpec& spec) {
  ScalingReach out;
  for (const Metric& metric : autoscaler.metrics) {
    const std::size_t known = out.missing.size();
    for (const Container* container : autoscaling::measured_containers(spec)) {
      if (metric.utilization > 0 && autoscaling::request_of(*container, metric) == 0)
        out.missing.push_back({container->name, metric.memory});
    }
    out.up = out.up || out.missing.size() == known;
  }
  out.down = out.up && out.missing.empty() && !*autoscaler.has_other_metric;
  return out;
}

std::optional<std::int32_t> replicas_for(const Metric& metric, std::int32_t current, std::span<const PodSample> pods, Time now) {
  using autoscaling::Standing;
  using autoscaling::Sum;
  const Sum target = metric.utilization > 0 ? metric.utilization : metric.average;
  std::map<Standing, autoscaling::Usage> groups;
  for (const PodSample& sample : pods) {
    const Sum request = autoscaling::request_of(*sample.pod->spec, metric);
    if (metric.utilization > 0 && request == 0) return std::nullopt;
    autoscaling::Usage& group = groups[autoscaling::standing_of(sample, metric, now)];
    group.used += (metric.memory ? sample.memory : sample.cpu).value_or(0);
    group.requested += request;
    ++group.pods;
  }
  autoscaling::Usage usage = groups[Standing::counted];
  if (usage.pods == 0 || target <= 0) return std::nullopt;
  const Sum measured = usage.level(metric);
  // Pods without a sample count against the change: as idle when it is upwards, and as busy when it is downwards.
  const auto assume = [&](const autoscaling::Usage& group, Sum used) {
    usage = {usage.used + used, usage.requested + group.requested, usage.pods + group.pods};
  };
  const autoscaling::Usage missing = groups[Standing::missing];
  if (measured < target)
    assume(missing, metric.utilization > 0 ? missing.requested * std::max<Sum>(100, target) / 100 : missing.pods * target);
  if (measured > target) {
    assume(missing, 0);
    assume(groups[Standing::unready], 0);
  }
  const Sum level = usage.level(metric);
  if (10 * level >= 9 * target && 10 * level <= 11 * target) return current;
  const std::int32_t wish = autoscaling::as_replicas((level * usage.pods + target - 1) / target);
  if (usage.pods == groups[Standing::counted].pods) return wish;
  const bool up = measured > target;
  return up != (level > target) || up != (wish > current) ? current : wish;
}

std::int32_t desired_replicas(const Autoscaler& autoscaler, std::int32_t current, std::span<const PodSample> pods, Time now,
                              ScalingHistory& history) {
  if (history.wishes.empty()) history.wishes.emplace_back(now, current);
  if (current == 0) return 0;  // scaling to zero turns the autoscaler off
  const auto bounded = [&](std::int32_t n) { return std::min(std::max(n, autoscaler.min_replicas), autoscaler.max_replicas); };
  std::int32_t desired = bounded(current);
  if (const auto wish = autoscaling::wish_of(autoscaler, current, pods, now); wish && desired == current) {
    desired = bounded(autoscaling::normalized(autoscaler, current, *wish, now, history));
    history.wishes.emplace_back(now, *wish);
    std::erase_if(history.wishes, [&](const auto& old) { return old.first < now - 3'600_s; });  // the longest window of the API
  }
  if (desired != current) history.changes.emplace_back(now, desired - current);
  std::erase_if(history.changes, [&](const auto& old) { return old.first < now - 1'800_s; });  // its longest period
  return desired;
}

}  // namespace protocols::kubernetes
