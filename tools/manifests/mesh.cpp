// The mesh of a scenario: whether the objects ask for Istio, and which pods get its sidecar.
#include <algorithm>

#include "tools/manifests/draft.hpp"
#include "tools/manifests/objects.hpp"

namespace sim::manifests {

namespace {

bool is_rule(const admission::Admitted& it) {
  const Value::List& parents = tree::items(it.object, "spec/parentRefs");
  const auto is_service = [](const Value& parent) { return tree::text(parent, "kind") == "Service"; };
  return it.simulated == "VirtualService" || it.simulated == "DestinationRule" ||
         (it.simulated == "HTTPRoute" && std::any_of(parents.begin(), parents.end(), is_service));
}

/// By its label, or because `istioctl kube-inject` has given it one.
bool has_sidecar(const Workload& workload) {
  const Value* wish = tree::at(workload.pod, "metadata/labels").find(kInject);
  const auto has_proxy = [&](const char* list) {
    const Value::List& containers = tree::items(workload.pod, list);
    return std::any_of(containers.begin(), containers.end(),
                       [](const Value& it) { return tree::text(it, "name") == "istio-proxy"; });
  };
  return (wish != nullptr && tree::text(*wish, "") == "true") || has_proxy("spec/initContainers") || has_proxy("spec/containers");
}

}  // namespace

// Namespaces are often labelled by a command, and are in no file. Rules without any sidecar would do nothing, so then all get one.
void add_mesh(Draft& draft, const App& later, const std::set<std::string>& injected) {
  bool ruled = false;
  bool asked = false;
  for (const App* app : {&draft.app, &later}) {
    ruled = ruled || std::any_of(app->objects.begin(), app->objects.end(), is_rule);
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
