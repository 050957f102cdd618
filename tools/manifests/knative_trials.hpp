// What `drill` does to Knative Services. Each trial turns a scenario of `serverless` into another, so `--set trial=NAME` repeats
// it.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/time.hpp"
#include "sim/core/value.hpp"

namespace sim::manifests::knative {

inline constexpr std::array<std::string_view, 4> kTrials{"cold-start", "burst", "new-revision", "instance-loss"};
/// Requests a second to each route.
inline constexpr std::int64_t kUsualRate = 10;
inline constexpr std::int64_t kPeakRate = 200;
/// A caller gives up after this time.
inline constexpr Duration kPatience = 30_s;

/// The remark on the load that a trial replaces.
inline constexpr std::string_view kDefaultLoad =
    "Assumed load, over all routes and outside of trials: none for 2 min, then 10 requests a second for 30 s, 500 for 30 s, and "
    "none again.";

/// A line of the setting `functions`, with the defaults of its system.
struct Function {
  std::string name;
  std::string route;
  std::int64_t percent = 100;
  std::int64_t concurrency = 0;  ///< of a pod; 0: any
  std::int64_t min_scale = 0;
  std::int64_t max_scale = 0;  ///< 0: any
  std::int64_t initial_scale = 1;
  bool scales_to_zero = true;
  Duration init{};   ///< the initial delay of its probes
  Duration start{};  ///< until a new pod is ready
  Duration takes{};  ///< a request
  Duration timeout{};
  Duration idles{};  ///< from the last request until the last pod is gone
};

/// The path to the system of `serverless` that is Knative and lists its functions: "systems/0". Empty if the scenario has none.
std::string serving_path(const Value& scenario);
std::vector<Function> functions_of(const Value& scenario);
/// In the order in which the keys of clients count them.
std::vector<std::string> routes_of(const std::vector<Function>& functions);

/// The names under which a trial runs: one for each worker ("instance-loss:n2"), or its own. None: it does not apply.
std::vector<std::string> variants_of(const Value& scenario, std::string_view trial);
/// The trial replaces the scenario's clients, faults and duration.
Result<Value> with_trial(Value scenario, const std::string& variant);

}  // namespace sim::manifests::knative
