// Inodes: what stat says on a host. The kernel's would show the real time, and numbers that differ between runs and machines.
#pragma once

#include <map>

#include "tools/programs/linux/descriptors.hpp"
#include "tools/programs/linux/file_system.hpp"
#include "tools/programs/linux/mounts.hpp"

namespace sim::kernel {

/// The file systems of a host. The numbers are the minors that programs see.
enum class Device : std::uint8_t {
  disk = 1,
  user_files,
  proc,
  dev,
  shm,
  run,
  terminals,
  memory,
  pipes,
  sockets,
  anonymous,
  shared
};

inline bool stores_files(Device device) {
  return device == Device::disk || device == Device::shm || device == Device::run || device == Device::shared;
}

class Inodes {
 public:
  struct Inode {
    ino_t number = 0;
    timespec accessed{};
    timespec modified{};
    timespec changed{};
    timespec born{};
    bool has_own_time = false;  ///< `modified` is settled
    std::optional<Owner> owner{};
  };

  /// What belongs to no single file.
  struct Superblock {
    timespec installed{};
    ino_t last_number = 0;
  };

  /// The root of the host is built.
  Inodes(const Kernel& kernel, const Mounts& mounts);

  /// Of a file's content or status, with the number that programs see.
  std::function<void(ino_t)> on_change;

  void replace_proc(dev_t real);
  Device device_of(dev_t real) const;
  dev_t real_device(Device device) const;
  bool is_named_pipe(const struct stat& status) const {
    return S_ISFIFO(status.st_mode) && device_of(status.st_dev) != Device::pipes;
  }
  /// Files are numbered in the order in which programs first see them.
  ino_t number_of(FileId file) { return inode(file).number; }
  FileId shown(FileId file);
  struct stat shown(struct stat status);
  timespec birth_of(FileId file) { return inode(file).born; }
  /// In a container, once Permissions has found it out.
  std::optional<Owner>& owner_of(FileId file) { return inode(file).owner; }

  void note_creation(FileId file);
  /// As with the mount option relatime.
  void note_read(FileId file);
  void note_write(FileId file);
  void note_change(FileId file);
  void set_times(FileId file, const FileTimes& times);
  /// A copy has taken the place of a file.
  void replace(FileId old_file, FileId copy);

  // For a snapshot of the disk.
  /// Nothing: no program has seen it.
  std::optional<Inode> find(FileId file) const;
  Superblock superblock() const { return {.installed = installed_, .last_number = last_number_}; }
  void restore(FileId file, const Inode& saved) { inodes_[file] = saved; }
  void restore(const Superblock& saved);

 private:
  Inode& inode(FileId file);
  timespec now() const { return timespec_of(clock_.read(ClockKind::realtime)); }

  const Clock& clock_;
  bool is_container_;
  timespec installed_;  // the time of the files that were there at first
  std::map<dev_t, Device> devices_;
  std::map<FileId, Inode> inodes_;
  ino_t last_number_ = 1;
};

}  // namespace sim::kernel
