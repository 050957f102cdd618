// The mesh of a scenario: whether the objects ask for Istio, and which pods get its sidecar.
#include <algorithm>

#include "tools/manifests/draft.hpp"

namespace sim::manifests {

namespace {

/// An HTTPRoute has hosts only if a Service is its parent.
bool has_rule(const App& app) {
  for (std::size_t i = 0; i < app.typed.size(); ++i) {
    const auto* route = app.as<kubernetes::Route>(i);
    if (route != nullptr && (!route->hosts.empty() || app.objects[i].simulated == "VirtualService")) return true;
    if (app.as<kubernetes::DestinationRule>(i) != nullptr) return true;
  }
  return false;
}

/// By its label, or because `istioctl kube-inject` has given it one.
bool has_sidecar(const Workload& workload) {
  const auto wish = workload.labels().find(std::string(kubernetes::kInjectLabel));
  const auto has_proxy = [](const std::vector<kubernetes::Container>& list) {
    return std::any_of(list.begin(), list.end(), [](const kubernetes::Container& it) { return it.name == kubernetes::kSidecar; });
  };
  return (wish != workload.labels().end() && wish->second == "true") || has_proxy(workload.pod_spec().init_containers) ||
         has_proxy(workload.pod_spec().containers);
}

}  // namespace

// Namespaces are often labelled by a command, and are in no file. Rules without any sidecar would do nothing, so then all get one.
void add_mesh(Draft& draft, const App& later, const std::set<std::string>& injected) {
  bool ruled = false;
  bool asked = false;
  for (const App* app : {&draft.app, &later}) {
    ruled = ruled || has_rule(*app);
    asked = asked || std::any_of(app->workloads.begin(), app->workloads.end(), has_sidecar);
  }
  for (const Value& system : tree::items(draft.input.given, "systems")) ruled = ruled || tree::flag(system, "config/mesh");
  if (!ruled && !asked && injected.empty()) return;
  const bool everywhere = ruled && injected.empty();
  tree::put(draft.mesh, "mesh", true);
  if (!everywhere) tree::put(draft.mesh, "inject", Value::List(injected.begin(), injected.end()));
  draft.systems.emplace_back(
      Value::Map{{"protocol", "mesh-control"}, {"nodes", kMeshReplicas}, {"config", Value::Map{{"source", draft.control}}}});
  draft.systems.emplace_back(Value::Map{{"protocol", "mesh"}, {"nodes", std::int64_t{0}}});
  const std::string pods = everywhere         ? "all pods"
                           : injected.empty() ? "pods that ask for it"
                                              : "the pods of " + listed({injected.begin(), injected.end()});
  draft.remarks.push_back("Istio runs as the system mesh: " + pods +
                          " get its native sidecar, and the load comes through a gateway");
}

}  // namespace sim::manifests
