// What the clocks promise, judged by the simulator's own record of what caused what.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "protocols/basics/clocks/node.hpp"
#include "sim/check/causal_future.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::clocks {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

/// Does the work of 32 sim::check::CausalFuture at once, with a bit for each. An event costs time only for the followed events that
/// its message may bring news of.
class CausalFutures {
 public:
  static constexpr std::size_t kSlots = 32;
  using Slots = std::uint32_t;
  struct Past {
    Slots maybe = 0;   ///< Reach::unclear or Reach::yes
    Slots surely = 0;  ///< Reach::yes
  };

  /// Follows the event that see() got last, instead of the one that had this slot.
  void follow(std::size_t slot, sim::EventId event, sim::NodeId node);
  /// The followed events that happened before the last one. The arguments are those of CausalFuture::see().
  Past see(const sim::Happening& last, sim::NodeId changed, std::uint32_t incarnation, bool taken);

 private:
  using Events = std::array<sim::EventId, kSlots>;
  struct Knowledge {
    Past past;
    Slots told = 0;  // the node cannot forget these any more
    std::uint32_t incarnation = 0;
    Events maybe_since{};  // valid for the slots in `past`
    Events surely_since{};
  };
  std::vector<Knowledge> nodes_;  // by the node's number
};

/// Whether a clock agrees with what caused what. The claim follows some events through the run and compares each new one with them.
/// A larger group has events that are further apart, so the claim follows them for longer.
class CausalOrder {
 public:
  enum class Clock : std::uint8_t { lamport, vector, hybrid };
  explicit CausalOrder(Clock clock) : clock_(clock) {}
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  using Slots = CausalFutures::Slots;
  struct Followed {
    sim::Time at;
    std::uint32_t place = 0;  // of its node in vectors
    Line stamps;
  };
  struct Compared {
    Line stamps;       // of the node's last event
    Slots causes = 0;  // the followed events whose stamps are below these
  };
  void copy_stamp(const Node& node, Line& into) const;
  bool is_below(const Line& then, const Node& node) const;
  static bool is_concurrent(const Followed& earlier, const Node& node);
  std::string message(const Cluster& cluster, const Followed& earlier, sim::NodeId changed, bool caused) const;
  void follow(const Cluster& cluster, sim::NodeId changed, std::size_t slot);

  Clock clock_;
  CausalFutures futures_;
  std::vector<Followed> followed_;  // by slot
  std::vector<Compared> compared_;  // by the node's number
  std::uint64_t events_ = 0;
};

/// A hybrid clock is never behind the clock of its host, and ahead of the latest time there by at most `max_offset`. After a
/// restart it may be ahead by the reserved time too.
class HybridNearTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::check::PerNode<std::int64_t> latest_;
  sim::check::Restarts restarts_;
  std::uint64_t events_ = 0;
};

/// The counter of a hybrid stamp counts events: it is at most the number of events since the first stamp with this time.
class CounterCounts {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::size_t kTimes = 1000;
  std::map<std::int64_t, std::uint64_t> first_;  // the number of the first event with that time; the latest times only
  std::uint64_t events_ = 0;
};

/// A line that is refused changes no clock.
class RefusedChangesNothing {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::check::PerNode<std::uint64_t> clocks_;  // their digest
};

/// Two members show the lines that both have in the same order.
Violation one_order(const Cluster& cluster, sim::NodeId changed);

/// A member shows the last lines that it has got: each line once, and not more lines than `shown`. Its own new line is the last: it
/// is later than all that it has seen.
Violation last_lines(const Cluster& cluster, sim::NodeId changed);

/// The disk knows a bound that is above every hybrid stamp that a member has sent. After a restart it goes on from there.
Violation stamps_reserved(const Cluster& cluster, sim::NodeId changed);

/// Every member that others can reach hears something again and again.
class EverybodyHears {
 public:
  void see(const Cluster& cluster, sim::NodeId changed);
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::check::PerNode<sim::Time> heard_;
};

/// How far a hybrid clock was from the true time at most, in microseconds.
class HybridError {
 public:
  void operator()(const Cluster& cluster, sim::NodeId changed);
  sim::Value value() const { return sim::Value(worst_.ns / 1000); }

 private:
  sim::Duration worst_{};
};

/// How many members have a hybrid clock that is more than a second off.
std::int64_t far_off(const Cluster& cluster);

/// The highest counter of a hybrid stamp.
class HighestCounter {
 public:
  void operator()(const Cluster& cluster, sim::NodeId changed);
  sim::Value value() const { return sim::Value(static_cast<std::int64_t>(highest_)); }

 private:
  std::uint32_t highest_ = 0;
};

}  // namespace protocols::clocks
