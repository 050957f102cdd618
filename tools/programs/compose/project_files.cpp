#include "tools/programs/compose/project_files.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "tools/host/files/variables.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::servers::compose {

namespace {

namespace fs = std::filesystem;
using Paths = std::vector<std::string>;
using FileNames = std::array<const char*, 4>;

// Each in Compose's order of preference.
constexpr FileNames kFileNames{"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};
constexpr FileNames kOverrideFileNames{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
                                       "docker-compose.override.yaml"};

Paths split_paths(const std::string& list, const std::string& separator) {
  Paths paths;
  for (std::size_t at = 0; at < list.size(); at += paths.back().size() + separator.size())
    paths.push_back(list.substr(at, list.find(separator, at) - at));
  return paths;
}

std::optional<std::string> first_file_in(const fs::path& folder, const FileNames& names) {
  std::error_code none;
  const auto* name = std::ranges::find_if(names, [&](const char* candidate) { return fs::exists(folder / candidate, none); });
  return name == names.end() ? std::nullopt : std::optional<std::string>(folder / *name);
}

/// Of the current folder, or of the nearest above it that has any.
Paths default_files() {
  fs::path upwards;
  for (fs::path folder = manifests::compose::logical_folder("");; folder = folder.parent_path()) {
    std::error_code none;
    const fs::path shown = fs::equivalent(upwards / ".", folder, none) ? upwards : folder;  // they differ above a link
    if (const auto file = first_file_in(shown, kFileNames)) {
      const auto override_file = first_file_in(shown, kOverrideFileNames);
      return override_file ? Paths{*file, *override_file} : Paths{*file};
    }
    if (!folder.has_relative_path()) return {kFileNames.front()};  // whoever reads it reports that it is missing
    upwards /= "..";
  }
}

/// Of COMPOSE_FILE. Mistakes in `env_files` are reported when the project is read.
Paths listed_files(const Paths& env_files) {
  Paths origins{"shell"};
  for (const std::string& path : env_files) origins.push_back("dotenv:" + path);
  dotenv::Variables variables = dotenv::read_environment(origins).project;
  const std::string& separator = variables["COMPOSE_PATH_SEPARATOR"];
  return split_paths(variables["COMPOSE_FILE"], separator.empty() ? ":" : separator);
}

}  // namespace

cli::TestOptions with_project_files(cli::TestOptions options) {
  if (const char* list = std::getenv("COMPOSE_ENV_FILES"); list != nullptr && options.env_files.empty())
    options.env_files = split_paths(list, ",");
  if (!options.files.empty()) return options;

  std::error_code none;
  const std::string local = ".env";
  const bool reads_local =
      options.env_files.empty() && !manifests::compose::is_dotenv_disabled() && fs::is_regular_file(local, none);
  options.files = listed_files(reads_local ? Paths{local} : options.env_files);
  if (options.files.empty()) options.files = default_files();

  const std::string of_project = fs::path(options.files.front()).parent_path() / ".env";
  if (!reads_local || fs::equivalent(local, of_project, none)) return options;
  options.env_files = {local};
  // The project's file can use the variables of the local one, but does not override them.
  if (fs::is_regular_file(of_project, none)) options.env_files = {local, of_project, local};
  return options;
}

}  // namespace sim::servers::compose
