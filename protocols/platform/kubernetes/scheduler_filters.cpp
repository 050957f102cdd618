// Where a pod may run, and the reason if that is nowhere.
#include <algorithm>
#include <array>
#include <bit>
#include <limits>

#include "protocols/platform/kubernetes/scheduler_cycle.hpp"

namespace protocols::kubernetes {

namespace scheduling {

namespace {

constexpr unsigned kFirstResource = static_cast<unsigned>(Refusal::other_resource);
constexpr std::array<std::string_view, kFirstResource> kRefusalTexts{
    "node(s) didn't satisfy plugin(s) [NodeAffinity]",
    "node(s) were unschedulable",
    "node(s) had untolerated taint(s)",
    "node(s) didn't match Pod's node affinity/selector",
    "node(s) didn't have free ports for the requested pod ports",
    "Too many pods",
    "Insufficient cpu",
    "Insufficient memory",
    "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod",
    "node(s) didn't match PersistentVolume's node affinity",
    "node(s) didn't match pod topology spread constraints (missing required label)",
    "node(s) didn't match pod topology spread constraints",
    "node(s) didn't match pod affinity rules",
    "node(s) didn't match pod anti-affinity rules",
    "node(s) didn't satisfy existing pods anti-affinity rules",
    "No preemption victims found for incoming pod",
    "Preemption is not helpful for scheduling"};

std::optional<Obstacle> obstacle_for(Refusal refusal) {
  switch (refusal) {
    case Refusal::unschedulable: return Obstacle::cordon;
    case Refusal::taint: return Obstacle::taint;
    case Refusal::node_affinity: return Obstacle::node_affinity;
    case Refusal::ports: return Obstacle::host_port;
    case Refusal::too_many_pods: return Obstacle::too_many_pods;
    case Refusal::cpu: return Obstacle::cpu;
    case Refusal::memory: return Obstacle::memory;
    case Refusal::volume_in_use: return Obstacle::volume_in_use;
    case Refusal::volume_zone: return Obstacle::volume_zone;
    case Refusal::spread_label: return Obstacle::spread_label;
    case Refusal::spread: return Obstacle::spread;
    case Refusal::affinity: return Obstacle::pod_affinity;
    case Refusal::anti_affinity:
    case Refusal::existing_anti_affinity: return Obstacle::anti_affinity;
    case Refusal::other_resource: return Obstacle::other_resource;
    case Refusal::other_name:  // a DaemonSet's pod is meant for one node, so the others are no obstacle
    case Refusal::no_victims:
    case Refusal::not_helpful: break;
  }
  return std::nullopt;
}

bool repelled(const PodSpec& spec, const Node& node) {
  return std::any_of(node.taints.begin(), node.taints.end(),
                     [&](const Taint& taint) { return taint.effect != Effect::prefer_no_schedule && !tolerated(spec, taint); });
}

bool node_has_label(const Node& node, const std::string& key, const std::string& value) {
  const auto label = node.meta.labels.find(key);
  return label != node.meta.labels.end() && label->second == value;
}

std::int64_t amount_of(const Resources& resources, const std::string& name) {
  const auto found = resources.other.find(name);
  return found == resources.other.end() ? 0 : found->second;
}

/// With fewer domains than minDomains, a missing one counts as empty.
void find_least(Skew& skew) {
  std::int32_t domains = 0;
  std::int64_t least = std::numeric_limits<std::int32_t>::max();
  for (std::size_t domain = 0; domain < skew.eligible.size(); ++domain) {
    if (!skew.eligible[domain]) continue;
    ++domains;
    least = std::min(least, skew.pods.by_domain[domain]);
  }
  skew.least = domains < skew.rule.min_domains ? 0 : least;
}

}  // namespace

Obstacles obstacles_of(const std::vector<Verdict>& verdicts) {
  std::uint64_t all = 0;
  for (const Verdict& verdict : verdicts) all |= verdict.refusals;
  Obstacles out;
  for (; all != 0; all &= all - 1) {
    const unsigned bit = std::min(static_cast<unsigned>(std::countr_zero(all)), kFirstResource);
    if (const std::optional<Obstacle> obstacle = obstacle_for(static_cast<Refusal>(bit))) out.insert(*obstacle);
  }
  return out;
}

bool tolerated(const PodSpec& spec, const Taint& taint) {
  return std::any_of(spec.tolerations.begin(), spec.tolerations.end(), [&](const Toleration& t) { return t.tolerates(taint); });
}

bool term_matches(const PodTerm& term, const std::string& own, const std::string& space, const Labels& labels) {
  const bool listed = term.spaces.empty() ? space == own : std::count(term.spaces.begin(), term.spaces.end(), space) > 0;
  return (term.all_spaces || listed) && term.selector && term.selector->matches(labels);
}

// ---- counts, taken once for all machines ----------------------------------------------------------------------------

Cycle::Cycle(Scheduler& scheduler, const Wish& wish)
    : scheduler_(scheduler),
      wish_(wish),
      pod_(wish.pod),
      spec_(*wish.pod.spec),
      load_(Load::of(spec_)),
      rivals_(std::ssize(wish.rivals)) {
  spread_ = skews(spec_.spread, true, true);
  for (Skew& skew : spread_) {
    skew.eligible.assign(skew.pods.topology->domains, false);
    for (const std::uint32_t machine : scheduler_.order) {
      const std::uint32_t domain = skew.pods.topology->domain_of[machine];
      if (!skew.eligible[domain]) skew.eligible[domain] = includes(spread_, skew, machine, true);
    }
    skew.counts_itself = skew.rule.selector && skew.rule.selector->matches(pod_.meta.labels);
    find_least(skew);
  }
  count_pod_terms();
}

std::vector<Skew> Cycle::skews(const std::vector<Spread>& rules, bool required, bool needs_all_labels) {
  std::vector<Skew> out;
  for (const Spread& rule : rules) {
    if (rule.required != required) continue;
    out.push_back({rule, Tally(scheduler_.topology(rule.topology_key))});
    for (const std::string& key : rule.match_label_keys) {
      const auto label = pod_.meta.labels.find(key);
      if (rule.selector && label != pod_.meta.labels.end())
        out.back().rule.selector->all.push_back({key, Operator::in, {label->second}});
    }
  }
  for (Skew& skew : out) {
    if (!skew.rule.selector) continue;
    for (const Cohort* cohort : scheduler_.candidates(*skew.rule.selector)) {
      if (!counts_for(skew, *cohort)) continue;
      for (const auto& [machine, count] : cohort->count) {
        if (includes(out, skew, machine, needs_all_labels)) skew.pods.add(machine, count);
      }
    }
  }
  return out;
}

bool Cycle::includes(const std::vector<Skew>& all, const Skew& skew, std::uint32_t machine, bool needs_all_labels) const {
  const auto labelled = [&](const Skew& one) { return one.pods.labelled(machine); };
  if (needs_all_labels ? !std::all_of(all.begin(), all.end(), labelled) : !labelled(skew)) return false;
  const Node& node = scheduler_.machines[machine].node();
  return (!skew.rule.honor_affinity || runs_on(spec_, node)) && (!skew.rule.honor_taints || !repelled(spec_, node));
}

bool Cycle::counts_for(const Skew& skew, const Cohort& cohort) const {
  const std::optional<Selector>& selector = skew.rule.selector;
  return !cohort.terminating && cohort.space == pod_.meta.space && selector && !selector->all.empty() &&
         selector->matches(cohort.labels);
}

bool Cycle::attracts(const std::string& space, const Labels& labels) const {
  return !affinity_.empty() && std::all_of(affinity_.begin(), affinity_.end(), [&](const auto& term) {
    return term_matches(*term.first, pod_.meta.space, space, labels);
  });
}

void Cycle::count_pod_terms() {
  for (const PodTerm& term : spec_.affinity) {
    if (term.weight == 0) affinity_.emplace_back(&term, Tally(scheduler_.topology(term.topology_key)));
  }
  attracts_itself_ = attracts(pod_.meta.space, pod_.meta.labels);
  for (auto& [term, tally] : affinity_) {
    if (!term->selector) continue;
    for (const Cohort* cohort : scheduler_.candidates(*term->selector)) {
      if (attracts(cohort->space, cohort->labels)) tally.add(*cohort, 1);
    }
    for (const std::int64_t count : tally.by_domain) attracting_ += count;
  }
  for (const PodTerm& term : spec_.anti_affinity) {
    if (term.weight != 0 || !term.selector) continue;
    Tally& tally = anti_affinity_.emplace_back(&term, Tally(scheduler_.topology(term.topology_key))).second;
    for (const Cohort* cohort : scheduler_.candidates(*term.selector)) {
      if (term_matches(term, pod_.meta.space, cohort->space, cohort->labels)) tally.add(*cohort, 1);
    }
  }
  for (const Cohort* cohort : scheduler_.watchers(pod_.meta.labels)) {
    for (const PodTerm& term : cohort->spec->anti_affinity) {
      if (term.weight != 0 || !term_matches(term, cohort->space, pod_.meta.space, pod_.meta.labels)) continue;
      shunned_.try_emplace(term.topology_key, scheduler_.topology(term.topology_key)).first->second.add(*cohort, 1);
    }
  }
}

void Cycle::shift(std::uint32_t machine, const Cohort& cohort, std::int32_t sign) {
  for (Skew& skew : spread_) {
    if (!counts_for(skew, cohort) || !includes(spread_, skew, machine, true)) continue;
    skew.pods.add(machine, sign);
    find_least(skew);
  }
  if (attracts(cohort.space, cohort.labels)) {
    for (auto& [term, tally] : affinity_) {
      tally.add(machine, sign);
      attracting_ += tally.labelled(machine) ? sign : 0;
    }
  }
  for (auto& [term, tally] : anti_affinity_) {
    if (term_matches(*term, pod_.meta.space, cohort.space, cohort.labels)) tally.add(machine, sign);
  }
  for (const PodTerm& term : cohort.spec->anti_affinity) {
    if (term.weight == 0 && term_matches(term, cohort.space, pod_.meta.space, pod_.meta.labels))
      shunned_.at(term.topology_key).add(machine, sign);
  }
}

// ---- one machine ----------------------------------------------------------------------------------------------------

Verdict Cycle::filter(std::uint32_t machine, const Load& load) const {
  const Node& node = scheduler_.machines[machine].node();
  if (const Verdict verdict = filter_node(node); !verdict.fits()) return verdict;
  if (const Verdict verdict = filter_resources(node, load); !verdict.fits()) return verdict;
  if (rivals_ > 0) return Verdict::of(Refusal::volume_in_use, false);
  if (!wish_.zone.empty() && !node_has_label(node, std::string(kZoneLabel), wish_.zone))
    return Verdict::of(Refusal::volume_zone, true);
  return filter_neighbours(machine);
}

Verdict Cycle::filter_node(const Node& node) const {
  if (!pod_.only_node.empty() && pod_.only_node != node.meta.name) return Verdict::of(Refusal::other_name, true);
  if (node.unschedulable && !tolerated(spec_, {std::string(kUnschedulableTaint), "", Effect::no_schedule, {}}))
    return Verdict::of(Refusal::unschedulable, true);
  if (repelled(spec_, node)) return Verdict::of(Refusal::taint, true);
  return runs_on(spec_, node) ? Verdict{} : Verdict::of(Refusal::node_affinity, true);
}

Verdict Cycle::filter_resources(const Node& node, const Load& load) const {
  for (const auto& [wanted, count] : *load_.host_ports) {
    for (const auto& [taken, holders] : *load.host_ports) {
      if (wanted.conflicts_with(taken)) return Verdict::of(Refusal::ports, false);
    }
  }
  Verdict out = load.pods >= node.max_pods ? Verdict::of(Refusal::too_many_pods, false) : Verdict{};
  const auto need = [&](unsigned bit, std::int64_t wanted, std::int64_t used, std::int64_t all) {
    if (wanted == 0 || wanted <= all - used) return;
    out.refusals |= std::uint64_t{1} << std::min(bit, 63U);
    out.hopeless = out.hopeless || wanted > all;
  };
  need(static_cast<unsigned>(Refusal::cpu), load_.requests.cpu, load.requests.cpu, node.allocatable.cpu);
  need(static_cast<unsigned>(Refusal::memory), load_.requests.memory, load.requests.memory, node.allocatable.memory);
  unsigned bit = kFirstResource;
  for (const auto& [name, wanted] : load_.requests.other)
    need(bit++, wanted, amount_of(load.requests, name), amount_of(node.allocatable, name));
  return out;
}

Verdict Cycle::filter_neighbours(std::uint32_t machine) const {
  for (const Skew& skew : spread_) {
    if (!skew.pods.labelled(machine)) return Verdict::of(Refusal::spread_label, true);
    if (skew.pods.at(machine) + (skew.counts_itself ? 1 : 0) - skew.least > skew.rule.max_skew)
      return Verdict::of(Refusal::spread, false);
  }
  // The first of a set of pods that want each other's company may go anywhere.
  const bool first = attracting_ == 0 && attracts_itself_;
  for (const auto& [term, tally] : affinity_) {
    if (!tally.labelled(machine) || (tally.at(machine) == 0 && !first)) return Verdict::of(Refusal::affinity, true);
  }
  for (const auto& [term, tally] : anti_affinity_) {
    if (tally.at(machine) > 0) return Verdict::of(Refusal::anti_affinity, false);
  }
  for (const auto& [key, tally] : shunned_) {
    if (tally.at(machine) > 0) return Verdict::of(Refusal::existing_anti_affinity, false);
  }
  return {};
}

// The parts are sorted as texts, so "10 ..." stands before "2 ...".
std::string Cycle::summary(const std::vector<Verdict>& verdicts) const {
  std::array<std::size_t, 64> counts{};
  for (const Verdict& verdict : verdicts) {
    for (std::uint64_t bits = verdict.refusals; bits != 0; bits &= bits - 1)
      ++counts[static_cast<std::size_t>(std::countr_zero(bits))];
  }
  std::set<std::string> parts;
  for (unsigned bit = 0; bit < counts.size(); ++bit) {
    if (counts[bit] == 0) continue;
    const std::string text = bit < kFirstResource
                                 ? std::string(kRefusalTexts[bit])
                                 : "Insufficient " + std::next(load_.requests.other.begin(), bit - kFirstResource)->first;
    parts.insert(std::to_string(counts[bit]) + " " + text);
  }
  std::string out = "0/" + std::to_string(verdicts.size()) + " nodes are available:";
  for (const std::string& part : parts) out.append(" ").append(part).append(",");
  out.back() = '.';
  return out;
}

}  // namespace scheduling

bool runs_on(const PodSpec& spec, const Node& node) {
  if (!spec.node_name.empty() && spec.node_name != node.meta.name) return false;
  for (const auto& [key, value] : spec.node_selector) {
    if (!scheduling::node_has_label(node, key, value)) return false;
  }
  // Unlike a label selector, an empty term matches no node.
  return spec.required_nodes.empty() ||
         std::any_of(spec.required_nodes.begin(), spec.required_nodes.end(),
                     [&](const Selector& term) { return !term.all.empty() && term.matches(node.meta.labels); });
}

}  // namespace protocols::kubernetes
