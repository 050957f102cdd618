// Host: the machine that nodes run on, with the resources that they share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/rc.hpp"
#include "sim/disk/disk.hpp"
#include "sim/engine/clock.hpp"
#include "sim/engine/cores.hpp"
#include "sim/engine/fault.hpp"
#include "sim/engine/node_slot.hpp"
#include "sim/net/network.hpp"

namespace sim {

/// Options for a new host.
struct HostOptions {
  std::string_view name{};
  std::uint32_t cores = 0;     ///< number of cores; 0: unlimited
  Ratio speed = Ratio::one();  ///< of a core, relative to the speed at which ctx.work() is measured
  std::uint64_t memory = 0;    ///< bytes; 0: unlimited
  Latency fsync{};             ///< time that its disk needs to make writes durable; zero: none
  Clock clock{};
  Place place{};
};

/// The current faults of a host's disk. Several faults may have the same effect. So each effect is counted, and ends with the
/// last fault.
struct DiskTrouble {
  Duration delay{};
  std::uint32_t stalls = 0;
  std::uint32_t full = 0;
  std::uint32_t lies = 0;

  bool any() const { return full > 0 || lies > 0 || stalls > 0 || delay > Duration{}; }
  void begin(const Fault& fault) {
    if (fault.effect == DiskEffect::slow) delay = delay + fault.delay;
    if (std::uint32_t* count = counter(fault.effect); count != nullptr) ++*count;
  }
  void end(const Fault& fault) {
    if (fault.effect == DiskEffect::slow) delay = delay - fault.delay;
    if (std::uint32_t* count = counter(fault.effect); count != nullptr) --*count;
  }

 private:
  std::uint32_t* counter(DiskEffect effect) {
    switch (effect) {
      case DiskEffect::stall: return &stalls;
      case DiskEffect::full: return &full;
      case DiskEffect::lie: return &lies;
      default: return nullptr;
    }
  }
};

/// A host of a running world.
struct Host {
  std::string name;
  Clock clock;
  Latency fsync;
  Place place;
  bool down = false;

  DiskTrouble disk{};
  Time commit_ends{};       ///< end of the current sync
  Time next_commit_ends{};  ///< end of the next sync; not after `commit_ends`: there is none

  // The nodes on this host: a linked list, oldest first.
  std::uint32_t first = kNobody;
  std::uint32_t last = kNobody;

  // `cores` is created when the first work begins.
  std::uint32_t core_count = 0;
  std::uint64_t core_speed = 0;
  Rc<Cores> cores{};
  std::uint32_t cores_generation = 0;
  Time cores_due = Time::max();

  std::uint64_t memory = 0;
  std::uint64_t memory_used = 0;
  std::vector<std::pair<std::string, Disk>> volumes{};  ///< of ended processes

  host::Usage usage{};  ///< without `cpu`, which `cores` has
  host::Throttle throttle{};
  Time next_sync{};  ///< the throttle lets none begin before this

  // A Launch::Machine has the first two, and its site the third.
  std::optional<NodeId> keeper{};  ///< the process with which it ends
  HostId site{};
  std::vector<HostId> machines{};

  bool shared() const { return first != last; }
  /// When a sync that is requested now is done, if it takes this long. While the disk is busy, all new requests wait for one
  /// common sync, as in the journal of a file system.
  Time sync_done(Time now, Duration takes) {
    if (now >= commit_ends) commit_ends = std::max(next_commit_ends, Time{});
    if (now >= commit_ends) return commit_ends = now + takes;
    if (next_commit_ends <= commit_ends) next_commit_ends = commit_ends + takes;
    return next_commit_ends;
  }
};

}  // namespace sim
