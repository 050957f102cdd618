// --as-expected: the exit code tells whether a scenario's expectation is met. So a mutant can be a test.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// Whether the scenario has an expectation. If not, reports an error.
bool says_what_it_expects(const std::string& path, const Scenario& scenario);

/// The exit code with --as-expected. `usual` is the one without it. `violated` has the full names of the violated claims. An
/// expected violation must be among them; others are ignored. If it is missing, reports it.
Exit exit_as_expected(const std::string& path, const Scenario& scenario, Exit usual, const std::vector<std::string>& violated);

}  // namespace sim::cli
