#include "sim/history/trial.hpp"

#include <algorithm>

#include "sim/consistency/workloads/workloads.hpp"
#include "sim/history/maelstrom.hpp"
#include "sim/history/values.hpp"

namespace sim::check {

namespace {

template <class Fits>
bool any_operation(const History& history, const Fits& fits) {
  return std::any_of(history.operations.begin(), history.operations.end(), fits);
}

bool is_answered_read(const Operation& op) { return op.outcome == Outcome::ok && op.is("read"); }

// Whether at least one operation surely took effect.
bool any_succeeded(const Recorded& recorded) {
  const auto any = [](const auto& all, auto succeeded) { return std::any_of(all.begin(), all.end(), succeeded); };
  if (const auto* history = std::get_if<History>(&recorded.form)) {
    return any_operation(*history, [](const Operation& op) { return op.outcome == Outcome::ok; });
  }
  if (const auto* log = std::get_if<objects::Log>(&recorded.form)) {
    return any(log->rows(), [](const objects::Row& row) { return row.result != objects::Result3::unknown; });
  }
  return any(std::get<transactions::Log>(recorded.form).txns(),
             [](const transactions::Txn& txn) { return txn.outcome == Outcome::ok; });
}

// Why a history without contradictions still proves nothing. Empty if it does.
std::string nothing_to_judge(const Subject& subject, const Recorded& recorded) {
  if (size(recorded) == 0) return "the history has no operations: there is nothing to judge";
  if (!any_succeeded(recorded)) return "no operation of the history succeeded: there is nothing to judge";
  const auto* history = std::get_if<History>(&recorded.form);
  if (history == nullptr || subject.rule != OwnRule::none) return {};
  const auto without = [&](std::initializer_list<std::string_view> functions) {
    const auto theirs = [&](const Operation& op) {
      return op.outcome == Outcome::ok && std::find(functions.begin(), functions.end(), op.f) != functions.end();
    };
    if (any_operation(*history, theirs)) return std::string();
    std::string names;
    for (const std::string_view f : functions) names += (names.empty() ? "" : " or ") + std::string(f);
    return "the history has no successful " + names + ", so there is nothing that the model " + std::string(subject.name) +
           " can judge";
  };
  const auto sees = [](const Operation& op) { return is_answered_read(op) && op.output != Value(Value::List()); };
  switch (subject.model) {
    case ModelName::bank:
    case ModelName::counter: return without({"read"});
    case ModelName::comments: return any_operation(*history, sees) ? "" : "no read returned a comment: there is nothing to judge";
    case ModelName::unique_ids: return without({"generate"});
    case ModelName::total_queue: return without({"enqueue", "dequeue", "drain"});
    case ModelName::kafka: return without({"send", "poll", "txn"});
    default: return {};
  }
}

bool reads_elements(ModelName model) {
  return model == ModelName::set || model == ModelName::set_full || model == ModelName::comments;
}

void respell(const Subject& subject, History& history) {
  const bool finals = subject.model == ModelName::set || has_function(subject, "final-read", false);
  for (Operation& op : history.operations) {
    if (finals && op.is("final-read")) op.f = "read";
    // A server in Go answers null for an empty list.
    if (reads_elements(subject.model) && is_answered_read(op) && op.output.is_nil()) op.output = Value(Value::List());
  }
}

// The first judgement, unless only the second is invalid.
Result<Judgement> or_worse(Judgement first, Result<Judgement> second) {
  if (!second.ok()) return second;
  if (first.verdict == Verdict::invalid || second->verdict != Verdict::invalid) return first;
  second->notes.insert(second->notes.begin(), first.notes.begin(), first.notes.end());
  return second;
}

// A poll that succeeded, and whose completion only repeats its call. An empty result would be a map.
bool lacks_result(const Operation& op) {
  const Value::List* steps = op.output.list();
  const auto bare = [](const Value& step) { return head_of(step) == "poll" && step.list()->back().map() == nullptr; };
  return op.is("poll") && op.outcome == Outcome::ok &&
         (op.output.is_nil() || (steps != nullptr && std::any_of(steps->begin(), steps->end(), bare)));
}

Result<Judgement> judge_messages(const History& history, const std::vector<bool>& closing) {
  const std::optional<std::uint64_t> last_polls = workloads::start_of_last_polls(history, closing);
  auto judged = workloads::judge_kafka(history, {.last_polls = last_polls});
  const auto blind = [&](const Operation& op) { return op.invoked > *last_polls && lacks_result(op); };
  if (!last_polls || !judged.ok() || judged->verdict != Verdict::invalid || !any_operation(history, blind)) return judged;
  judged = workloads::judge_kafka(history);
  if (!judged.ok() || judged->verdict != Verdict::valid) return judged;
  judged->verdict = Verdict::undecided;
  judged->explanation = "the file does not record what the last polls returned, and no other poll has seen all messages";
  return judged;
}

Result<Judgement> judge_log(const History& history, const std::vector<bool>& closing) {
  auto judged = judge_messages(history, closing);
  return judged.ok() ? or_worse(*std::move(judged), workloads::judge_committed_offsets(history)) : judged;
}

Result<Judgement> by_its_rules(const Trial& trial, const Recorded& recorded, const std::vector<bool>& closing) {
  const ModelName model = trial.subject.model;
  const auto* history = std::get_if<History>(&recorded.form);
  // judge() refuses a consistency that a workload does not have.
  if (history != nullptr && !trial.question.consistency) {
    if (trial.subject.rule == OwnRule::echo) return workloads::judge_echo(*history);
    if (trial.subject.rule == OwnRule::final_reads) return workloads::judge_final_reads(*history, closing);
    if (model == ModelName::kafka) return judge_log(*history, closing);
  }
  auto judged = judge(trial.question, recorded, trial.limits);
  const bool whole = history != nullptr && (reads_elements(model) || model == ModelName::long_fork);
  if (!judged.ok() || !whole || judged->verdict == Verdict::invalid) return judged;
  return or_worse(*std::move(judged), workloads::judge_origins(*history));
}

// Whether an operation may have seen that value in a register that nobody had written yet.
bool may_see_at_first(const Trial& trial, const History& history, const Value& value) {
  std::uint64_t overwritten = Operation::kNever;
  for (const Operation& op : history.operations) {
    const bool writes = op.outcome == Outcome::ok && op.is("write") && !op.key;
    if (writes && trial.question.consistency == Consistency::linearizable) overwritten = std::min(overwritten, op.returned);
  }
  const auto reads = [&](const Value& access) { return head_of(access).starts_with('r') && access.list()->back() == value; };
  return any_operation(history, [&](const Operation& op) {
    if (op.outcome == Outcome::fail || op.invoked > overwritten) return false;
    if (op.is("txn")) return op.output.list() != nullptr && std::any_of(op.output.list()->begin(), op.output.list()->end(), reads);
    return op.is("cas") ? pair_of(op.input) != nullptr && op.input.list()->front() == value : op.is("read") && op.output == value;
  });
}

// The file does not say whether it is from a test whose registers have another first value. So that is tried too, and taken if it
// explains more.
void try_other_initial(const Trial& trial, Recorded& recorded, Judgement& judged) {
  History& history = std::get<History>(recorded.form);
  if (!may_see_at_first(trial, history, *trial.unstated.other_initial)) return;
  history.initial = *trial.unstated.other_initial;
  auto again = judge(trial.question, recorded, trial.limits);
  const auto reach = [&](const Judgement& j) {
    return j.verdict == Verdict::invalid ? history.operations[j.failing].returned : Operation::kNever;
  };
  if (again.ok() && reach(*again) > reach(judged)) {
    judged = *std::move(again);
  } else {
    history.initial = Value();
  }
}

bool is_register(ModelName model) {
  return model == ModelName::reg || model == ModelName::cas_register || model == ModelName::multi_register;
}

void note_assumptions(const Trial& trial, const History& history, Judgement& judged) {
  const ModelName model = trial.subject.model;
  const bool invalid = judged.verdict == Verdict::invalid && !judged.core.empty();
  if (is_register(model) && trial.unstated.initial) {
    judged.assume(history.initial.is_nil() ? "registers are nil at first (--initial changes that)"
                                           : "registers are " + history.initial.to_json() +
                                                 " at first; the verdict rests on it (--initial changes that)");
  }
  const bool as_knossos = is_register(model) && trial.question.consistency == Consistency::linearizable;
  if (as_knossos && trial.unstated.nil_reads && invalid && is_answered_read(history.operations[judged.failing]) &&
      history.operations[judged.failing].output.is_nil()) {
    judged.assume("a read of nil found no value (with --nil-reads any it fits any value, as in Knossos)");
  }
  if (model == ModelName::set_full && !trial.question.consistency) {
    judged.assume("reads may lag, if the last ones catch up (--consistency linearizable forbids that)");
  }
  if (model == ModelName::counter && trial.subject.rule == OwnRule::none && invalid) {
    judged.assume(
        "the counter begins at 0 and no read may lag (--model pn-counter judges only the last reads, as "
        "Maelstrom does)");
  }
  if (model == ModelName::set && std::count_if(history.operations.begin(), history.operations.end(), is_answered_read) > 1) {
    judged.assume("only the last read of a set must be complete (--model set-full follows all reads)");
  }
}

}  // namespace

bool has_registers(const Subject& subject) {
  return is_register(subject.model) || subject.model == ModelName::kv || subject.model == ModelName::rw_register;
}

Result<Judgement> hold(const Trial& trial, Recorded& recorded, const std::vector<bool>& closing) {
  auto* history = std::get_if<History>(&recorded.form);
  if (history != nullptr) respell(trial.subject, *history);
  auto judged = by_its_rules(trial, recorded, closing);
  if (!judged.ok()) return judged;
  const bool other = history != nullptr && is_register(trial.subject.model) && trial.unstated.other_initial;
  if (other && judged->verdict == Verdict::invalid) try_other_initial(trial, recorded, *judged);
  if (std::string why = judged->verdict == Verdict::valid ? nothing_to_judge(trial.subject, recorded) : ""; !why.empty()) {
    judged->verdict = Verdict::undecided;
    judged->explanation = std::move(why);
    judged->satisfied.clear();
  }
  if (history != nullptr && judged->verdict != Verdict::undecided) note_assumptions(trial, *history, *judged);
  return judged;
}

}  // namespace sim::check
