// What Compose mounts into a service's containers, as the files, folders and volumes of its nodes.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/manifests/compose.hpp"

namespace sim::servers::compose {

struct Service;

struct Mount {
  enum class Kind : std::uint8_t { volume, bind, tmpfs, text, unsupported };
  Kind kind{};
  /// A volume's name, which is empty if it has none; an absolute path; a file's text; or what is unsupported.
  std::string source{};
  bool read_only = false;
  std::uint32_t mode = 0;               ///< of a text
  std::set<std::string> unsimulated{};  ///< its options
  std::string tmpfs_options{};          ///< as "size=1m,mode=700"
  bool is_secret = false;
  bool nocopy = false;  ///< it does not begin with the files of the image
};
/// By target, so a folder comes before what is mounted into it.
using MountTable = std::map<std::string, Mount>;

/// Of `volumes`, `volumes_from`, `tmpfs`, `secrets` and `configs`. `image_volumes` has the VOLUMEs of the images, by service.
MountTable mounts_of(const manifests::compose::Draft& draft, manifests::compose::Project& project,
                     const std::map<std::string, std::vector<std::string>>& image_volumes);

/// Absolute, from the folder of the file that has the field.
std::filesystem::path path_beside(const manifests::compose::Field& field, const std::string& path);
std::filesystem::path build_context(const manifests::compose::Field& build);

/// The mounts of all services. A container gets a copy of its own, unless another one can see what it writes.
class Mounts {
 public:
  /// No copy of a folder has the folder `out`, which changes.
  explicit Mounts(const std::string& out);

  /// Call it for all services before the first apply().
  void count(const MountTable& table, std::int64_t replicas);
  void apply(const MountTable& table, Service& service) const;
  void copy(const std::filesystem::path& source, const std::string& target, Service& service, bool read_only = false) const;

 private:
  struct Use {
    std::string name{};  // in the setting `volumes`
    std::int64_t mounts = 0;
    bool is_written = false;
  };
  void apply_storage(const std::string& target, const Mount& mount, bool is_repeated, Service& service) const;
  void apply_options(const std::string& target, const Mount& mount, Service& service) const;

  std::filesystem::path out_folder_;
  std::map<std::string, Use> uses_;  // by source
};

}  // namespace sim::servers::compose
