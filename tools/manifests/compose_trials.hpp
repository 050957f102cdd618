// What `drill` does to a compose project. Each trial turns a scenario of `container` into another, so `--set trial=NAME` repeats
// it.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/time.hpp"
#include "sim/core/value.hpp"

namespace sim::manifests::compose {

inline constexpr std::array<std::string_view, 5> kTrials{"start", "dependency-late", "dependency-crash", "restart", "host-restart"};
/// How much longer a dependency that is late takes to start.
inline constexpr Duration kLateBy = 20_s;

/// The path to the system of `container`: "systems/0". Empty if the scenario has none.
std::string host_path(const Value& scenario);
/// Whether a service of the scenario has containers: its profile is on, and it has replicas.
bool is_deployed(const Value& scenario, const Value& service);
/// Whether it is stated, or assumed, to end.
bool is_job(const Value& service);

/// The names under which a trial runs: one for each service that it can hit ("restart:web"), or its own. None: it does not apply.
std::vector<std::string> variants_of(const Value& scenario, std::string_view trial);
/// The trial replaces the scenario's commands, faults and duration.
Result<Value> with_trial(Value scenario, const std::string& variant);

}  // namespace sim::manifests::compose
