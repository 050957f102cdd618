// Image: an OCI image whose layers are checked and unpacked in the cache.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "sim/core/time.hpp"

namespace sim::images {

/// A time of 0 means Docker's default.
struct Healthcheck {
  std::vector<std::string> test{};  ///< empty, {"NONE"}, {"CMD", program, ...} or {"CMD-SHELL", command}
  Duration timeout{};
  Duration start_period{};
  Duration interval{};
  Duration start_interval{};
  std::int64_t retries = 0;
};

/// The member `config` of an image's configuration.
struct ImageConfig {
  std::vector<std::string> entrypoint{};
  std::vector<std::string> cmd{};
  std::vector<std::string> env{};  ///< NAME=value
  std::string user{};
  std::string working_dir{};
  std::vector<std::string> volumes{};
  std::vector<std::string> exposed_ports{};  ///< as "5432/tcp"
  std::string stop_signal{};
  Healthcheck healthcheck{};
  std::vector<std::string> shell{};  ///< for CMD-SHELL; empty: /bin/sh -c
};

/// Of a path, and of all below it that has no entry of its own.
struct Ownership {
  std::string path{};  ///< absolute, and without links in its folders
  std::uint32_t uid = 0;
  std::uint32_t gid = 0;
};

struct Image {
  std::string id{};  ///< "sha256:" and the digest of its configuration, which is the same in each kind of archive
  /// An absolute path. The files have the modes and times of the layers, but belong to the user. There are no devices.
  std::string rootfs{};
  std::vector<Ownership> owners{};  ///< what no entry covers belongs to root
  ImageConfig config{};
};

/// As the engines print an id.
inline std::string short_id(const std::string& id) { return id.substr(id.find(':') + 1, 12); }

/// Of an archive of `docker save`, an OCI archive or an OCI layout. It is unpacked unless the cache has it, and stays there
/// until this process ends.
Result<Image> load_image(const std::string& path);
/// The same for an archive that may have several images.
Result<std::vector<Image>> load_images(const std::string& path);
/// Only the first call for an id reads files. The image stays, also in the cache, until this process ends.
Result<const Image*> cached_image(const std::string& id);

}  // namespace sim::images
