// The causes of a drain that does not end. The reason for which the API server refuses an eviction decides.
#include <fmt/format.h>

#include <algorithm>

#include "tools/drill/causes.hpp"
#include "tools/drill/remedies.hpp"

namespace sim::drill {

namespace {

using kubernetes::RefusalCause;
using manifests::Workload;

/// By Key::text(). Nothing if only the trial has it.
std::optional<std::size_t> object_with_key(const manifests::App& app, const std::string& key) {
  for (std::size_t i = 0; i < app.typed.size(); ++i) {
    if (app.typed[i] && kubernetes::key_of(*app.typed[i]).text() == key) return i;
  }
  return std::nullopt;
}

std::vector<std::size_t> workloads_under(const manifests::App& app, std::size_t budget) {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < app.workloads.size(); ++i) {
    const std::vector<std::size_t> budgets = app.budgets_of(app.workloads[i]);
    if (std::count(budgets.begin(), budgets.end(), budget) > 0) out.push_back(i);
  }
  return out;
}

Cause budget_allows_none(const Examination& exam, std::size_t place, std::size_t budget, const WorkloadOutcome& seen) {
  const Workload& workload = exam.app.workloads[place];
  Cause out{.rule = Rule::budget_blocks_drain, .workload = place, .object = budget, .pointer = budget_pointer(exam.app, budget)};
  if (seen.desired == 1) {
    out.question =
        "May its only pod be down during a drain? Then it needs no budget. If not, can two of its pods run side by side?";
  } else {
    out.question = "Can it do without one pod for a while? Then the budget can have maxUnavailable: 1.";
    // Only its owner knows how many members a cluster of stateful pods can spare.
    const bool spares_one = workload.quorum > 1 ? seen.desired > workload.quorum : !is_stateful(workload);
    if (spares_one) out.fixes.push_back(one_at_a_time(exam.app, budget));
  }
  return out;
}

/// Adds a label that the budget's workloads with a scale have, and the others lack.
std::optional<Fix> narrower_selector(const manifests::App& app, std::size_t budget, const Workload& blocked) {
  const kubernetes::Selector* own = kubernetes::selector_of(*blocked.typed);
  if (own == nullptr) return std::nullopt;
  const std::vector<std::size_t> selected = workloads_under(app, budget);
  // Labels outside the workload's selector may change with each release.
  for (const kubernetes::Requirement& label : own->all) {
    if (label.op != kubernetes::Operator::in || label.values.size() != 1) continue;
    const auto sorts_it = [&](std::size_t place) {
      const Workload& it = app.workloads[place];
      return kubernetes::Selector{{label}}.matches(it.labels()) == kubernetes::replicas_of(*it.typed).has_value();
    };
    if (!std::all_of(selected.begin(), selected.end(), sorts_it)) continue;
    Value labels = tree::at(app.objects[budget].object, "spec/selector/matchLabels");
    tree::slot(labels, label.key) = label.values.front();
    return Fix{fmt::format("{}: {} in the selector of the budget", label.key, label.values.front()),
               {{budget, "/spec/selector/matchLabels", labels}}};
  }
  return std::nullopt;
}

Cause budget_without_scale(const Examination& exam, std::size_t place, std::size_t budget) {
  Cause out{.rule = Rule::budget_selects_unscalable, .workload = place, .object = budget, .pointer = "/spec/selector"};
  out.question = "Which label tells the pods that the budget is for from the others? Its selector needs that label.";
  if (const auto fix = narrower_selector(exam.app, budget, exam.app.workloads[place])) out.fixes.push_back(*fix);
  return out;
}

Cause unfinished_drain(const Examination& exam, std::size_t place) {
  Cause out = cause_in(exam, place, Rule::drain_unfinished, exam.app.workloads[place].pointer + "/spec");
  out.question = "Do its pods only take longer to stop and to start than the trial lasts?";
  out.rests_on.emplace_back("the length of the trial");
  return out;
}

/// The budget is right, and waits for a pod that does not come. Nothing: that pod has never come, which is a finding of its own.
std::optional<Cause> missing_successor(const Examination& exam, const Outcome& run, std::size_t place, std::size_t budget) {
  for (const std::size_t other : workloads_under(exam.app, budget)) {
    const WorkloadOutcome& seen = run.of(exam.app.workloads[other].key);
    if (!seen.rested) return std::nullopt;
    if (!keeps_from_nodes(seen.obstacles)) continue;
    Cause out = no_node_cause(exam, other, seen.obstacles);
    out.rule = Rule::drain_unfinished;
    out.what = "A drain does not end: an evicted pod finds no other node, and its budget keeps the next one.";
    out.detail = state_in_words(seen);
    return out;
  }
  return unfinished_drain(exam, place);
}

std::optional<Cause> cause_of_holdup(const Examination& exam, const Outcome& run, std::size_t place, const Holdup& holdup) {
  const std::optional<std::size_t> budget = object_with_key(exam.app, holdup.budget);
  if (!holdup.refusal || !budget) return unfinished_drain(exam, place);
  switch (*holdup.refusal) {
    case RefusalCause::allows_none: return budget_allows_none(exam, place, *budget, run.of(holdup.workload));
    case RefusalCause::sync_failed: return budget_without_scale(exam, place, *budget);
    case RefusalCause::lacks_pods: return missing_successor(exam, run, place, *budget);
    case RefusalCause::several_budgets: break;
  }
  return Cause{.rule = Rule::budgets_overlap,
               .workload = place,
               .object = object_with_key(exam.app, holdup.other).value_or(*budget),
               .pointer = "/spec/selector",
               .question = "Which of the two budgets is meant for these pods?"};
}

std::string holdup_in_words(const Holdup& holdup, const WorkloadOutcome& seen) {
  if (holdup.refusal == RefusalCause::sync_failed) return fmt::format("it selects the pods of {} too", holdup.other);
  if (holdup.refusal == RefusalCause::several_budgets) return fmt::format("{} and {} select it", holdup.budget, holdup.other);
  if (!holdup.refusal) return "a pod is still on its node";
  if (!holdup.awaited) return fmt::format("no disruption is allowed with {} of {} ready", seen.ready, seen.desired);
  return fmt::format("{} evictions refused with {} of {} ready", seen.evictions_refused, seen.ready, seen.desired);
}

}  // namespace

std::vector<Cause> drain_causes(const Examination& exam, std::size_t workload) {
  const std::string& key = exam.app.workloads[workload].key;
  for (std::size_t i = 0; i < exam.outcomes.size(); ++i) {
    const Outcome& run = exam.outcomes[i];
    const auto holdup = std::find_if(run.holdups.begin(), run.holdups.end(), [&](const Holdup& it) { return it.workload == key; });
    if (run.cut_short || holdup == run.holdups.end()) continue;
    const auto blocks_now = [](const Holdup& it) { return it.awaited && it.blocks; };
    if (!holdup->blocks && std::any_of(run.holdups.begin(), run.holdups.end(), blocks_now)) continue;
    std::optional<Cause> cause = cause_of_holdup(exam, run, workload, *holdup);
    if (!cause) continue;
    if (cause->detail.empty()) cause->detail = holdup_in_words(*holdup, run.of(key));
    cause->run = i;
    cause->harm = {.stuck = true};
    cause->in_pods = true;
    return {*std::move(cause)};
  }
  return {};
}

}  // namespace sim::drill
