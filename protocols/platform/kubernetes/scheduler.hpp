// The default profile of kube-scheduler 1.34: filters, scores and preemption. The queue and the binding are the caller's.
//
// One decision never reads all pods. Pods that look alike form a cohort, which knows its count on each machine, and an index by
// label finds the cohorts that a selector can match.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/objects.hpp"
#include "sim/core/random.hpp"

namespace protocols::kubernetes {

struct Placement {
  std::string node{};          ///< empty: none fits
  std::string reason{};        ///< then: "0/6 nodes are available: ..."
  std::string nominated{};     ///< the node that fits when pods of lower priority have gone
  std::vector<Key> victims{};  ///< these pods; empty if they are already terminating
  Obstacles obstacles{};       ///< `reason` as data
};

struct Wish {
  const Pod& pod;
  std::string zone{};                  ///< of its volumes; empty: any
  std::optional<Selector> siblings{};  ///< its owner's selector, for the default spreading
  std::span<const Budget* const> budgets{};
  std::set<std::uint64_t> rivals{};  ///< the uids of the pods that have one of its ReadWriteOncePod claims
};

/// Whether the node's name and labels are what the spec asks for. Taints and resources do not count.
bool runs_on(const PodSpec& spec, const Node& node);

namespace scheduling {

/// What pods take of a machine.
struct Load {
  Resources requests;
  std::int64_t scored_cpu = 0;  ///< a container without a request counts as 100m and 200Mi in the scores
  std::int64_t scored_memory = 0;
  std::int32_t pods = 0;
  std::map<std::int32_t, std::int32_t> ports;  ///< what a digest has of `host_ports`
  Unhashed<std::map<HostPort, std::int32_t>> host_ports{};
  SIM_DESCRIBE(Load, requests, scored_cpu, scored_memory, pods, ports, host_ports)

  static Load of(const PodSpec& spec);
  /// `sign` is 1 or -1.
  void shift(const Load& by, std::int32_t sign);
};

/// Pods that no filter or score can tell apart.
struct Cohort {
  std::string space;
  Labels labels;
  Frozen<PodSpec> spec;
  bool terminating = false;
  Load load;                                    ///< of one pod
  std::map<std::uint32_t, std::int32_t> count;  ///< by machine
  SIM_DESCRIBE(Cohort, space, labels, spec, terminating, load, count)
};

struct Resident {
  Frozen<Object> object;
  std::uint64_t cohort = 0;
  SIM_DESCRIBE(Resident, object, cohort)

  const Pod& pod() const { return std::get<Pod>(*object); }
};

struct Slot {
  Frozen<Object> object;  ///< holds nothing while only its pods are known
  Load load;
  std::vector<Resident> residents;
  SIM_DESCRIBE(Slot, object, load, residents)

  const Node& node() const { return std::get<Node>(*object); }
};

/// The values of one node label as numbers from 1. 0 is a machine without the label.
struct Topology {
  std::vector<std::uint32_t> domain_of;  ///< by machine
  std::uint32_t domains = 1;
  SIM_DESCRIBE(Topology, domain_of, domains)
};

}  // namespace scheduling

struct Scheduler {
  void set_node(const Frozen<Object>& node);
  void remove_node(const std::string& name);
  /// A pod that is bound and not finished. It replaces one with the same uid on that node, which need not be known yet.
  void add_pod(const Frozen<Object>& pod);
  /// No effect if its node has no pod of that uid.
  void remove_pod(const Pod& pod);
  /// Decides, and reserves nothing: the caller adds the pod and deletes the victims.
  Placement place(const Wish& wish, sim::Rng& ties);

  std::vector<scheduling::Slot> machines;
  std::map<std::string, std::uint32_t> by_name;
  std::vector<std::uint32_t> vacant;  ///< places in `machines` that can be used again
  std::map<std::uint64_t, scheduling::Cohort> cohorts;
  std::map<std::string, std::set<std::uint64_t>> with_label;  ///< cohorts by "key=value"
  std::map<std::string, std::set<std::uint64_t>> watching;    ///< by a label that one of their pod terms needs; "": it needs none
  std::map<std::int32_t, std::int32_t> priorities;            ///< the number of pods of each
  std::map<std::string, std::int32_t> images;                 ///< the number of nodes that have each
  // These two are rebuilt after a change of the nodes.
  std::vector<std::uint32_t> order;  ///< the machines that have a node, with the zones in turns
  std::map<std::string, scheduling::Topology> topologies;
  std::uint32_t next = 0;  ///< the place in `order` at which the next search starts
  SIM_DESCRIBE(Scheduler, machines, by_name, vacant, cohorts, with_label, watching, priorities, images, order, topologies, next)

  const scheduling::Topology& topology(const std::string& key);
  /// A superset of the cohorts that the selector matches.
  std::vector<const scheduling::Cohort*> candidates(const Selector& selector) const;
  /// A superset of the cohorts with a pod term that matches these labels.
  std::vector<const scheduling::Cohort*> watchers(const Labels& labels) const;

 private:
  std::uint32_t slot_for(const std::string& name);
  void release_if_unused(const std::string& name);
  void replace_node(scheduling::Slot& slot, const Frozen<Object>& node);
  void index_cohort(std::uint64_t id, bool add);
  void order_machines();
};

}  // namespace protocols::kubernetes
