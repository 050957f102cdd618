// Classifies cycles of dependencies: G0, G1c, G-single, G-nonadjacent and G2-item. Each class also exists with the order of
// sessions, and with the real-time order.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sim/consistency/transactions/anomalies.hpp"
#include "sim/consistency/transactions/graph.hpp"

namespace sim::check::transactions {

/// The cycles found of one class.
struct CyclesFound {
  Anomaly anomaly = Anomaly::g0;
  Beyond beyond = Beyond::data;
  std::vector<Cycle> cycles;  ///< at least one, the shortest first; no two share a transaction
};

/// The result for all cycles of a graph.
struct CycleStudy {
  bool acyclic = true;                               ///< there is no cycle, even with every order that the graph has
  std::vector<std::uint32_t> order;                  ///< if acyclic: the transactions in an order in which every edge leads forward
  std::vector<CyclesFound> found;                    ///< by class, data before session before real time
  std::array<std::array<bool, 4>, 3> contradicts{};  ///< by Beyond and Level: whether such a cycle exists
  std::uint64_t steps = 0;                           ///< number of edges that were examined
};

/// The levels of rules. A cycle belongs to the weakest level that it breaks.
enum class Level : std::uint8_t {
  writes,     ///< ww: PL-1
  committed,  ///< ww and wr: PL-2
  snapshots,  ///< and rw, no two of which follow each other: snapshot isolation
  serial,     ///< and any rw: serializability
};

/// `budget`: number of edges for the search for the shortest cycle of each class. It does not affect which levels are broken.
CycleStudy study_cycles(const Graph& graph, std::uint64_t budget);

}  // namespace sim::check::transactions
