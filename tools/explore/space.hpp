// Space: the states of a whole system, and the steps between them.
//
// A step is a delivery, a loss, a timer or a crash. A crash includes the restart: a node that stays down for a while looks like one
// whose messages are late.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <vector>

#include "tools/explore/judges.hpp"
#include "tools/explore/locals.hpp"

namespace sim::states {

/// The words of a state: its counters, the state of each node, then the messages on their way, by Message::order.
using Words = std::span<const Number>;

class Space {
 public:
  /// Gets the ends of steps. What it gets is valid during the call.
  class Visitor {
   public:
    virtual ~Visitor() = default;
    virtual void reach(std::uint64_t print, Words state, const SharedRecall& recall) = 0;
    virtual void violate(const std::string& claim) = 0;
  };

  explicit Space(const Plan& plan);
  Space(const Space&) = delete;
  Space& operator=(const Space&) = delete;

  /// The states in which all nodes have started.
  void begin(Visitor& visitor);
  /// All steps from a state, in an order that depends on its content alone.
  void expand(Words state, const SharedRecall& recall, Visitor& visitor);
  /// From now on, moves() has the moves of the step that a visitor is told about.
  void keep_moves() { keeps_moves_ = true; }
  const std::vector<search::Move>& moves() const { return moves_; }

  Notes& notes() { return notes_; }
  const std::vector<ClaimUse>& uses() const { return judges_.uses(); }

 private:
  enum Word : std::size_t { kPast, kLosses, kDuplicates, kCrashes, kTimers, kNodes };
  using State = std::vector<Number>;

  State& scratch(Words from);
  bool spend(State& state, Word counter, std::uint32_t most) const;
  void fire_timers(Words state, const SharedRecall& recall, NodeId id);
  void carry(Words state, const SharedRecall& recall, std::size_t place);
  void handle(Words state, const SharedRecall& recall, search::Move move, const Outcomes& outcomes);
  void crash(Words state, const SharedRecall& recall, NodeId id);
  void go_on(Words state, const SharedRecall& recall);
  void send(State& state, Number message) const;
  std::uint64_t print_of(Words state, const SharedRecall& recall) const;

  const Plan* plan_;
  Notes notes_;
  Locals locals_;
  Judges judges_;
  std::size_t first_message_;
  std::size_t servers_;
  Visitor* visitor_ = nullptr;
  std::deque<State> scratch_;  // a stack: one for each move of the step
  std::size_t depth_ = 0;
  bool keeps_moves_ = false;
  std::vector<search::Move> moves_;
};

}  // namespace sim::states
