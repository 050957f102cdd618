// Checks linearizability by search. The result is a verdict, with an explanation or an order that proves it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"
#include "sim/consistency/linearizability.hpp"
#include "sim/consistency/models.hpp"

namespace sim::check {

/// Judges linearizability by a model that the searches know: register, cas-register, kv, mutex or multi-register. Error: the
/// history has operations that the model does not have. `where` is a line or "operation 3".
Result<Judgement> judge_linearizable(ModelName model, const History& history, const Limits& limits = {});

/// Improves the judgement of a faster checker. If it is invalid, this makes the core as small as possible, and chooses the
/// operation to blame as judge_linearizable does.
Judgement sharpened(ModelName model, const History& history, Judgement found, const Limits& limits);

/// The same for the partitions of a user's model.
Judgement judge_partitions(const History& history, std::vector<Partition<ModelMachine>>& partitions, const Limits& limits);

namespace detail {

/// An operation, and the earliest time at which an order can have it.
struct Placed {
  std::uint64_t point = 0;
  std::uint32_t origin = 0;
};
std::vector<std::size_t> merge_orders(std::vector<Placed> placed);

/// The explanation of an invalid history. `core` is in the order of invocations.
std::string explain(const History& history, const std::vector<std::size_t>& core, std::size_t failing);

}  // namespace detail

/// Judges a history by the caller's own model. Error: the error of the model's `encode`.
template <Model M>
Result<Judgement> judge_with(const M& model, const History& history, const Limits& limits = {}) {
  auto partitions = partition(model, history);
  if (!partitions.ok()) return partitions.error();
  return judge_partitions(history, *partitions, limits);
}

}  // namespace sim::check
