#include "sim/check/workload.hpp"

#include <algorithm>
#include <iterator>

namespace sim::check {

namespace {

/// a * b / c, limited to the longest duration.
Duration scaled(Duration a, std::uint64_t b, std::uint64_t c) {
  __extension__ using Wide = unsigned __int128;
  const Wide out = static_cast<Wide>(a.ns) * b / c;
  return {static_cast<std::int64_t>(std::min(out, static_cast<Wide>(Duration::longest().ns)))};
}

}  // namespace

// Walks from one change of the rate to the next. Each part of the wait counts by the rate in that part.
std::optional<Duration> Workload::wait_by_rate(Time now, Duration usual) const {
  Time at = std::max(now, Time{} + from);
  for (auto next = rate.upper_bound(at - Time{});; ++next) {
    const Ratio times = next == rate.begin() ? Ratio::one() : std::prev(next)->second;
    if (times > Ratio{}) {
      const Time due = at + scaled(usual, Ratio::kOne, times.billionths);
      if (next == rate.end() || due < Time{} + next->first) {
        at = due;
        break;
      }
      usual = usual - std::min(usual, scaled(Time{} + next->first - at, times.billionths, Ratio::kOne));
    } else if (next == rate.end()) {
      return std::nullopt;
    }
    at = Time{} + next->first;
  }
  if (until > Duration{} && at >= Time{} + until) return std::nullopt;
  return at - now;
}

void hash_into(Digest& d, const Workload& workload) {
  sim::hash_into<Workload>(d, workload);
  if (workload.arrivals) d.add(workload.arrivals.place, workload.arrivals.stride);
}

void json_into(std::string& out, const Workload& workload) {
  sim::json_into<Workload>(out, workload);
  if (workload.arrivals) out.insert(out.size() - 1, ",\"next_arrival\":" + std::to_string(workload.arrivals.place));
}

}  // namespace sim::check
