// Draft: the scenario of some Kubernetes objects, while it is being made. Each function adds one side of it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/manifests/app.hpp"
#include "tools/manifests/convert.hpp"

namespace sim::manifests {

inline constexpr std::int64_t kMeshReplicas = 2;

struct Draft {
  const Input& input;
  const App& app;
  std::string control;  ///< the name of the system
  Value::List objects;  ///< those of `app` in their places, and then what is added
  Value::List images{};
  Value::List systems{};      ///< of kubelets, of the mesh and of load
  Value mesh = Value::Map();  ///< its settings in the control plane; none: there is no mesh
  Value zones = Value::Map();
  std::map<std::string, double> traced_rates{};  ///< requests a second from outside, by Service
  std::vector<std::string> remarks{};
  std::vector<Error> errors{};

  /// A mistake in that field of the scenario.
  void refuse(const std::string& field, std::string what) { errors.push_back({input.path + ": /" + field, std::move(what)}); }
  bool meshed() const { return !tree::members(mesh).empty(); }
  /// Whether the scenario has its own systems of that protocol.
  bool has_own(std::string_view protocol) const;
};

/// The entry of `images` that states what is assumed of all images.
Value assumed_image();

/// The figures and the calls of the scenario's "traces".
void add_traced_images(Draft& draft);
/// For the other workloads, a call to each Service that their environment names. `config_maps` are by "NAMESPACE/NAME".
void add_named_calls(Draft& draft, const std::map<std::string, Value>& config_maps);
/// For the workloads that do not say what their probes need: the annotations, as far as the probes themselves show it.
void add_probe_needs(Draft& draft);
/// `mesh` and its control plane, if the objects ask for Istio. `injected` are the namespaces that do.
void add_mesh(Draft& draft, const App& later, const std::set<std::string>& injected);
/// The Nodes among the objects, or enough nodes in three zones. `later` has the objects that actions apply.
void add_machines(Draft& draft, const App& later);
/// Load on the Services that no other one calls, or as the scenario's "load" says.
void add_load(Draft& draft, std::int64_t from_second);

/// A system of `kubernetes-load`.
Value load_system(const std::string& control, const std::string& service, double rate, std::int64_t from_second);
/// The Service by which requests best reach the workload. nullptr: none is for requests.
const Service* front_service(const App& app, const Workload& workload);
/// That of each workload, unless its image is no stand-in.
std::vector<const Service*> front_services(const App& app, const Value::List& images);

}  // namespace sim::manifests
