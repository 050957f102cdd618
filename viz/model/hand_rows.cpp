#include "viz/model/hand_rows.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace viz {

std::optional<PendingRow> next_timer_of(const Pending& pending, std::uint32_t node) {
  const auto found = std::ranges::find(pending.timers, node, &PendingEvent::node);
  if (found == pending.timers.end()) return std::nullopt;
  return PendingRow{.is_timer = true, .index = static_cast<std::size_t>(found - pending.timers.begin())};
}

std::vector<PendingRow> pending_rows(const Pending& pending) {
  std::vector<PendingRow> out;
  for (std::size_t i = 0; i < pending.messages.size(); ++i) out.push_back({.is_timer = false, .index = i});
  std::set<std::uint32_t> without_timer;
  for (const PendingProcess& process : pending.processes) without_timer.insert(process.node);
  for (std::size_t i = 0; i < pending.timers.size(); ++i) {
    const bool is_next_of_process = without_timer.erase(pending.timers[i].node) > 0;
    if (!is_next_of_process) out.push_back({.is_timer = true, .index = i});
  }
  const auto key = [&](const PendingRow& row) { return std::pair(row.is_timer, row.in(pending).node); };
  std::stable_sort(out.begin(), out.end(), [&](const PendingRow& a, const PendingRow& b) { return key(a) < key(b); });
  return out;
}

std::optional<PendingRow> row_from_node(const Pending& pending, std::uint32_t node, std::int64_t steps) {
  const std::vector<PendingRow> rows = pending_rows(pending);
  if (rows.empty()) return std::nullopt;
  const auto first = std::ranges::find_if(rows, [&](const PendingRow& row) { return row.in(pending).node == node; });
  const std::int64_t count = std::ssize(rows);
  return rows[static_cast<std::size_t>((first - rows.begin() + steps % count + count) % count)];
}

std::string time_left_text(sim::Duration left) {
  std::int64_t unit = 1000;  // nanoseconds
  if (left.ns < unit) return "due";
  while (left.ns / unit >= 1000) unit *= 10;
  return "in " + to_text(sim::Duration{left.ns / unit * unit});
}

}  // namespace viz
