// Locals: the states of single nodes, the messages, and what each handler makes of them.
//
// Millions of states of a system consist of a few thousand states of its nodes. So each of these is stored once and has a number,
// and a handler runs once for each state, input and outcome of its choices.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tools/explore/arena.hpp"
#include "tools/explore/plan.hpp"
#include "tools/explore/print_table.hpp"
#include "tools/explore/rosters.hpp"
#include "tools/explore/type_numbers.hpp"

namespace sim::states {

struct Message {
  NodeId from{};
  NodeId to{};
  Payload what;
  bool ordered = false;  ///< it does not overtake those of its link
  std::uint64_t digest = 0;
  std::uint64_t order = 0;  ///< equal for the ordered messages of one link; else its digest
};

/// A handler sets or cancels a timer.
struct TimerChange {
  Payload what;
  bool cancels = false;
  Duration least{};
  std::optional<Duration> most{};  ///< empty: it is drawn, and its limit is not known
};

/// The last few digests that were added.
class RecentDigests {
 public:
  bool contains(std::uint64_t digest) const {
    return is_used_ && (digests_[0] == digest || digests_[1] == digest || digests_[2] == digest);
  }
  void add(std::uint64_t digest) {
    if (!is_used_) digests_.fill(digest);
    is_used_ = true;
    digests_ = {digest, digests_[0], digests_[1]};
  }

 private:
  std::array<std::uint64_t, 3> digests_{};
  bool is_used_ = false;
};

/// One way in which a handler ends. What every step reads of it is one cache line.
struct alignas(64) Outcome {
  struct Details {
    std::vector<Payload> told{};
    std::vector<Payload> observed{};
    std::vector<std::string> marks{};
    std::vector<std::uint64_t> choices{};
    std::vector<TimerChange> timers{};
    /// For Judges: the claims to ask. Empty: not known yet.
    std::optional<std::vector<std::uint32_t>> asks{};
  };

  Number next = 0;
  bool wrote = false;
  bool unsynced = false;   ///< the node will crash before these writes are durable
  bool observes = false;   ///< `observed` is not empty
  bool is_silent = false;  ///< it sends, tells, observes and marks nothing
  /// For Judges: with these memories, the claims hold after this outcome, remember nothing new, and look at no other node. So they
  /// need not be asked again. That does not cover those whose memory has no hash.
  mutable RecentDigests quiet_with{};
  std::span<const Number> sent{};
  std::unique_ptr<Details> details = std::make_unique<Details>();
};
static_assert(sizeof(Outcome) <= 64);
using Outcomes = std::span<const Outcome>;

/// The state of one node.
struct Local {
  struct Armed {
    Payload what;
    Duration due{};            ///< by `clock`
    std::uint64_t digest = 0;  ///< it tells namesakes apart
  };
  NodeId id{};
  NodeBox node;
  Disk disk{};
  std::vector<Armed> timers{};  ///< in the order of their digests
  Duration clock{};             ///< a timer that fires moves it to the timer's time. 0 for a node that never reads it
  std::uint32_t incarnation = 0;
  bool started = false;
  bool exited = false;
  /// No sync ends any more, and the node will crash. Until then it handles events, but only send_at_once() gets a message out.
  /// Every other sync ends within its step: that only lets messages leave sooner, and they may be late anyway.
  bool stalled = false;
  bool down = false;  ///< it has crashed. Claims still see its last memory
  Number roster = 0;
  std::uint64_t digest = 0;
};

/// What every step needs to know of a Local. These lie side by side, so that they fit into the processor's cache.
struct Brief {
  std::uint64_t digest = 0;
  std::uint32_t timers = 0;
  bool started = false;
  bool exited = false;
  bool down = false;
};

/// One way in which a crash leaves a disk.
struct Wreck {
  Number down = 0;
  std::vector<std::uint64_t> draws{};
};

class Locals {
 public:
  Locals(const Plan& plan, Notes& notes);

  /// The run that has not begun: it has the names, the groups, and the scenario with the seed's settings.
  const Run& run() const { return run_; }
  const Local& operator[](Number local) const { return locals_[local].state; }
  const Brief& brief(Number local) const { return briefs_[local]; }
  const Message& message(Number number) const { return messages_[number]; }

  Rosters& rosters() { return rosters_; }
  const World& world(Number roster) const { return rosters_.world(roster); }
  Namesakes* namesakes() const { return &types_; }
  bool is_server(const Local& local) const { return system_of(local.id, local.roster) < run_.scenario().systems.size(); }

  /// A node before its first start.
  Number first(NodeId id, Number roster = 0) { return intern({.id = id, .node = pristine(id, roster), .roster = roster}); }
  /// All that Disk::crash() can make of this state.
  const std::vector<Wreck>& wrecks(Number local);
  /// A node that is down, before its next start.
  Number restarted(Number local);
  /// The same after a crash of this state that loses all unsynced writes.
  Number crashed(Number local) { return restarted(wrecks(local).at(0).down); }
  /// The same state after a change of members.
  Number with_roster(Number local, Number roster);
  /// The choices that the last handler has made. They are complete only if it has returned.
  const std::vector<std::uint64_t>& last_choices() const { return choices_; }

  /// The outcomes stay where they are.
  Outcomes start(Number local) { return outcomes(local, kStart); }
  Outcomes deliver(Number local, Number message) { return outcomes(local, message); }
  Outcomes fire(Number local, std::size_t timer) { return outcomes(local, kFirstTimer + static_cast<Number>(timer)); }
  /// Announces a call of deliver().
  [[gnu::always_inline]] void prefetch(Number local, Number message) const { by_input_.prefetch(print_of(local, message)); }
  /// What its clock shows while that timer is handled.
  Duration clock_at(Number local, std::size_t timer) const;

  /// Asked before an outcome of a handler or a crash is stored, with the bytes that tables may take at once. False: it is left
  /// out, and so are the rest.
  std::function<bool(std::size_t)> may_store = [](std::size_t /*bytes*/) { return true; };

 private:
  // An input is the number of a message, or one of these.
  static constexpr Number kStart = Number{1} << 31U;
  static constexpr Number kFirstTimer = kStart + 1;

  struct Known {
    Local state;
    std::vector<Wreck> wrecks{};
    std::optional<Number> restarted{};
  };
  class Odometer;

  std::uint32_t system_of(NodeId id, Number roster) const { return world(roster).directory().system_of[index(id)]; }
  const NodeBox& pristine(NodeId id, Number roster) const;
  Number intern(Local state);
  Number intern(const Local& sender, NodeId to, const Payload& what);
  std::size_t growth() const;
  /// A print for the pair, which no other pair has: each of these operations can be undone.
  static std::uint64_t print_of(Number local, Number input) {
    constexpr std::uint64_t kOdd = 0x9E3779B97F4A7C15U;
    const std::uint64_t both = (std::uint64_t{local} + 1) << 32U | input;
    return std::rotl(both * kOdd, 32);
  }
  Outcomes outcomes(Number local, Number input) {
    const Outcomes* known = by_input_.find(print_of(local, input));
    return known != nullptr ? *known : first_outcomes(local, input);
  }
  Outcomes first_outcomes(Number local, Number input);
  Outcomes handle(const Local& before, NodeId from, const Payload& what);
  std::vector<Effect> call(Local& local, NodeId from, const Payload& what, Odometer& choices);
  std::vector<Effect> call_with_longest(const Local& before, NodeId from, const Payload& what, const Odometer& choices,
                                        std::uint64_t shortest);
  bool repeats(const Local& before, NodeId from, const Payload& what, const Odometer& choices, std::uint64_t first);
  std::uint64_t timeless_digest(const Local& local, std::span<const Effect> effects) const;
  Outcome apply(Local local, std::span<const Effect> effects);
  void note_links(const Local& local, std::span<const Effect> effects);
  void refuse(const Local& local, std::string_view what);

  const Plan* plan_;
  Notes* notes_;
  PoolRef pool_;
  Run run_;
  Rosters rosters_;
  mutable TypeNumbers types_;
  Rarities rarities_;
  std::vector<NodeBox> pristine_;
  std::vector<std::uint64_t> choices_;
  std::deque<Known> locals_;
  std::vector<Brief> briefs_;
  std::vector<Message> messages_;
  Arena<Outcome> outcomes_;
  Arena<Number> sent_;
  PrintMap<Outcomes> by_input_;
  PrintMap<Number> local_numbers_;                         // by digest and number of writes
  PrintMap<Number> message_numbers_;                       // by digest
  std::unordered_map<std::uint64_t, Number> with_roster_;  // by both numbers
};

}  // namespace sim::states
