// A small cluster from texts of objects and actions, and what its store has.
#pragma once

#include <string>
#include <vector>

#include "protocols/platform/kubernetes/spec.hpp"
#include "protocols/services/balancer/tests/balancer_support.hpp"
#include "sim/core/tree.hpp"

namespace cluster_test {

using namespace protocols::kubernetes;  // NOLINT(google-build-using-namespace)
using proxy_test::Sets;

/// The texts of these tests have ' for ".
inline std::string json(std::string text) {
  std::replace(text.begin(), text.end(), '\'', '"');
  return text;
}

inline std::string more(const std::string& members) { return members.empty() ? "" : ", " + members; }

/// Further members of a workload's spec, of its pod's spec, and of its container.
struct Extra {
  std::string spec{};
  std::string pod{};
  std::string container{};
  std::string labels{};
};

inline std::string pod_template(const std::string& name, const Extra& x) {
  return "'template': {'metadata': {'labels': {'app': '" + name + "'" + more(x.labels) +
         "}}, 'spec': {'containers': [{'name': 'main', 'image': '" + name + ":v1'" + more(x.container) + "}]" + more(x.pod) + "}}";
}

inline std::string object(const std::string& version, const std::string& kind, const std::string& name, const std::string& spec) {
  return "{'apiVersion': '" + version + "', 'kind': '" + kind + "', 'metadata': {'name': '" + name + "'}, 'spec': {" + spec + "}}";
}

inline std::string workload(const std::string& kind, const std::string& name, const Extra& x = {}) {
  return object("apps/v1", kind, name,
                "'selector': {'matchLabels': {'app': '" + name + "'}}, " + pod_template(name, x) + more(x.spec));
}

inline std::string service(const std::string& name, const std::string& selector) {
  return object("v1", "Service", name, "'selector': {" + selector + "}, 'ports': [{'port': 80}]");
}

inline std::string load(const std::string& service, const std::string& settings = {}) {
  return "{'name': 'load', 'protocol': 'kubernetes-load', 'nodes': 1, 'config': {'service': '" + service +
         "', 'interval': '10ms', 'from': '10s'" + more(settings) + "}}";
}

struct Setup {
  std::vector<std::string> objects;
  std::string actions{};
  std::string images{};
  std::string faults{};
  std::string systems{};
  std::string settings{};  ///< further ones of the control plane
};

inline std::string scenario_text(const Setup& s) {
  std::string objects;
  for (const std::string& one : s.objects) objects += (objects.empty() ? "" : ", ") + one;
  return json(
      "{'name': 'x', 'duration': '1h', 'quiet': '0s', 'systems': [{'name': 'control', 'protocol': 'kubernetes', 'nodes': 1, "
      "'config': {"
      "'objects': [" +
      objects + "], 'actions': [" + s.actions + "], 'images': [" + s.images + "]" + more(s.settings) +
      "}}, "
      "{'name': 'machines', 'protocol': 'kubelet', 'nodes': ['m1', 'm2', 'm3']}" +
      more(s.systems) + "], 'zones': {'a': 'm1', 'b': 'm2', 'c': 'm3'}, 'faults': [" + s.faults + "]}");
}

/// One run. No claim may be violated in it.
struct Cluster {
  explicit Cluster(const Setup& setup)
      : scenario(proxy_test::scenario_of(scenario_text(setup), {})), run(scenario, 1, {.measures = true}) {}
  Cluster(const Cluster&) = delete;

  const Store& store() const { return run.world().node_as<ApiServer>(*scenario.find_node("control-1"))->store; }
  Duration now() const { return run.world().now() - Time{}; }
  /// The time at which it first holds.
  template <class Condition>
  Duration when(Condition holds) {
    while (!holds() && run.step()) {
    }
    if (run.violated()) FAIL(run.report().violation()->name << ": " << run.report().violation()->message);
    REQUIRE(holds());
    return now();
  }
  Cluster& until(Duration time) {
    when([&] { return now() >= time; });
    return *this;
  }
  template <class T>
  std::vector<T> all(Kind kind) const {
    std::vector<T> out;
    for (const Ref* one : store().all(kind)) out.push_back(*as<T>(*one));
    return out;
  }
  std::vector<Pod> pods() const { return all<Pod>(Kind::pod); }
  const Pod* pod(const std::string& name) const { return as<Pod>(store().get({Kind::pod, "default", name})); }
  /// The replicas of the ReplicaSets, oldest first.
  std::vector<std::int32_t> sizes() const {
    std::map<std::uint64_t, std::int32_t> by_age;
    for (const ReplicaSet& set : all<ReplicaSet>(Kind::replica_set)) by_age[set.meta.uid] = set.replicas;
    std::vector<std::int32_t> out;
    out.reserve(by_age.size());
    for (const auto& [uid, replicas] : by_age) out.push_back(replicas);
    return out;
  }
  /// A number in a row of a measure; 0 if it is absent.
  std::int64_t figure(const std::string& measure, const std::string& row, const std::string& path) const {
    for (const sim::MeasureReport& one : run.measures()) {
      if (one.name == "kubernetes." + measure && one.value.find(row) != nullptr)
        return sim::tree::integer(*one.value.find(row), path);
    }
    return 0;
  }

  sim::Scenario scenario;
  sim::Run run;
};

inline bool within(Duration time, Duration least, Duration most) { return time >= least && time <= most; }

inline const std::string kProbe = "'readinessProbe': {'httpGet': {'port': 80}, 'periodSeconds': 1}";

}  // namespace cluster_test
