// A seed whose runs differ: where they begin to, and its bundle.
#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/frequency.hpp"
#include "sim/scenario/run.hpp"

namespace sim::cli {

/// The member "first_difference" of a bundle and of a sweep's group: `message`, and `node`, `program` and `event` if they are
/// known. It compares further runs of the seed, each of at most so many events.
Value first_difference_of_runs(const Scenario& scenario, std::uint64_t seed, const Decisions& decisions, std::uint64_t events);

struct UnrepeatableBundle {
  std::string text{};
  Value first_difference{};
};

/// As bundle_at(), for a run that a second one has contradicted. Its events are gone. So the bundle holds another run of the seed
/// that violates the same claim, or else no events.
UnrepeatableBundle unrepeatable_bundle_at(const std::string& path, const Scenario& scenario, const Report& report,
                                          const explore::Frequency& frequency);

}  // namespace sim::cli
