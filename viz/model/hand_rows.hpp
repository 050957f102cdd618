// Hand rows: the order in which pending messages and timers are listed, and chosen by keys.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "viz/model/pending.hpp"

namespace viz {

struct PendingRow {
  bool is_timer = false;
  std::size_t index = 0;  ///< into Pending::timers or Pending::messages
  const PendingEvent& in(const Pending& pending) const { return is_timer ? pending.timers[index] : pending.messages[index]; }
  friend bool operator==(const PendingRow&, const PendingRow&) = default;
};

/// The timer of a node that fires first.
std::optional<PendingRow> next_timer_of(const Pending& pending, std::uint32_t node);

/// The messages, and then the timers but the next one of each process, which stands in the row of that process. Both by node.
std::vector<PendingRow> pending_rows(const Pending& pending);

/// The row `steps` below the first message to `node`, or else below its first timer, or else below the first row. The last row is
/// followed by the first.
std::optional<PendingRow> row_from_node(const Pending& pending, std::uint32_t node, std::int64_t steps);

/// "in 12.3ms", with at most three digits; or "due".
std::string time_left_text(sim::Duration left);

}  // namespace viz
