// App: the workloads among some Kubernetes objects, and the Services in front of them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/parts/admission/admission.hpp"
#include "sim/core/tree.hpp"

namespace sim::manifests {

namespace admission = protocols::admission;

struct Workload {
  std::size_t object = 0;  ///< its place among the objects
  std::string kind;
  std::string space;
  std::string name;
  std::string key;      ///< as `kubernetes` names it: "deployment/web", "statefulset/shop/db"
  std::string pointer;  ///< to its pod template
  Value spec;           ///< with the defaults, as the next
  Value pod;
  std::int64_t written = 0;   ///< replicas; 0 for a DaemonSet, a Job and a CronJob
  std::int64_t replicas = 0;  ///< pods at rest, with the minimum of its autoscaler. Of a DaemonSet: 1
  std::int64_t most = 0;      ///< with the maximum of its autoscaler
  std::optional<std::size_t> autoscaler{};
  std::vector<std::string> services{};  ///< those that select it: "web", "shop/web"

  bool rolls_out() const { return kind == "Deployment" || kind == "StatefulSet" || kind == "DaemonSet"; }
  bool finishes() const { return tree::text(pod, "spec/restartPolicy") != "Always"; }
  /// The place of the container that gets requests: the first with ports.
  std::size_t server() const;
  /// What one pod requests of a resource, in thousandths.
  std::int64_t request(const std::string& resource) const;
  /// maxSurge or maxUnavailable of a Deployment with that many pods.
  std::int64_t surge(std::int64_t pods) const;
  std::int64_t unavailable(std::int64_t pods) const;
};

struct Service {
  std::string key;
  bool headless = false;
  bool publishes_unready = false;
  std::vector<std::size_t> workloads{};
};

struct App {
  /// The objects must have been admitted, and none may be owned by another.
  explicit App(const Value::List& written);

  std::vector<admission::Admitted> objects;
  std::vector<Workload> workloads;
  std::vector<Service> services;

  /// By "web" or "NAMESPACE/web". nullptr if there is none.
  const Service* service(std::string key) const;
  /// The PodDisruptionBudgets that select its pods, by their places.
  std::vector<std::size_t> budgets_of(const Workload& workload) const;
};

/// Removes the objects that a controller among them owns, and returns the list.
const Value::List& keep_independent(Value::List& objects);

/// Whether an entry of the setting `images` is for one of the workload's containers.
bool applies(const Value& rule, const Workload& workload);

/// "a, b, c and 4 more"
std::string listed(const std::vector<std::string>& names, std::size_t most = 3);

}  // namespace sim::manifests
