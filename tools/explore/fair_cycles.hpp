// Fair cycles: finds a cycle of a graph that is weakly fair, and along which something is never true, or false again and again.
//
// An obligation that a state has stays until a step serves it. So a closed walk is fair if it serves each obligation of any one of
// its states: the others are absent there. And a strongly connected component has such a walk through a state exactly if its own
// steps serve all obligations of that state.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace sim::states::cycles {

using State = std::uint32_t;
using Obligation = std::uint64_t;

/// The ends of the steps of each state. States are expanded in the order of their numbers; the later ones have no steps yet.
class Edges {
 public:
  /// Adds a step of the state that is being expanded.
  void add(State to) { targets_.push_back(to); }
  void end_state() { ends_.push_back(targets_.size()); }
  std::size_t expanded() const { return ends_.size(); }
  std::span<const State> of(State state) const;
  /// The bytes that the next calls may allocate at once.
  std::size_t growth() const;

 private:
  std::vector<State> targets_;
  std::vector<std::size_t> ends_;  // by state
};

struct Step {
  State to = 0;
  std::vector<Obligation> serves{};
};

/// What is too large to keep for each state.
struct Fairness {
  std::function<std::vector<Obligation>(State)> obligations;
  /// In the order of Edges::of().
  std::function<std::vector<Step>(State)> steps;
};

/// One step of a walk: its place among those of its state.
struct Hop {
  State from = 0;
  std::size_t step = 0;
};

/// Which states of the cycle must be unmet.
enum class Unmet : std::uint8_t { all, some };

/// A fair closed walk that begins at an unmet state, and at the one with the lowest number that has such a walk. Empty: there is
/// none. States beyond the end of `unmet` are met.
std::vector<Hop> fair_cycle(const Edges& edges, const Fairness& fairness, const std::vector<bool>& unmet, Unmet which);

}  // namespace sim::states::cycles
