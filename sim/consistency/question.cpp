#include "sim/consistency/question.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/consistency/elle.hpp"
#include "sim/consistency/judge.hpp"
#include "sim/consistency/objects/judge.hpp"
#include "sim/consistency/objects/sequential.hpp"
#include "sim/consistency/objects/unique.hpp"
#include "sim/consistency/sequential.hpp"
#include "sim/consistency/transactions/judge.hpp"
#include "sim/consistency/transactions/long_fork.hpp"
#include "sim/consistency/workloads/workloads.hpp"

namespace sim::check {

namespace {

enum class Family : std::uint8_t { object, transactions, workload };

Family family(ModelName model) {
  if (model <= ModelName::priority_queue) return Family::object;
  return model <= ModelName::rw_register ? Family::transactions : Family::workload;
}

std::optional<objects::Kind> collection(ModelName model) {
  switch (model) {
    case ModelName::set: return objects::Kind::set;
    case ModelName::queue: return objects::Kind::queue;
    case ModelName::stack: return objects::Kind::stack;
    case ModelName::priority_queue: return objects::Kind::priority_queue;
    default: return std::nullopt;
  }
}

// Whether the history has the form of Jepsen's set test. There, elements are added, and a final read returns all of them. The
// result of an add does not show whether the element was new.
bool reads_whole(const History& history) {
  const auto& all = history.operations;
  if (std::any_of(all.begin(), all.end(), [](const Operation& op) { return op.f == "read"; })) return true;
  return !all.empty() && std::all_of(all.begin(), all.end(), [](const Operation& op) {
    return op.f == "add" && (op.output.boolean() == nullptr || op.output == op.input);
  });
}

bool may_ask(ModelName model, Consistency consistency) {
  const ElleModel* further = elle_model(consistency);
  const std::vector<Consistency> may = askable(model);
  return std::find(may.begin(), may.end(), further != nullptr ? further->base : consistency) != may.end();
}

}  // namespace

std::optional<Consistency> usual_consistency(ModelName model) {
  switch (family(model)) {
    case Family::object: return Consistency::linearizable;
    case Family::transactions: return Consistency::strict_serializable;
    case Family::workload: break;
  }
  return std::nullopt;
}

std::vector<Consistency> askable(ModelName model) {
  std::vector<Consistency> out;
  if (model == ModelName::set_full) out.push_back(Consistency::linearizable);  // reads must show a known element at once
  if (family(model) == Family::workload) return out;
  const bool plain = model == ModelName::reg || family(model) == Family::transactions;
  for (const ConsistencyInfo& info : all_consistencies()) {
    if (!plain && info.name != Consistency::linearizable && info.name != Consistency::sequential) continue;
    if (family(model) == Family::transactions && info.name >= Consistency::sequential) continue;
    out.push_back(info.name);
  }
  return out;
}

bool stays_broken(const Question& question) {
  switch (question.model) {
    case ModelName::set_full:     // a missing element may be read later
    case ModelName::total_queue:  // a missing element may be dequeued later
    case ModelName::kafka:        // a missing message may be polled later
      return false;
    default: break;
  }
  // If the order need not be that of real time, a later write may explain an earlier read.
  const auto consistency = question.consistency ? question.consistency : usual_consistency(question.model);
  return !consistency || implies(*consistency, Consistency::strict_serializable);
}

std::string to_text(const Question& question) {
  const std::string model(to_text(question.model));
  return question.consistency ? std::string(to_text(*question.consistency)) + "-" + model : model;
}

std::optional<Question> question_named(std::string_view text) {
  for (const ModelInfo& info : all_models()) {
    if (text == info.text) return Question{.model = info.name, .consistency = usual_consistency(info.name)};
    if (text.size() <= info.text.size() + 1 || !text.ends_with(info.text)) continue;
    const std::string_view before = text.substr(0, text.size() - info.text.size());
    if (!before.ends_with('-')) continue;
    const auto consistency = consistency_named(before.substr(0, before.size() - 1));
    if (consistency && may_ask(info.name, *consistency)) return Question{.model = info.name, .consistency = consistency};
  }
  return std::nullopt;
}

namespace {

Error cannot_judge(const Question& question, std::string_view what) {
  return {"", "the model " + std::string(to_text(question.model)) + " judges " + std::string(what)};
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

// ---- keys with an empty value ---------------------------------------------------------------------------------------

bool is_empty(const Value& value) { return value.is_nil() || (value.text() != nullptr && value.text()->empty()); }

// What an operation on a key-value store says about whether the key exists: a register that is true or false. Empty: nothing.
std::optional<Operation> about_existence(const Operation& op) {
  const bool ok = op.outcome == Outcome::ok;
  const Value yes(true);
  const Value no(false);
  Operation out = op;
  const auto replace = [&](const Value& from, const Value& to) {
    out.f = "cas";
    out.input = Value(Value::List{from, to});
    out.output = yes;
  };
  if (op.is("get") || op.is("read")) {
    if (!ok) return std::nullopt;
    out.f = "read";
    out.output = op.output.is_nil() ? no : yes;
  } else if (op.is("delete") && ok && op.output.boolean() != nullptr) {
    replace(op.output, no);
  } else if (op.is("cas")) {
    const Value::List* operands = op.input.list();
    const bool refused = ok && op.output.boolean() != nullptr && !*op.output.boolean();
    if (refused || operands == nullptr || operands->size() != 2) return std::nullopt;
    if (is_empty(operands->front())) {  // it may create the key
      out.f = "write";
      out.input = yes;
    } else {
      replace(yes, yes);
    }
  } else {
    out.f = "write";
    out.input = op.is("delete") ? no : yes;
  }
  return out;
}

// A key with an empty value exists. Other tools write "" for a missing key, so this is asked only of simulated runs. Only these
// name their processes. Returns a violation, if there is one.
std::optional<Judgement> judge_existence(const History& history, const Limits& limits) {
  if (history.names.all().empty()) return std::nullopt;
  std::set<std::string_view> keys;  // those that somebody has set to ""
  for (const Operation& op : history.operations) {
    if (op.is("put") && op.key && is_empty(op.input)) keys.insert(*op.key);
  }
  if (keys.empty()) return std::nullopt;
  History existence;
  existence.initial = Value(false);
  std::vector<std::size_t> places;  // in the whole history
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    if (op.outcome == Outcome::fail || !op.key || !keys.contains(*op.key)) continue;
    auto about = about_existence(op);
    if (!about) continue;
    existence.operations.push_back(*std::move(about));
    places.push_back(i);
  }
  auto judged = judge_linearizable(ModelName::cas_register, existence, limits);
  if (!judged.ok() || judged->verdict != Verdict::invalid) return std::nullopt;
  for (std::size_t& i : judged->core) i = places[i];
  judged->failing = places[judged->failing];
  judged->explanation = detail::explain(history, judged->core, judged->failing) + " (a key with an empty value exists)";
  return *std::move(judged);
}

Result<Judgement> judge_by_numbers(const Question& asked, const Recorded& recorded, const Limits& limits) {
  Question question = asked;
  if (!question.consistency) question.consistency = usual_consistency(question.model);
  if (question.consistency && !may_ask(question.model, *question.consistency)) {
    const std::vector<Consistency> may = askable(question.model);
    std::string names;
    for (const Consistency c : may) names += (names.empty() ? "" : ", ") + std::string(to_text(c));
    return cannot_judge(question,
                        may.empty() ? "what its workload claims; no consistency can be asked of it" : "only these: " + names);
  }
  switch (family(question.model)) {
    case Family::object: break;
    case Family::transactions: return judge_transactions(question, recorded, limits);
    case Family::workload: return judge_workload(question, to_history(recorded));
  }
  if (const auto kind = collection(question.model)) return judge_collection(question, *kind, recorded, limits);
  const History* history = std::get_if<History>(&recorded.form);
  if (*question.consistency == Consistency::linearizable && history != nullptr) {
    std::optional<Judgement> found;
    if (question.model == ModelName::kv) found = judge_existence(*history, limits);
    if (found) return *std::move(found);
    // If every value is written only once, no search is necessary.
    if (question.model == ModelName::reg) found = objects::judge_unique_register(*history);
    if (question.model == ModelName::kv) found = objects::judge_appends(*history);
    if (found) return sharpened(question.model, *history, *std::move(found), limits);
    return judge_linearizable(question.model, *history, limits);
  }
  // A read or a write counts as a transaction with one access.
  if (*question.consistency != Consistency::sequential || history == nullptr) return judge_transactions(question, recorded, limits);
  return judge_sequential(question.model, *history, limits);
}

}  // namespace

Result<Judgement> judge(const Question& question, const Recorded& recorded, const Limits& limits) {
  auto judged = judge_by_numbers(question, recorded, limits);
  const ProcessNames& names = names_of(recorded);
  if (!judged.ok() || names.all().empty()) return judged;
  judged->explanation = names.in(judged->explanation);
  for (Finding& finding : judged->findings) {
    finding.explanation = names.in(finding.explanation);
    for (Link& link : finding.links) link.why = names.in(link.why);
  }
  for (std::string& note : judged->notes) note = names.in(note);
  return judged;
}

}  // namespace sim::check
