#include "tools/programs/rootfs/own_file_system.hpp"

#include <dirent.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstring>

namespace sim::rootfs {

using guest::OwnFiles;
using kernel::fail_with;
using kernel::fails;
using kernel::Outcome;
using kernel::passes;
using kernel::returns;

namespace {

using kernel::Call;
using Place = OwnFiles::Place;

constexpr mode_t kPermissions = 07777;
/// That of the user is no input of a run.
constexpr mode_t kUmask = 022;
constexpr blksize_t kBlockSize = 4096;

OwnFiles::Caller caller_of(const Call& call) { return {call.process.pid, call.thread.tid(), call.process.own_folder}; }

std::int64_t now_of(const Call& call) { return call.kernel.clock.read(kernel::ClockKind::realtime); }

/// Files there are settings of the kernel.
bool is_of_kernel(const Place& place) { return place.path.starts_with("/proc/") || place.path.starts_with("/sys/"); }

/// What is written to these reaches nobody else. OwnFiles::find leads to no other process than the guest's.
bool is_harmless_to_write(const Place& place) {
  constexpr std::array<std::string_view, 6> devices{"/dev/null",   "/dev/zero",    "/dev/full",
                                                    "/dev/random", "/dev/urandom", "/dev/tty"};
  const bool of_process = place.path.starts_with("/proc/") && place.path.find_first_of("123456789") == std::strlen("/proc/");
  return place.unnamed || (of_process && place.type == S_IFREG) || std::count(devices.begin(), devices.end(), place.path) > 0;
}

[[noreturn]] void fail_with_remark(Call& call, int error, const std::string& remark) {
  call.kernel.findings.remark(remark);
  fail_with(error);
}

[[noreturn]] void refuse_change(Call& call) {
  fail_with_remark(call, EPERM, "tried to change a device, a folder, an owner or an open file of the machine, which was refused");
}

// It names no file: names are often random, and a program may write many.
void note_writing(Call& call) {
  call.kernel.findings.remark(
      "writes files. Each node has its own, in memory: nobody else sees them, and a crash or the run's end deletes them");
}

/// `error` is what OwnFiles has answered.
void check_making(Call& call, int error) {
  if (error == ENOSPC) fail_with_remark(call, error, "has 1,024 files of its own, and gets no more");
  if (error == EFBIG) fail_with_remark(call, error, "tried to change a file of more than 256 MiB, which is too large to copy");
  if (error == EMFILE) fail_with_remark(call, error, "gets no more files of its own: raise `ulimit -n`");
  if (error != 0) fail_with(error);
  note_writing(call);
}

void check_openable(Call& call, const Place& file, int flags) {
  const bool writes = (flags & O_ACCMODE) != O_RDONLY || (flags & O_TRUNC) != 0;
  if ((flags & O_CREAT) != 0 && (flags & O_EXCL) != 0) fail_with(EEXIST);
  if (file.type == S_IFLNK && (flags & O_PATH) == 0) fail_with(ELOOP);
  if (file.type == S_IFDIR && writes) fail_with(EISDIR);
  if (file.type != S_IFDIR && (flags & O_DIRECTORY) != 0) fail_with(ENOTDIR);
  // A terminal can be changed through a descriptor that is only for reading.
  if ((file.type == S_IFCHR || file.type == S_IFBLK) && !is_harmless_to_write(file))
    fail_with_remark(call, EPERM, "tried to open " + file.path + ", which was refused: nodes share no device");
}

}  // namespace

OwnFileSystem::Named OwnFileSystem::find(Call& call, const FileName& name) {
  const std::optional<std::string> path = name.read_path(call.memory);
  Named file;
  Place& place = file;
  place = path ? files_.find(caller_of(call), name.folder, *path, name.follows) : files_.open_file(caller_of(call), name.folder);
  if (path) file.argument = name.path.index;
  if (file.hidden) call.kernel.findings.remark("looked for other processes in /proc, but a node sees only its own");
  if (file.error != 0) fail_with(file.error);
  return file;
}

void OwnFileSystem::create(Call& call, Named& file, mode_t type, mode_t mode) {
  if (file.type != 0) fail_with(EEXIST);
  if (is_of_kernel(file)) refuse_change(call);
  // A JVM may not open its counters, and should not count as a program that writes files.
  if (file.path.find("/hsperfdata_") != std::string::npos) fail_with(EACCES);
  check_making(call, files_.create(file, type | (mode & kPermissions & ~kUmask), now_of(call)));
}

void OwnFileSystem::make_own(Call& call, Named& file, bool with_content) {
  if (file.own != nullptr) return;
  if (file.type == 0) fail_with(ENOENT);
  const bool is_plain = file.type == S_IFREG || file.type == S_IFLNK;
  if (!is_plain || !file.argument || is_of_kernel(file)) refuse_change(call);
  check_making(call, files_.copy_from_machine(file, with_content));
}

Outcome OwnFileSystem::by_kernel(Call& call, const Named& file, const kernel::Request& request) {
  if (!file.argument) return passes();
  if (file.type == 0) return fails(ENOENT);
  if (!file.diverted) return passes();
  kernel::StackScratch path(call.thread, file.for_kernel() + '\0');
  const kernel::Request changed = request.with(*file.argument, path.pointer());
  if (request.number != SYS_execve && request.number != SYS_execveat) return returns(call.execute(changed));
  path.keep();
  call.thread.replace_request(changed);
  return passes();
}

// ---- opening and looking --------------------------------------------------------------------------------------------

Outcome OwnFileSystem::open(Call& call, FileName name, kernel::OpenHow how) {
  Named file = find(call, name);
  if ((how.flags & O_TMPFILE) == O_TMPFILE) return fails(EOPNOTSUPP);  // libraries then make a name, and remove it
  const bool writes = (how.flags & O_ACCMODE) != O_RDONLY || (how.flags & O_TRUNC) != 0;
  if (file.type == 0) {
    if ((how.flags & O_CREAT) == 0) return fails(ENOENT);
    create(call, file, S_IFREG, how.mode);
  } else {
    check_openable(call, file, how.flags);
    if (writes && !is_harmless_to_write(file)) make_own(call, file, (how.flags & O_TRUNC) == 0);
  }
  if (!file.diverted) return vet_path_of_program(call, *name.read_path(call.memory)).value_or(passes());
  if (file.own != nullptr && writes) file.own->modified = now_of(call);
  if (file.own == nullptr || !how.flags_index) return by_kernel(call, file);
  return by_kernel(call, file,
                   call.request.with(*how.flags_index, how.flags & ~(O_CREAT | O_EXCL | O_NOFOLLOW | O_DIRECTORY | O_DIRECT)));
}

Outcome OwnFileSystem::stat(Call& call, FileName name, kernel::StatBuffer buffer) {
  if (files_.empty() && !name.read_path(call.memory)) return passes();  // these are a third of the calls of a start
  const Named file = find(call, name);
  if (file.own == nullptr) return by_kernel(call, file);
  struct stat real {};
  if (::stat(file.for_kernel().c_str(), &real) != 0) return fails(errno);
  struct stat shown {};
  shown.st_ino = OwnFiles::inode_of(*file.own);
  shown.st_mode = file.own->mode;
  shown.st_nlink = file.own->names;
  shown.st_uid = real.st_uid;
  shown.st_gid = real.st_gid;
  shown.st_size = file.type == S_IFLNK ? std::ssize(file.own->target) : real.st_size;
  shown.st_blksize = kBlockSize;
  shown.st_blocks = (shown.st_size + S_BLKSIZE - 1) / S_BLKSIZE;
  shown.st_mtim = kernel::timespec_of(file.own->modified);
  shown.st_atim = shown.st_mtim;
  shown.st_ctim = shown.st_mtim;
  kernel::write_status(call.memory, buffer, shown);
  return returns(0);
}

Outcome OwnFileSystem::access(Call& call, FileName name, int mode) {
  const Named file = find(call, name);
  if (file.own == nullptr) return by_kernel(call, file);
  return (mode & X_OK) != 0 && (file.own->mode & S_IXUSR) == 0 ? fails(EACCES) : returns(0);
}

Outcome OwnFileSystem::readlink(Call& call, FileName name, Ptr<char> buffer, int size) {
  const Named file = find(call, name);
  // A link in /proc may stand for an own file, and would name its memfd.
  const bool is_in_proc = file.type == S_IFLNK && file.path.starts_with("/proc/");
  const Place meant = is_in_proc ? files_.find(caller_of(call), AT_FDCWD, file.path, true) : Place(file);
  if (meant.own == nullptr || meant.own->names == 0) return by_kernel(call, file);
  if (file.type != S_IFLNK || size <= 0) return fails(EINVAL);
  const std::string target = (is_in_proc ? meant.path : file.target).substr(0, static_cast<std::size_t>(size));
  call.memory.write_bytes(buffer, target);
  return kernel::returns_size(target.size());
}

// The position of the open folder counts its entries.
Outcome OwnFileSystem::getdents(Call& call, int fd, Ptr<char> buffer, unsigned size) {
  if (files_.empty()) return passes();
  const Named folder = find(call, FileName::of_descriptor(fd));
  if (folder.type != S_IFDIR || !files_.changes_list_of(folder)) return passes();
  const guest::Fd copy = kernel::Descriptors::copy_of(call.process, fd);
  const off_t position = lseek(copy.get(), 0, SEEK_CUR);
  if (position < 0) return fails(errno);
  std::vector<OwnFiles::Entry>& entries = files_.list_in_reading(folder);
  if (position == 0) {
    entries = files_.list(folder);
    entries.insert(entries.begin(), {{".", S_IFDIR, 1}, {"..", S_IFDIR, 1}});
  }
  if (entries.empty() && folder.own == nullptr) return passes();  // the kernel has begun this list
  auto next = static_cast<std::size_t>(position);
  std::string records;
  for (; next < entries.size(); ++next) {
    const OwnFiles::Entry& entry = entries[next];
    const std::string record =
        kernel::dirent_of({entry.name, static_cast<unsigned char>(IFTODT(entry.type)), entry.inode}, static_cast<off_t>(next + 1));
    if (records.size() + record.size() > size) break;
    records += record;
  }
  if (records.empty() && next < entries.size()) return fails(EINVAL);
  if (lseek(copy.get(), static_cast<off_t>(next), SEEK_SET) < 0) return fails(errno);
  call.memory.write_bytes(buffer, records);
  return kernel::returns_size(records.size());
}

Outcome OwnFileSystem::read_attribute(Call& call, FileName name) { return by_kernel(call, find(call, name)); }

Outcome OwnFileSystem::execve(Call& call, FileName name) {
  const Named file = find(call, name);
  if (file.own == nullptr || !file.argument) return by_kernel(call, file);
  if (file.type != S_IFREG || (file.own->mode & S_IXUSR) == 0) return fails(EACCES);
  // The interpreter would be told the path of the memfd.
  std::array<char, 2> head{};
  if (pread(file.own->content.get(), head.data(), head.size(), 0) > 0 && head == std::array{'#', '!'})
    fail_with_remark(call, EACCES, "tried to execute a script that it has written, which was refused: pass it to its interpreter");
  return by_kernel(call, file);
}

Outcome OwnFileSystem::chdir(Call& call, FileName name) {
  const Named folder = find(call, name);
  if (folder.type != S_IFDIR) return fails(folder.type == 0 ? ENOENT : ENOTDIR);
  if (folder.own != nullptr) {
    call.process.own_folder = folder.path;
    return returns(0);
  }
  if (::access(folder.for_kernel().c_str(), X_OK) != 0) return fails(errno);
  call.process.own_folder.clear();
  return by_kernel(call, folder);
}

Outcome OwnFileSystem::getcwd(Call& call, Ptr<char> buffer, std::size_t size) {
  const std::string& folder = call.process.own_folder;
  if (folder.empty()) return passes();
  if (folder.size() >= size) return fails(ERANGE);
  call.memory.write_bytes(buffer, folder + '\0');
  return kernel::returns_size(folder.size() + 1);
}

bool OwnFileSystem::is_shared(Call& call, int fd) {
  const Place place = files_.open_file(caller_of(call), fd);
  return place.own == nullptr && !place.unnamed;
}

// ---- changing folders -----------------------------------------------------------------------------------------------

Outcome OwnFileSystem::mkdir(Call& call, FileName name, mode_t mode) {
  Named folder = find(call, name);
  create(call, folder, S_IFDIR, mode);
  return returns(0);
}

Outcome OwnFileSystem::mknod(Call& call, FileName name, mode_t mode) {
  Named file = find(call, name);
  if ((mode & S_IFMT) != 0 && !S_ISREG(mode))
    fail_with_remark(call, EPERM, "tried to make a named pipe or a device, which was refused: its own files are only plain ones");
  create(call, file, S_IFREG, mode);
  return returns(0);
}

Outcome OwnFileSystem::symlink(Call& call, Ptr<char> target, FileName name) {
  Named link = find(call, name);
  const std::string text = call.memory.read_path(target);
  if (text.empty()) return fails(ENOENT);
  create(call, link, S_IFLNK, ACCESSPERMS);
  link.own->target = text;
  return returns(0);
}

Outcome OwnFileSystem::link(Call& call, FileName from, FileName to) {
  Named source = find(call, from);
  const Named target = find(call, to);
  if (target.type != 0) return fails(EEXIST);
  if (source.type == S_IFDIR) return fails(EPERM);
  if (is_of_kernel(target)) refuse_change(call);
  make_own(call, source, true);
  if (source.own->names == 0) return fails(ENOENT);
  files_.link(source, target);
  return returns(0);
}

Outcome OwnFileSystem::rename(Call& call, FileName from, FileName to, unsigned flags) {
  Named source = find(call, from);
  const Named target = find(call, to);
  if (source.type == 0) return fails(ENOENT);
  if ((flags & ~unsigned{RENAME_NOREPLACE}) != 0 || target.path.starts_with(source.path + "/")) return fails(EINVAL);
  if (target.type != 0 && flags != 0) return fails(EEXIST);
  if (target.path == source.path) return returns(0);
  if (target.type != 0 && (target.type == S_IFDIR) != (source.type == S_IFDIR))
    return fails(target.type == S_IFDIR ? EISDIR : ENOTDIR);
  if (is_of_kernel(target) || is_of_kernel(source)) refuse_change(call);
  if (source.type == S_IFDIR && source.own == nullptr) return fails(EXDEV);  // as in overlayfs: mv then copies it
  make_own(call, source, true);
  if (const int error = target.type == 0 ? 0 : files_.remove(target); error != 0) return fails(error);
  files_.move(source, target);
  return returns(0);
}

Outcome OwnFileSystem::unlink(Call& call, FileName name, bool is_folder) {
  const Named file = find(call, name);
  if (file.type == 0) return fails(ENOENT);
  if (is_folder != (file.type == S_IFDIR)) return fails(is_folder ? ENOTDIR : EISDIR);
  if (is_of_kernel(file)) refuse_change(call);
  note_writing(call);
  return fails(files_.remove(file));
}

// ---- changing files -------------------------------------------------------------------------------------------------

Outcome OwnFileSystem::truncate(Call& call, FileName name, off_t) {
  Named file = find(call, name);
  if (file.type == S_IFDIR) return fails(EISDIR);
  make_own(call, file, true);
  file.own->modified = now_of(call);
  return by_kernel(call, file);
}

Outcome OwnFileSystem::chmod(Call& call, FileName name, mode_t mode) {
  Named file = find(call, name);
  if (file.unnamed) return by_kernel(call, file);
  make_own(call, file, true);
  file.own->mode = file.type | (mode & kPermissions);
  return returns(0);
}

Outcome OwnFileSystem::chown(Call& call, FileName name, uid_t owner, gid_t group) {
  if (find(call, name).type == 0) return fails(ENOENT);
  const auto stays = [](std::uint32_t asked, std::uint32_t own) { return asked == ~std::uint32_t{0} || asked == own; };
  if (!stays(owner, geteuid()) || !stays(group, getegid())) refuse_change(call);
  return returns(0);
}

Outcome OwnFileSystem::set_times(Call& call, FileName name, const kernel::FileTimes& times) {
  Named file = find(call, name);
  if (file.unnamed) return by_kernel(call, file);
  make_own(call, file, true);
  const timespec modified = times[1];
  if (modified.tv_nsec == UTIME_OMIT) return returns(0);
  file.own->modified = modified.tv_nsec == UTIME_NOW ? now_of(call) : modified.tv_sec < 0 ? 0 : kernel::nanoseconds_of(modified);
  return returns(0);
}

}  // namespace sim::rootfs
