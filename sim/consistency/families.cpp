#include "sim/consistency/families.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/consistency/judge.hpp"
#include "sim/consistency/objects/judge.hpp"
#include "sim/consistency/objects/sequential.hpp"
#include "sim/consistency/sequential.hpp"
#include "sim/consistency/transactions/judge.hpp"
#include "sim/consistency/transactions/long_fork.hpp"
#include "sim/consistency/workloads/workloads.hpp"

namespace sim::check {

namespace {

// Whether the history has the form of Jepsen's set test. There, elements are added, and a final read returns all of them. The
// result of an add does not show whether the element was new.
bool reads_whole(const History& history) {
  const auto& all = history.operations;
  if (std::any_of(all.begin(), all.end(), [](const Operation& op) { return op.f == "read"; })) return true;
  return !all.empty() && std::all_of(all.begin(), all.end(), [](const Operation& op) {
    return op.f == "add" && (op.output.boolean() == nullptr || op.output == op.input);
  });
}

// Replaces the indices in the part of a history by those in the whole one.
void to_whole(Judgement& judged, const std::vector<std::size_t>& operations) {
  judged.failing = operations.at(judged.failing);
  for (std::size_t& i : judged.core) i = operations.at(i);
  for (Finding& finding : judged.findings) {
    for (std::size_t& i : finding.operations) i = operations.at(i);
  }
}

// Judges the collection of each key separately (Herlihy and Wing: locality). Merges the orders by the earliest position that each
// operation can have.
Result<Judgement> judge_keyed(objects::Kind kind, const History& history, const Limits& limits) {
  std::map<std::string, std::vector<std::size_t>> by_key;
  for (std::size_t i = 0; i < history.operations.size(); ++i) by_key[*history.operations[i].key].push_back(i);
  // If -1 is inserted into one collection, it is a value in all of them. Then it never means that a collection was empty.
  const auto minus_one = std::find_if(history.operations.begin(), history.operations.end(),
                                      [](const Operation& op) { return op.input == Value(std::int64_t{-1}); });
  Judgement out;
  out.verdict = Verdict::valid;
  std::vector<std::pair<std::uint64_t, std::size_t>> placed;
  for (const auto& [key, operations] : by_key) {
    History part;
    part.initial = history.initial;
    for (const std::size_t i : operations) {
      part.operations.push_back(history.operations[i]);
      part.operations.back().key.reset();
    }
    if (minus_one != history.operations.end()) {
      part.operations.push_back(*minus_one);
      part.operations.back().key.reset();
      part.operations.back().outcome = Outcome::fail;
    }
    auto judged = objects::judge(kind, part, limits);
    if (!judged.ok()) return judged;
    out.steps += judged->steps;
    if (judged->verdict != Verdict::valid) {
      judged->steps = out.steps;
      judged->explanation = "on key " + Value(key).to_json() + ": " + judged->explanation;
      to_whole(*judged, operations);
      if (judged->verdict == Verdict::invalid) return judged;
      out = *std::move(judged);  // undecided, unless a later key is invalid
      continue;
    }
    std::uint64_t point = 0;
    for (const std::size_t i : judged->order) {
      point = std::max(point, part.operations[i].invoked);
      placed.emplace_back(point, operations[i]);
    }
  }
  // The sort must be stable. A point is the position of an invocation, so operations with the same point have the same key.
  std::stable_sort(placed.begin(), placed.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  for (const auto& [point, i] : placed) {
    if (out.verdict == Verdict::valid) out.order.push_back(i);
  }
  return out;
}

bool all_keyed(const History& history) {
  return !history.operations.empty() &&
         std::all_of(history.operations.begin(), history.operations.end(), [](const Operation& op) { return op.key.has_value(); });
}

// Judges a workload on each key separately. An undecided key is one of which nothing can be said. With `every`, the whole is then
// undecided too. Otherwise one valid key is enough.
template <class JudgeOne>
Result<Judgement> judge_each_key(const History& history, bool every, const JudgeOne& judge_one) {
  std::map<std::optional<std::string>, std::vector<std::size_t>> by_key;
  for (std::size_t i = 0; i < history.operations.size(); ++i) by_key[history.operations[i].key].push_back(i);
  if (by_key.size() < 2) return judge_one(history);
  std::optional<Judgement> out;
  std::uint64_t steps = 0;
  for (const auto& [key, operations] : by_key) {
    History part;
    part.initial = history.initial;
    part.names = history.names;
    for (const std::size_t i : operations) part.operations.push_back(history.operations[i]);
    auto judged = judge_one(part);
    if (!judged.ok()) return judged;
    steps += judged->steps;
    judged->steps = steps;
    if (judged->verdict == Verdict::invalid) {
      if (key) judged->explanation = "on key " + Value(*key).to_json() + ": " + judged->explanation;
      to_whole(*judged, operations);
      return judged;
    }
    const Verdict wanted = every ? Verdict::undecided : Verdict::valid;
    if (!out || (out->verdict != wanted && judged->verdict == wanted)) out = *std::move(judged);
  }
  out->steps = steps;
  out->order.clear();
  out->notes = {std::to_string(by_key.size()) + " keys, each judged by itself"};
  return *std::move(out);
}

Result<Judgement> judge_linearizable_collection(const Question& question, objects::Kind kind, const Recorded& recorded,
                                                const Limits& limits) {
  if (const auto* log = std::get_if<objects::Log>(&recorded.form)) {
    if (log->kind() == kind) return objects::judge(*log, limits);
    return cannot_judge(question, "no history of a " + std::string(objects::to_text(log->kind())));
  }
  if (const auto* history = std::get_if<History>(&recorded.form)) {
    if (kind == objects::Kind::set && reads_whole(*history)) return judge_each_key(*history, false, workloads::judge_set);
    if (all_keyed(*history)) return judge_keyed(kind, *history, limits);
    return objects::judge(kind, *history, limits);
  }
  return cannot_judge(question, "no transactions");
}

// ---- sets whose clients do not hear whether an element was new ------------------------------------------------------

// Whether an insert or a remove was done, but nobody knows if it changed the set.
bool says_nothing(const Operation& op) {
  return op.outcome == Outcome::ok && op.output.boolean() == nullptr && (op.is("insert") || op.is("add") || op.is("remove"));
}

// Whether that makes a difference: the element may have been there before, or may have been missing.
bool may_change_nothing(const History& history) {
  if (std::none_of(history.operations.begin(), history.operations.end(), says_nothing)) return false;
  std::set<std::pair<std::optional<std::string>, std::string>> inserted;
  return std::any_of(history.operations.begin(), history.operations.end(), [&](const Operation& op) {
    if (op.outcome == Outcome::fail || op.is("contains")) return false;
    return op.is("remove") ? says_nothing(op) : !inserted.emplace(op.key, op.input.to_json()).second;
  });
}

// What an operation says about its element: a register that is true while the element is in the set.
Operation about_presence(const Operation& op) {
  Operation out = op;
  out.key = Value(Value::List{op.key ? Value(*op.key) : Value(), op.input}).to_json();
  // A completion may repeat the inserted value, which may be `false`.
  const bool refused = op.outcome == Outcome::ok && op.output == Value(false) && (op.is("contains") || op.output != op.input);
  const bool inserts = !op.is("remove");
  if (op.is("contains") || refused) {
    out.f = "read";
    out.input = Value();
    out.output = Value(op.is("contains") ? !refused : inserts);
  } else if (op.outcome != Outcome::ok || says_nothing(op)) {
    out.f = "write";
    out.input = Value(inserts);
  } else {
    out.f = "cas";
    out.input = Value(Value::List{Value(!inserts), Value(inserts)});
  }
  return out;
}

Result<Judgement> judge_presence(const History& history, Consistency consistency, const Limits& limits) {
  History presence;
  presence.initial = Value(false);
  for (const Operation& op : history.operations) {
    if (!op.is("insert") && !op.is("add") && !op.is("remove") && !op.is("contains")) {
      return Error{"line " + std::to_string(op.call_line), "a set has no function \"" + op.f + "\""};
    }
    presence.operations.push_back(about_presence(op));
  }
  auto judged = consistency == Consistency::linearizable ? judge_linearizable(ModelName::cas_register, presence, limits)
                                                         : judge_sequential(ModelName::cas_register, presence, limits);
  if (judged.ok() && judged->verdict == Verdict::invalid)
    judged->explanation = detail::explain(history, judged->core, judged->failing);
  return judged;
}

Result<Judgement> judge_collection(const Question& question, objects::Kind kind, const Recorded& recorded, const Limits& limits) {
  const auto* history = std::get_if<History>(&recorded.form);
  const bool linearizable = *question.consistency == Consistency::linearizable;
  const auto reads = [](const Operation& op) { return op.f == "read"; };
  const bool whole =
      history != nullptr && kind == objects::Kind::set &&
      (linearizable ? reads_whole(*history) : std::any_of(history->operations.begin(), history->operations.end(), reads));
  if (history != nullptr && kind == objects::Kind::set && !whole && may_change_nothing(*history)) {
    return judge_presence(*history, *question.consistency, limits);
  }
  if (linearizable) return judge_linearizable_collection(question, kind, recorded, limits);
  const auto* log = std::get_if<objects::Log>(&recorded.form);
  if (log != nullptr && log->clock() == objects::Clock::instants) {
    return Error{"",
                 "this format does not say which process did what, and sequential consistency is about the order of each process"};
  }
  if (whole) {
    return Error{"", "reads of the whole set cannot be judged as sequential; the model set-full judges them"};
  }
  // Every linearizable history is also sequential, and the check for linearizability is fast.
  constexpr std::uint64_t kGlance = 1'000'000;
  auto judged = judge_linearizable_collection(question, kind, recorded, {std::min(limits.steps, kGlance), limits.bytes, 0});
  if (!judged.ok() || judged->verdict == Verdict::valid) return judged;
  return objects::judge_sequential(kind, to_history(recorded), limits);
}

Result<Judgement> judge_workload_on_one_key(const Question& question, const History& history) {
  switch (question.model) {
    case ModelName::bank:
      return workloads::judge_bank(history,
                                   {.total = question.total, .accounts = {}, .negative_balances = question.negative_balances});
    case ModelName::counter: return workloads::judge_counter(history);
    case ModelName::set_full: return workloads::judge_set_full(history, {.linearizable = question.consistency.has_value()});
    case ModelName::total_queue: return workloads::judge_total_queue(history);
    case ModelName::unique_ids: return workloads::judge_unique_ids(history);
    case ModelName::long_fork: {
      const auto log = transactions::log_of(history);
      return log.ok() ? transactions::judge_long_fork(*log) : Result<Judgement>(log.error());
    }
    case ModelName::kafka: return workloads::judge_kafka(history);
    case ModelName::comments: return workloads::judge_comments(history);
    default: break;
  }
  return cannot_judge(question, "no workload");
}

Result<Judgement> judge_workload(const Question& question, const History& history) {
  const auto judge_one = [&](const History& part) { return judge_workload_on_one_key(question, part); };
  // These two relate several keys to each other.
  if (question.model == ModelName::kafka || question.model == ModelName::long_fork) return judge_one(history);
  return judge_each_key(history, question.model == ModelName::total_queue, judge_one);
}

Result<Judgement> judge_transactions(const Question& question, const Recorded& recorded, const Limits& limits) {
  const auto kind = question.model == ModelName::list_append ? transactions::Kind::list_append : transactions::Kind::rw_register;
  if (const auto* log = std::get_if<transactions::Log>(&recorded.form)) {
    // These tools define causal consistency with one common commit order (Biswas and Enea, OOPSLA 2019).
    const bool converges = log->sessions_in_models && *question.consistency == Consistency::causal;
    return transactions::judge(*log, kind, converges ? Consistency::causal_convergence : *question.consistency, limits);
  }
  const auto* history = std::get_if<History>(&recorded.form);
  if (history == nullptr) return cannot_judge(question, "no history of a collection");
  const auto log = transactions::log_of(*history);
  if (!log.ok()) return log.error();
  return transactions::judge(*log, kind, *question.consistency, limits);
}

Result<Judgement> judge_by_family(const Question& question, const Recorded& recorded, const Limits& limits) {
  const History* history = std::get_if<History>(&recorded.form);
  switch (family(question.model)) {
    case Family::object: break;
    case Family::transactions: return judge_transactions(question, recorded, limits);
    case Family::workload:
      return history != nullptr ? judge_workload(question, *history) : judge_workload(question, to_history(recorded));
  }
  if (const auto kind = collection(question.model)) return judge_collection(question, *kind, recorded, limits);
  // A read or a write counts as a transaction with one access.
  if (*question.consistency != Consistency::sequential || history == nullptr) return judge_transactions(question, recorded, limits);
  return judge_sequential(question.model, *history, limits);
}

}  // namespace

void faultline_judge_other(const Question& question, const Recorded& recorded, const Limits& limits, Result<Judgement>& out) {
  out = judge_by_family(question, recorded, limits);
}

}  // namespace sim::check
