// Which of the feasible nodes is best. Each score is from 0 to 100, and has the weight of the default profile.
#include <algorithm>
#include <limits>

#include "protocols/platform/kubernetes/scheduler_cycle.hpp"

namespace protocols::kubernetes::scheduling {

namespace {

using Scores = std::vector<std::int64_t>;
__extension__ using WideScore = __int128;

/// Keeps products of amounts within 128 bits, and percentages within 64.
std::int64_t scored_amount(std::int64_t amount) { return std::min(amount, std::int64_t{1} << 55); }

/// ln(n), with 32 fractional bits.
std::int64_t natural_log(std::uint64_t n) {
  constexpr std::int64_t kLn2 = 2'977'044'472;
  const auto log2 = static_cast<std::int64_t>((std::uint64_t{64} << 32U) - sim::fixed::negative_log2(n - 1));
  return static_cast<std::int64_t>((WideScore{log2} * kLn2) >> 32);
}

/// The largest becomes 100.
void normalize(Scores& scores) {
  const std::int64_t most = *std::max_element(scores.begin(), scores.end());
  if (most == 0) return;
  for (std::int64_t& score : scores) score = 100 * score / most;
}

/// For a pod without constraints of its own.
std::vector<Spread> default_spreading(const std::optional<Selector>& siblings) {
  if (!siblings || siblings->all.empty()) return {};
  std::vector<Spread> out(2);
  out[0].max_skew = 3;
  out[0].topology_key = kHostLabel;
  out[1].max_skew = 5;
  out[1].topology_key = kZoneLabel;
  for (Spread& rule : out) {
    rule.required = false;
    rule.selector = siblings;
  }
  return out;
}

}  // namespace

std::int64_t least_allocated(std::int64_t cpu, std::int64_t memory, const Resources& allocatable) {
  std::int64_t sum = 0;
  std::int64_t kinds = 0;
  for (const auto& [used, all] :
       {std::pair{cpu, scored_amount(allocatable.cpu)}, std::pair{memory, scored_amount(allocatable.memory)}}) {
    if (all == 0) continue;
    sum += used > all ? 0 : (all - used) * 100 / all;
    ++kinds;
  }
  return kinds == 2 ? sum / 2 : sum;
}

// 100 (1 - deviation), where the deviation of two shares is half their distance.
std::int64_t balanced_allocation(std::int64_t cpu, std::int64_t memory, const Resources& allocatable) {
  const std::int64_t cores = scored_amount(allocatable.cpu);
  const std::int64_t bytes = scored_amount(allocatable.memory);
  if (cores == 0 || bytes == 0) return 100;
  const WideScore distance = WideScore{std::min(cpu, cores)} * bytes - WideScore{std::min(memory, bytes)} * cores;
  const WideScore whole = WideScore{cores} * bytes;
  return 100 - static_cast<std::int64_t>((50 * (distance < 0 ? -distance : distance) + whole - 1) / whole);
}

std::int64_t image_locality(std::int64_t bytes, std::size_t containers) {
  constexpr std::int64_t kLeast = std::int64_t{23} << 20;
  const std::int64_t most = (std::int64_t{1'000} << 20) * std::max<std::int64_t>(1, static_cast<std::int64_t>(containers));
  return 100 * (std::clamp(bytes, kLeast, most) - kLeast) / (most - kLeast);
}

std::int64_t Cycle::image_score(const Node& node) const {
  if (node.images.empty()) return 0;
  std::int64_t bytes = 0;
  for (const auto* containers : {&spec_.init_containers, &spec_.containers}) {
    for (const Container& container : *containers) {
      const std::size_t mark = container.image.find_last_of(":/");
      const bool tagged = mark != std::string::npos && container.image[mark] == ':';
      const auto image = node.images.find(tagged ? container.image : container.image + ":latest");
      if (image == node.images.end()) continue;
      const WideScore copies = WideScore{scored_amount(image->second)} * scheduler_.images.at(image->first);
      bytes = scored_amount(bytes + static_cast<std::int64_t>(copies / static_cast<std::int64_t>(scheduler_.order.size())));
    }
  }
  return image_locality(bytes, spec_.init_containers.size() + spec_.containers.size());
}

Scores Cycle::spread_scores(const std::vector<std::uint32_t>& feasible) {
  const bool own = !spec_.spread.empty();
  const std::vector<Skew> soft = skews(own ? spec_.spread : default_spreading(wish_.siblings), false, own);
  Scores out(feasible.size(), 0);
  if (soft.empty()) return out;
  std::vector<std::size_t> rated;  // a machine that lacks a label of the pod's own constraints keeps 0
  for (std::size_t i = 0; i < feasible.size(); ++i) {
    if (!own || std::all_of(soft.begin(), soft.end(), [&](const Skew& s) { return s.pods.labelled(feasible[i]); }))
      rated.push_back(i);
  }
  std::vector<WideScore> crowding(feasible.size(), 0);
  for (const Skew& skew : soft) {
    std::vector<char> seen(skew.pods.topology->domains, 0);
    for (const std::size_t i : rated) seen[skew.pods.topology->domain_of[feasible[i]]] = 1;
    const auto domains = static_cast<std::size_t>(std::count(seen.begin(), seen.end(), 1));
    const std::int64_t weight = natural_log((skew.rule.topology_key == kHostLabel ? rated.size() : domains) + 2);
    for (const std::size_t i : rated) {
      if (skew.pods.labelled(feasible[i]))
        crowding[i] += WideScore{skew.pods.at(feasible[i])} * weight + (WideScore{skew.rule.max_skew - 1} << 32);
    }
  }
  std::int64_t least = std::numeric_limits<std::int64_t>::max();
  std::int64_t most = 0;
  for (const std::size_t i : rated) {
    out[i] = static_cast<std::int64_t>((crowding[i] + (WideScore{1} << 31)) >> 32);
    least = std::min(least, out[i]);
    most = std::max(most, out[i]);
  }
  for (const std::size_t i : rated) out[i] = most == 0 ? 100 : 100 * (most + least - out[i]) / most;
  return out;
}

Scores Cycle::pod_affinity_scores(const std::vector<std::uint32_t>& feasible) {
  std::map<std::string, Tally> tallies;
  const auto add = [&](const PodTerm& term, const Cohort& cohort, std::int64_t weight) {
    tallies.try_emplace(term.topology_key, scheduler_.topology(term.topology_key)).first->second.add(cohort, weight);
  };
  const std::vector<const Cohort*> watchers = scheduler_.watchers(pod_.meta.labels);
  for (const std::int64_t sign : {1, -1}) {
    for (const PodTerm& term : sign > 0 ? spec_.affinity : spec_.anti_affinity) {
      if (term.weight == 0 || !term.selector) continue;
      for (const Cohort* cohort : scheduler_.candidates(*term.selector)) {
        if (term_matches(term, pod_.meta.space, cohort->space, cohort->labels)) add(term, *cohort, sign * term.weight);
      }
    }
    for (const Cohort* cohort : watchers) {
      for (const PodTerm& term : sign > 0 ? cohort->spec->affinity : cohort->spec->anti_affinity) {
        const std::int64_t weight = sign > 0 ? std::max(1, term.weight) : -term.weight;  // hardPodAffinityWeight is 1
        if (term_matches(term, cohort->space, pod_.meta.space, pod_.meta.labels)) add(term, *cohort, weight);
      }
    }
  }
  Scores out(feasible.size(), 0);
  if (tallies.empty()) return out;
  for (const auto& [key, tally] : tallies) {
    for (std::size_t i = 0; i < feasible.size(); ++i) out[i] += tally.at(feasible[i]);
  }
  const std::int64_t least = *std::min_element(out.begin(), out.end());
  for (std::int64_t& score : out) score -= least;
  normalize(out);
  return out;
}

Scores Cycle::scores(const std::vector<std::uint32_t>& feasible) {
  Scores out(feasible.size(), 0);
  Scores taints(feasible.size(), 0);
  Scores preferred(feasible.size(), 0);
  const Resources& wanted = load_.requests;
  for (std::size_t i = 0; i < feasible.size(); ++i) {
    const Load& load = scheduler_.machines[feasible[i]].load;
    const Node& node = scheduler_.machines[feasible[i]].node();
    for (const Taint& taint : node.taints)
      taints[i] += taint.effect == Effect::prefer_no_schedule && !tolerated(spec_, taint) ? 1 : 0;
    for (const NodePreference& term : spec_.preferred_nodes)
      preferred[i] += !term.selector.all.empty() && term.selector.matches(node.meta.labels) ? term.weight : 0;
    out[i] = least_allocated(load.scored_cpu + load_.scored_cpu, load.scored_memory + load_.scored_memory, node.allocatable) +
             image_score(node);
    if (wanted.cpu > 0 || wanted.memory > 0)
      out[i] += balanced_allocation(load.requests.cpu + wanted.cpu, load.requests.memory + wanted.memory, node.allocatable);
  }
  normalize(taints);
  normalize(preferred);
  const Scores spread = spread_scores(feasible);
  const Scores company = pod_affinity_scores(feasible);
  for (std::size_t i = 0; i < feasible.size(); ++i) out[i] += 3 * (100 - taints[i]) + 2 * (preferred[i] + spread[i] + company[i]);
  return out;
}

}  // namespace protocols::kubernetes::scheduling
