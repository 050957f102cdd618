#include "sim/consistency/successes.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/core/tree.hpp"

namespace sim::check {

namespace {

enum class Purpose : std::uint8_t {
  reads,
  updates,
  both,  ///< cas. It may fail every time by chance
};

struct Attempts {
  std::string_view name;
  Purpose use{};
  std::uint64_t tried = 0;
  std::uint64_t succeeded = 0;
  std::uint64_t unknown = 0;
};

constexpr auto kNoAttempts =
    std::to_array<Attempts>({{"read", Purpose::reads},      {"write", Purpose::updates},     {"append", Purpose::updates},
                             {"cas", Purpose::both},        {"get", Purpose::reads},         {"put", Purpose::updates},
                             {"delete", Purpose::updates},  {"add", Purpose::updates},       {"final-read", Purpose::reads},
                             {"contains", Purpose::reads},  {"insert", Purpose::updates},    {"remove", Purpose::updates},
                             {"enqueue", Purpose::updates}, {"enq", Purpose::updates},       {"dequeue", Purpose::reads},
                             {"deq", Purpose::reads},       {"drain", Purpose::reads},       {"push", Purpose::updates},
                             {"pop", Purpose::reads},       {"peek", Purpose::reads},        {"send", Purpose::updates},
                             {"poll", Purpose::reads},      {"broadcast", Purpose::updates}, {"transfer", Purpose::updates}});

/// What an object that nobody has changed may answer. A counter begins at 0.
bool is_blank(const Value& value) {
  if (const std::int64_t* number = value.integer()) return *number == 0;
  return value.is_nil() || value == Value(Value::List()) || value == Value(std::string()) || value == Value(false);
}

/// The steps of a transaction count as functions.
class SuccessTally {
 public:
  void add(const History& history) {
    for (const Operation& op : history.operations) {
      const Value& value = op.outcome == Outcome::ok ? op.output : op.input;
      if (!op.is("txn") || value.list() == nullptr) {
        count(op.f, op.outcome, !is_blank(op.output) && op.output != history.initial);
        continue;
      }
      for (const Value& step : *value.list()) {
        const std::string head = step.list() == nullptr ? "" : tree::text(step, "0");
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
  std::optional<std::string> without_success(Purpose use) const {
    std::string names;
    for (const Attempts& function : functions_) {
      if (function.tried == 0 || (function.use != use && function.use != Purpose::both)) continue;
      // An update whose answer was lost may be what a read has found.
      const bool may_be_seen = use == Purpose::updates && function.unknown > 0 && has_found_content_;
      if (function.succeeded > 0 || may_be_seen) return std::nullopt;
      if (function.use != use) continue;
      if (!names.empty()) names += " or ";
      names += function.name;
    }
    if (names.empty()) return std::nullopt;
    return names;
  }

  std::optional<std::string> why_nothing_to_judge() const {
    for (const Purpose use : {Purpose::updates, Purpose::reads}) {
      if (const auto names = without_success(use)) return "no " + *names + " of the history succeeded: there is nothing to judge";
    }
    return std::nullopt;
  }

  void note_failures(Judgement& judged) const {
    for (const Attempts& function : functions_) {
      if (function.tried == 0 || function.succeeded > 0) continue;
      judged.notes.push_back("no " + std::string(function.name) + " is known to have succeeded (" + std::to_string(function.tried) +
                             " tried)");
    }
  }

 private:
  void count(std::string_view name, Outcome outcome, bool has_content) {
    for (Attempts& function : functions_) {
      if (function.name != name) continue;
      ++function.tried;
      if (outcome == Outcome::info) ++function.unknown;
      if (outcome == Outcome::ok) ++function.succeeded;
      if (outcome == Outcome::ok && function.use == Purpose::reads && has_content) has_found_content_ = true;
      return;
    }
  }

  std::array<Attempts, kNoAttempts.size()> functions_ = kNoAttempts;
  bool has_found_content_ = false;
};

}  // namespace

void heed_successes(const Recorded& recorded, Judgement& judged) {
  if (judged.verdict != Verdict::valid) return;
  SuccessTally tally;
  // The log of a collection has no failed operations.
  if (const auto* history = std::get_if<History>(&recorded.form)) tally.add(*history);
  if (const auto* log = std::get_if<transactions::Log>(&recorded.form)) tally.add(*log);
  const std::optional<std::string> why = tally.why_nothing_to_judge();
  if (!why) return tally.note_failures(judged);
  judged.verdict = Verdict::undecided;
  judged.explanation = *why;
  judged.satisfied.clear();
}

std::optional<std::string> why_nothing_to_judge(const History& history) {
  SuccessTally tally;
  tally.add(history);
  return tally.why_nothing_to_judge();
}

}  // namespace sim::check
