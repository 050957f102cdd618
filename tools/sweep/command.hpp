// simulate sweep.
#pragma once

#include "sim/scenario/registry.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/sweep/compare/options.hpp"
#include "tools/sweep/options.hpp"

namespace sim::cli {

extern "C" Exit sweep_seeds(const SweepOptions& options, const Registry& registry);
/// Compares settings, or finds the value at which a claim begins to fail.
extern "C" Exit compare_settings(const CompareOptions& options, const Registry& registry);

class Ranks;
/// The part of rank 0 in sweep_seeds(), for a command that has joined the other ranks already.
Exit lead_sweep(const SweepOptions& options, const Registry& registry, Ranks& ranks);
struct Baseline;
struct Prelude;
/// The same, for a command that has opened the baseline too.
Exit lead_sweep(const SweepOptions& options, const Registry& registry, Ranks& ranks, Baseline& baseline, const Prelude& prelude);

}  // namespace sim::cli
