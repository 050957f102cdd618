// Trials: what `drill` does to a cluster. Each turns a scenario of `kubernetes` into another one, so `--set trial=NAME` repeats it.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim::manifests {

inline constexpr std::array<std::string_view, 8> kTrials{"start",        "roll-out",  "bad-version", "drain",
                                                         "machine-loss", "zone-loss", "burst",       "control-outage"};

/// Remarks: the beginning of the first one of manifests, and the one that a burst may add.
inline constexpr std::string_view kImagesAreAssumed = "assumed of each image";
inline constexpr std::string_view kBurstAssumption =
    "in the burst, a pod without figures answers 10 requests a second, queues 30, and is sent 30; its HTTP and gRPC probes wait in "
    "that queue";

/// The path to the system of the control plane: "systems/0". Empty if the scenario has none.
std::string control_path(const Value& scenario);

/// The names under which a trial runs: one for each machine or zone ("zone-loss:a"), or its own. None: it does not apply.
std::vector<std::string> variants_of(const Value& scenario, std::string_view trial);

/// The trial replaces the scenario's actions, faults and duration.
Result<Value> with_trial(Value scenario, const std::string& variant);

}  // namespace sim::manifests
