// OwnFiles: the files of one guest, as a layer over those of the machine.
//
// The layer maps a path without links to a file, or to "removed". A file is a memfd of this process, which the guest opens through
// /proc. So the kernel reads, writes, maps and locks it, nothing is ever on a disk, and nothing outlives this process. A file of
// the machine is copied into the layer before it is changed. Permissions are kept, but not enforced.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tools/programs/ptrace/fd.hpp"

namespace sim::guest {

class OwnFiles {
 public:
  /// Also a folder or a symbolic link. It has nothing that differs between two runs.
  struct File {
    std::size_t number = 0;
    mode_t mode = 0;
    std::int64_t modified = 0;  ///< by the guest's wall clock
    std::string target{};       ///< of a link
    Fd content{};               ///< until its last name is gone. That of a folder is empty, and only stands for it
    std::uint32_t names = 0;
  };

  /// Where a path or a descriptor leads.
  struct Place {
    int error = 0;          ///< the way to it has failed
    std::string path{};     ///< absolute and without links; the root is ""
    mode_t type = 0;        ///< as in S_IFMT. 0: nothing has this name
    std::string target{};   ///< of a link
    File* own = nullptr;    ///< nullptr: it is the machine's, or unnamed
    bool unnamed = false;   ///< a pipe, a socket or a memfd that the guest has made
    bool diverted = false;  ///< the kernel would not find it by the guest's path
    bool hidden = false;    ///< the error is that the way leads to other processes

    /// A path by which the kernel finds it.
    std::string for_kernel() const;
  };

  struct Entry {
    std::string name;
    mode_t type = 0;
    ino_t inode = 0;
  };

  /// The thread that names a file.
  struct Caller {
    pid_t process = 0;
    pid_t thread = 0;
    std::string own_folder{};  ///< its current folder, if that is one of these, which the kernel does not know
  };

  /// `is_own_process` says whether an id belongs to the guest.
  explicit OwnFiles(std::function<bool(long)> is_own_process) : is_own_process_(std::move(is_own_process)) {}

  bool is_own_process(long id) const { return is_own_process_(id); }
  bool empty() const { return files_.empty() && changes_.empty(); }
  static ino_t inode_of(const File& file);

  /// `fd` may be AT_FDCWD.
  Place open_file(const Caller& caller, int fd);
  /// A relative path begins at the descriptor `folder`. `follow` is about a link at its end.
  Place find(const Caller& caller, int folder, std::string_view path, bool follow);

  // These return 0 or an errno.

  /// Nothing has the name yet. Afterwards `place` has the new file.
  int create(Place& place, mode_t mode, std::int64_t now);
  /// Afterwards `place` is an own file. It is no folder of the machine.
  int copy_from_machine(Place& place, bool with_content);
  int remove(const Place& place);
  /// `from` is own, and `to` is free.
  void link(const Place& from, const Place& to);
  void move(const Place& from, const Place& to);

  /// Whether the machine's list of this folder is not the guest's.
  bool changes_list_of(const Place& folder) const;
  /// In the order of the names, without "." and "..".
  std::vector<Entry> list(const Place& folder) const;
  /// The list that the guest is reading: it may remove entries between two parts of it.
  std::vector<Entry>& list_in_reading(const Place& folder) { return lists_[folder.path]; }

 private:
  Place at(const std::string& path);
  Place on_machine(const std::string& path);
  Place step(const Caller& caller, const Place& folder, const std::string& name);
  Place behind(const std::string& link, const std::string& target);
  void set(const std::string& path, File* file);

  std::function<bool(long)> is_own_process_;
  std::deque<File> files_;                // by number
  std::size_t named_ = 0;                 // of those
  std::map<std::string, File*> changes_;  // nullptr: removed
  std::map<std::string, Place> machine_;  // a cache: a start asks about the same folders hundreds of times
  std::map<std::string, std::vector<Entry>> lists_;
};

}  // namespace sim::guest
