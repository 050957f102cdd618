// Endpoints: the kinds of requests that a service has, each with its own time and its own calls.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/check/config.hpp"
#include "sim/core/describe.hpp"
#include "sim/core/random.hpp"

namespace protocols::services {

/// An entry of an endpoint's `calls`.
struct Downstream {
  static constexpr std::uint64_t kMostTimes = 10'000;

  std::string to;                        ///< a system
  std::string endpoint;                  ///< empty: the callee draws one by `share`
  sim::Ratio times = sim::Ratio::one();  ///< 2.25: twice, and a third time for a quarter of the requests
  std::uint32_t step = 0;                ///< steps run in ascending order, and the calls of one step in parallel
  bool in_turn = false;                  ///< its repetitions wait for each other
  bool fallback = false;                 ///< if it fails, the request goes on without it
  bool wait = true;                      ///< false: sent once, without guards, and nobody waits for the answer
  SIM_DESCRIBE(Downstream, to, endpoint, times, step, in_turn, fallback, wait)
};

struct Endpoint {
  static constexpr sim::Duration kOfService{-1};

  std::string name;
  sim::Ratio share = sim::Ratio::one();  ///< its weight among the requests that name no endpoint
  sim::Duration time = kOfService;       ///< replaces `service_time`
  /// Replaces `service_distribution`: factors of `time` by percentile, with straight lines between them.
  std::map<sim::Ratio, sim::Ratio> spread;
  sim::Ratio failures{};       ///< in addition to those of the service
  std::uint32_t priority = 0;  ///< 0 is the most important. Calls inherit it
  std::vector<Downstream> calls;
  /// Above 0: several entries may have this name. A call to the name gets one of them, by these weights. So calls go together.
  sim::Ratio variant{};
  sim::Ratio after{};           ///< the share of its own work that follows its calls. A failed request leaves it out
  sim::Ratio failures_after{};  ///< the share that fails at its end, when its calls are made
  SIM_DESCRIBE(Endpoint, name, share, time, spread, failures, priority, calls, variant, after, failures_after)
};

/// The first problem with these endpoints, or "".
std::string wrong_endpoints(const std::vector<Endpoint>& endpoints);
/// A random time by a `spread` that is not empty.
sim::Duration spread_time(sim::Rng& rng, sim::Duration time, const std::map<sim::Ratio, sim::Ratio>& spread);
/// That part of a time. `share` is at most 100 %.
sim::Duration share_of(sim::Duration time, sim::Ratio share);
/// Reads the setting `endpoints` into a vector of them. Returns its first mistake, or "".
std::string read_endpoints(void* into, const sim::Value& from);

}  // namespace protocols::services

template <>
inline constexpr sim::check::detail::SettingType sim::check::detail::kSettingType<std::vector<protocols::services::Endpoint>>{
    [] { return std::string("objects"); }, protocols::services::read_endpoints,
    sim::detail::json_field<std::vector<protocols::services::Endpoint>>};
