// OwnFileSystem: the calls on files of an isolated program.
//
// The kernel makes only those that read the files of the user's machine, and those that reach an own file by its memfd. All changes
// of names and of metadata happen in OwnFiles.
#pragma once

#include "tools/programs/linux/file_system.hpp"
#include "tools/programs/rootfs/own_files.hpp"

namespace sim::rootfs {

class OwnFileSystem final : public kernel::FileSystem {
 public:
  using Call = kernel::Call;
  using FileName = kernel::FileName;
  using Outcome = kernel::Outcome;
  template <class T>
  using Ptr = kernel::Ptr<T>;

  explicit OwnFileSystem(kernel::Processes& processes) : files_([&processes](long id) { return processes.real_id(id) != 0; }) {}

  Outcome open(Call& call, FileName name, kernel::OpenHow how) override;
  Outcome stat(Call& call, FileName name, kernel::StatBuffer buffer) override;
  Outcome statfs(Call& call, FileName name, Ptr<struct statfs>) override { return read_attribute(call, name); }
  Outcome access(Call& call, FileName name, int mode) override;
  Outcome readlink(Call& call, FileName name, Ptr<char> buffer, int size) override;
  Outcome getdents(Call& call, int fd, Ptr<char> buffer, unsigned size) override;
  Outcome read_attribute(Call& call, FileName name) override;
  Outcome execve(Call& call, FileName name) override;
  Outcome chdir(Call& call, FileName name) override;
  Outcome getcwd(Call& call, Ptr<char> buffer, std::size_t size) override;

  Outcome mkdir(Call& call, FileName name, mode_t mode) override;
  Outcome mknod(Call& call, FileName name, mode_t mode) override;
  Outcome symlink(Call& call, Ptr<char> target, FileName name) override;
  Outcome link(Call& call, FileName from, FileName to) override;
  Outcome rename(Call& call, FileName from, FileName to, unsigned flags) override;
  Outcome unlink(Call& call, FileName name, bool is_folder) override;
  Outcome truncate(Call& call, FileName name, off_t size) override;
  Outcome chmod(Call& call, FileName name, mode_t mode) override;
  Outcome chown(Call& call, FileName name, uid_t owner, gid_t group) override;
  Outcome set_times(Call& call, FileName name, const kernel::FileTimes& times) override;

  bool is_shared(Call& call, int fd) override;

 private:
  /// A file that a call names.
  struct Named : guest::OwnFiles::Place {
    std::optional<std::size_t> argument;  ///< that has its path. Nothing: it is named by a descriptor
  };

  /// These three fail as the call does.
  Named find(Call& call, const FileName& name);
  void create(Call& call, Named& file, mode_t type, mode_t mode);
  void make_own(Call& call, Named& file, bool with_content);
  /// The kernel makes the call, and finds the file under another path if need be.
  static Outcome by_kernel(Call& call, const Named& file, const kernel::Request& request);
  static Outcome by_kernel(Call& call, const Named& file) { return by_kernel(call, file, call.request); }

  guest::OwnFiles files_;
};

}  // namespace sim::rootfs
