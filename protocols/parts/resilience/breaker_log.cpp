#include "protocols/parts/resilience/breaker_log.hpp"

#include <utility>

namespace protocols::resilience {

namespace {

constexpr std::size_t kMaxListed = 6;

}  // namespace

void BreakerLog::see(const std::string& owner, const std::string& callee, const CircuitBreaker& breaker, sim::Time now) {
  if (breaker.state == BreakerState::disabled) return;
  Changes& changes = changes_[owner][callee];
  if (breaker.state == changes.state) return;
  changes.state = breaker.state;
  const sim::Time in_whole_ms{now.ns / 1'000'000 * 1'000'000};
  const std::string change = sim::enum_name(breaker.state) + " at " + to_text(in_whole_ms);
  ++changes.count;
  if (changes.count > kMaxListed) {
    changes.last = change;
  } else {
    changes.first += (changes.first.empty() ? "" : ", ") + change;
  }
}

sim::Value BreakerLog::value() const {
  sim::Value::List lines;
  for (const auto& [owner, of_owner] : changes_) {
    for (const auto& [callee, changes] : of_owner) {
      if (changes.count == 0) continue;
      std::string line = owner;
      line.append(" to ").append(callee).append(": ").append(changes.first);
      if (changes.count > kMaxListed + 1) line += ", " + std::to_string(changes.count - kMaxListed - 1) + " more changes";
      if (changes.count > kMaxListed) line += ", " + changes.last;
      lines.emplace_back(std::move(line));
    }
  }
  return lines.empty() ? sim::Value() : sim::Value(std::move(lines));
}

}  // namespace protocols::resilience
