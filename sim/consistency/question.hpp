// Question: names the property to check in a history. All checkers are called through this file.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/consistency/consistency.hpp"
#include "sim/consistency/judgement.hpp"
#include "sim/consistency/models.hpp"
#include "sim/consistency/recorded.hpp"
#include "sim/core/result.hpp"

namespace sim::check {

/// The property to check in a history.
struct Question {
  ModelName model = ModelName::reg;                       ///< defines the operations
  std::optional<Consistency> consistency = std::nullopt;  ///< the rule for their order; empty for workloads with their own rule
  std::optional<std::int64_t> total = std::nullopt;       ///< bank: the sum of all accounts; default: the sum in the first read
  bool negative_balances = false;                         ///< bank: whether an account may be overdrawn

  friend bool operator==(const Question&, const Question&) = default;
};

/// The default consistency of a model: linearizable for objects, strict-serializable for transactions, none for workloads.
std::optional<Consistency> usual_consistency(ModelName model);
/// All consistencies that a model can be checked for, weaker ones first. Empty for workloads.
std::vector<Consistency> askable(ModelName model);

/// Whether an invalid history stays invalid when operations are added. Then a run can be judged before its end.
bool stays_broken(const Question& question);

/// "linearizable-kv", "serializable-rw-register", or a model alone, with its usual consistency.
std::string to_text(const Question& question);
/// The question with that name. Empty: there is no such model, or it does not support this consistency.
std::optional<Question> question_named(std::string_view text);

/// The default model of a history, from the functions of its operations.
ModelName guess_model(const Recorded& recorded);

/// Judges a history. Error: it has operations that the model does not have (`where` is a line or "operation 3"), or the model
/// does not support the consistency.
Result<Judgement> judge(const Question& question, const Recorded& recorded, const Limits& limits = {});

}  // namespace sim::check
