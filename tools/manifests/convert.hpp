// Convert: makes a scenario of the files that describe a real system. Their content says which format they have.
#pragma once

#include <string>
#include <vector>

#include "tools/host/files/manifest_files.hpp"
#include "tools/manifests/yaml/yaml.hpp"

namespace sim::manifests {

struct Input {
  std::vector<yaml::Document> documents;  ///< of all files; the items of a `kind: List` stand in its place
  std::string name;
  Value given;  ///< the scenario that names the files, or nil. It is laid over the result
  std::string folder;
  std::string path;  ///< of `given`, for errors
  const Registry& registry;
  const std::vector<cli::TextFile>& files;
};

using Output = cli::Converted;

/// Reads the documents of these files.
void add_documents(std::vector<yaml::Document>& into, const std::vector<cli::TextFile>& files, std::vector<Error>& errors);

/// Kubernetes objects, with those of Istio and the Gateway API. It takes the fields that it uses out of `given`.
Output from_kubernetes(Input& input);

}  // namespace sim::manifests
