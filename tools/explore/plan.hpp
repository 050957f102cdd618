// What the workers of one search agree on beforehand, and what they learn on the way.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "sim/scenario/scenario.hpp"
#include "tools/explore/bounds.hpp"

namespace sim::states {

/// Two things show only when code runs. Each changes what a state is, so the search begins again when it learns one.
struct Lessons {
  std::set<NodeId> clocked;                      ///< nodes that read their clock: it is part of their state
  std::map<std::string, std::string> unchecked;  ///< claims, with the reason

  friend bool operator==(const Lessons&, const Lessons&) = default;
};

struct Plan {
  const Scenario* scenario = nullptr;
  std::uint64_t seed = 1;
  Bounds bounds{};
  Lessons lessons{};
};

/// What one worker has noticed.
struct Notes {
  Lessons lessons;
  std::set<std::string> reached;              ///< full names of `sometimes` claims
  std::set<std::string> drawn;                ///< purposes of streams, which give one outcome
  std::map<std::string, std::uint64_t> wide;  ///< choices with more outcomes than the bound
  std::set<std::string> refused;              ///< sentences about what a search cannot follow
};

}  // namespace sim::states
