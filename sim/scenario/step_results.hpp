// What has become of the clients' steps in a run, and the claim clients.steps about it.
#pragma once

#include "sim/scenario/run.hpp"

namespace sim {

/// The full name of the claim, and of the measure that lists the results.
inline constexpr const char* kStepsClaim = "clients.steps";

/// Whether any client has steps.
bool has_steps(const Scenario& scenario);
/// Whether there are clients, and all of them have steps.
bool has_only_steps(const Scenario& scenario);
/// Whether any step has an expectation.
bool expects_of_steps(const Scenario& scenario);

/// Violated by the first step that has ended otherwise than expected. Not judged if a step never began, or an expectation is open.
ClaimReport judge_steps(const Run& run);

/// An object for each step, in the order of their beginnings. docs/reference/scenario-file.md has the members.
Value step_results(const Run& run);

}  // namespace sim
