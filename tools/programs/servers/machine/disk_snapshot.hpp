// A snapshot of a host's files: how they differ from the root that was built for it. Another host with the same layout loads it.
//
// It is one file: the offset of the index, the data of all files, and the index. It never outlives `simulate`, so it is no format.
#pragma once

#include <map>
#include <string>

#include "tools/programs/linux/host.hpp"

namespace sim::servers {

/// Of a real file. It differs after any change of the file.
struct FileVersion {
  ino_t inode = 0;
  mode_t type = 0;
  std::int64_t changed = 0;
  std::uint64_t content = 0;  ///< a digest, since a write through mmap may leave the times alone
  friend bool operator==(const FileVersion&, const FileVersion&) = default;
};
/// By path.
using FileVersions = std::map<std::string, FileVersion>;

/// Before any program has run.
FileVersions list_first_files(const kernel::Inodes& inodes);
/// No process is left.
void save_snapshot(const kernel::Host& host, const FileVersions& first, const guest::Fd& snapshot);
/// Before any program has run. The Volume learns of no change, so all are durable.
void load_snapshot(kernel::Host& host, const guest::Fd& snapshot);

}  // namespace sim::servers
