// Observation: what a run of a trial has shown, as plain data. Any rank can make the run, and rank 0 draws the conclusions.
#pragma once

#include <optional>
#include <vector>

#include "sim/scenario/run.hpp"
#include "tools/sweep/job.hpp"

namespace sim::drill {

/// That of a run whose scenario has a mistake, and its reader.
Value mistake_value(const Error& error);
std::optional<Error> mistake_in(const Value& observation, const std::string& variant);
Error in_trial(const std::string& variant, const Error& error);

Value claims_value(const std::vector<ClaimReport>& claims);
std::vector<ClaimReport> claims_at(const Value& observation, std::string_view path);

/// For a worker: the task of a job that Runner has described.
cli::Task kubernetes_task(const Value& description, const Registry& registry);

}  // namespace sim::drill
