// The judge that makes every run end: it stops a storm of messages, and a loop in which no time passes.
//
// Size and length alone are no storm. What marks one is that events feed on events: long chains in which each has caused the
// next, with no timer or client to pace them. Where timers are a part of the chains, it is growth that is exponential in time.
// The judge sees the world alone, so a replay without claims ends at the same event.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/finding.hpp"
#include "sim/engine/world.hpp"

namespace sim::verdicts {

/// Below this, the judge could not tell a storm from a burst.
inline constexpr std::uint64_t kMinStormLimit = 10'000;

/// For the latest events: the length of the chain of causes that has led to each.
class Chains {
 public:
  /// Begins after the last event of the world, and remembers `capacity` events.
  Chains(const World& world, std::uint64_t capacity) : first_(index(world.last().event) + 1), capacity_(capacity) {}
  /// 0 for an event that it does not know.
  std::uint8_t length_at(EventId event) const;
  /// Adds the last event, and returns the length of its chain. `continues`: it does not begin a new one.
  std::uint8_t add(const Step& step, bool continues);

 private:
  std::uint64_t first_;
  std::uint64_t capacity_;
  std::uint64_t count_ = 0;
  std::vector<std::uint8_t> lengths_;  // a ring, once it is full
};

/// Events or messages, counted by their types and their senders.
class Culprits {
 public:
  void add(std::string_view type, NodeId sender);
  std::uint64_t total() const { return total_; }
  /// "Gossip (61 %, from n1 and n4), Ack (39 %, from n2)".
  std::string text(const Directory& directory) const;

 private:
  struct OfType {
    std::uint64_t count = 0;
    std::map<NodeId, std::uint64_t> senders;
  };
  std::map<std::string_view, OfType> types_;
  std::uint64_t total_ = 0;
};

class StormJudge {
 public:
  /// Whether see() needs the last event. In a calm run it needs few.
  bool wants(const World& world) const { return steps_of(world) >= next_look_; }
  /// `limit`: see Scenario::storm_limit. Returns why the run must end, if it must.
  std::optional<Undecided> see(const World& world, std::uint64_t limit);

 private:
  /// Many messages are under way, and their number has not collapsed since `began`.
  struct Surge {
    Time began{};
    Chains chains;
    std::uint64_t level = 0;         ///< the number of messages at its last doubling
    std::uint64_t work = 0;          ///< see work_of(), at that time
    std::uint64_t stormy_work = 0;   ///< of the doublings in a row that chains have made
    std::uint64_t paced = 0;         ///< the delivered messages that began a chain
    std::uint64_t observations = 0;  ///< of clients, until the last event
  };
  /// Many events have had the same time, or nearly.
  struct Standstill {
    Chains chains;
    Culprits culprits{};
  };

  /// One event may send thousands of messages.
  static std::uint64_t steps_of(const World& world) { return world.counters().events + world.counters().sent; }
  std::optional<Undecided> see_messages(const World& world, std::uint64_t limit);
  std::optional<Undecided> see_queue(const World& world, std::uint64_t limit);
  std::optional<Undecided> see_time(const World& world, std::uint64_t limit);

  std::uint64_t next_look_ = 0;
  std::optional<Surge> surge_;
  std::uint64_t queue_level_ = 0;  // the pending events at their last doubling
  std::vector<Time> doublings_;    // of the pending events, since they were few
  Time instant_{};
  std::uint64_t instant_since_ = 0;  // the first event that was seen at that time
  std::optional<Standstill> standstill_;
};

}  // namespace sim::verdicts
