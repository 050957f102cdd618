// Manifest: finds the image for this machine's platform in an archive or a folder.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tools/images/image.hpp"
#include "tools/images/stream.hpp"

namespace sim::images {

/// The files of a folder, or of a tar archive that is not compressed.
class Members {
 public:
  explicit Members(std::string folder) : folder_(std::move(folder)) {}
  explicit Members(const Extent& tar);

  bool has(const std::string& name) const;
  Extent open(const std::string& name) const;

 private:
  std::string folder_;
  std::map<std::string, Extent> extents_;
};

struct Blob {
  std::string name{};    ///< among the members
  std::string digest{};  ///< empty: the format states none
};

struct Manifest {
  std::string id{};
  std::string config{};  ///< JSON
  std::vector<Blob> layers{};
  std::vector<std::string> diff_ids{};  ///< of each layer after decompression
};

/// Of each image, as after `docker save a b`. There is at least one.
std::vector<Manifest> read_manifests(const Members& members);
/// Of the only image.
Manifest read_manifest(const Members& members);
ImageConfig parse_config(const std::string& json);

}  // namespace sim::images
