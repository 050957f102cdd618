#include "sim/history/successes.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/history/values.hpp"

namespace sim::check {

namespace {

enum class Use : std::uint8_t {
  reads,
  updates,
  both,  ///< cas. It may fail every time by chance
};

struct Function {
  std::string_view name;
  Use use{};
  std::uint64_t tried = 0;
  std::uint64_t succeeded = 0;
  std::uint64_t unknown = 0;
};

constexpr auto kFunctions = std::to_array<Function>(
    {{"read", Use::reads},       {"write", Use::updates},  {"append", Use::updates},    {"cas", Use::both},
     {"get", Use::reads},        {"put", Use::updates},    {"delete", Use::updates},    {"add", Use::updates},
     {"final-read", Use::reads}, {"contains", Use::reads}, {"insert", Use::updates},    {"remove", Use::updates},
     {"enqueue", Use::updates},  {"enq", Use::updates},    {"dequeue", Use::reads},     {"deq", Use::reads},
     {"drain", Use::reads},      {"push", Use::updates},   {"pop", Use::reads},         {"peek", Use::reads},
     {"send", Use::updates},     {"poll", Use::reads},     {"broadcast", Use::updates}, {"transfer", Use::updates}});

/// What an object that nobody has changed may answer. A counter begins at 0.
bool is_blank(const Value& value) {
  if (const std::int64_t* number = value.integer()) return *number == 0;
  return value.is_nil() || value == Value(Value::List()) || value == Value(std::string()) || value == Value(false);
}

/// The steps of a transaction count as functions.
class Tally {
 public:
  void add(const History& history) {
    for (const Operation& op : history.operations) {
      const Value& value = op.outcome == Outcome::ok ? op.output : op.input;
      if (!op.is("txn") || value.list() == nullptr) {
        count(op.f, op.outcome, !is_blank(op.output) && op.output != history.initial);
        continue;
      }
      for (const Value& step : *value.list()) {
        const std::string_view head = head_of(step);
        if (head.empty()) continue;
        count(head == "r" ? "read" : head == "w" ? "write" : head, op.outcome, !is_blank(step.list()->back()));
      }
    }
  }

  void add(const transactions::Log& log) {
    for (const transactions::Access& access : log.accesses()) {
      const std::string_view update = log.appends ? "append" : "write";
      const bool is_first_value = access.atom == transactions::kNil || access.atom == log.initial();
      count(access.write() ? update : "read", log.txn(access.txn).outcome, access.list() ? access.count() > 0 : !is_first_value);
    }
  }

  /// The functions of that use, as "write or append", if they were tried and none has worked.
  std::optional<std::string> in_vain(Use use) const {
    std::string names;
    for (const Function& function : functions_) {
      if (function.tried == 0 || (function.use != use && function.use != Use::both)) continue;
      // An update whose answer was lost may be what a read has found.
      const bool may_be_seen = use == Use::updates && function.unknown > 0 && has_found_content_;
      if (function.succeeded > 0 || may_be_seen) return std::nullopt;
      if (function.use != use) continue;
      if (!names.empty()) names += " or ";
      names += function.name;
    }
    if (names.empty()) return std::nullopt;
    return names;
  }

  void note_failures(Judgement& judged) const {
    for (const Function& function : functions_) {
      if (function.tried == 0 || function.succeeded > 0) continue;
      judged.notes.push_back("no " + std::string(function.name) + " is known to have succeeded (" + std::to_string(function.tried) +
                             " tried)");
    }
  }

 private:
  void count(std::string_view name, Outcome outcome, bool has_content) {
    auto* const function = std::ranges::find(functions_, name, &Function::name);
    if (function == functions_.end()) return;
    ++function->tried;
    if (outcome == Outcome::info) ++function->unknown;
    if (outcome != Outcome::ok) return;
    ++function->succeeded;
    if (function->use == Use::reads && has_content) has_found_content_ = true;
  }

  std::array<Function, kFunctions.size()> functions_ = kFunctions;
  bool has_found_content_ = false;
};

}  // namespace

void heed_successes(const Recorded& recorded, Judgement& judged) {
  if (judged.verdict != Verdict::valid) return;
  Tally tally;
  // The log of a collection has no failed operations.
  if (const auto* history = std::get_if<History>(&recorded.form)) tally.add(*history);
  if (const auto* log = std::get_if<transactions::Log>(&recorded.form)) tally.add(*log);
  for (const Use use : {Use::updates, Use::reads}) {
    const std::optional<std::string> names = tally.in_vain(use);
    if (!names) continue;
    judged.verdict = Verdict::undecided;
    judged.explanation = "no " + *names + " of the history succeeded: there is nothing to judge";
    judged.satisfied.clear();
    return;
  }
  tally.note_failures(judged);
}

}  // namespace sim::check
