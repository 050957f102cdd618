#include "tools/manifests/game_day.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <set>

#include "tools/manifests/premises.hpp"

namespace sim::manifests {

namespace {

using namespace sim::literals;  // NOLINT(google-build-using-namespace)

/// The variant of drain-crashes for the workloads whose files speak of unhealthy pods.
constexpr std::string_view kStatedOnly = "stated";

template <class Test>
Workloads workloads_where(const App& app, Test test) {
  Workloads out;
  for (const Workload& it : app.workloads) {
    if (test(it)) out.push_back(&it);
  }
  return out;
}

bool is_among(const std::vector<std::string>& all, const std::string& one) { return std::count(all.begin(), all.end(), one) > 0; }

void restart_all(Staging& it, std::int64_t at, const Workloads& workloads) {
  for (const Workload* workload : workloads) it.act(at, {{"restart", workload->key}});
}

// ---- peak

constexpr std::int64_t kPeakSteps = 4;

Workloads peaking(const Staging& it) {
  return workloads_where(it.app, [&](const Workload& workload) { return peak_of(it.app, it.images, workload).has_value(); });
}

/// The request of an injected sidecar counts in the utilization, and no manifest shows it.
std::int64_t injected_millicores(const Staging& it, const Workload& workload) {
  const Value& config = tree::at(it.scenario, it.config);
  const kubernetes::PodSpec& spec = workload.pod_spec();
  const auto is_proxy = [](const kubernetes::Container& container) { return container.name == kubernetes::kSidecar; };
  if (!tree::flag(config, "mesh") || std::any_of(spec.containers.begin(), spec.containers.end(), is_proxy) ||
      std::any_of(spec.init_containers.begin(), spec.init_containers.end(), is_proxy))
    return 0;
  bool injected = !tree::has(config, "inject");
  for (const Value& space : tree::items(config, "inject"))
    injected = injected || space == Value("*") || space == Value(workload.space);
  if (const auto wish = workload.labels().find(std::string(kubernetes::kInjectLabel)); wish != workload.labels().end())
    injected = wish->second == "true";
  return injected ? 100 : 0;
}

/// The requests a second that keep the pods of the peak at their target. Unless their cost matters, they are few and dear.
double peak_rate(Staging& it, const Workload& workload, Peak peak) {
  constexpr double kMostRate = 1'000;
  peak.requested += injected_millicores(it, workload);
  const double cores = static_cast<double>(peak.target()) / 1'000;
  const auto pods = static_cast<double>(peak.pods);
  const kubernetes::Behaviour behaviour = behaviour_of(it.images, workload);
  const double own_rate = pods * cores * 1e9 / static_cast<double>(std::max<std::int64_t>(behaviour.service.service_time.ns, 1));
  const bool cost_matters = it.has_promises() || it.assumed.find(Assumed::cost, workload.key) == nullptr;
  if (cost_matters && behaviour.service.endpoints.empty() && own_rate <= kMostRate) return own_rate;
  // No request takes more than half a second of one core.
  const double per_pod = std::max(std::clamp(30 / pods, 2.0, 5.0), 2 * cores);
  const Value settings = Value::Map{{"service_distribution", "fixed"}, {"endpoints", Value::List{Value::Map{{"name", "request"}}}}};
  it.add_image({{"workload", workload.key},
                {"cost", to_text(Duration{static_cast<std::int64_t>(cores / per_pod * 1e6) * 1'000})},
                {"workers", static_cast<std::int64_t>(16 + 4 * cores)},
                {"calls", Value::List()},
                {"settings", settings}});
  mark_assumed(it.objects()[workload.object], Assumed::cost);
  return pods * per_pod;
}

// Each step is at most a quarter, and leaves time for a metric, a round of the autoscaler and the start of a pod.
void stage_peak(Staging& it) {
  const Workloads workloads = peaking(it);
  std::int64_t step = 0;
  for (const Workload* workload : workloads) step = std::max(step, 30 + seconds_to_ready(*workload, it.images));
  for (const Workload* workload : workloads) {
    const Peak peak = *peak_of(it.app, it.images, *workload);
    const std::int64_t usual = 100 * workload->replicas / peak.pods;
    Value::Map shares{{"0s", fmt::format("{}%", usual * 3 / 4)}};
    for (std::int64_t n = 0; n <= kPeakSteps; ++n)
      shares.emplace_back(in_seconds(it.begin + n * step), fmt::format("{}%", usual + (100 - usual) * n / kPeakSteps));
    const double rate = peak_rate(it, *workload, peak);
    tree::put(it.assume_load(*peak.service, std::max(rate, 0.001)), "config/rate", std::move(shares));
  }
  it.load_only(workloads);
  it.remark(
      fmt::format("in the peak, the load rises within {}s to what twice the pods, or maxReplicas, take at the autoscaler's target",
                  kPeakSteps * step));
  it.last("the load on each autoscaled workload rises to a peak, and stays there.", (kPeakSteps + 2) * step, 0);
}

// ---- apply

Workloads scaled_up(const App& app) {
  return workloads_where(app, [&](const Workload& it) { return busy_replicas(app, it).has_value(); });
}

void stage_apply(Staging& it) {
  const Workloads workloads = scaled_up(it.app);
  Value::List manifests;
  std::int64_t delay = 0;
  for (const Workload* workload : workloads) {
    const std::int64_t busy = *busy_replicas(it.app, *workload);
    manifests.push_back(it.objects()[workload->object]);
    // At once, so that it never rests with fewer pods.
    it.act(1, {{"scale", workload->key}, {"replicas", busy}});
    if (busy == workload->replicas) continue;
    tree::put(it.objects()[*workload->autoscaler], "spec/minReplicas", busy);
    delay = it.pace.start;
  }
  if (delay > 0)
    it.remark("an apply comes at a busy hour, when an autoscaler keeps twice the pods of the manifest, or maxReplicas");
  it.begin += delay;
  it.load_from += delay;
  it.act(it.begin, {{"apply", std::move(manifests)}});
  it.load_only(workloads);
  it.last("the autoscaled workloads are applied again, unchanged.", it.pace_of(workloads).start + delay, 0);
}

// ---- rollouts-zone-loss

Workloads spread_over_zones(const App& app) {
  return workloads_where(app, [](const Workload& it) { return zone_spread_of(it).has_value(); });
}

std::int64_t seconds_in(const Staging& it, const std::string& setting, Duration otherwise) {
  const auto stated = parse_duration(tree::text(it.scenario, it.config + "/" + setting));
  return std::min((stated ? *stated : otherwise).ns / 1'000'000'000, Pace::kLongestPhase);
}

// It ends when the zone's pods count as not ready, and before they are replaced. So the ready ones are those of the other zones.
void stage_rollouts_zone_loss(Staging& it, const std::string& zone) {
  constexpr std::int64_t kRollouts = 3;
  constexpr std::int64_t kLoaded = 10;
  const Workloads workloads = spread_over_zones(it.app);
  const std::int64_t rollout = it.pace_of(workloads).roll_out;
  for (std::int64_t n = 0; n < kRollouts; ++n) restart_all(it, it.begin + n * rollout, workloads);
  it.note_length(rollout);
  it.begin += kRollouts * rollout;
  if (!it.has_promises()) it.load_from += kRollouts * rollout;
  // The leader may be in that zone, and its successor begins to wait anew.
  const std::int64_t noticed = seconds_in(it, "takeover", 15_s) + seconds_in(it, "node_grace", 50_s) + 20;
  it.crash(it.begin, zone, noticed + 1);
  it.thin_load(0.5);
  it.load_only(workloads);
  it.last(fmt::format("after {} rollouts of the workloads that are spread over zones, {} is lost.", kRollouts, zone), kLoaded,
          noticed - kLoaded);
}

// ---- drain-crashes

/// Most budgets leave the policy out, and it takes no simulation to tell that. So these count only if the trial is asked for.
Workloads crashing(const Staging& it, bool all) {
  return workloads_where(it.app, [&](const Workload& workload) {
    const std::optional<std::size_t> budget = sole_budget_of(it.app, workload);
    const kubernetes::Image image = behaviour_of(it.images, workload).image;
    if (!budget || !image.protocol.empty()) return false;
    return all || tree::has(it.app.objects[*budget].object, "spec/unhealthyPodEvictionPolicy") || image.crash_after > Duration{};
  });
}

void stage_drain_crashes(Staging& it, const std::string& target) {
  const Workloads workloads = crashing(it, target != kStatedOnly);
  for (const Workload* workload : workloads) it.add_image({{"workload", workload->key}, {"crash_after", "1s"}, {"ready", false}});
  it.give_up(workloads);
  it.load_only({});
  it.last("the pods of workloads with a budget crash again and again, and each node is drained in turn.", it.drain_all(), 0);
}

// ---- dependency-down

/// Those that probes need. If the trial is asked for, also those that requests call.
std::vector<std::string> dependencies_in(const Staging& it, bool with_calls) {
  std::set<std::string> out;
  for (const Workload& workload : it.app.workloads) {
    const ProbeNeeds needs = probe_needs_of(it.images, workload);
    out.insert(needs.liveness.begin(), needs.liveness.end());
    out.insert(needs.readiness.begin(), needs.readiness.end());
    if (!with_calls) continue;
    for (const std::string& name : behaviour_of(it.images, workload).service.callees())
      out.insert(service_key(name, workload.space));
  }
  return {out.begin(), out.end()};
}

/// Returns the place of the Service. One that has no pods in the files, such as a managed database, gets one that stands for it.
std::size_t serving_dependency(Staging& it, const std::string& key) {
  const Service* service = it.app.service(key);
  if (service != nullptr && !service->workloads.empty()) return service->object;
  const std::size_t slash = key.find('/');
  const std::string name = key.substr(slash + 1);
  const Value metadata = Value::Map{{"name", name}, {"namespace", slash == std::string::npos ? "default" : key.substr(0, slash)}};
  const Value labels = Value::Map{{"faultline.dev/stands-for", name}};
  Value pod = Value::Map{{"apiVersion", "v1"}, {"kind", "Pod"}, {"metadata", metadata}};
  tree::put(pod, "metadata/name", name + "-stand-in");
  tree::put(pod, "metadata/labels", labels);
  tree::append(pod, "spec/containers", Value::Map{{"name", "stand-in"}, {"image", "faultline-stand-in"}});
  tree::append(pod, "spec/tolerations", Value::Map{{"operator", "Exists"}});
  it.objects().push_back(std::move(pod));
  const std::size_t place = service == nullptr ? it.objects().size() : service->object;
  if (service == nullptr) it.objects().emplace_back(Value::Map{{"apiVersion", "v1"}, {"kind", "Service"}, {"metadata", metadata}});
  tree::put(it.objects()[place], "spec",
            Value::Map{{"selector", labels}, {"ports", Value::List{Value::Map{{"port", std::int64_t{80}}}}}});
  it.remark(fmt::format("{} has no pods in the files, so a stand-in answers for it until it is down", key));
  return place;
}

std::int64_t seconds_to_fail(const std::optional<kubernetes::Probe>& probe) {
  constexpr std::int64_t kLongest = 600;
  assert(probe);
  const std::int64_t period = std::min(probe->period.ns / 1'000'000'000, kLongest);
  return std::min(period * (std::int64_t{probe->failure_threshold} + 1), kLongest);
}

// The Service loses its endpoints and keeps its pods, so it is back at once, whatever kind of workload is behind it.
void stage_dependency_down(Staging& it, const std::string& key) {
  const Value::List only{key.find('/') == std::string::npos ? "default/" + key : key};
  Workloads dependents;
  std::int64_t seconds = 30;
  for (const Workload& workload : it.app.workloads) {
    const ProbeNeeds needs = probe_needs_of(it.images, workload);
    const kubernetes::Container& server = workload.pod_spec().at(workload.pod_spec().serving());
    Value::Map entry{{"workload", workload.key}};
    if (is_among(needs.liveness, key)) {
      entry.emplace_back("liveness_needs", only);
      seconds = std::max(seconds, seconds_to_fail(server.liveness) + 5);
    }
    if (is_among(needs.readiness, key)) {
      entry.emplace_back("readiness_needs", only);
      seconds = std::max(seconds, seconds_to_fail(server.readiness) + 5);
    }
    if (entry.size() == 1) continue;
    it.add_image(std::move(entry));
    dependents.push_back(&workload);
  }
  const std::size_t place = serving_dependency(it, key);
  const Value service = it.objects()[place];
  Value emptied = service;
  tree::put(emptied, "spec/selector", Value::Map{{"faultline.dev/down", "true"}});
  // A dependent can only start when its dependency has.
  it.begin += it.pace_of(dependents).start;
  it.load_from += it.pace_of(dependents).start;
  it.act(it.begin, {{"apply", Value::List{std::move(emptied)}}});
  it.act(it.begin + seconds, {{"apply", Value::List{service}}});
  Workloads behind;
  if (const Service* own = it.app.service(key)) {
    for (const std::size_t workload : own->workloads) behind.push_back(&it.app.workloads[workload]);
  }
  it.give_up(behind);
  if (!dependents.empty()) it.load_only(dependents);
  it.last(fmt::format("the Service {} is down for {}s.", key, seconds), seconds + it.pace_of(dependents).start + 20, 0);
}

// ---- rollout-node-loss

Workloads rolling(const App& app) {
  return workloads_where(app, [&](const Workload& it) { return rolls_while_serving(app, it); });
}

// The first old pods are gone after a second, and no new one is ready.
void stage_rollout_node_loss(Staging& it, const std::string& node) {
  const Workloads workloads = rolling(it.app);
  const std::int64_t seconds = std::min<std::int64_t>(it.pace_of(workloads).roll_out, 45);
  restart_all(it, it.begin, workloads);
  it.crash(it.begin + 1, node, seconds);
  it.thin_load(0.5);
  it.load_only(workloads);
  it.last(fmt::format("the workloads are rolled out anew, and {} is lost a second later.", node), seconds, 0);
}

}  // namespace

std::vector<std::string> game_day_targets(const Staging& staging, Trial trial, bool asked_for) {
  const auto only_for = [](const Workloads& workloads, std::vector<std::string> targets) {
    return workloads.empty() ? std::vector<std::string>() : std::move(targets);
  };
  switch (trial) {
    case Trial::peak: return only_for(peaking(staging), {""});
    case Trial::apply: return only_for(scaled_up(staging.app), {""});
    case Trial::rollouts_zone_loss: return only_for(spread_over_zones(staging.app), losable_zones(staging));
    case Trial::drain_crashes: return only_for(crashing(staging, asked_for), {asked_for ? "" : std::string(kStatedOnly)});
    case Trial::dependency_down: return dependencies_in(staging, asked_for);
    default: break;
  }
  assert(trial == Trial::rollout_node_loss);
  Workloads workloads = rolling(staging.app);
  // A rollout that gives up no pod adds nothing to the loss of a node.
  std::erase_if(workloads, [&](const Workload* it) { return !asked_for && it->unavailable(it->replicas) == 0; });
  return only_for(workloads, losable_nodes(staging));
}

std::string_view game_day_need(Trial trial) {
  switch (trial) {
    case Trial::peak: return "a workload behind a Service, with an autoscaler that can add pods for their CPU usage";
    case Trial::apply: return "an autoscaler that can keep more pods than the manifest of its workload has";
    case Trial::rollouts_zone_loss: return "several zones, and a Deployment with a spread constraint over them";
    case Trial::drain_crashes: return "a workload with a PodDisruptionBudget";
    case Trial::dependency_down: return "a workload that calls a Service, or whose probes need one";
    default: return "several nodes, and a workload that has pods to spare in a rollout";
  }
}

void stage_game_day(Staging& staging, Trial trial, const std::string& target) {
  assert(is_game_day(trial));
  switch (trial) {
    case Trial::peak: return stage_peak(staging);
    case Trial::apply: return stage_apply(staging);
    case Trial::rollouts_zone_loss: return stage_rollouts_zone_loss(staging, target);
    case Trial::drain_crashes: return stage_drain_crashes(staging, target);
    case Trial::dependency_down: return stage_dependency_down(staging, target);
    default: return stage_rollout_node_loss(staging, target);
  }
}

}  // namespace sim::manifests
