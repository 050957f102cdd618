// SharedVolumes: folders that several hosts see, as containers on one machine do.
//
// A host's step must follow from its orders alone, so hosts cannot really share files. Each has a copy. After a step it reports
// what its programs have changed, and before a step it repeats what the others have. Steps never overlap, so all see one sequence
// of changes. Names are reported call by call; contents are compared with what the others know, which also finds writes through
// mmap. No fault of a disk reaches these files.
#pragma once

#include "tools/programs/linux/permissions.hpp"
#include "tools/programs/linux/shared_locks.hpp"
#include "tools/programs/linux/shared_pipe.hpp"

namespace sim::kernel {

class SharedVolumes {
 public:
  SharedVolumes(Kernel& kernel, Inodes& inodes, Permissions& permissions, std::vector<SharedMount> mounts, std::uint32_t host);

  /// As the others know this host.
  std::uint32_t host() const { return host_; }

  bool is_shared(const struct stat& status) const { return inodes_.device_of(status.st_dev) == Device::shared; }

  /// These ignore files of other file systems.
  void before_change(const Found& file);
  void note_write(const OpenFile& file);
  void note_mapping(const OpenFile& file);
  void note_lock(const OpenFile& file);
  void note_creation(const Found& file);
  void note_link(const Found& file, const FolderAndName& to);
  void note_rename(const FolderAndName& from, const FolderAndName& to, unsigned flags);
  void note_removal(const FolderAndName& entry);
  /// A program is about to open it.
  void open_pipe(const Found& pipe, bool for_writing);
  /// The host that has made it. Nothing: this one has.
  std::optional<std::uint32_t> host_of_socket(const Found& socket) const;
  /// The name of a file for all hosts, and the way back. Empty: this host has no such volume.
  std::string shared_name_of(const Found& file) const;
  std::string path_of(const std::string& shared_name) const;

  void apply(const shared::Changes& changes);
  /// After the orders of a step.
  void begin_step();
  std::vector<shared::Change> take_changes();
  /// The time until the next step that it needs. kNever: none.
  std::int64_t next_look() const;
  /// The others know already that their locks are gone.
  void forget_processes();

 private:
  struct Tracked {
    Fd file;                // by O_PATH
    std::string content{};  // as the other hosts know it
  };
  struct Locked {
    Fd file;
    SharedLocks locks;
  };

  const SharedMount& mount_of(const std::string& path) const;
  std::string within_volume(const std::string& path) const { return path.substr(mount_of(path).path.size()); }
  void report(const std::string& path, decltype(shared::Change::what) what);
  void require_relays(const Found& file) const;
  SharedPipe& pipe_of(const Found& file);
  void report_pipes();
  void populate_from_image();
  void report_tree(const std::string& folder);
  std::string name_of(const Found& file) const;
  void report_file(ino_t number);
  void forget_needless_locks();
  void note_write_above(const std::string& path);
  SharedLocks& locks_of(const Fd& file, FileId id);
  bool repeat_on_name(std::uint32_t host, const std::string& root, const shared::Change& change);
  bool repeat_on_file(std::uint32_t host, const std::string& path, const shared::Change& change);

  Kernel& kernel_;
  Inodes& inodes_;
  Permissions& permissions_;
  std::vector<SharedMount> mounts_;
  std::uint32_t host_;
  std::vector<shared::Change> changes_;  // of this step
  // By the numbers that programs see, whose order repeats.
  std::map<ino_t, Tracked> tracked_;
  std::map<ino_t, Locked> locked_;
  std::set<ino_t> dirty_;
  std::set<ino_t> mapped_;
  std::map<ino_t, SharedPipe> pipes_;
  std::map<FileId, std::uint32_t> foreign_channels_;  // the hosts that have made sockets and named pipes
};

}  // namespace sim::kernel
