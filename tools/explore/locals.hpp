// Locals: the states of single nodes, the messages, and what each handler makes of them.
//
// Millions of states of a system consist of a few thousand states of its nodes. So each of these is stored once and has a number,
// and a handler runs once for each state, input and outcome of its choices.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tools/explore/plan.hpp"

namespace sim::states {

using Number = std::uint32_t;

struct Message {
  NodeId from{};
  NodeId to{};
  Payload what;
  bool ordered = false;  ///< it does not overtake those of its link
  std::uint64_t digest = 0;
  std::uint64_t order = 0;  ///< equal for the ordered messages of one link; else its digest
};

/// One way in which a handler ends.
struct Outcome {
  Number next = 0;
  std::vector<Number> sent{};
  std::vector<Payload> told{};
  std::vector<Payload> observed{};
  std::vector<std::string> marks{};
  std::vector<std::uint64_t> choices{};
  bool wrote = false;
  bool unsynced = false;  ///< the node crashes before its writes are durable
  /// For Judges: the claims to ask. Empty: not known yet.
  mutable std::optional<std::vector<std::uint32_t>> asks{};
};
using Outcomes = std::vector<Outcome>;

/// The state of one node.
struct Local {
  struct Armed {
    Payload what;
    Duration due{};  ///< by `clock`
  };
  NodeId id{};
  NodeBox node;
  Disk disk{};
  std::vector<Armed> timers{};  ///< in the order of their digests
  Duration clock{};             ///< a timer that fires moves it to the timer's time. 0 for a node that never reads it
  std::uint32_t incarnation = 0;
  bool started = false;
  bool exited = false;
  std::optional<Disk> synced{};  ///< of a node that is about to crash: what is left of its disk then
  std::uint64_t digest = 0;
};

class Locals {
 public:
  Locals(const Plan& plan, Notes& notes);

  /// The run that has not begun: it has the names, the groups, and the scenario with the seed's settings.
  const Run& run() const { return run_; }
  const Local& operator[](Number local) const { return locals_[local].state; }
  const Message& message(Number number) const { return messages_[number]; }

  /// A node before its start: at the beginning, or after the crash of this state.
  Number first(NodeId id) { return intern({.id = id, .node = pristine(id)}); }
  Number crashed(Number local);

  const Outcomes& start(Number local);
  const Outcomes& deliver(Number local, Number message) {
    const std::vector<const Outcomes*>& known = locals_[local].by_message;
    return message < known.size() && known[message] != nullptr ? *known[message] : deliver_first(local, message);
  }
  const Outcomes& fire(Number local, std::size_t timer);
  /// What its clock shows while that timer is handled.
  Duration clock_at(Number local, std::size_t timer) const;

 private:
  struct Known {
    Local state;
    std::vector<const Outcomes*> by_message{};
    std::vector<const Outcomes*> by_timer{};
    const Outcomes* start = nullptr;
    std::optional<Number> crashed{};
  };
  class Odometer;

  const NodeBox& pristine(NodeId id) const { return pristine_[index(id)]; }
  Number intern(Local state);
  Number intern(NodeId from, NodeId to, const Payload& what);
  const Outcomes& deliver_first(Number local, Number message);
  const Outcomes& handle(const Local& before, NodeId from, const Payload& what);
  std::vector<Effect> call(Local& local, NodeId from, const Payload& what, Odometer& choices);
  Outcome apply(Local local, std::span<const Effect> effects);
  void refuse(NodeId id, std::string_view what);

  const Plan* plan_;
  Notes* notes_;
  PoolRef pool_;
  Run run_;
  Rarities rarities_;
  std::vector<NodeBox> pristine_;
  std::deque<Known> locals_;
  std::vector<Message> messages_;
  std::deque<Outcomes> outcomes_;
  std::unordered_map<std::uint64_t, Number> local_numbers_;  // by digest
  std::unordered_map<std::uint64_t, Number> message_numbers_;
};

}  // namespace sim::states
