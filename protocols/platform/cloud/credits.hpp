// Credits: the bucket that lets a burstable instance use its whole CPU, and a small volume its burst of I/O, for some time.
#pragma once

#include <algorithm>
#include <cstdint>

#include "protocols/platform/cloud/config.hpp"

namespace protocols::cloud {

/// It counts core-nanoseconds or I/O operations. Its user asks once a second what it may use in the next.
struct Credits {
  static constexpr std::int64_t kSecond = 1'000'000'000;

  std::int64_t level = 0;  ///< below 0: borrowed
  std::int64_t cap = 0;
  std::int64_t earns = 0;  ///< a second
  std::int64_t peak = 0;   ///< the most that can be used in a second
  bool borrows = false;
  SIM_DESCRIBE(Credits, level, cap, earns, peak, borrows)

  /// It holds the earnings of 24 hours, and can borrow as much.
  static Credits of(const InstanceType& type, std::int64_t saved = 0) {
    const auto rate = static_cast<std::int64_t>(type.earns.billionths / 60);
    return {.level = saved, .cap = rate * 86'400, .earns = rate, .peak = kSecond * type.vcpus, .borrows = type.unlimited};
  }
  /// A gp2 volume: 3 operations a second for each GiB, from 100 to 16,000. It begins full.
  static Credits of_volume(std::uint32_t gib, std::int64_t bucket, std::int64_t burst) {
    const std::int64_t rate = std::clamp<std::int64_t>(std::int64_t{3} * gib, 100, 16'000);
    return {.level = bucket, .cap = bucket, .earns = rate, .peak = std::max(rate, burst)};
  }

  std::int64_t allowance() const { return borrows ? peak : std::min(peak, level + earns); }
  /// Returns what was used beyond all that it can borrow.
  std::int64_t pass(Duration time, std::int64_t used) {
    __extension__ using Wide = __int128;
    const Wide after = level + Wide{earns} * time.ns / kSecond - used;
    level = static_cast<std::int64_t>(std::clamp<Wide>(after, borrows ? -cap : 0, cap));
    return borrows && after < level ? static_cast<std::int64_t>(level - after) : 0;
  }
};

}  // namespace protocols::cloud
