// Finds the file that a call of a host's program names. This process has the same root, but /proc/self means another process.
#pragma once

#include <optional>
#include <string>

#include "tools/programs/linux/file_system.hpp"

namespace sim::kernel {

struct Found {
  Fd file;  ///< by O_PATH, unless the call names a descriptor
  struct stat status {};

  FileId id() const { return FileId::of(status); }
  /// Absolute, and without links.
  std::string path() const { return read_link(file.proc_path()); }
};

/// Nothing: there is no such file.
std::optional<Found> look_up(const Call& call, const FileName& name);

/// A name in a folder, which need not exist.
struct FolderAndName {
  Found folder;
  std::string name;

  std::string path() const;
  std::optional<struct stat> status() const;
};

/// Nothing: there is no such folder, or the path ends in no name.
std::optional<FolderAndName> look_up_entry(const Call& call, const FileName& name);

}  // namespace sim::kernel
