// Host: what a Kernel has besides threads and time when it is a whole host. This process is process 1 of the host's namespaces,
// and its root is built (rootfs/root.hpp).
#pragma once

#include "tools/programs/linux/async_io.hpp"
#include "tools/programs/linux/host_files.hpp"
#include "tools/programs/linux/network.hpp"
#include "tools/programs/linux/pid_namespace.hpp"
#include "tools/programs/linux/terminal.hpp"
#include "tools/programs/linux/traps.hpp"

namespace sim::kernel {

class Host {
 public:
  /// `undo_dir` is as for Volume.
  Host(Kernel& kernel, IpAddress address, std::string undo_dir, const Mounts& mounts);
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host() { kernel_.host = nullptr; }

  /// What they have written stays.
  void kill_all();
  /// These two surround the start of a container's process 1.
  void begin_pid_namespace();
  void note_new_proc();

  Inodes inodes;
  Permissions permissions;
  SharedVolumes shared;
  Disk disk;
  AsyncIo async_io;
  Network network;
  Procfs procfs;
  HostFiles files;
  Traps traps;
  Terminal terminal;
  /// What a process writes to a file of the kind `report`.
  std::function<void(const Process&, std::string_view bytes)> on_report;
  /// The same for the kind `control`.
  std::function<Outcome(Call&, const std::string& bytes)> on_control;
  /// If set, it sees what is about to be written to a file or to /dev/null.
  std::function<void(const Process&, FileId, const Buffers&)> on_file_write;

 private:
  void complete_proc();

  Kernel& kernel_;
  std::optional<PidNamespace> pid_namespace_;
};

}  // namespace sim::kernel
