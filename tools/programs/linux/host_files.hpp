// HostFiles: the calls on files of a host. The kernel makes them. Before and after, the Disk learns what changes, and what would
// show the real machine is replaced.
#pragma once

#include "tools/programs/linux/disk.hpp"
#include "tools/programs/linux/lookup.hpp"
#include "tools/programs/linux/procfs.hpp"
#include "tools/programs/linux/shared_volumes.hpp"

namespace sim::kernel {

class HostFiles final : public FileSystem {
 public:
  HostFiles(Inodes& inodes, Permissions& permissions, SharedVolumes& shared, Disk& disk, Procfs& procfs)
      : inodes_(inodes), permissions_(permissions), shared_(shared), disk_(disk), procfs_(procfs) {}

  /// If `path` does not exist, a program that asks for it gets `file`. Its folder may be read-only, and does not list it.
  void provide(std::string path, std::string file) { provided_[std::move(path)] = std::move(file); }
  /// Its folder does not list it.
  void unlist(FileId file) { unlisted_.insert(file); }

  Outcome open(Call& call, FileName name, OpenHow how) override;
  Outcome stat(Call& call, FileName name, StatBuffer buffer) override;
  Outcome statfs(Call& call, FileName name, Ptr<struct statfs> buffer) override;
  Outcome access(Call& call, FileName name, int mode) override;
  Outcome readlink(Call& call, FileName name, Ptr<char> buffer, int size) override;
  Outcome getdents(Call& call, int fd, Ptr<char> buffer, unsigned size) override;
  Outcome chdir(Call& call, FileName name) override;

  Outcome mkdir(Call& call, FileName name, mode_t) override { return create_entry(call, name); }
  Outcome mknod(Call& call, FileName name, mode_t) override { return create_entry(call, name); }
  Outcome symlink(Call& call, Ptr<char>, FileName name) override { return create_entry(call, name); }
  Outcome link(Call& call, FileName from, FileName to) override;
  Outcome rename(Call& call, FileName from, FileName to, unsigned flags) override;
  Outcome unlink(Call& call, FileName name, bool is_folder) override;
  Outcome truncate(Call& call, FileName name, off_t size) override;
  Outcome chmod(Call& call, FileName name, mode_t) override { return change_status(call, name); }
  Outcome chown(Call& call, FileName name, uid_t user, gid_t group) override;
  Outcome change_attribute(Call& call, FileName name) override { return change_status(call, name); }
  Outcome set_times(Call& call, FileName name, const FileTimes& times) override;

 private:
  Outcome show_status(Call& call, FileName name, StatBuffer buffer, const struct stat& real);
  bool is_on_disk(const Found& found) const { return inodes_.device_of(found.status.st_dev) == Device::disk; }
  /// It fails with ENOENT for a file that Procfs hides.
  void vet(Call& call, const Found& found);
  std::optional<long> execute_on_provided(Call& call, FileName name, const Request& request) const;
  Outcome open_existing(Call& call, Found& found, OpenHow how);
  Outcome create_file(Call& call, FileName name, OpenHow how);
  Outcome create_entry(Call& call, FileName name);
  long change_entry(Call& call, Volume::Entry::Kind kind, const FolderAndName& entry, const FolderAndName* from = nullptr);
  void before_change(Found& found);
  void note_creation(const Call& call, const Found& file, const Found& folder);
  void note_lost_name(const struct stat& status);
  Outcome change_status(Call& call, FileName name);
  std::vector<std::pair<off_t, FolderEntry>> list(const OpenFile& folder, off_t position);

  Inodes& inodes_;
  Permissions& permissions_;
  SharedVolumes& shared_;
  Disk& disk_;
  Procfs& procfs_;
  std::map<std::string, std::string> provided_;
  std::set<FileId> unlisted_;
};

}  // namespace sim::kernel
