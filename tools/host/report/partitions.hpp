// Partitions: what a key-value store answered on each side of a cut network, and what it refused.
//
// The definitions are those of Gilbert and Lynch (2002). A store is available if every request to a server that has not failed gets
// an answer. Without a time limit, nobody could call a store unavailable. So a request counts as refused if its client gives up. A
// store is consistent if its history is linearizable. Then no run can show a store that is both, unless no side needed the changes
// of the other side.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tools/host/report/running.hpp"

namespace sim::cli {

/// Requests during a partition. One is counted only if the partition lasted until its client had to give up.
struct Answers {
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;  ///< with success, before the client gave up
};

/// How complete the answers to reads were. Fox and Brewer (1999) call the share of the data that an answer reflects its harvest. A
/// read of one key either gets the newest change that was confirmed before it began, on any side, or it does not.
struct Harvest {
  std::uint64_t reads = 0;     ///< with an answer that can be judged
  std::uint64_t complete = 0;  ///< with the newest change
  Harvest operator+(const Harvest& other) const { return {reads + other.reads, complete + other.complete}; }
};

/// Servers that reach each other, and the clients that reach only them.
struct PartitionSide {
  std::vector<NodeId> servers;
  std::vector<NodeId> clients;
  Answers reads{};
  Answers changes{};  ///< all other requests
  Harvest harvest{};
};

/// A store that was divided together with its clients.
struct DividedStore {
  std::size_t system = 0;            ///< its index
  std::vector<PartitionSide> sides;  ///< of each partition in turn
  Answers all;                       ///< of all sides
  Harvest harvest;                   ///< of all sides
  ClaimReport order;                 ///< whether the history is linearizable, also if the protocol does not promise it
};

/// Watches a run, and remembers the sides of each partition of its key-value stores.
class PartitionLog {
 public:
  /// Call it after each step of the run.
  void see(const Run& run) {
    if (run.world().last().kind == EventKind::fault) look(run);
  }

  /// The stores that were divided. `report` is the one of the run. This may judge a history, so call it only once, at the end.
  std::vector<DividedStore> stores(const Run& run, const Report& report) const;

 private:
  struct Period {
    std::size_t system = 0;  // its index
    Time from{};
    std::optional<Time> until;  // empty: it lasts
    std::vector<PartitionSide> sides;
  };
  void look(const Run& run);
  std::vector<Period> counted(const Run& run) const;

  std::vector<Period> periods_;
};

/// Whether the history of a store is linearizable, also if its protocol does not promise it. If not, the message says why.
ClaimReport order_of(const Run& run, const SystemPlan& system, const Report& report);

/// What the stores gave up, as measures for the report.
std::vector<MeasureReport> measures_of(const Scenario& scenario, const std::vector<DividedStore>& stores);

/// Runs to the end, like finish(), and watches partitions.
void finish(Run& run, PartitionLog& partitions);

}  // namespace sim::cli
