#include "protocols/platform/serverless/autoscaler.hpp"

#include <algorithm>

namespace protocols::serverless {

namespace {

__extension__ using Huge = __int128;
constexpr Huge kUnit = sim::Ratio::kOne;

std::uint32_t rounded_up(Huge dividend, Huge divisor) {
  constexpr Huge kMostPods = 1'000'000;
  return static_cast<std::uint32_t>(std::min((dividend + divisor - 1) / divisor, kMostPods));
}

}  // namespace

std::uint32_t pods_for(sim::Ratio load, sim::Ratio target) { return rounded_up(load.billionths, target.billionths); }

std::uint32_t most_pods(const Config& config, std::uint32_t ready) {
  return rounded_up(Huge{config.max_scale_up_rate.billionths} * std::max(ready, 1U), kUnit);
}

Window Window::of(sim::Duration length, Mutant bug) {
  return {.buckets = std::vector<std::uint64_t>(static_cast<std::size_t>(whole_seconds(length))), .mutant = bug};
}

void Window::record(std::int64_t second, sim::Ratio load) {
  if (!last || second - *last >= size()) first = second;
  for (std::int64_t s = std::max(last.value_or(second), second - size()) + 1; s <= second; ++s)
    sum -= std::exchange(buckets[place(s)], 0);
  buckets[place(second)] += load.billionths;
  sum += load.billionths;
  last = second;
}

std::optional<sim::Ratio> Window::average(std::int64_t second) const {
  if (!last || second - *last >= size()) return std::nullopt;
  std::uint64_t inside = sum;
  for (std::int64_t s = *last + 1; s <= second; ++s) inside -= buckets[place(s)];
  std::int64_t seconds = *last - std::max(first, second - size() + 1) + 1;
  BUG(empty_seconds_count) seconds = size();
  return sim::Ratio{inside / static_cast<std::uint64_t>(seconds)};
}

std::uint64_t Highest::with(std::int64_t second, std::uint64_t value, std::int64_t seconds) {
  std::erase_if(falling, [&](const auto& old) { return old.first + seconds <= second || old.second <= value; });
  falling.emplace_back(second, value);
  return falling.front().second;
}

Autoscaler Autoscaler::of(const Config& config, Mutant bug) {
  const sim::Duration panic{static_cast<std::int64_t>(Huge{config.stable_window.ns} * config.panic_window.billionths / kUnit)};
  return {.stable = Window::of(config.stable_window, bug), .panic = Window::of(panic, bug), .mutant = bug};
}

void Autoscaler::adopt(std::int64_t second, std::uint32_t ready) {
  if (ready > 1) panicked = second;
  if (ready > 1) most_in_panic = std::max(most_in_panic, ready);
}

void Autoscaler::record(std::int64_t second, sim::Ratio load) {
  stable.record(second, load);
  panic.record(second, load);
}

std::optional<Decision> Autoscaler::decide(const Config& config, std::int64_t second, std::uint32_t ready) {
  const std::optional<sim::Ratio> stable_load = stable.average(second);
  if (!stable_load) return std::nullopt;
  const sim::Ratio panic_load = panic.average(second).value_or(sim::Ratio{});
  const sim::Ratio target = config.pod_target();
  const Huge base = std::max(ready, 1U);
  const auto least = static_cast<std::uint32_t>(base * kUnit / config.max_scale_down_rate.billionths);
  const auto limited = [&](sim::Ratio load) {
    const std::uint32_t pods = std::clamp(pods_for(load, target), least, most_pods(config, ready));
    return load > sim::Ratio{} ? std::max(pods, config.activation_scale) : pods;
  };
  if (pods_for(panic_load, target) * kUnit >= base * config.panic_threshold.billionths) {
    panicked = second;
  } else if (panicked && *panicked + whole_seconds(config.stable_window) < second) {
    panicked.reset();
    most_in_panic = 0;
  }
  std::uint32_t desired = limited(*stable_load);
  BUG(panic_scales_down) most_in_panic = 0;
  if (panicked) desired = most_in_panic = std::max({desired, limited(panic_load), most_in_panic});
  desired = static_cast<std::uint32_t>(delayed.with(second, desired, whole_seconds(config.scale_down_delay)));
  const Huge excess = Huge{ready} * config.pod_capacity().billionths - config.target_burst_capacity * kUnit - panic_load.billionths;
  return Decision{.desired = desired,
                  .spare = config.target_burst_capacity == 0 || (config.target_burst_capacity > 0 && excess >= 0)};
}

}  // namespace protocols::serverless
