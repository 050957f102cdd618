// One scheduling cycle: what the filters, the scores and preemption share while they decide on one pod.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/scheduler.hpp"

namespace protocols::kubernetes::scheduling {

/// In the order of the filters. The first that fails is the verdict, but all resources are looked at.
enum class Refusal : std::uint8_t {
  other_name,
  unschedulable,
  taint,
  node_affinity,
  ports,
  too_many_pods,
  cpu,
  memory,
  volume_in_use,
  volume_zone,
  spread_label,
  spread,
  affinity,
  anti_affinity,
  existing_anti_affinity,
  no_victims,
  not_helpful,
  other_resource  ///< and the values after it, for each entry of Resources::other
};

struct Verdict {
  std::uint64_t refusals = 0;  ///< a bit for each Refusal
  bool hopeless = false;       ///< no eviction would help

  static Verdict of(Refusal why, bool for_good) { return {std::uint64_t{1} << static_cast<unsigned>(why), for_good}; }
  bool fits() const { return refusals == 0; }
};

/// A number for each domain of a topology.
struct Tally {
  explicit Tally(const Topology& over) : topology(&over), by_domain(over.domains, 0) {}

  bool labelled(std::uint32_t machine) const { return topology->domain_of[machine] != 0; }
  std::int64_t at(std::uint32_t machine) const { return by_domain[topology->domain_of[machine]]; }
  void add(std::uint32_t machine, std::int64_t amount) {
    if (labelled(machine)) by_domain[topology->domain_of[machine]] += amount;
  }
  void add(const Cohort& cohort, std::int64_t each) {
    for (const auto& [machine, count] : cohort.count) add(machine, count * each);
  }

  const Topology* topology;
  std::vector<std::int64_t> by_domain;
};

/// A spread constraint with the pods that count for it.
struct Skew {
  Spread rule;  ///< its selector has the matchLabelKeys
  Tally pods;
  // Only if it is required.
  std::vector<bool> eligible{};  ///< by domain
  std::int64_t least = 0;
  bool counts_itself = false;
};

Obstacles obstacles_of(const std::vector<Verdict>& verdicts);

/// How many of that many nodes must fit before the search stops.
std::size_t nodes_to_find(std::size_t nodes);
bool tolerated(const PodSpec& spec, const Taint& taint);
/// Whether a term of a pod in the namespace `own` matches another pod.
bool term_matches(const PodTerm& term, const std::string& own, const std::string& space, const Labels& labels);

// Scores from 0 to 100 of a machine with the pod on it.
std::int64_t least_allocated(std::int64_t cpu, std::int64_t memory, const Resources& allocatable);
std::int64_t balanced_allocation(std::int64_t cpu, std::int64_t memory, const Resources& allocatable);
/// `bytes`: the sum of its images there, each times the share of nodes that have it.
std::int64_t image_locality(std::int64_t bytes, std::size_t containers);

class Cycle {
 public:
  Cycle(Scheduler& scheduler, const Wish& wish);

  /// `load` is the machine's, or what is left of it in a trial of preemption.
  Verdict filter(std::uint32_t machine, const Load& load) const;
  /// The weighted sum of all scores, for each of these machines.
  std::vector<std::int64_t> scores(const std::vector<std::uint32_t>& feasible);
  /// For a pod that fits nowhere. `verdicts` are in the scheduler's order.
  Placement preempt(const std::vector<Verdict>& verdicts, sim::Rng& ties);

 private:
  struct Candidate;

  std::vector<Skew> skews(const std::vector<Spread>& rules, bool required, bool needs_all_labels);
  bool includes(const std::vector<Skew>& all, const Skew& skew, std::uint32_t machine, bool needs_all_labels) const;
  bool counts_for(const Skew& skew, const Cohort& cohort) const;
  bool attracts(const std::string& space, const Labels& labels) const;
  void count_pod_terms();
  /// Pretends that a pod comes to the machine (1) or leaves it (-1).
  void shift(std::uint32_t machine, const Cohort& cohort, std::int32_t sign);
  Verdict filter_node(const Node& node) const;
  Verdict filter_resources(const Node& node, const Load& load) const;
  Verdict filter_neighbours(std::uint32_t machine) const;
  std::string summary(const std::vector<Verdict>& verdicts) const;

  std::vector<std::int64_t> spread_scores(const std::vector<std::uint32_t>& feasible);
  std::vector<std::int64_t> pod_affinity_scores(const std::vector<std::uint32_t>& feasible);
  std::int64_t image_score(const Node& node) const;

  Verdict choose_victims(Candidate& candidate);
  bool awaits_victims(const std::vector<Verdict>& verdicts) const;

  Scheduler& scheduler_;
  const Wish& wish_;
  const Pod& pod_;
  const PodSpec& spec_;
  Load load_;
  std::int64_t rivals_;  // those of the wish that a trial of preemption has not taken off
  std::vector<Skew> spread_;
  std::vector<std::pair<const PodTerm*, Tally>> affinity_;  // each counts the pods that match all terms
  std::int64_t attracting_ = 0;
  bool attracts_itself_ = false;
  std::vector<std::pair<const PodTerm*, Tally>> anti_affinity_;
  std::map<std::string, Tally> shunned_;  // by topology key: the terms of other pods against this one
};

}  // namespace protocols::kubernetes::scheduling
