// Mounts: the volumes and the build context of a service, as the files and folders of its nodes.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "tools/programs/compose/service.hpp"

namespace sim::servers::compose {

class Mounts {
 public:
  /// No copy of a folder has the folder `out`.
  Mounts(Service& service, const std::string& out);

  void add_build(const manifests::compose::Field& build, const std::string& target);
  void add_volume(const manifests::compose::Field& volume);
  /// A secret or a config, which is declared in `section`. A relative target counts from `folder`.
  void add_grant(const manifests::compose::Field& grant, const manifests::compose::Field& section,
                 const std::filesystem::path& folder);
  /// Whether this path of a node lies in a copy.
  bool is_copied(const std::string& path) const;

 private:
  void copy(const std::filesystem::path& source, const std::string& target);

  Service* service_;
  std::filesystem::path out_folder_;
  std::vector<std::string> targets_;  // of copies
};

}  // namespace sim::servers::compose
