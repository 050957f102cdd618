// The history of what clients have observed.
#pragma once

#include <span>
#include <string_view>

#include "sim/scenario/run.hpp"

namespace sim {

/// The operations of the clients of one system with one workload, as Run::history() gives them.
check::History history_of(std::span<const Observation> seen, const Scenario& scenario, std::string_view system,
                          std::string_view workload);
/// The same of a run, up to its observation with the number `last`, and with these faults in it.
check::History history_until(const Run& run, std::uint64_t last, std::string_view system, std::string_view workload,
                             std::span<const FaultReport> faults = {});

}  // namespace sim
