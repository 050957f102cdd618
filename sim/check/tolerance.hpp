// FaultTolerance: the fault model of a protocol. The ready-made nemesis, `"core": "tolerated"` and `shrink` stay within it.
// See Spec::tolerates().
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/config.hpp"

namespace sim::check {

/// What can go wrong. Faults overlap, and can hit all nodes at once; only the two that destroy data spare a majority.
enum class FaultClass : std::uint8_t {
  power_loss,         ///< a node restarts with what it has synced
  kill,               ///< a node restarts with all that it has written: it was killed or stopped
  pause,              ///< a node is paused, or slow
  slow_disk,          ///< syncs take longer, or stall
  delay,              ///< messages are held, and then sent in their order
  reordering,         ///< messages overtake each other, unless their link is FIFO
  duplication,        ///< messages arrive twice
  loss,               ///< some messages are lost
  partition,          ///< all messages between some nodes are lost, perhaps in one direction
  outer_links,        ///< the five classes above also hit the links to clients and other systems
  clock_jump,         ///< the wall clock is set forward or back
  clock_drift,        ///< clocks and timers run fast or slow
  disk_damage,        ///< synced records are damaged
  disk_loss,          ///< a node restarts with an empty disk
  crash_stop,         ///< a node stops for good. FaultTolerance::max_stopped says whether that is tolerated
  lasting_partition,  ///< links of a minority stay cut for good, while a majority and the clients reach each other
  twin,               ///< a node lies. FaultTolerance::max_liars says whether that is tolerated
  // No tolerance has the rest. They are for the "without" and "only" of a nemesis.
  disk_error,   ///< a disk is full, or its syncs fail
  preemption,   ///< a thread of a real server is preempted
  reset,        ///< a TCP connection is reset
  short_reads,  ///< TCP data arrives one segment at a time
  handover,     ///< a leader is asked to hand over
  chain,        ///< linked faults, each of one of the other classes
};
SIM_DESCRIBE_ENUM(FaultClass, power_loss, kill, pause, slow_disk, delay, reordering, duplication, loss, partition, outer_links,
                  clock_jump, clock_drift, disk_damage, disk_loss, crash_stop, lasting_partition, twin, disk_error, preemption,
                  reset, short_reads, handover, chain)

/// A set of fault classes.
class FaultClasses {
 public:
  constexpr FaultClasses(std::initializer_list<FaultClass> classes) {
    for (const FaultClass one : classes) bits_ |= 1U << static_cast<unsigned>(one);
  }

  constexpr bool contains(FaultClasses other) const { return (bits_ & other.bits_) == other.bits_; }
  constexpr bool overlaps(FaultClasses other) const { return (bits_ & other.bits_) != 0; }
  constexpr bool empty() const { return bits_ == 0; }
  constexpr void add(FaultClasses other) { bits_ |= other.bits_; }
  constexpr void remove(FaultClasses other) { bits_ &= ~other.bits_; }
  constexpr void keep_only(FaultClasses other) { bits_ &= other.bits_; }

 private:
  std::uint32_t bits_ = 0;
};

/// A protocol without recovery removes these.
inline constexpr FaultClasses kRestarts{FaultClass::power_loss, FaultClass::kill};
/// A protocol that needs reliable FIFO channels removes these. A node that is down loses its messages too.
inline constexpr FaultClasses kBreaksChannels{FaultClass::power_loss,  FaultClass::kill, FaultClass::reordering,
                                              FaultClass::duplication, FaultClass::loss, FaultClass::partition};
/// A protocol that takes silence for a crash, and must never be wrong about it, removes these.
inline constexpr FaultClasses kBreaksSynchrony{FaultClass::pause,      FaultClass::slow_disk, FaultClass::delay,
                                               FaultClass::reordering, FaultClass::loss,      FaultClass::partition,
                                               FaultClass::clock_drift};

/// It begins as the usual tolerance: an asynchronous system with fair-loss links, whose nodes recover from intact disks.
struct FaultTolerance {
  FaultClasses faults{FaultClass::power_loss, FaultClass::kill,        FaultClass::pause,       FaultClass::slow_disk,
                      FaultClass::delay,      FaultClass::reordering,  FaultClass::duplication, FaultClass::loss,
                      FaultClass::partition,  FaultClass::outer_links, FaultClass::clock_jump,  FaultClass::clock_drift};
  Ratio max_drift = Ratio::percent(1);       ///< of a clock against true time, in either direction
  std::optional<Duration> max_clock_jump{};  ///< jumps put two clocks at most so far apart
  std::optional<Duration> max_outage{};      ///< from the beginning of the first fault to the end of the last
  Value::Map swarm{};                        ///< see vary()
  std::size_t max_stopped = 0;               ///< so many nodes may stop for good
  std::size_t max_liars = 0;                 ///< so many nodes may be Byzantine
  std::vector<std::string> healed_only{};    ///< see vary_if_healed()

  /// For a protocol that goes on as long as a majority of its nodes can work together.
  void needs_only_majority(std::size_t nodes) {
    max_stopped = nodes == 0 ? 0 : (nodes - 1) / 2;
    faults.add({FaultClass::lasting_partition});
  }

  /// Lets each seed choose a setting, unless the scenario sets it. All claims must hold with each choice.
  void vary(std::string setting, Value::List choices) { swarm.emplace_back(std::move(setting), std::move(choices)); }
  /// The same, but only in seeds whose faults all end: progress beside nodes that stay broken needs the setting's default.
  void vary_if_healed(std::string setting, Value::List choices) {
    healed_only.push_back(setting);
    vary(std::move(setting), std::move(choices));
  }
  void vary_count(std::string setting, std::initializer_list<std::int64_t> choices) {
    vary(std::move(setting), Value::List(choices.begin(), choices.end()));
  }
};

/// The settings that the function of Spec::tolerates() gets, as the protocol's own type. They have been checked.
template <Described Config>
Config settings_as(const Value& settings) {
  Config config;
  if (!settings.is_nil()) read_config(config, settings, "");
  return config;
}

}  // namespace sim::check
