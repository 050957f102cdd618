// Trials: what `drill` does to a cluster. Each turns a scenario of `kubernetes` into another one, so `--set trial=NAME` repeats it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim::manifests {

enum class Trial : std::uint8_t {
  start,
  rollout,
  bad_version,
  drain,
  node_loss,
  zone_loss,
  burst,
  control_outage,
  // The game day: each of these runs only where the manifests give it a meaning.
  peak,
  apply,
  rollouts_zone_loss,
  drain_crashes,
  dependency_down,
  rollout_node_loss,
};

/// In the order of the enum.
inline constexpr std::array<std::string_view, 14> kTrials{
    "start", "rollout", "bad-version",        "drain",         "node-loss",       "zone-loss",        "burst", "control-outage",
    "peak",  "apply",   "rollouts-zone-loss", "drain-crashes", "dependency-down", "rollout-node-loss"};

constexpr std::string_view name_of(Trial trial) { return kTrials[static_cast<std::size_t>(trial)]; }
constexpr bool is_game_day(Trial trial) { return trial >= Trial::peak; }
/// By its name, its former name, or a variant of either: "machine-loss:m1" is node_loss.
std::optional<Trial> trial_named(std::string_view name);
/// A trial or a variant as the first release spelled it: "roll-out", "machine-loss:m1". Any other stays as it is.
std::string former_name(std::string_view name);

/// Remarks: the beginning of the first one of manifests, and the one that a burst may add.
inline constexpr std::string_view kImagesAreAssumed = "assumed of each image";
inline constexpr std::string_view kBurstAssumption =
    "in the burst, a pod without figures answers 10 requests a second, queues 30, and is sent 30; its HTTP and gRPC probes wait in "
    "that queue";

/// The path to the system of the control plane: "systems/0". Empty if the scenario has none.
std::string control_path(const Value& scenario);

/// The names under which a trial runs: one for each node, zone or dependency ("zone-loss:a"), or its own. None: it does not apply.
/// Unless the user has `asked_for` it, a trial of the game day leaves out what would only tell the same of every workload.
std::vector<std::string> variants_of(const Value& scenario, std::string_view trial, bool asked_for = true);

/// The trial replaces the scenario's actions, faults and duration. What it assumes is added to the scenario's "remarks". The
/// objects keep their places, and what the trial adds comes after them.
Result<Value> with_trial(Value scenario, const std::string& variant);

}  // namespace sim::manifests
