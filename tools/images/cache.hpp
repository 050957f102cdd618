// The cache of unpacked images, in $XDG_CACHE_HOME/faultline/images.
//
//   HEX/        an image. It appears and disappears by one rename. Whoever uses it holds a shared flock on it
//   tmp-NAME/   work in progress, under an exclusive flock. Without one its process has died, and anybody removes it
//   alias-HEX   a link whose text is an id: what a compressed file or an engine's image turned out to be
#pragma once

#include <string>
#include <vector>

#include "tools/images/file_tree.hpp"
#include "tools/images/manifest.hpp"

namespace sim::images {

std::string cache_folder();

/// An empty folder in the cache, which is removed with this object. It waits while another of that name exists.
class Scratch {
 public:
  /// With a name of its own.
  Scratch();
  explicit Scratch(const std::string& name);
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;
  ~Scratch();

  const std::string& path() const { return path_; }

 private:
  std::string path_;
  File lock_;
};

/// Null: the cache lacks it. Otherwise it stays there until this process ends.
const Image* find_cached(const std::string& id);
/// `fill` applies the layers, unless the cache has the image. `source` is for the list.
const Image& add_to_cache(const Manifest& manifest, const std::string& source, const std::function<void(FileTree&)>& fill);

const Image* find_by_alias(const std::string& key);
void add_alias(const std::string& key, const Image& image);

struct CacheEntry {
  std::string id{};
  std::string source{};
  std::uint64_t bytes = 0;
};
std::vector<CacheEntry> cache_entries();
/// False: a process is using it.
bool remove_from_cache(const std::string& id);
/// Of the images with this source, only those that were added last stay, and those that a process is using.
void remove_older_versions(const std::string& source, std::size_t kept);
/// Removes what killed processes have left, and the aliases of images that are gone.
void remove_leftovers();

}  // namespace sim::images
