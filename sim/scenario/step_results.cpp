#include "sim/scenario/step_results.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/check/steps.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/judges/group_claim.hpp"

namespace sim {

namespace {

/// The same JSON for all values that mean the same.
std::string canonical_result(const Value& value, check::StepType type) {
  std::vector<std::string> parts;
  if (type == check::StepType::set && value.list() != nullptr) {
    for (const Value& element : *value.list()) parts.push_back(element.to_json());
  } else if (type == check::StepType::map_of_sets && value.map() != nullptr) {
    for (const auto& [key, set] : *value.map()) parts.push_back(Value(key).to_json() + canonical_result(set, check::StepType::set));
  } else {
    return value.to_json();
  }
  std::ranges::sort(parts);
  return Value(Value::List(parts.begin(), parts.end())).to_json();
}

/// to_json() writes a std::map as a list of pairs.
Value object_of_pairs(const Value& value) {
  if (value.list() == nullptr) return value;
  Value::Map out;
  for (const Value& pair : *value.list()) out.emplace_back(tree::text(pair, "0"), tree::at(pair, "1"));
  return out;
}

std::string step_outcome_name(check::Outcome outcome) { return outcome == check::Outcome::info ? "unknown" : enum_name(outcome); }

std::string step_outcome_text(check::Outcome outcome) {
  if (outcome == check::Outcome::info) return "no answer";
  return outcome == check::Outcome::ok ? "success" : "a failure";
}

/// One step, and what its client has reported about it.
struct StepInRun {
  NodeId client{};
  std::size_t number = 0;  ///< from 1
  const check::ClientStep* step = nullptr;
  Time due{};
  const Observation* began = nullptr;
  const Observation* ended = nullptr;

  const check::StepEnded& end() const { return *ended->what.as<check::StepEnded>(); }
  std::optional<Value> result() const {
    if (ended == nullptr || end().result.empty()) return std::nullopt;
    auto parsed = parse_json(end().result);
    if (!parsed) return Value(end().result);
    return step->result_type == check::StepType::map_of_sets ? object_of_pairs(*parsed) : *parsed;
  }
  bool is_unmet() const {
    if (ended == nullptr) return false;
    if (step->expect_outcome) return *step->expect_outcome != end().outcome;
    if (!step->expect) return false;
    const std::optional<Value> actual = result();
    return !actual || canonical_result(*actual, *step->result_type) != canonical_result(*step->expect, *step->result_type);
  }
  bool is_undecided() const { return began == nullptr || (ended == nullptr && step->has_expectation()); }

  /// `put key 0 value "1" to n2`
  std::string operation(const Scenario& scenario) const {
    std::string out = step->function;
    for (const auto& [name, value] : *step->arguments.map()) {
      if (std::ranges::count(step->defaulted, name) == 0) out += " " + name + " " + value.to_json();
    }
    return step->to ? out + " to " + scenario.name_of(*step->to) : out;
  }
  std::string name(const Scenario& scenario) const {
    return "step " + std::to_string(number) + " of " + scenario.name_of(client) + " (" + operation(scenario) + ")";
  }
};

std::vector<StepInRun> steps_in(const Run& run) {
  std::vector<StepInRun> out;
  std::map<NodeId, std::size_t> first;  // by client: the place of its steps in `out`
  for (const ClientPlan& group : run.scenario().clients) {
    if (!group.workload.has_steps()) continue;
    const check::Recording& recording = *group.workload.arrivals.recording;
    first[group.members.front()] = out.size();
    for (std::size_t i = 0; i < recording.arrivals.size(); ++i)
      out.push_back(
          {.client = group.members.front(), .number = i + 1, .step = &recording.steps->list[i], .due = recording.arrivals[i].at});
  }
  const CowLog<Observation>& seen = run.world().observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    const Observation& observation = seen.at(i);
    if (const auto* began = observation.what.as<check::StepBegan>())
      out[first.at(observation.node) + began->index].began = &observation;
    if (const auto* ended = observation.what.as<check::StepEnded>())
      out[first.at(observation.node) + ended->index].ended = &observation;
  }
  std::ranges::stable_sort(out, {}, [](const StepInRun& step) { return step.began == nullptr ? Time::max() : step.began->at; });
  return out;
}

ClaimReport steps_report(verdicts::Finding finding) { return verdicts::report_of(kStepsClaim, "promise", std::move(finding)); }

verdicts::Failure failure_of(const StepInRun& unmet, const Scenario& scenario) {
  const check::ClientStep& step = *unmet.step;
  const std::string expected = step.expect ? step.expect->to_json() : step_outcome_text(*step.expect_outcome);
  const std::string actual = unmet.result() ? unmet.result()->to_json() : step_outcome_text(unmet.end().outcome);
  const std::string what = unmet.name(scenario) + " expected " + expected + ", but got " + actual;
  // The scenario fixes the values of a step, so they too tell one failure from another.
  return {.kind = verdicts::FailureKind::step,
          .where = {.at = unmet.ended->at, .event = unmet.ended->event, .node = scenario.name_of(unmet.client)},
          .what = what,
          .anomaly = what};
}

std::string why_step_is_undecided(const StepInRun& step, const World& world) {
  if (step.began == nullptr && step.due >= world.now()) return "never began: the run ended before " + to_text(step.due);
  const bool crashed = !world.up(step.client) || world.since(step.client) > step.due;
  const std::string why = crashed ? "its client crashed" : "the run ended first";
  return (step.began == nullptr ? "never began: " : "has no result: ") + why;
}

bool takes_steps(const ClientPlan& group) { return group.workload.has_steps(); }

}  // namespace

bool has_steps(const Scenario& scenario) { return std::ranges::any_of(scenario.clients, takes_steps); }

bool has_only_steps(const Scenario& scenario) {
  return !scenario.clients.empty() && std::ranges::all_of(scenario.clients, takes_steps);
}

bool expects_of_steps(const Scenario& scenario) {
  return std::ranges::any_of(scenario.clients, [](const ClientPlan& group) {
    return takes_steps(group) &&
           std::ranges::any_of(group.workload.arrivals.recording->steps->list, &check::ClientStep::has_expectation);
  });
}

ClaimReport judge_steps(const Run& run) {
  if (!run.options().decisions.moves.empty())
    return steps_report(verdicts::NotJudged{"a path of `explore` does not keep the times of steps"});
  const std::vector<StepInRun> steps = steps_in(run);
  const StepInRun* unmet = nullptr;
  for (const StepInRun& step : steps) {
    if (step.is_unmet() && (unmet == nullptr || step.ended->event < unmet->ended->event)) unmet = &step;
  }
  if (unmet != nullptr) return steps_report(failure_of(*unmet, run.scenario()));
  if (const auto open = std::ranges::find_if(steps, &StepInRun::is_undecided); open != steps.end()) {
    std::string message = open->name(run.scenario()) + " " + why_step_is_undecided(*open, run.world());
    const auto more = std::ranges::count_if(steps, &StepInRun::is_undecided) - 1;
    if (more > 0) message += "; " + std::to_string(more) + " more not judged";
    return steps_report(verdicts::NotJudged{std::move(message)});
  }
  const auto met = std::ranges::count_if(steps, [](const StepInRun& step) { return step.step->has_expectation(); });
  if (met == 0) return steps_report(verdicts::Holds{.remark = "every step began; none has an expectation"});
  const std::string count = std::to_string(met) + (met == 1 ? " expectation is met" : " expectations are met");
  return steps_report(verdicts::Holds{.remark = "every step began; " + count});
}

Value step_results(const Run& run) {
  const auto seconds = [](const Observation* when) {
    return when == nullptr ? Value() : Value(static_cast<double>(when->at.ns) / 1e9);
  };
  Value::List out;
  for (const StepInRun& step : steps_in(run)) {
    Value::Map row{{"client", run.scenario().name_of(step.client)},
                   {"step", static_cast<std::int64_t>(step.number)},
                   {"operation", step.operation(run.scenario())},
                   {"began_seconds", seconds(step.began)},
                   {"ended_seconds", seconds(step.ended)},
                   {"outcome", step.ended == nullptr ? Value() : Value(step_outcome_name(step.end().outcome))}};
    if (std::optional<Value> result = step.result()) row.emplace_back("result", *std::move(result));
    if (step.ended != nullptr && step.step->has_expectation()) row.emplace_back("as_expected", !step.is_unmet());
    out.emplace_back(std::move(row));
  }
  return out;
}

}  // namespace sim
