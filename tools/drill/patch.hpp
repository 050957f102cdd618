// Patch: the fixes of a drill as files that apply to the manifests as they are written.
//
// For Kubernetes it is a strategic merge patch, which finds a container by its name and leaves alone what it does not mention. A
// patch cannot add an object, so new ones are a second text. For a compose file it is an override file.
#pragma once

#include <string>
#include <vector>

#include "tools/drill/result.hpp"
#include "tools/manifests/yaml/yaml.hpp"

namespace sim::drill {

struct Patch {
  std::string patches{};    ///< without fixes it has only a comment, which kustomize takes
  std::string resources{};  ///< the same, for the new objects
  std::size_t patched = 0;  ///< the number of objects in each
  std::size_t added = 0;
  bool is_override = false;             ///< of a compose file
  std::vector<std::string> left_out{};  ///< a sentence for each fix that cannot be written
};

/// `documents` are those of written_documents().
Patch patch_of(const DrillResult& result, const std::vector<yaml::Document>& documents);

/// The file for the new objects: "fixes.yaml" gives "fixes.resources.yaml".
std::string resources_path(const std::string& patch_path);

}  // namespace sim::drill
