// The limits of an image. docs/reference/limits.md states them.
#pragma once

#include <climits>
#include <cstddef>
#include <cstdint>

#include "tools/images/failure.hpp"

namespace sim::images {

inline constexpr std::uint64_t kMaxBytes = std::uint64_t{32} << 30U;  ///< of an archive, and of all layers, after decompression
inline constexpr std::size_t kMaxJsonBytes = std::size_t{4} << 20U;
inline constexpr std::size_t kMaxDockerfileBytes = std::size_t{256} << 10U;
inline constexpr std::size_t kMaxMembers = 10'000;  ///< files in the outer archive
inline constexpr std::size_t kMaxManifests = 256;
inline constexpr std::size_t kMaxLayers = 256;
inline constexpr std::size_t kMaxEntries = 2'000'000;                  ///< of all layers, with the folders that they imply
inline constexpr std::size_t kMaxNameBytes = std::size_t{512} << 20U;  ///< of all paths, and of links each time they are followed
inline constexpr std::size_t kMaxDepth = 128;
inline constexpr std::size_t kMaxLinksInPath = 40;      ///< as in Linux
inline constexpr std::size_t kMaxCachedVersions = 5;    ///< of one name in an engine's store
inline constexpr std::size_t kMaxSearchedImages = 100;  ///< in Docker's containerd store, for the id of a bundle's image

inline void check_path_length(std::string_view path) {
  if (path.size() >= PATH_MAX) fail("a path is longer than {} bytes", PATH_MAX - 1);
}

}  // namespace sim::images
