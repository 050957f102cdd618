// The namespaces of a machine, and the tree of files that its programs see.
//
// The root is a tmpfs, which is the node's disk. The programs and libraries of the real host are mounted into it, read-only. The
// network namespace has only a loopback device, so no packet can leave, whatever a program does.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace sim::servers {

struct Layout {
  std::string name;
  std::uint32_t address = 0;
  std::string hosts;
  std::vector<std::string> shown;                           ///< further folders of the real host
  std::vector<std::string> folders;                         ///< empty ones on the disk
  std::vector<std::pair<std::string, std::string>> copies;  ///< from the real host to the disk
};

inline constexpr std::int64_t kMemoryBytes = std::int64_t{4} << 30U;
inline constexpr std::int64_t kDiskBytes = std::int64_t{4} << 30U;
/// Files of the machine itself. The attic keeps deleted files until their deletion is durable.
inline constexpr const char* kAttic = "/.machine/attic";
inline constexpr const char* kClockFile = "/dev/.clock";

/// Returns in a child that is process 1 of new namespaces; the caller waits for it, and exits. These two throw a
/// std::runtime_error with a sentence for the user.
void become_init();
void build_root(const Layout& layout);
/// Empties what is only in memory: /run, /dev/shm, and the objects of System V.
void clear_volatile_files();

}  // namespace sim::servers
