// A small verifier of witnesses. It replays a checker's order for a valid history on its own simple models. It shares no code
// with the checkers, so it can find their mistakes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "sim/consistency/history.hpp"
#include "sim/core/result.hpp"

namespace sim::check {

/// The rule that the order of a witness must keep.
enum class Keeps : std::uint8_t {
  real_time,  ///< an operation that ended before another began comes first (linearizable, strict serializable)
  sessions,   ///< the operations of one process keep their order (sequential, strong session serializable)
  nothing,    ///< any order (serializable)
};

/// The models for replays.
enum class Replayed : std::uint8_t {
  value,           ///< register and cas-register, one object per key
  kv,              ///< get, put, append, delete and cas of texts by key
  mutex,           ///< acquire and release, one object per key
  multi_register,  ///< txn of [read x v] and [write x v]; also rw-register, with r and w
  list_append,     ///< txn of [append x v] and [r x [...]]
  set,             ///< insert, remove and contains, one object per key
  queue,
  stack,
  priority_queue,
};

/// The model for a value of `--model` or `--workload`, such as "rw-register". Or nullopt.
std::optional<Replayed> replayed_named(std::string_view text);

/// Replays `order` (indices of operations) on the model. Returns the number of replayed operations if the order is correct.
/// Error: `where` is the place in the order, or empty. There are three kinds of mistakes:
/// - an operation comes twice, is ok but missing, failed, or is unknown to the model;
/// - the order breaks a rule of the consistency;
/// - a result differs from the model's.
Result<std::size_t> verify_witness(Replayed model, const History& history, std::span<const std::size_t> order,
                                   Keeps keeps = Keeps::real_time);

}  // namespace sim::check
