// Knative's pod autoscaler (KPA): from the load of each second to a number of pods. It has no effects, and counts time in seconds.
//
// The average of a long window decides. If that of a short window asks for twice the pods that are ready, the autoscaler panics:
// it follows the short window up, and does not go down until a long window has passed without such a demand.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/platform/serverless/bugs.hpp"
#include "protocols/platform/serverless/config.hpp"

namespace protocols::serverless {

/// The samples of the last seconds. Seconds before the first and after the last sample are left out, and gaps between count as 0.
struct Window {
  std::vector<std::uint64_t> buckets{};  ///< a ring
  std::uint64_t sum = 0;
  std::int64_t first = 0;
  std::optional<std::int64_t> last{};
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Window, buckets, sum, first, last, mutant)

  static Window of(sim::Duration length, Mutant bug = Mutant::none);
  /// Samples of one second add up. Seconds do not go back.
  void record(std::int64_t second, sim::Ratio load);
  /// Empty: the window has no sample.
  std::optional<sim::Ratio> average(std::int64_t second) const;

 private:
  std::int64_t size() const { return static_cast<std::int64_t>(buckets.size()); }
  std::size_t place(std::int64_t second) const { return static_cast<std::size_t>((second % size() + size()) % size()); }
};

/// The largest value of the last seconds.
struct Highest {
  std::vector<std::pair<std::int64_t, std::uint64_t>> falling{};
  SIM_DESCRIBE(Highest, falling)

  /// Adds a value, and returns the largest of those that are less than `seconds` old.
  std::uint64_t with(std::int64_t second, std::uint64_t value, std::int64_t seconds);
};

struct Decision {
  std::uint32_t desired = 0;  ///< before min_scale and max_scale
  bool spare = false;         ///< the ready pods can take a burst without the activator
};

struct Autoscaler {
  Window stable{};
  Window panic{};
  std::optional<std::int64_t> panicked{};  ///< the last second above the threshold; empty: no panic
  std::uint32_t most_in_panic = 0;
  Highest delayed{};
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Autoscaler, stable, panic, panicked, most_in_panic, delayed, mutant)

  static Autoscaler of(const Config& config, Mutant bug = Mutant::none);
  /// It has found running pods, but has no samples of their past: with several it panics, so as not to scale down.
  void adopt(std::int64_t second, std::uint32_t ready);
  void record(std::int64_t second, sim::Ratio load);
  /// Empty: there is no data.
  std::optional<Decision> decide(const Config& config, std::int64_t second, std::uint32_t ready);
};

constexpr std::int64_t whole_seconds(sim::Duration time) { return (time.ns + 999'999'999) / 1'000'000'000; }
/// The pods that carry this load at the target.
std::uint32_t pods_for(sim::Ratio load, sim::Ratio target);
/// The most pods that one decision may ask for.
std::uint32_t most_pods(const Config& config, std::uint32_t ready);

}  // namespace protocols::serverless
