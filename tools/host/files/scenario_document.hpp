// Scenario documents: from what a command line names to a document that needs no other file.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/host/files/manifest_files.hpp"

namespace sim::cli {

/// The text of a scenario or a manifest, or an empty one for a folder of manifests. Nothing: the error was reported on stderr.
std::optional<std::string> read_scenario_text(const std::string& path);

/// Whether a path with that text means manifests, and no scenario, bundle or trace.
bool means_manifests(const std::string& path, std::string_view text);

/// Converts manifests, applies `--set` options, and reads the files that the scenario names.
Converted scenario_document(const std::string& path, std::string_view text, const std::vector<std::string>& sets,
                            const Registry& registry);

/// Reports errors whose `where` begins with their file.
void complain_of_files(const std::vector<Error>& errors);

}  // namespace sim::cli
