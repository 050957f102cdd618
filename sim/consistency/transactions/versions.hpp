// Searches for an order of each object's versions without a cycle, if the reads do not show that order.
//
// Two writers of the same object can come in either order. Each choice adds edges: from one writer to the other, and from the
// readers of the first to the second. This is a polygraph (Papadimitriou, JACM 1979). An order exists if some choice for every
// pair leaves no cycle.
//
// Snapshot isolation asks the same question about a graph with two nodes per transaction: its start and its commit (Cerone and
// Gotsman, PODC 2016, Theorem 10). Versions that a transaction sees or overwrites were committed before its start. If a version
// replaces one that the transaction read, it was committed after the transaction's start.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/consistency/judgement.hpp"
#include "sim/consistency/transactions/infer.hpp"

namespace sim::check::transactions {

/// The result of the search.
struct VersionOrder {
  Verdict verdict = Verdict::undecided;
  std::uint64_t steps = 0;         ///< number of edges that were tried
  std::string explanation;         ///< if undecided
  std::vector<std::size_t> order;  ///< if valid, and if the model has one common order: that order of transactions
  Finding finding;                 ///< if invalid
};

/// The name of the finding if no order exists.
inline constexpr std::string_view kNoOrder = "no-version-order";

/// Runs the search. The model must be a kind of snapshot isolation or serializability, and no inferred fact may contradict it. If
/// there is no order, the finding names the transactions in the proof. It has no explanation: when they are few, no_order_text
/// gives it.
VersionOrder order_versions(const Inferred& all, Kind kind, Consistency model, const Limits& limits);

}  // namespace sim::check::transactions
