// The system calls of a machine's programs that concern files. volume.hpp has the model.
#include <fcntl.h>
#include <linux/falloc.h>
#include <linux/magic.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/statfs.h>

#include <algorithm>
#include <climits>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "tools/programs/servers/machine/machine.hpp"
#include "tools/programs/servers/machine/root.hpp"

namespace sim::servers {

namespace {

using EntryKind = Volume::Entry::Kind;

/// The other files of /proc show the real time, or the load and the settings of the real host.
bool repeats_in_proc(std::string_view path) {
  constexpr std::array<std::string_view, 7> files{"/maps", "/fd", "/exe", "/cmdline", "/task", "/cpuinfo", "/meminfo"};
  return path.find("/fd/") != std::string_view::npos ||
         std::ranges::any_of(files, [&](std::string_view file) { return path.ends_with(file); });
}

std::string text_in_call(const guest::Thread& t, long address) {
  std::string out;
  for (std::size_t size = 255; size == 255 && out.size() < PATH_MAX; address += 255) {  // Thread::text() gives at most so much
    const std::string part = t.text(address);
    size = part.size();
    out += part;
  }
  return out;
}

std::string name_of_file(int file) {
  std::error_code none;
  return std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(file), none).string();
}

/// A call that changes a directory.
struct EntryCall {
  EntryKind kind{};
  std::string path{};
  std::string from{};
};

EntryCall entry_call_of(const guest::Thread& t) {
  const auto plain = [&](std::size_t n) { return path_in_call(t, AT_FDCWD, t.argument(n)); };
  const auto at = [&](std::size_t n) { return path_in_call(t, t.small(n), t.argument(n + 1)); };
  switch (t.call()) {
    case SYS_mkdir: return {EntryKind::created, plain(0)};
    case SYS_mkdirat: return {EntryKind::created, at(0)};
    case SYS_link:
    case SYS_symlink: return {EntryKind::created, plain(1)};
    case SYS_linkat: return {EntryKind::created, at(2)};
    case SYS_symlinkat: return {EntryKind::created, at(1)};
    case SYS_rmdir:
    case SYS_unlink: return {EntryKind::removed, plain(0)};
    case SYS_unlinkat: return {EntryKind::removed, at(0)};
    case SYS_rename: return {EntryKind::renamed, plain(1), plain(0)};
    default: {
      const bool exchanges = t.call() == SYS_renameat2 && (t.small(4) & RENAME_EXCHANGE) != 0;
      return {exchanges ? EntryKind::exchanged : EntryKind::renamed, at(2), at(0)};
    }
  }
}

bool are_one_file(const std::string& a, const std::string& b) {
  struct stat first {};
  struct stat second {};
  return lstat(a.c_str(), &first) == 0 && lstat(b.c_str(), &second) == 0 && first.st_ino == second.st_ino;
}

}  // namespace

std::string path_in_call(const guest::Thread& t, int folder, long address) {
  constexpr std::string_view self = "/proc/self/";
  std::string path = text_in_call(t, address);
  const std::string own = "/proc/" + std::to_string(t.tid) + "/";
  if (path.starts_with(self)) return own + path.substr(self.size());
  if (path.starts_with('/')) return path;
  return own + (folder == AT_FDCWD ? "cwd" : "fd/" + std::to_string(folder)) + (path.empty() ? "" : "/" + path);
}

// Its path without links in its folders. Nothing: its folder is not on the disk.
std::optional<std::string> Machine::entry_on_disk(const std::string& path) const {
  const std::filesystem::path given = path.substr(0, path.find_last_not_of('/') + 1);
  std::error_code missing;
  const std::filesystem::path folder = std::filesystem::canonical(given.parent_path(), missing);
  struct stat facts {};
  if (missing || stat(folder.c_str(), &facts) != 0 || !on_disk(facts)) return std::nullopt;
  return (folder / given.filename()).string();
}

Machine::Next Machine::no_space(Thread& t) {
  found_disk_full_ = true;
  return answer(t, -ENOSPC);
}

// ---- syncs ----------------------------------------------------------------------------------------------------------

// The call has its result already.
Machine::Next Machine::wait_for_disk(Thread& t, std::optional<ino_t> file) {
  next_syncs_.push_back({volume_.begin_flush(file), t.tid});
  t.wait = guest::Wait{.uninterruptible = true};
  return Next::other;
}

void Machine::finish_flushes() {
  for (const Syncing& done : std::exchange(syncing_, {})) {
    if (!disk_lies_) volume_.finish(done.flush);
    for (Thread& t : threads_) {
      if (t.tid == done.thread) t.wait.reset();
    }
  }
}

Machine::Next Machine::on_sync(Thread& t) {
  std::optional<ino_t> only;
  if (t.call() == SYS_fsync || t.call() == SYS_fdatasync) {
    const std::optional<File> file = file_of(t, t.small(0));
    if (!file || !on_disk(file->facts)) return Next::go;
    only = file->facts.st_ino;
  }
  t.answer(0);
  return wait_for_disk(t, only);
}

// ---- changes --------------------------------------------------------------------------------------------------------

Machine::Next Machine::write_file(Thread& t, const File& file) {
  if (t.call() == SYS_sendfile) return answer(t, -EINVAL);  // as from a file that cannot be mapped: libraries then read and write
  const int mode = fcntl(file.copy.get(), F_GETFL);
  off_t length = 0;
  for (const auto& [address, size] : buffers_in_call(t)) length += static_cast<off_t>(std::min<std::size_t>(size, INT_MAX));
  const bool positioned = t.call() == SYS_pwrite64 || t.call() == SYS_pwritev;
  const off_t from = (mode & O_APPEND) != 0 ? file.facts.st_size : positioned ? t.argument(3) : lseek(file.copy.get(), 0, SEEK_CUR);
  if (length == 0 || from < 0 || (mode & O_ACCMODE) == O_RDONLY) return Next::go;
  if (disk_full_ && length > file.facts.st_size - from) return no_space(t);
  volume_.before_write(file.copy.get(), file.facts, from, from + std::min(length, LONG_MAX - from));
  if ((mode & O_DSYNC) == 0) return Next::first;
  complete(t, t.regs);
  return wait_for_disk(t, file.facts.st_ino);
}

Machine::Next Machine::on_open_file(Thread& t) {
  const std::size_t first = t.call() == SYS_openat ? 1 : 0;
  const int flags = t.call() == SYS_creat ? O_CREAT | O_TRUNC : t.small(first + 1);
  if (const std::string given = t.text(t.argument(first)); given.starts_with("/proc/") && !repeats_in_proc(given))
    return answer(t, -ENOENT);
  if ((flags & (O_CREAT | O_TRUNC)) == 0) return Next::go;

  const std::string path = path_in_call(t, first == 1 ? t.small(0) : AT_FDCWD, t.argument(first));
  if (struct stat facts{}; stat(path.c_str(), &facts) == 0) {
    const bool cuts = (flags & O_TRUNC) != 0 && (flags & O_EXCL) == 0 && S_ISREG(facts.st_mode) && on_disk(facts);
    if (cuts) volume_.before_resize(Fd(open(path.c_str(), O_PATH | O_CLOEXEC)).get(), facts, 0);
    return Next::first;
  }
  if ((flags & O_CREAT) == 0) return Next::first;
  if (disk_full_ && entry_on_disk(path)) return no_space(t);
  const long fd = complete(t, t.regs);
  const std::optional<File> made = fd < 0 ? std::nullopt : file_of(t, fd);
  if (made && on_disk(made->facts)) volume_.record(volume_.prepare(EntryKind::created, name_of_file(made->copy.get())));
  return Next::go;
}

Machine::Next Machine::on_entry(Thread& t) {
  const EntryCall call = entry_call_of(t);
  const std::optional<std::string> path = entry_on_disk(call.path);
  const std::optional<std::string> from = call.from.empty() ? std::string() : entry_on_disk(call.from);
  if (!path || !from || are_one_file(*path, *from)) return Next::first;
  if (disk_full_ && call.kind == EntryKind::created && access(path->c_str(), F_OK) != 0) return no_space(t);
  Volume::Entry entry = volume_.prepare(call.kind, *path, *from);
  if (complete(t, t.regs) == 0) {
    volume_.record(std::move(entry));
  } else {
    Volume::abandon(entry);
  }
  return Next::go;
}

Machine::Next Machine::on_resize(Thread& t) {
  std::optional<File> file;
  if (t.call() == SYS_truncate) {
    file = File{.copy = Fd(open(path_in_call(t, AT_FDCWD, t.argument(0)).c_str(), O_PATH | O_CLOEXEC))};
    if (fstat(file->copy.get(), &file->facts) != 0) return Next::go;
  } else {
    file = file_of(t, t.small(0));
  }
  if (!file || !on_disk(file->facts) || !S_ISREG(file->facts.st_mode)) return Next::go;
  if (t.call() != SYS_fallocate) {
    if (t.argument(1) >= 0) volume_.before_resize(file->copy.get(), file->facts, t.argument(1));
    return Next::first;
  }
  const int mode = t.small(1);
  const off_t from = t.argument(2);
  const off_t length = t.argument(3);
  if (from < 0 || length <= 0 || length > kDiskBytes - from) return answer(t, from < 0 || length <= 0 ? -EINVAL : -ENOSPC);
  if ((mode & FALLOC_FL_PUNCH_HOLE) != 0) {
    volume_.before_write(file->copy.get(), file->facts, from, from + length);
    return Next::first;
  }
  if ((mode & ~FALLOC_FL_KEEP_SIZE) != 0) return answer(t, -EOPNOTSUPP);
  if (from + length <= file->facts.st_size) return answer(t, 0);
  if (disk_full_) return no_space(t);
  if (mode != 0) return answer(t, 0);
  // The room is not really taken: it would be memory.
  volume_.before_resize(file->copy.get(), file->facts, from + length);
  return answer(t, ftruncate(file->copy.get(), from + length) == 0 ? 0 : -errno);
}

Machine::Next Machine::on_map(Thread& t) {
  if (t.call() == SYS_msync) return answer(t, 0);
  const bool writes = (t.small(2) & PROT_WRITE) != 0 && (t.small(3) & MAP_ANONYMOUS) == 0;
  const std::optional<File> file = writes ? file_of(t, t.small(4)) : std::nullopt;
  if (!file || !on_disk(file->facts)) return Next::go;
  const std::string name = name_of_file(file->copy.get());
  // A JVM keeps its counters there, for jstat.
  if (name.find("/hsperfdata_") == std::string::npos)
    remark("maps " + name + " for writing. A power loss never takes writes through mmap");
  return Next::go;
}

// The lock belongs to the open file, so this process can take it for the program.
Machine::Next Machine::on_lock(Thread& t) {
  const std::optional<File> file = (t.small(1) & (LOCK_NB | LOCK_UN)) != 0 ? std::nullopt : file_of(t, t.small(0));
  if (!file) return Next::go;
  if (flock(file->copy.get(), t.small(1) | LOCK_NB) == 0) return answer(t, 0);
  return errno == EWOULDBLOCK ? try_again_soon(t) : answer(t, -errno);
}

// ---- facts about files. The kernel's would show the real time, and numbers that differ between runs ---------------------

Machine::Next Machine::on_stat(Thread& t) {
  const long address = t.argument(t.call() == SYS_newfstatat ? 2 : 1);
  if (complete(t, t.regs) != 0) return Next::go;
  auto facts = t.get<struct stat>(address);
  const bool is_mounted = facts.st_dev != disk_ && std::ranges::count(volatile_devices_, facts.st_dev) == 0;
  if (is_mounted && (S_ISREG(facts.st_mode) || S_ISDIR(facts.st_mode) || S_ISLNK(facts.st_mode))) {
    facts.st_atim = facts.st_mtim;  // a file of the real host
  } else {
    const std::int64_t time = clock_->wall_origin + (on_disk(facts) ? volume_.modified(facts.st_ino) : 0);
    facts.st_mtim = {time / guest::kSecond, time % guest::kSecond};
    facts.st_atim = facts.st_ctim = facts.st_mtim;
    if (is_mounted) facts.st_ino = 1;  // a pipe, a socket or a device
    facts.st_dev = on_disk(facts) ? 1 : 2;
  }
  t.put(address, facts);
  return Next::go;
}

Machine::Next Machine::on_statfs(Thread& t) {
  if (complete(t, t.regs) != 0) return Next::go;
  const auto real = t.get<struct statfs>(t.argument(1));
  struct statfs shown {};
  shown.f_type = EXT4_SUPER_MAGIC;
  shown.f_bsize = shown.f_frsize = 4096;
  shown.f_blocks = shown.f_files = shown.f_ffree = kDiskBytes / 4096;
  shown.f_bfree = shown.f_bavail = disk_full_ ? 0 : shown.f_blocks;
  shown.f_namelen = real.f_namelen;
  shown.f_flags = real.f_flags;
  t.put(t.argument(1), shown);
  return Next::go;
}

Machine::Next Machine::on_set_times(Thread& t) {
  const std::string path = path_in_call(t, t.small(0), t.argument(1));
  const timespec given = t.argument(2) == 0 ? timespec{0, UTIME_NOW} : t.get<timespec>(t.argument(2) + long{sizeof(timespec)});
  struct stat facts {};
  if (complete(t, t.regs) != 0 || given.tv_nsec == UTIME_OMIT || stat(path.c_str(), &facts) != 0 || !on_disk(facts))
    return Next::go;
  const std::int64_t time = std::clamp<std::int64_t>(given.tv_sec, 0, INT32_MAX) * guest::kSecond + given.tv_nsec;
  volume_.set_modified(facts.st_ino, given.tv_nsec == UTIME_NOW ? clock_->now : time - clock_->wall_origin);
  return Next::go;
}

}  // namespace sim::servers
