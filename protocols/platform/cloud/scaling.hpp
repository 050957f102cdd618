// The decisions that need no state of the control plane: the size that a group should have, and whether a call is allowed.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "protocols/platform/cloud/bugs.hpp"
#include "protocols/platform/cloud/config.hpp"

namespace protocols::cloud {

/// The metrics of one period. Empty: there is no data.
struct Sample {
  std::optional<Ratio> cpu{};
  std::optional<Ratio> requests{};
  SIM_DESCRIBE(Sample, cpu, requests)
};

struct Census {
  std::uint32_t desired = 0;
  std::uint32_t warm = 0;     ///< instances that count in the metrics
  std::uint32_t warming = 0;  ///< those that boot or warm up
};

/// Target tracking: out if any target wants it, in only if all do. `samples` end with the latest.
std::uint32_t tracked_size(const Group& group, const Census& census, std::span<const Sample> samples);
/// Simple scaling, without its cooldown.
std::uint32_t stepped_size(const Group& group, std::uint32_t desired, std::span<const Sample> samples);

/// As IAM decides: a deny wins; then an allow is needed, and one in each boundary of the caller. Without statements all is allowed.
bool allowed(std::span<const Statement> policies, std::string_view principal, Action action, std::string_view resource,
             Mutant mutant = Mutant::none);

}  // namespace protocols::cloud
