#include "sim/consistency/question.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/consistency/elle.hpp"
#include "sim/consistency/families.hpp"
#include "sim/consistency/judge.hpp"
#include "sim/consistency/objects/unique.hpp"

namespace sim::check {

namespace {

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

Result<Judgement> judge_store(ModelName model, const History& history, const Limits& limits) {
  std::optional<Judgement> found;
  if (model == ModelName::kv) found = judge_existence(history, limits);
  if (found) return *std::move(found);
  // If every value is written only once, no search is necessary.
  if (model == ModelName::reg) found = objects::judge_unique_register(history);
  if (model == ModelName::kv) found = objects::judge_appends(history);
  if (found) return sharpened(model, history, *std::move(found), limits);
  return judge_linearizable(model, history, limits);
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
  const History* history = std::get_if<History>(&recorded.form);
  const bool is_store = family(question.model) == Family::object && !collection(question.model);
  if (is_store && question.consistency == Consistency::linearizable && history != nullptr)
    return judge_store(question.model, *history, limits);
  Result<Judgement> judged = Judgement{};
  faultline_judge_other(question, recorded, limits, judged);
  return judged;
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
