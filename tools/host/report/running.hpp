// Runs with a progress bar, for work that may take long.
#pragma once

#include <cstdint>

#include "sim/scenario/run.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

/// Calls `make` and returns its result. If it takes long, stderr says that a run is being prepared.
template <class Make>
auto prepared(Make&& make) {
  const Waiting waiting("preparing the run");
  return make();
}
/// Runs to the end. If it takes long, there is a progress bar.
void finish(Run& run);
/// Runs until this number of events was handled in all, or to the end.
void advance(Run& run, std::uint64_t events);
inline constexpr std::uint64_t kAllEvents = UINT64_MAX;

}  // namespace sim::cli
