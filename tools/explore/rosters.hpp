// Rosters: who the members of each system are, and which changes the operator can make. The engine carries each change out.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <unordered_map>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim::states {

using Number = std::uint32_t;

/// Whether `--changes` applies to a system: a scenario could `spawn` a server for it.
bool can_change(const SystemPlan& system);

/// Number 0 is the roster of the scenario.
class Rosters {
 public:
  struct Change {
    search::Move::Kind kind{};  ///< spawn or retire
    NodeId node{};
    Number next = 0;
  };

  /// `world` has not begun.
  Rosters(const Scenario& scenario, const World& world);

  /// A world with these members and their links, in which no handler has run.
  const World& world(Number roster) const { return rosters_[roster].world; }
  std::uint64_t digest(Number roster) const { return rosters_[roster].digest; }
  const Link& link(Number roster, NodeId from, NodeId to) { return rosters_[roster].world.network().link(from, to); }
  /// Whether no message overtakes another on that link.
  bool keeps_order(Number roster, NodeId from, NodeId to) { return from == to || link(roster, from, to).fifo; }
  const std::vector<Change>& changes(Number roster);

 private:
  struct Roster {
    World world;
    std::uint64_t digest = 0;
    std::optional<std::vector<Change>> changes{};
  };
  Number intern(World world);
  Change make(Number roster, search::Move::Kind kind, NodeId node);

  const Scenario* scenario_;
  std::deque<Roster> rosters_;
  std::unordered_map<std::uint64_t, Number> numbers_;  // by digest
};

}  // namespace sim::states
