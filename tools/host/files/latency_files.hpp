// Latency files: measured round trips between regions, as links of a scenario.
#pragma once

#include <vector>

#include "tools/host/files/named_files.hpp"

namespace sim::cli {

/// Replaces `network.latency_files` by entries of `network.links`, one for each direction between two of the scenario's regions.
/// A file is named after the region that measured, and has a line "min/mean/max/deviation:to" in milliseconds for each other.
void inline_latency_files(Value& scenario, const NamedFiles& files, std::vector<Error>& errors);

}  // namespace sim::cli
