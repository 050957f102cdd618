// The bundle of a failure that a sweep has found.
#pragma once

#include <cstdint>
#include <string>

#include "sim/shrink/outcome.hpp"
#include "tools/host/files/unrepeatable.hpp"

namespace sim::cli {

/// "FOLDER/raft.election-safety-17.json". The name of a claim may contain any characters, but that of the file is
/// valid on Windows too. A seed has one cause, so the names of a sweep differ even where upper and lower case are the same.
std::string failure_bundle_path(const std::string& folder, const std::string& claim, std::uint64_t seed);

/// A sweep keeps no events, so this runs the seed again. The bundle has the sweep's verdict, also if that run has another one.
CheckedBundle failure_bundle_at(const std::string& path, const Scenario& scenario, const explore::Outcome& failure,
                                const explore::Frequency& frequency);

}  // namespace sim::cli
