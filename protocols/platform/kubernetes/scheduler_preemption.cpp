// Which pods of lower priority make room for one that fits nowhere.
#include <algorithm>
#include <tuple>

#include "protocols/platform/kubernetes/scheduler_cycle.hpp"

namespace protocols::kubernetes::scheduling {

namespace {

Time start_of(const Resident* resident) { return resident->pod().status.started.value_or(Time::max()); }

bool more_important(const Resident* a, const Resident* b) {
  return std::tuple(b->pod().priority, start_of(a), a->pod().meta.uid) <
         std::tuple(a->pod().priority, start_of(b), b->pod().meta.uid);
}

/// For each of these pods, whether a budget has no room for it after those before it.
std::vector<bool> beyond_budgets(const std::vector<const Resident*>& residents, std::span<const Budget* const> budgets) {
  std::vector<bool> out(residents.size(), false);
  for (const Budget* budget : budgets) {
    if (!budget->selector || budget->selector->all.empty()) continue;
    std::int32_t allowed = budget->status.allowed;
    for (std::size_t i = 0; i < residents.size(); ++i) {
      const Meta& meta = residents[i]->pod().meta;
      if (meta.space == budget->meta.space && budget->selector->matches(meta.labels) && --allowed < 0) out[i] = true;
    }
  }
  return out;
}

}  // namespace

struct Cycle::Candidate {
  std::uint32_t machine = 0;
  std::vector<const Resident*> victims{};  // the most important first
  std::int32_t violations = 0;

  /// Less is better. Priorities are moved above 0, so that more victims never have a smaller sum.
  auto cost() const {
    std::int64_t sum = 0;
    for (const Resident* victim : victims) sum += victim->pod().priority + (std::int64_t{1} << 31);
    return std::tuple(violations, victims.front()->pod().priority, sum, victims.size(), -start_of(victims.front()).ns);
  }
};

// Takes all pods of lower priority off, and puts back those that still fit: first those that a budget protects.
Verdict Cycle::choose_victims(Candidate& candidate) {
  const std::uint32_t machine = candidate.machine;
  std::vector<const Resident*> lower;
  for (const Resident& resident : scheduler_.machines[machine].residents) {
    if (resident.pod().priority < pod_.priority) lower.push_back(&resident);
  }
  if (lower.empty()) return Verdict::of(Refusal::no_victims, true);
  Load load = scheduler_.machines[machine].load;
  const auto move = [&](const Resident* resident, std::int32_t sign) {
    const Cohort& cohort = scheduler_.cohorts.at(resident->cohort);
    load.shift(cohort.load, sign);
    shift(machine, cohort, sign);
    if (wish_.rivals.contains(resident->pod().meta.uid)) rivals_ += sign;
  };
  for (const Resident* resident : lower) move(resident, -1);
  const Verdict verdict = filter(machine, load);
  std::sort(lower.begin(), lower.end(), more_important);
  const std::vector<bool> protects = beyond_budgets(lower, wish_.budgets);
  for (const bool turn : {true, false}) {
    for (std::size_t i = 0; i < lower.size(); ++i) {
      if (protects[i] != turn) continue;
      move(lower[i], 1);
      if (!verdict.fits() || filter(machine, load).fits()) continue;
      move(lower[i], -1);
      candidate.victims.push_back(lower[i]);
      candidate.violations += turn ? 1 : 0;
    }
  }
  for (const Resident* victim : candidate.victims) move(victim, 1);
  std::sort(candidate.victims.begin(), candidate.victims.end(), more_important);
  return verdict;
}

bool Cycle::awaits_victims(const std::vector<Verdict>& verdicts) const {
  if (pod_.status.nominated.empty()) return false;
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    const Slot& slot = scheduler_.machines[scheduler_.order[i]];
    if (slot.node().meta.name != pod_.status.nominated) continue;
    return !verdicts[i].hopeless && std::any_of(slot.residents.begin(), slot.residents.end(), [&](const Resident& resident) {
      return resident.pod().priority < pod_.priority && resident.pod().meta.deleted;
    });
  }
  return false;
}

Placement Cycle::preempt(const std::vector<Verdict>& verdicts, sim::Rng& ties) {
  const std::string reason = summary(verdicts) + " no new claims to deallocate, preemption: ";
  if (!pod_.preempts) return {.reason = reason + "not eligible due to preemptionPolicy=Never."};
  if (awaits_victims(verdicts))
    return {.reason = reason + "not eligible due to a terminating pod on the nominated node.", .nominated = pod_.status.nominated};
  std::vector<std::size_t> promising;
  std::vector<Verdict> trials(verdicts.size());
  for (std::size_t i = 0; i < verdicts.size(); ++i) {
    trials[i] = Verdict::of(verdicts[i].hopeless ? Refusal::not_helpful : Refusal::no_victims, true);
    if (!verdicts[i].hopeless) promising.push_back(i);
  }
  const bool any_lower = !scheduler_.priorities.empty() && scheduler_.priorities.begin()->first < pod_.priority;
  if (promising.empty() || !any_lower) return {.reason = reason + summary(trials)};

  const std::size_t enough = std::max<std::size_t>(100, promising.size() / 10);
  const std::size_t offset = ties.below(promising.size());
  std::optional<Candidate> best;
  for (std::size_t i = 0, found = 0; i < promising.size() && (found < enough || best->violations > 0); ++i) {
    const std::size_t at = promising[(offset + i) % promising.size()];
    Candidate candidate{.machine = scheduler_.order[at]};
    trials[at] = choose_victims(candidate);
    if (candidate.victims.empty()) continue;
    ++found;
    if (!best || candidate.cost() < best->cost()) best = std::move(candidate);
  }
  if (!best) return {.reason = reason + summary(trials)};
  Placement out{.reason = summary(verdicts), .nominated = scheduler_.machines[best->machine].node().meta.name};
  for (const Resident* victim : best->victims) out.victims.push_back(key_of(*victim->object));
  return out;
}

}  // namespace protocols::kubernetes::scheduling
