// The history of observations that no Run has made.
#pragma once

#include <span>
#include <string_view>

#include "sim/scenario/run.hpp"

namespace sim {

/// The operations of the clients of one system with one workload, as Run::history() gives them.
check::History history_of(std::span<const Observation> seen, const Scenario& scenario, std::string_view system,
                          std::string_view workload);

}  // namespace sim
