// The calls that name, change or list files, for a guest that has its own. The kernel makes only those that read the machine's
// files, and those that reach an own file by its memfd. All changes of names and of metadata happen in OwnFiles.
#ifdef __x86_64__

#include <dirent.h>
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstring>

#include "tools/programs/ptrace/rulings.hpp"

namespace sim::guest {

namespace {

using Place = OwnFiles::Place;

constexpr mode_t kPermissions = 07777;
/// That of the user is no input of a run.
constexpr mode_t kUmask = 022;
constexpr blksize_t kBlockSize = 4096;

/// How a call says which file it means.
enum class Naming : std::uint8_t {
  path,        ///< a link at its end is followed
  link,        ///< a path, whose last link is not followed
  path_at,     ///< the descriptor of a folder, and a path
  link_at,     ///< the same, not followed
  descriptor,  ///< of the file
};

class PathCall;

struct PathCallForm {
  long number;
  Ruling (PathCall::*rule)();
  Naming naming;
  std::size_t flags_at = 0;  ///< the argument with AT_ flags; 0: none
  std::size_t first = 0;     ///< the argument at which the naming begins
};

/// Nothing: it cannot be read, or has no end.
std::optional<std::string> path_in_memory(const Thread& t, long address) {
  constexpr std::size_t part = 256;  // divides a page, so that no read crosses into one that is missing
  std::string path;
  while (path.size() < PATH_MAX) {
    std::array<char, part> buffer{};
    const long from = address + std::ssize(path);
    const std::size_t size = part - static_cast<std::size_t>(from) % part;
    if (!t.read(from, buffer.data(), size)) return std::nullopt;
    const std::size_t length = strnlen(buffer.data(), size);
    path.append(buffer.data(), length);
    if (length < size) return path;
  }
  return std::nullopt;
}

/// Files there are settings of the kernel.
bool is_of_kernel(const Place& place) { return place.path.starts_with("/proc/") || place.path.starts_with("/sys/"); }

/// What is written to these reaches nobody else. OwnFiles::find leads to no other process than the guest's.
bool is_harmless_to_write(const Place& place) {
  constexpr std::array<std::string_view, 6> devices{"/dev/null",   "/dev/zero",    "/dev/full",
                                                    "/dev/random", "/dev/urandom", "/dev/tty"};
  const bool of_process = place.path.starts_with("/proc/") && place.path.find_first_of("123456789") == std::strlen("/proc/");
  return place.unnamed || (of_process && place.type == S_IFREG) || std::count(devices.begin(), devices.end(), place.path) > 0;
}

class PathCall {
 public:
  PathCall(OwnFiles& files, const Thread& t, const PathCallForm& form, std::int64_t now)
      : files_(files), t_(t), form_(form), now_(now), flags_(form.flags_at == 0 ? 0 : t.small(form.flags_at)) {}

  Ruling rule() {
    place_ = named(form_.first, follows());
    Ruling ruling = place_.error != 0 ? failure_of(place_) : (this->*form_.rule)();
    // It names no file: names are often random, and a program may write many.
    if (ruling.remark.empty() && has_written_)
      ruling.remark =
          "writes files. Each node has its own, in memory: nobody else sees them, and a crash or the run's end deletes them";
    return ruling;
  }

  Ruling open_file() {
    const int flags = open_flags();
    if ((flags & O_TMPFILE) == O_TMPFILE) return Ruling::failure(EOPNOTSUPP);  // libraries then make a name, and remove it
    const bool writes = (flags & O_ACCMODE) != O_RDONLY || (flags & O_TRUNC) != 0;
    if (place_.type == 0) {
      if ((flags & O_CREAT) == 0) return Ruling::failure(ENOENT);
      const long mode = rest(t_.call() == SYS_creat ? 0 : 1);
      if (Ruling made = create(S_IFREG, mode); made.result != 0) return made;
    } else {
      if ((flags & O_CREAT) != 0 && (flags & O_EXCL) != 0) return Ruling::failure(EEXIST);
      if (place_.type == S_IFLNK && (flags & O_PATH) == 0) return Ruling::failure(ELOOP);
      if (place_.type == S_IFDIR && writes) return Ruling::failure(EISDIR);
      if (place_.type != S_IFDIR && (flags & O_DIRECTORY) != 0) return Ruling::failure(ENOTDIR);
      // A terminal can be changed through a descriptor that is only for reading.
      const bool device = place_.type == S_IFCHR || place_.type == S_IFBLK;
      if (device && !is_harmless_to_write(place_))
        return Ruling::failure(EPERM, "tried to open " + place_.path + ", which was refused: nodes share no device");
      if (writes && !is_harmless_to_write(place_)) {
        if (Ruling copied = make_own((flags & O_TRUNC) == 0); copied.result != 0) return copied;
      }
    }
    Ruling ruling = by_kernel();
    if (place_.own == nullptr) return ruling;
    if (writes) place_.own->modified = now_;
    if (t_.call() != SYS_creat) ruling.open_flags = flags & ~(O_CREAT | O_EXCL | O_NOFOLLOW | O_DIRECTORY | O_DIRECT);
    return ruling;
  }

  Ruling by_kernel() {
    if (by_descriptor_) return {};
    if (place_.type == 0) return Ruling::failure(ENOENT);
    if (!place_.diverted) return {};
    return {.path = place_.for_kernel(), .path_at = rest_at(form_.first) - 1};
  }

  Ruling execute() {
    if (place_.own == nullptr || by_descriptor_) return by_kernel();
    if (place_.type != S_IFREG || (place_.own->mode & S_IXUSR) == 0) return Ruling::failure(EACCES);
    // The interpreter would be told the path of the memfd.
    std::array<char, 2> head{};
    if (pread(place_.own->content.get(), head.data(), head.size(), 0) > 0 && head == std::array{'#', '!'})
      return Ruling::failure(EACCES,
                             "tried to execute a script that it has written, which was refused: pass it to its interpreter");
    return by_kernel();
  }

  Ruling status() {
    if (place_.own == nullptr) return by_kernel();
    const OwnFiles::File& file = *place_.own;
    struct stat real {};
    if (stat(place_.for_kernel().c_str(), &real) != 0) return Ruling::failure(errno);
    struct stat info {};
    info.st_ino = OwnFiles::inode_of(file);
    info.st_mode = file.mode;
    info.st_nlink = file.names;
    info.st_uid = real.st_uid;
    info.st_gid = real.st_gid;
    info.st_size = place_.type == S_IFLNK ? std::ssize(file.target) : real.st_size;
    info.st_blksize = kBlockSize;
    info.st_blocks = (info.st_size + S_BLKSIZE - 1) / S_BLKSIZE;
    info.st_mtim = {file.modified / kSecond, file.modified % kSecond};
    info.st_atim = info.st_mtim;
    info.st_ctim = info.st_mtim;
    if (t_.call() == SYS_statx) {
      t_.put(rest(2), extended(info));
    } else {
      t_.put(rest(0), info);
    }
    return {.result = 0};
  }

  Ruling check_access() {
    if (place_.own == nullptr) return by_kernel();
    const bool denied = (rest(0) & X_OK) != 0 && (place_.own->mode & S_IXUSR) == 0;
    return Ruling::failure(denied ? EACCES : 0);
  }

  Ruling read_link() {
    // A link in /proc may stand for an own file, and would name its memfd.
    const bool in_proc = place_.type == S_IFLNK && place_.path.starts_with("/proc/");
    const Place meant = in_proc ? files_.find(t_, AT_FDCWD, place_.path, true) : place_;
    if (meant.own == nullptr || meant.own->names == 0) return by_kernel();
    const auto room = static_cast<int>(rest(1));
    if (place_.type != S_IFLNK || room <= 0) return Ruling::failure(EINVAL);
    const std::string& target = in_proc ? meant.path : place_.target;
    const std::size_t size = std::min(target.size(), static_cast<std::size_t>(room));
    t_.write(rest(0), target.data(), size);
    return {.result = static_cast<long>(size)};
  }

  // The position of the open folder counts its entries.
  Ruling read_folder() {
    if (place_.type != S_IFDIR || !files_.changes_list_of(place_)) return {};
    const Fd folder = t_.process->copy_of(t_.small(0));
    const off_t position = lseek(folder.get(), 0, SEEK_CUR);
    if (position < 0) return Ruling::failure(errno);
    std::vector<OwnFiles::Entry>& entries = files_.list_in_reading(place_);
    if (position == 0) {
      entries = files_.list(place_);
      entries.insert(entries.begin(), {{".", S_IFDIR, 1}, {"..", S_IFDIR, 1}});
    }
    if (entries.empty() && place_.own == nullptr) return {};  // the kernel has begun this list
    const auto room = static_cast<std::uint32_t>(rest(1));
    auto next = static_cast<std::size_t>(position);
    std::string records;
    for (; next < entries.size(); ++next) {
      const std::string record = record_of(entries[next], next + 1);
      if (records.size() + record.size() > room) break;
      records += record;
    }
    if (records.empty() && next < entries.size()) return Ruling::failure(EINVAL);
    if (lseek(folder.get(), static_cast<off_t>(next), SEEK_SET) < 0) return Ruling::failure(errno);
    t_.write(rest(0), records.data(), records.size());
    return {.result = std::ssize(records)};
  }

  Ruling change_folder() {
    if (place_.type != S_IFDIR) return Ruling::failure(place_.type == 0 ? ENOENT : ENOTDIR);
    if (place_.own != nullptr) {
      t_.process->own_folder = place_.path;
      return {.result = 0};
    }
    if (access(place_.for_kernel().c_str(), X_OK) != 0) return Ruling::failure(errno);
    t_.process->own_folder.clear();
    return by_kernel();
  }

  Ruling make_folder() { return create(S_IFDIR, rest(0)); }

  Ruling make_node() {
    const long type = rest(0) & S_IFMT;
    if (type == 0 || type == S_IFREG) return create(S_IFREG, rest(0));
    return Ruling::failure(EPERM, "tried to make a named pipe or a device, which was refused: its own files are only plain ones");
  }

  Ruling make_symbolic_link() {
    const std::optional<std::string> target = path_in_memory(t_, t_.argument(0));
    if (!target || target->empty()) return Ruling::failure(target ? ENOENT : EFAULT);
    Ruling made = create(S_IFLNK, ACCESSPERMS);
    if (made.result == 0) place_.own->target = *target;
    return made;
  }

  Ruling make_link() {
    const Place to = named(rest_at(form_.first), false);
    if (to.error != 0) return failure_of(to);
    if (to.type != 0) return Ruling::failure(EEXIST);
    if (place_.type == S_IFDIR) return Ruling::failure(EPERM);
    if (is_of_kernel(to) || (by_descriptor_ && place_.own == nullptr)) return refusal();
    if (Ruling copied = make_own(true); copied.result != 0) return copied;
    if (place_.own->names == 0) return Ruling::failure(ENOENT);
    files_.link(place_, to);
    return {.result = 0};
  }

  Ruling rename_file() {
    const Place to = named(rest_at(form_.first), false);
    const int how = t_.call() == SYS_renameat2 ? t_.small(4) : 0;
    if (to.error != 0) return failure_of(to);
    if (place_.type == 0) return Ruling::failure(ENOENT);
    if ((how & ~RENAME_NOREPLACE) != 0 || to.path.starts_with(place_.path + "/")) return Ruling::failure(EINVAL);
    if (to.type != 0 && how != 0) return Ruling::failure(EEXIST);
    if (to.path == place_.path) return {.result = 0};
    if (to.type != 0 && (to.type == S_IFDIR) != (place_.type == S_IFDIR))
      return Ruling::failure(to.type == S_IFDIR ? EISDIR : ENOTDIR);
    if (is_of_kernel(to) || is_of_kernel(place_)) return refusal();
    if (place_.type == S_IFDIR && place_.own == nullptr) return Ruling::failure(EXDEV);  // as in overlayfs: mv then copies it
    if (Ruling copied = make_own(true); copied.result != 0) return copied;
    if (const int error = to.type == 0 ? 0 : files_.remove(to); error != 0) return Ruling::failure(error);
    files_.move(place_, to);
    return {.result = 0};
  }

  Ruling remove_file() {
    const bool folder = t_.call() == SYS_rmdir || (t_.call() == SYS_unlinkat && (rest(0) & AT_REMOVEDIR) != 0);
    if (place_.type == 0) return Ruling::failure(ENOENT);
    if (folder != (place_.type == S_IFDIR)) return Ruling::failure(folder ? ENOTDIR : EISDIR);
    if (is_of_kernel(place_)) return refusal();
    has_written_ = true;
    return Ruling::failure(files_.remove(place_));
  }

  Ruling truncate_file() {
    if (place_.type == S_IFDIR) return Ruling::failure(EISDIR);
    if (Ruling copied = make_own(true); copied.result != 0) return copied;
    place_.own->modified = now_;
    return by_kernel();
  }

  Ruling change_mode() {
    if (place_.unnamed) return by_kernel();
    Ruling copied = make_own(true);
    if (copied.result == 0) place_.own->mode = place_.type | (static_cast<mode_t>(rest(0)) & kPermissions);
    return copied;
  }

  Ruling change_owner() {
    if (place_.type == 0) return Ruling::failure(ENOENT);
    const auto stays = [](long asked, std::uint32_t own) { return static_cast<int>(asked) == -1 || asked == own; };
    return stays(rest(0), geteuid()) && stays(rest(1), getegid()) ? Ruling{.result = 0} : refusal();
  }

  Ruling change_times() {
    if (place_.unnamed) return by_kernel();
    Ruling copied = make_own(true);
    if (copied.result == 0) place_.own->modified = asked_time(place_.own->modified);
    return copied;
  }

 private:
  bool has_folder() const { return form_.naming == Naming::path_at || form_.naming == Naming::link_at; }
  /// The argument after a naming that begins at `first`.
  std::size_t rest_at(std::size_t first) const { return first + (has_folder() ? 2 : 1); }
  long rest(std::size_t n) const { return t_.argument(rest_at(form_.first) + n); }

  int open_flags() const {
    if (t_.call() == SYS_creat) return O_CREAT | O_WRONLY | O_TRUNC;
    const auto flags = static_cast<int>(rest(0));
    return (flags & O_PATH) == 0 ? flags : flags & (O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW);
  }

  bool follows() const {
    if (form_.rule == &PathCall::open_file) {
      const int flags = open_flags();
      return (flags & O_NOFOLLOW) == 0 && (flags & (O_CREAT | O_EXCL)) != (O_CREAT | O_EXCL);
    }
    if (form_.naming == Naming::link || form_.naming == Naming::link_at) return (flags_ & AT_SYMLINK_FOLLOW) != 0;
    return (flags_ & AT_SYMLINK_NOFOLLOW) == 0;
  }

  Place named(std::size_t first, bool follow) {
    const long address = t_.argument(rest_at(first) - 1);
    const bool may_be_empty = (flags_ & AT_EMPTY_PATH) != 0 && first == form_.first;
    const bool may_be_null = may_be_empty || (has_folder() && form_.rule == &PathCall::change_times);
    if (form_.naming != Naming::descriptor && !(may_be_null && address == 0)) {
      const std::optional<std::string> path = path_in_memory(t_, address);
      if (!path) return {.error = EFAULT};
      if (!path->empty() || !may_be_empty) return files_.find(t_, has_folder() ? t_.small(first) : AT_FDCWD, *path, follow);
    }
    by_descriptor_ = true;
    // These are a third of the calls of a start.
    const bool only_reads = form_.rule == &PathCall::status || form_.rule == &PathCall::read_folder;
    return only_reads && files_.empty() ? Place{} : files_.open_file(t_, t_.small(first));
  }

  static Ruling failure_of(const Place& place) {
    return Ruling::failure(place.error, place.hidden ? "looked for other processes in /proc, but a node sees only its own" : "");
  }

  static Ruling refusal() {
    return Ruling::failure(EPERM, "tried to change a device, a folder, an owner or an open file of the machine, which was refused");
  }

  Ruling outcome_of_making(int error) {
    has_written_ = has_written_ || error == 0;
    if (error == ENOSPC) return Ruling::failure(error, "has 1,024 files of its own, and gets no more");
    if (error == EFBIG) return Ruling::failure(error, "tried to change a file of more than 256 MiB, which is too large to copy");
    if (error == EMFILE) return Ruling::failure(error, "gets no more files of its own: raise `ulimit -n`");
    return Ruling::failure(error);
  }

  Ruling create(mode_t type, long mode) {
    if (place_.type != 0) return Ruling::failure(EEXIST);
    if (is_of_kernel(place_)) return refusal();
    // A JVM may not open its counters (Traced::on_open), and should not count as a program that writes files.
    if (place_.path.find("/hsperfdata_") != std::string::npos) return Ruling::failure(EACCES);
    return outcome_of_making(files_.create(place_, type | (static_cast<mode_t>(mode) & kPermissions & ~kUmask), now_));
  }

  /// With the result 0, place_ is own.
  Ruling make_own(bool with_content) {
    if (place_.own != nullptr) return {.result = 0};
    if (place_.type == 0) return Ruling::failure(ENOENT);
    const bool plain = place_.type == S_IFREG || place_.type == S_IFLNK;
    if (!plain || by_descriptor_ || is_of_kernel(place_)) return refusal();
    return outcome_of_making(files_.copy_from_machine(place_, with_content));
  }

  /// The second of the two times of utime and its like.
  std::int64_t asked_time(std::int64_t unchanged) const {
    const long times = rest(0);
    if (times == 0) return now_;
    constexpr std::int64_t latest = kNever / kSecond;
    if (t_.call() == SYS_utime) return std::clamp<std::int64_t>(t_.get<std::array<long, 2>>(times)[1], 0, latest) * kSecond;
    const long second = times + long{sizeof(timespec)};
    if (t_.call() != SYS_utimensat) return t_.span(second, kMicrosecond);
    const long special = t_.get<timespec>(second).tv_nsec;
    if (special == UTIME_OMIT) return unchanged;
    return special == UTIME_NOW ? now_ : t_.span(second);
  }

  static struct statx extended(const struct stat& info) {
    struct statx out {};
    out.stx_mask = STATX_BASIC_STATS;
    out.stx_ino = info.st_ino;
    out.stx_mode = static_cast<std::uint16_t>(info.st_mode);
    out.stx_nlink = static_cast<std::uint32_t>(info.st_nlink);
    out.stx_uid = info.st_uid;
    out.stx_gid = info.st_gid;
    out.stx_size = static_cast<std::uint64_t>(info.st_size);
    out.stx_blksize = kBlockSize;
    out.stx_blocks = static_cast<std::uint64_t>(info.st_blocks);
    out.stx_mtime.tv_sec = info.st_mtim.tv_sec;
    out.stx_mtime.tv_nsec = static_cast<std::uint32_t>(info.st_mtim.tv_nsec);
    out.stx_atime = out.stx_mtime;
    out.stx_ctime = out.stx_mtime;
    return out;
  }

  /// As getdents64 gives it. `next` is the position after it.
  static std::string record_of(const OwnFiles::Entry& entry, std::size_t next) {
    constexpr std::size_t header = offsetof(dirent64, d_name);
    const std::size_t size = (header + entry.name.size() + alignof(dirent64)) / alignof(dirent64) * alignof(dirent64);
    dirent64 fields{};
    fields.d_ino = entry.inode;
    fields.d_off = static_cast<off_t>(next);
    fields.d_reclen = static_cast<std::uint16_t>(size);
    fields.d_type = static_cast<std::uint8_t>(IFTODT(entry.type));
    std::string record(reinterpret_cast<const char*>(&fields), header);
    record += entry.name;
    record.resize(size);
    return record;
  }

  OwnFiles& files_;
  const Thread& t_;
  const PathCallForm& form_;
  std::int64_t now_;
  int flags_;
  Place place_;
  bool by_descriptor_ = false;
  bool has_written_ = false;
};

constexpr auto kPathCallForms = std::to_array<PathCallForm>({
    {SYS_openat, &PathCall::open_file, Naming::path_at},
    {SYS_open, &PathCall::open_file, Naming::path},
    {SYS_creat, &PathCall::open_file, Naming::path},
    {SYS_newfstatat, &PathCall::status, Naming::path_at, 3},
    {SYS_statx, &PathCall::status, Naming::path_at, 2},
    {SYS_stat, &PathCall::status, Naming::path},
    {SYS_lstat, &PathCall::status, Naming::link},
    {SYS_fstat, &PathCall::status, Naming::descriptor},
    {SYS_access, &PathCall::check_access, Naming::path},
    {SYS_faccessat, &PathCall::check_access, Naming::path_at},
    {SYS_faccessat2, &PathCall::check_access, Naming::path_at, 3},
    {SYS_readlink, &PathCall::read_link, Naming::link},
    {SYS_readlinkat, &PathCall::read_link, Naming::link_at},
    {SYS_getdents64, &PathCall::read_folder, Naming::descriptor},
    {SYS_statfs, &PathCall::by_kernel, Naming::path},
    {SYS_getxattr, &PathCall::by_kernel, Naming::path},
    {SYS_lgetxattr, &PathCall::by_kernel, Naming::link},
    {SYS_listxattr, &PathCall::by_kernel, Naming::path},
    {SYS_llistxattr, &PathCall::by_kernel, Naming::link},
    {SYS_execve, &PathCall::execute, Naming::path},
    {SYS_execveat, &PathCall::execute, Naming::path_at, 4},
    {SYS_chdir, &PathCall::change_folder, Naming::path},
    {SYS_fchdir, &PathCall::change_folder, Naming::descriptor},
    {SYS_mkdir, &PathCall::make_folder, Naming::link},
    {SYS_mkdirat, &PathCall::make_folder, Naming::link_at},
    {SYS_mknod, &PathCall::make_node, Naming::link},
    {SYS_mknodat, &PathCall::make_node, Naming::link_at},
    {.number = SYS_symlink, .rule = &PathCall::make_symbolic_link, .naming = Naming::link, .first = 1},
    {.number = SYS_symlinkat, .rule = &PathCall::make_symbolic_link, .naming = Naming::link_at, .first = 1},
    {SYS_link, &PathCall::make_link, Naming::link},
    {SYS_linkat, &PathCall::make_link, Naming::link_at, 4},
    {SYS_rename, &PathCall::rename_file, Naming::link},
    {SYS_renameat, &PathCall::rename_file, Naming::link_at},
    {SYS_renameat2, &PathCall::rename_file, Naming::link_at},
    {SYS_unlink, &PathCall::remove_file, Naming::link},
    {SYS_unlinkat, &PathCall::remove_file, Naming::link_at},
    {SYS_rmdir, &PathCall::remove_file, Naming::link},
    {SYS_truncate, &PathCall::truncate_file, Naming::path},
    {SYS_chmod, &PathCall::change_mode, Naming::path},
    {SYS_fchmodat, &PathCall::change_mode, Naming::path_at},
    {SYS_fchmod, &PathCall::change_mode, Naming::descriptor},
    {SYS_chown, &PathCall::change_owner, Naming::path},
    {SYS_lchown, &PathCall::change_owner, Naming::link},
    {SYS_fchownat, &PathCall::change_owner, Naming::path_at, 4},
    {SYS_fchown, &PathCall::change_owner, Naming::descriptor},
    {SYS_utime, &PathCall::change_times, Naming::path},
    {SYS_utimes, &PathCall::change_times, Naming::path},
    {SYS_futimesat, &PathCall::change_times, Naming::path_at},
    {SYS_utimensat, &PathCall::change_times, Naming::path_at, 3},
});

Ruling rule_on_getcwd(const Thread& t) {
  const std::string& folder = t.process->own_folder;
  if (folder.empty()) return {};
  if (folder.size() >= static_cast<std::size_t>(t.argument(1))) return Ruling::failure(ERANGE);
  t.write(t.argument(0), folder.c_str(), folder.size() + 1);
  return {.result = std::ssize(folder) + 1};
}

}  // namespace

std::vector<long> path_calls() {
  std::vector<long> out{SYS_getcwd};
  for (const PathCallForm& form : kPathCallForms) out.push_back(form.number);
  return out;
}

std::optional<Ruling> rule_on_path(OwnFiles& files, const Thread& t, std::int64_t now) {
  if (t.call() == SYS_getcwd) return rule_on_getcwd(t);
  for (const PathCallForm& form : kPathCallForms) {
    if (form.number == t.call()) return PathCall(files, t, form, now).rule();
  }
  return std::nullopt;
}

}  // namespace sim::guest

#endif
