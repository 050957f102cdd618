// The judge of clients.progress, and the limits of the claims about the progress of clients.
#pragma once

#include "sim/check/caveats.hpp"
#include "sim/check/finding.hpp"
#include "sim/scenario/judges/traffic.hpp"
#include "sim/scenario/run.hpp"

namespace sim {

inline constexpr const char* kProgressClaim = "clients.progress";

/// For a run that no judge has ended.
verdicts::Finding judge_progress(const Run& run, const verdicts::Traffic& traffic);

/// A protocol's claim `clients-served` does not judge clients whose requests pass a proxy. Adds a caveat for each such group.
void add_clients_behind_proxies(const Scenario& scenario, check::Caveats& caveats);

}  // namespace sim
