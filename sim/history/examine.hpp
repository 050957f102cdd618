// All that `simulate check` does between reading a history and printing its verdict. Every operation is judged or named.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/consistency/question.hpp"
#include "sim/history/formats/reading.hpp"
#include "sim/history/subject.hpp"

namespace sim::check {

/// What the user has said about a history. What is empty is taken from the file, or guessed.
struct Request {
  std::optional<Subject> subject{};
  std::optional<Consistency> consistency{};
  std::optional<std::int64_t> total{};        ///< see Question
  bool negative_balances = false;             ///< see Question
  std::optional<Value> initial{};             ///< see History
  std::optional<bool> nil_reads_match_any{};  ///< see History
  Limits limits{};
};

/// A history with its verdict.
struct Examined {
  Recorded recorded;
  Judgement judgement{};
  std::optional<Subject> subject{};  ///< empty: no model is known. Of several workloads, it is the one that decides
  Question question{};               ///< about that subject
  std::string label{};               ///< "linearizable-kv", "bank + counter", "no model"
};

/// Judges a history. It is undecided if its model is uncertain, if a workload of a run has none, or if the verdict depends on
/// whether its lines or its times are right. Error: the model lacks a function, or a value has a wrong shape.
Result<Examined> examine(Reading reading, const Request& request = {});

}  // namespace sim::check
