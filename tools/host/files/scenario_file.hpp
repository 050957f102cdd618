// Scenario files: finds them, reads them, and reports their mistakes on stderr.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace sim::cli {

/// The folder of the stock scenarios. It may not exist.
std::string stock_folder();
/// Their names, in order: "raft/partition".
std::vector<std::string> stock_scenarios();
/// The file that an argument means: itself if it exists, otherwise the stock scenario or folder of that name, if there is one. The
/// name may also be written as in a checkout: "scenarios/raft/partition.json".
std::string located(const std::string& path);
/// Reads a scenario file, applies `--set` options and checks it. Reports every mistake on stderr.
std::optional<Scenario> open_scenario(const std::string& path, const std::vector<std::string>& sets, const Registry& registry);
/// The same for a text that was read before. `path` is for error messages.
std::optional<Scenario> open_scenario(const std::string& path, std::string_view text, const std::vector<std::string>& sets,
                                      const Registry& registry);
/// Reports each error as "file: /json/path: what".
void complain_all(const std::string& file, const std::vector<Error>& errors);
/// Whether a document declares itself as "trace" or "bundle".
bool has_kind(const Value& document, std::string_view kind);
/// The files themselves, and the .json files in folders, ordered by name. If a folder cannot be read, reports an error and
/// returns nothing.
std::optional<std::vector<std::string>> scenario_files(const std::vector<std::string>& paths);

}  // namespace sim::cli
