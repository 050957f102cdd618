#include "protocols/platform/kubernetes/spec.hpp"

#include <algorithm>

#include "protocols/platform/kubernetes/checks/measures.hpp"
#include "protocols/platform/kubernetes/checks/outcomes.hpp"
#include "protocols/platform/kubernetes/checks/sketch.hpp"
#include "sim/check/measure_names.hpp"

namespace protocols::kubernetes {

namespace {

using sim::check::Spec;

void add_cluster_claims(Spec<ApiServer>& s) {
  using sim::check::when_told;
  s.always("no-overcommit", "the pods that the scheduler binds to a node request no more than it has", EachChange<NoOvercommit>{},
           when_told());
  s.always("rollout-within-bounds", "no step of a Deployment goes beyond maxSurge or maxUnavailable",
           EachChange<RolloutWithinBounds>{}, when_told());
  s.always("one-pod-per-ordinal", "a pod of a StatefulSet starts only when its predecessor has ended",
           EachChange<OnePodPerOrdinal>{}, when_told());
  s.always("budgets-kept", "no eviction leaves fewer healthy pods than a disruption budget demands", EachChange<BudgetsKept>{},
           when_told());
  s.eventually("controllers-rest", "no controller, scheduler or kubelet has anything left to do", OnceASecond{unrest},
               sim::check::patiently(60_s));
  s.eventually("workloads-complete", "every workload has its number of pods, available and of its version", OnceASecond{incomplete},
               sim::check::patiently(120_s));
  s.always("jobs-succeed", "no Job fails, and no pod without a controller", EachChange<JobsSucceed>{}, when_told());
  s.eventually("drains-finish", "no drain is blocked by a disruption budget, or by a pod that does not end",
               OnceASecond{blocked_drain}, sim::check::patiently(60_s));
  s.conformance("actions-apply",
                "each action of the scenario finds its object, a rollback an earlier revision, and no apply is refused");
  s.sometimes("taken-over", "the controllers go on at another node, or after a restart");
  s.sometimes("conflict", "a controller's write is refused for its resource version");
  s.sometimes("collected", "an object is deleted because its owner is gone");
  s.sometimes("unschedulable", "a pod fits no node");
  s.sometimes("preempted", "a pod is deleted to make room for a more important one");
  s.sometimes("node-silent", "a node is not ready because its lease has run out");
  s.sometimes("eviction-refused", "a disruption budget keeps a pod");
  s.sometimes("autoscaled", "an autoscaler changes the replicas of its target");
}

void add_cluster_measures(Spec<ApiServer>& s) {
  s.measure("at-rest", "the workloads that have all their pods, available and of their version", rest_line);
  s.observe_all("requests", "failed requests to Services, by cause", RequestLine{});
  s.measure("pending", "a pod that fits no node, with the scheduler's reason", pending_line);
  s.observe_all("workloads", "pods, downtime, requests and restarts of each workload", WorkloadTable{});
  s.observe_all("services", "requests and outages of each Service", ServiceTable{});
  s.measure("drains", "the nodes that are still to be drained", drains_value);
  s.measure(sim::check::kRemarks, "what the objects have that is not simulated, and what no claim has judged", remarks_value);
  s.show("pods", "as kubectl get pods, with the scheduler's reason for each pending one", show_pods);
  s.show("nodes", "the nodes, and what their pods request", show_nodes);
  s.show("workloads", "Deployments with their ReplicaSets, StatefulSets, DaemonSets and Jobs", show_workloads);
}

std::string_view control_role(const ApiServer& server) { return server.controllers ? "leader" : "standby"; }

Violation requests_succeed(const sim::check::Cluster<Load>& cluster, NodeId id) {
  const Load& load = cluster.node(id);
  if (load.failed <= load.config.tolerated.billionths * std::max<std::uint64_t>(load.ended, 1000) / Ratio::kOne) return {};
  return std::to_string(load.failed) + " of " + std::to_string(load.ended) + " requests to " + load.config.service +
         " have failed; the cause of the last: " + sim::enum_name(load.last_failure);
}

}  // namespace

Spec<ApiServer> spec() {
  Spec<ApiServer> s("kubernetes", "The control plane of Kubernetes: API server, controllers and scheduler, on a replicated log");
  s.config<Config, Mutant>(log::setting_docs({
      {"objects", "Kubernetes objects, as in a manifest; they are applied when the cluster has started"},
      {"images",
       R"(how containers behave, as in {"image": "web", "start": "5s", "cost": "2ms"}; every entry that matches applies)"},
      {"actions",
       R"(what an operator does, as in {"at": "60s", "restart": "deployment/web"}; also apply, set, scale, rollback, drain, cordon, uncordon, delete)"},
      {"endpoint_lag",
       "the longest time until a machine uses a change of endpoints that it has seen; the shortest is half of it. Not for "
       "sidecars"},
      {"mesh", "pods get sidecars of mesh, and the load a gateway; it needs a system mesh-control with this one as its source"},
      {"inject", R"(the namespaces whose pods get sidecars, or "*"; the label sidecar.istio.io/inject of a pod wins)"},
      {"takeover", "how long a new leader waits before it runs the controllers, if another node ran them before"},
      {"node_grace", "how long a node may be silent before it is not ready"},
      {"watch_history", "how many changes an API server keeps for watches that resume, at least"},
  }));
  add_cluster_claims(s);
  add_cluster_measures(s);
  s.mutants<Mutant>();
  s.role<control_role>({"leader", "standby"});
  s.sketch<&draw_state>();
  return s;
}

Spec<Kubelet> kubelet_spec() {
  Spec<Kubelet> s("kubelet", "A machine of a Kubernetes cluster: it runs pods, with probes, back-off and graceful termination");
  s.config<KubeletConfig>({
      {"control", "the system of the control plane"},
      {"zone", "its label topology.kubernetes.io/zone; empty: its zone in the scenario"},
      {"millicores", "the CPU time that pods may request, in thousandths of a core"},
      {"memory_mib", "the memory that pods may request, in MiB"},
      {"pods", "the largest number of pods"},
      {"labels", "further labels of its Node, as in \"disk=ssd\""},
      {"taints", "the taints of its Node, as in \"dedicated=db:NoSchedule\""},
  });
  s.eventually("containers-stay-up", "no container is in a crash loop, or has died of its own failure", ContainersStayUp{},
               sim::check::patiently(30_s));
  s.conformance("images-run", "the protocol of an image accepts its settings and its mutant");
  s.sometimes("restarted", "a container ends, and is started again");
  s.sometimes("too-old", "a watch cannot resume, so the kubelet lists its pods again");
  return s;
}

Spec<Load> load_spec() {
  Spec<Load> s("kubernetes-load", "Requests to one Service of a Kubernetes cluster, from outside");
  s.config<LoadConfig>({
      {"control", "the system of the control plane"},
      {"service", R"(the Service, as "web" or "NAMESPACE/web")"},
      {"interval", "the mean time between two requests of one node"},
      {"from", "no request begins before this time"},
      {"until", "no request begins from this time on; 0s: until the run ends"},
      {"rate", R"(factors for the number of requests from these times on, as in {"60s": 5, "90s": 1})"},
      {"timeout", "a request fails after this time without an answer; at most 60s count"},
      {"keep_alive", "how long it keeps a connection, and so a pod; 0s: each request has a new one"},
      {"headers", "the headers of its requests, for the matches of routes, as in \"end-user=jason\""},
      {"tolerated", "the share of its requests that may fail; in the beginning, that of its first thousand"},
  });
  s.always("requests-succeed", "no more requests fail than are tolerated", requests_succeed, sim::check::after<&Load::failed>());
  return s;
}

}  // namespace protocols::kubernetes
