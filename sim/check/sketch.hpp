// Sketch: what a system shows of its state at one moment, as data. A viewer draws it, and knows no protocol.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/ids.hpp"

namespace sim::check {

struct Tracking;  // tracker.hpp

/// The function given to Spec::sketch() fills it in. It only reads, and is called only while a run is viewed. It also sees members
/// that are down or have not started.
struct Sketch {
  /// A point of one line in a chart. Lines that share a chart share its scale.
  struct Gauge {
    std::string chart;  ///< with its unit: "pods", "cost in $"
    std::string line;   ///< "ready", or the name of a node
    double value = 0;
  };
  /// What a node does, in place of the role that faults aim at. A protocol without Spec::role() gives one to a member in each
  /// sketch, or in none.
  struct Role {
    NodeId node{};
    std::string name;      ///< one of a few, without a comma. It decides the colour: "learner", "waiting"
    std::string detail{};  ///< "MPI_Recv at ring.c:14"
  };
  /// A node cannot go on until another acts.
  struct Wait {
    NodeId node{};
    NodeId on{};
    friend bool operator==(const Wait&, const Wait&) = default;
  };
  enum class Health : std::uint8_t { starting, good, ending, bad };
  /// Something with a life of its own, such as a pod. It has a lane from the first sketch that names it to the last.
  struct Item {
    std::string name;
    std::string phase;  ///< "Pending", "Ready"
    Health health{};
    std::string version{};  ///< healthy items of one version have one colour
  };
  /// A node's copy of a replicated log.
  struct Log {
    /// Consecutive entries of one term.
    struct Stretch {
      std::uint64_t first = 0;
      std::uint64_t last = 0;
      std::uint64_t term = 0;
    };
    NodeId node{};
    std::uint64_t snapshot = 0;   ///< entries up to this index are compacted
    std::uint64_t committed = 0;  ///< as far as this node knows
    std::vector<Stretch> stretches{};

    /// Indices count from 1 and ascend. They may leave holes.
    void add(std::uint64_t index, std::uint64_t term) {
      const bool continues = !stretches.empty() && stretches.back().term == term && stretches.back().last + 1 == index;
      if (continues) {
        stretches.back().last = index;
      } else {
        stretches.push_back({.first = index, .last = index, .term = term});
      }
    }
  };

  /// The support that a candidate or a proposer has collected so far.
  struct Tally {
    NodeId node{};
    std::string what;  ///< "votes", "promises"
    std::vector<NodeId> from{};
    std::size_t needed = 0;  ///< 0: no single number decides
  };
  /// The data of a node that has no log, in one line.
  struct Holding {
    NodeId node{};
    std::string text;
  };

  /// Logs, tallies and holdings are asked for only at the moment that is shown.
  bool wants_logs = false;

  std::vector<Gauge> gauges{};
  std::vector<Role> roles{};
  std::vector<Wait> waits{};
  std::vector<Item> items{};
  std::vector<Log> logs{};
  /// A constant, if the system has rumours, orders or the like of which a user can follow one.
  const Tracking* tracking = nullptr;
  std::vector<Tally> tallies{};
  std::vector<Holding> holdings{};

  template <class Number>
  void gauge(std::string chart, std::string line, Number value) {
    gauges.push_back({std::move(chart), std::move(line), static_cast<double>(value)});
  }
};

}  // namespace sim::check
