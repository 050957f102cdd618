// Manifest files: which files describe a real system and not a scenario, and the tool that makes a scenario of them.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "sim/scenario/registry.hpp"

namespace sim::cli {

struct TextFile {
  std::string path;
  std::string text;
};

struct ManifestCall {
  std::vector<TextFile> files;
  std::string name;    ///< for the scenario
  Value given;         ///< the scenario that names the files, without "manifests"; nil if there is none
  std::string folder;  ///< where the other files are that it names
  std::string path;    ///< as on the command line
};

/// A scenario document that needs no file, or the mistakes. Their `where` begins with the file.
struct Converted {
  Value scenario;
  std::vector<Error> errors;
  /// "app.yaml:12", for a field of one of the scenario's Kubernetes objects. Only after manifests.
  std::function<std::string(std::size_t object, std::string_view pointer)> place_of{};
  /// Removes what the scenario's objects have that is not simulated. It is the last step, after `--set`. Only after manifests.
  std::function<void(Value& scenario)> redact{};
};

/// The entry of the tool. The host does not have it, so each program says how it is reached.
extern "C" void convert_manifests(const ManifestCall& call, const Registry& registry, Converted& out);
void convert_manifests_with(decltype(&convert_manifests) function);

/// Whether it is the index, the manifest or the config of a container image.
bool is_image_file(const Value& document);
/// Whether a file has manifests or a compose file: by its content, and by its name if the content does not tell.
bool is_manifest(const std::string& path, std::string_view text);
/// Whether a folder has YAML files and no scenario, at any depth.
bool is_manifest_folder(const std::string& path);

/// These files, and of folders all manifests in the order of their paths.
Result<std::vector<TextFile>> read_manifest_files(const std::vector<std::string>& paths);
/// Adds these to the files of the call, and converts it.
Converted scenario_of_manifests(ManifestCall call, const std::vector<std::string>& paths, const Registry& registry);

}  // namespace sim::cli
