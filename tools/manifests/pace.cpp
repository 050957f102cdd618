#include "tools/manifests/pace.hpp"

#include <algorithm>

#include "sim/core/time.hpp"

namespace sim::manifests {

namespace {

std::int64_t bounded(std::int64_t seconds) { return std::clamp<std::int64_t>(seconds, 0, Pace::kLongestPhase); }

/// The longest that any entry of `images` states for the workload, in whole seconds.
std::int64_t longest_figure(const Value::List& images, const Workload& workload, std::string_view name, std::int64_t least) {
  for (const Value& rule : images) {
    const auto stated = parse_duration(tree::text(rule, name));
    if (stated && applies(rule, workload)) least = std::max(least, stated->ns / 1'000'000'000 + 1);
  }
  return bounded(least);
}

std::int64_t seconds_to_pass(const Value& probe) {
  return bounded(tree::integer(probe, "initialDelaySeconds") +
                 tree::integer(probe, "periodSeconds") * tree::integer(probe, "successThreshold"));
}

std::int64_t seconds_to_ready(const Workload& workload, const Value::List& images) {
  const std::int64_t start = longest_figure(images, workload, "pull", 2) + longest_figure(images, workload, "start", 2);
  const auto of = [&](const Value& container) {
    return start + seconds_to_pass(tree::at(container, "startupProbe")) + seconds_to_pass(tree::at(container, "readinessProbe"));
  };
  std::int64_t out = 0;
  for (const Value& container : tree::items(workload.pod, "spec/containers")) out = std::max(out, of(container));
  for (const Value& init : tree::items(workload.pod, "spec/initContainers"))
    out += of(init) + longest_figure(images, workload, "run_for", 1);
  return bounded(out + tree::integer(workload.spec, "minReadySeconds") + 2);
}

std::int64_t seconds_to_stop(const Workload& workload, const Value::List& images) {
  const std::int64_t grace = bounded(tree::integer(workload.pod, "spec/terminationGracePeriodSeconds"));
  std::int64_t out = 0;
  for (const Value& container : tree::items(workload.pod, "spec/containers"))
    out = std::max(out, admission::sleep_of(tree::at(container, "lifecycle/preStop")).value_or(0));
  const auto ignores = [&](const Value& rule) { return tree::text(rule, "on_term") == "ignore" && applies(rule, workload); };
  return (std::any_of(images.begin(), images.end(), ignores) ? grace : std::min(out, grace)) + 3;
}

std::int64_t in_steps(std::int64_t pods, std::int64_t at_once) { return (pods + at_once - 1) / at_once; }

}  // namespace

Pace::Pace(const App& app, const Value::List& images, std::int64_t machines) {
  constexpr std::int64_t kSlack = 15;  // an election, or a round of the autoscaler
  constexpr std::int64_t kEvictionRetry = 5;
  machines = std::max<std::int64_t>(machines, 1);
  for (const Workload& it : app.workloads) {
    const std::int64_t ready = seconds_to_ready(it, images);
    const std::int64_t turn = ready + seconds_to_stop(it, images);
    std::int64_t to_start = tree::text(it.spec, "podManagementPolicy") == "OrderedReady" ? it.replicas * ready : ready;
    if (it.kind == "Job") {
      const std::int64_t rounds = in_steps(tree::integer(it.spec, "completions", 1), std::max<std::int64_t>(it.replicas, 1));
      to_start = rounds * (ready + longest_figure(images, it, "run_for", 5));
    }
    start = std::max(start, to_start + (it.autoscaler ? kSlack : 0));
    const std::int64_t at_once = std::max<std::int64_t>(it.surge(it.replicas) + it.unavailable(it.replicas), 1);
    if (it.rolls_out())
      roll_out = std::max(roll_out, turn * (it.kind == "DaemonSet" ? machines : in_steps(it.replicas, at_once) + 1));
    // Earlier drains leave twice the even share on a machine. A budget lets them go one by one.
    const std::int64_t evictions = app.budgets_of(it).empty() ? 1 : std::min(it.replicas, 2 * in_steps(it.replicas, machines));
    drain = std::max(drain, evictions * (turn + kEvictionRetry));
  }
  start = bounded(start + kSlack);
  roll_out = bounded(roll_out + kSlack);
  drain = bounded(drain);
}

}  // namespace sim::manifests
