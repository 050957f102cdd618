// How Linux treats a connection to an address on its link that no container may have: SYNs, and the neighbour table (RFC 826).
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "sim/core/ids.hpp"
#include "sim/core/time.hpp"
#include "tools/programs/linux/packet.hpp"

namespace sim::servers {

/// A connection that a container has asked for, and that nobody has answered yet.
struct Dial {
  /// After six retries.
  static constexpr Duration kGivesUpAfter = 127_s;

  kernel::Segment open{};
  Time began{};
  std::optional<NodeId> callee{};         ///< to which a connection of the engine is under way
  std::optional<Time> resolving_since{};  ///< its ARP requests have had no reply

  /// The timeout begins at 1 s, and doubles.
  Time next_syn(Time now) const {
    Duration since = 1_s;
    while (began + since <= now) since = since * 2 + 1_s;
    return began + since;
  }
};

class Neighbours {
 public:
  /// Three requests, a second apart. Then a connect fails with EHOSTUNREACH.
  static constexpr Duration kResolveTakes = 3_s;
  static constexpr Duration kRetransTime = 1_s;

  void confirm(std::uint32_t address, Time now) { entries_[address] = {.confirmed = now}; }

  /// For an address that nobody has. True: packets still go to its old hardware address, and are lost.
  bool remembers(std::uint32_t address, Time now) {
    const auto found = entries_.find(address);
    if (found == entries_.end()) return false;
    Entry& entry = found->second;
    if (!entry.fails) entry.fails = std::max(now, entry.confirmed + kReachableTime) + kDelayFirstProbe + kResolveTakes;
    return now < *entry.fails;
  }

 private:
  static constexpr Duration kReachableTime = 30_s;
  static constexpr Duration kDelayFirstProbe = 5_s;

  struct Entry {
    Time confirmed{};
    std::optional<Time> fails{};  // once it is in use again
  };
  std::map<std::uint32_t, Entry> entries_;
};

}  // namespace sim::servers
