// The daemon's images. Blobs are downloaded once for all pulls that need them, checked, and unpacked from the base up. An unpacked
// layer is stored by its chain id, so two images share it only if they also share all below it.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "protocols/platform/container/messages.hpp"
#include "sim/node/node.hpp"

namespace protocols::container {

struct StoredLayer {
  Descriptor blob;
  std::string key;  ///< its chain id
  SIM_DESCRIBE(StoredLayer, blob, key)
};

/// On the disk.
struct Stored {
  std::map<std::string, Tree> snapshots;  ///< by chain id: the files of a layer and all below it
  std::map<std::string, std::vector<StoredLayer>> images;
  std::uint64_t downloaded = 0;  ///< bytes
  Time last_pull{};              ///< when the last pull was complete
  SIM_DESCRIBE(Stored, snapshots, images, downloaded, last_pull)
};

struct Download {
  GetBlob next;
  bool active = false;
  std::uint32_t attempts = 0;
  Duration patience = 500_ms;   ///< it doubles before the first request
  std::optional<Layer> blob{};  ///< complete, and its digest is right
  SIM_DESCRIBE(Download, next, active, attempts, patience, blob)
};

struct Store {
  Stored stored;
  std::set<std::string> asked;  ///< images whose manifest is still to come
  std::map<std::string, std::vector<StoredLayer>> pulls;
  std::vector<Download> downloads;            ///< in the order of their need
  std::set<std::string> unpacking;            ///< chain ids
  std::map<std::string, std::string> failed;  ///< the error, by image
  Mutant mutant{};
  SIM_DESCRIBE(Store, stored, asked, pulls, downloads, unpacking, failed, mutant)

  bool busy() const { return !asked.empty() || !pulls.empty(); }
  /// The files of an image; none if it is not here.
  const Tree& rootfs(const std::string& image) const;
  /// No effect if the image is here, or on its way.
  void pull(sim::Ctx& ctx, const Config& config, const std::string& image);
  void on(sim::Ctx& ctx, const Config& config, const Manifest& manifest);
  void on(sim::Ctx& ctx, const Config& config, const Chunk& chunk);
  void on(sim::Ctx& ctx, const Config& config, const PullAgain& timer);
  void on(sim::Ctx& ctx, const Config& config, const Unpacked& done);
  /// Removes all other images, and the layers that only they have.
  void prune(sim::Ctx& ctx, std::set<std::string> in_use);

 private:
  void advance(sim::Ctx& ctx, const Config& config);
  bool advance_pull(sim::Ctx& ctx, const Config& config, const std::string& image, std::set<std::string>& needed);
  void fail(sim::Ctx& ctx, const std::string& image, const std::string& why);
  Download* download_of(const std::string& digest);
};

}  // namespace protocols::container
