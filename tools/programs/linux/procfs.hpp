// Procfs: what a host's /proc says. The real one is mounted, for its folders and links. But a file shows only if it is known here,
// and most get their content from here, whichever way they are read.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "tools/programs/linux/inodes.hpp"
#include "tools/programs/linux/sockets.hpp"

namespace sim::kernel {

class Procfs {
 public:
  /// What the content of a file is made of.
  struct Source {
    Kernel& kernel;
    Inodes& inodes;
    Sockets& sockets;
    long thread = 0;   ///< in whose folder it lies
    std::string name;  ///< the last part of its path
  };

  Procfs(Kernel& kernel, Inodes& inodes, Sockets& sockets) : kernel_(kernel), inodes_(inodes), sockets_(sockets) {}

  /// Its mounts and sysctls show from now on.
  void describe_container(const Mounts& mounts, const std::vector<Sysctl>& sysctls);
  void forget_contents() { contents_.clear(); }

  /// `path` is absolute, and has no links.
  bool shows(const std::string& path) const;
  /// The files that it shows and the kernel does not have, with their content. Before Linux 6.2, a namespace of users has nothing
  /// in /proc/sys/net/core.
  std::map<std::string, std::string> lacking_files() const;
  /// With "self" for the number of a process, and "N" for other numbers.
  static std::string general_name(const std::string& path);
  /// For a read at that offset. Null: the kernel's content repeats. It fails for a file that is hidden.
  const std::string* content_of(const OpenFile& file, off_t offset);

 private:
  Kernel& kernel_;
  Inodes& inodes_;
  Sockets& sockets_;
  std::map<std::string, std::string> of_container_;  // by the general name. They come before all others
  std::map<FileId, std::string> contents_;           // as they were when they were last read from their beginnings
};

// proc_process.cpp
std::string proc_stat(const Procfs::Source& source);
std::string proc_statm(const Procfs::Source& source);
std::string proc_status(const Procfs::Source& source);
std::string proc_limits(const Procfs::Source& source);
std::string proc_maps(const Procfs::Source& source);
std::string proc_smaps(const Procfs::Source& source);
std::string proc_auxv(const Procfs::Source& source);
std::string proc_fdinfo(const Procfs::Source& source);
std::string proc_cmdline(const Procfs::Source& source);
std::string proc_comm(const Procfs::Source& source);

// proc_network.cpp
std::string proc_net_dev(const Procfs::Source& source);
std::string proc_net_route(const Procfs::Source& source);
/// tcp, tcp6, udp and udp6.
std::string proc_net_sockets(const Procfs::Source& source);

}  // namespace sim::kernel
