#include "tools/manifests/premises.hpp"

#include <algorithm>

#include "protocols/platform/kubernetes/autoscaling.hpp"
#include "tools/manifests/draft.hpp"

namespace sim::manifests {

std::optional<Peak> peak_of(const App& app, const Images& images, const Workload& workload) {
  if (!workload.autoscaler || !behaviour_of(images, workload).image.protocol.empty()) return std::nullopt;
  const kubernetes::Autoscaler& scaler = *app.as<kubernetes::Autoscaler>(*workload.autoscaler);
  const kubernetes::PodSpec& spec = workload.pod_spec();
  const Service* service = front_service(app, workload);
  // Otherwise the load is not shared evenly among its pods.
  const bool even = service != nullptr && service->workloads.size() == 1 && !service->spec().client_affinity &&
                    !service->spec().local && kubernetes::target_of(service->spec(), spec);
  const bool may_grow =
      scaler.max_replicas > workload.replicas && (!scaler.behavior || scaler.behavior->up.select != kubernetes::Select::disabled);
  const auto metric = std::find_if(scaler.metrics.begin(), scaler.metrics.end(), [](const auto& it) { return !it.memory; });
  const std::vector<kubernetes::MissingRequest> missing = kubernetes::reach_of(scaler, spec).missing;
  const bool unknown = std::any_of(missing.begin(), missing.end(), [](const auto& it) { return !it.memory; });
  if (!even || !may_grow || metric == scaler.metrics.end() || unknown) return std::nullopt;
  Peak out{.service = service, .pods = std::min<std::int64_t>(scaler.max_replicas, 2 * workload.replicas), .metric = *metric};
  for (const kubernetes::Container& it : spec.containers) out.requested += it.requests.cpu;
  for (const kubernetes::Container& it : spec.init_containers) out.requested += it.sidecar ? it.requests.cpu : 0;
  // Beyond these bounds, a request would cost less than a microsecond, or more than any node has.
  constexpr std::int64_t kMostMillicores = 1'000'000;
  if (out.requested > kMostMillicores || out.target() < 1 || out.target() > kMostMillicores) return std::nullopt;
  return out;
}

std::optional<std::int64_t> busy_replicas(const App& app, const Workload& workload) {
  if (!workload.autoscaler) return std::nullopt;
  if (workload.replicas > workload.written) return workload.replicas;
  const kubernetes::Autoscaler& scaler = *app.as<kubernetes::Autoscaler>(*workload.autoscaler);
  if (scaler.max_replicas <= workload.written || !kubernetes::reach_of(scaler, workload.pod_spec()).up) return std::nullopt;
  return std::min<std::int64_t>(scaler.max_replicas, 2 * workload.written);
}

std::optional<std::size_t> zone_spread_of(const Workload& workload) {
  const auto* deployment = workload.as<kubernetes::Deployment>();
  if (deployment == nullptr || deployment->paused || deployment->recreate || workload.replicas < 2) return std::nullopt;
  const std::vector<kubernetes::Spread>& all = workload.pod_spec().spread;
  const auto found = std::find_if(all.begin(), all.end(), [&](const kubernetes::Spread& it) {
    return it.topology_key.ends_with("kubernetes.io/zone") && it.selector && it.selector->matches(workload.labels());
  });
  return found == all.end() ? std::nullopt : std::optional(static_cast<std::size_t>(found - all.begin()));
}

std::optional<std::size_t> sole_budget_of(const App& app, const Workload& workload) {
  const std::vector<std::size_t> budgets = app.budgets_of(workload);
  const bool scaled = kubernetes::replicas_of(*workload.typed).value_or(0) > 0;
  return scaled && budgets.size() == 1 ? std::optional(budgets.front()) : std::nullopt;
}

ProbeNeeds probe_needs_of(const Images& images, const Workload& workload) {
  const kubernetes::Behaviour behaviour = behaviour_of(images, workload);
  const kubernetes::Container& server = workload.pod_spec().at(workload.pod_spec().serving());
  ProbeNeeds out{.liveness = workload.liveness_needs, .readiness = workload.readiness_needs};
  for (const std::string& name : *behaviour.liveness_needs) out.liveness.push_back(service_key(name, workload.space));
  for (const std::string& name : *behaviour.readiness_needs) out.readiness.push_back(service_key(name, workload.space));
  if (!server.liveness) out.liveness.clear();
  if (!server.readiness) out.readiness.clear();
  return out;
}

bool rolls_while_serving(const App& app, const Workload& workload) {
  const bool matters = workload.quorum > 1 || front_service(app, workload) != nullptr;
  if (!matters || workload.replicas <= workload.quorum) return false;
  if (const auto* set = workload.as<kubernetes::StatefulSet>()) return !set->on_delete;
  const auto* deployment = workload.as<kubernetes::Deployment>();
  return deployment != nullptr && !deployment->paused &&
         workload.replicas - workload.unavailable(workload.replicas) >= workload.quorum;
}

}  // namespace sim::manifests
