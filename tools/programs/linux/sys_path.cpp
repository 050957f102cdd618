// The many forms of the calls on files, as the few operations of a FileSystem.
#include "tools/programs/linux/file_system.hpp"
#include "tools/programs/linux/handlers.hpp"

namespace sim::kernel {

namespace {

FileSystem& files(const Call& call) { return *call.kernel.files; }

FileName entry_at(int folder, PathArgument path) { return FileName::at(folder, path, AT_SYMLINK_NOFOLLOW); }

Outcome open_with(Call& call, FileName name, OpenHow how) {
  if ((how.flags & O_PATH) != 0) how.flags &= O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW;
  name.follows = (how.flags & O_NOFOLLOW) == 0 && (how.flags & (O_CREAT | O_EXCL)) != (O_CREAT | O_EXCL);
  return files(call).open(call, name, how);
}

constexpr FileTimes kBothNow{{{0, UTIME_NOW}, {0, UTIME_NOW}}};

FileTimes times_in(const Call& call, Ptr<timeval> times) {
  if (!times) return kBothNow;
  const auto [accessed, modified] = call.memory.read(times.as<std::array<timeval, 2>>());
  return {{{accessed.tv_sec, accessed.tv_usec * kMicrosecond}, {modified.tv_sec, modified.tv_usec * kMicrosecond}}};
}

}  // namespace

// ---- opening and looking --------------------------------------------------------------------------------------------

Outcome sys_open(Call& call, PathArgument path, int flags, mode_t mode) { return sys_openat(call, AT_FDCWD, path, flags, mode); }

Outcome sys_openat(Call& call, int folder, PathArgument path, int flags, mode_t mode) {
  return open_with(call, FileName::at(folder, path, 0), {.flags = flags, .mode = mode, .flags_index = path.index + 1});
}

Outcome sys_creat(Call& call, PathArgument path, mode_t mode) {
  return open_with(call, FileName::of(path), {.flags = O_CREAT | O_WRONLY | O_TRUNC, .mode = mode});
}

Outcome sys_stat(Call& call, PathArgument path, Ptr<struct stat> status) {
  return files(call).stat(call, FileName::of(path), status);
}

Outcome sys_lstat(Call& call, PathArgument path, Ptr<struct stat> status) {
  return files(call).stat(call, FileName::of_link(path), status);
}

Outcome sys_fstat(Call& call, int fd, Ptr<struct stat> status) {
  return files(call).stat(call, FileName::of_descriptor(fd), status);
}

Outcome sys_fstatat(Call& call, int folder, PathArgument path, Ptr<struct stat> status, int flags) {
  return files(call).stat(call, FileName::at(folder, path, flags), status);
}

Outcome sys_statx(Call& call, int folder, PathArgument path, int flags, unsigned, Ptr<struct statx> status) {
  return files(call).stat(call, FileName::at(folder, path, flags), status);
}

Outcome sys_statfs(Call& call, PathArgument path, Ptr<struct statfs> status) {
  return files(call).statfs(call, FileName::of(path), status);
}

Outcome sys_fstatfs(Call& call, int fd, Ptr<struct statfs> status) {
  return files(call).statfs(call, FileName::of_descriptor(fd), status);
}

Outcome sys_access(Call& call, PathArgument path, int mode) { return sys_faccessat2(call, AT_FDCWD, path, mode, 0); }

Outcome sys_faccessat(Call& call, int folder, PathArgument path, int mode) { return sys_faccessat2(call, folder, path, mode, 0); }

Outcome sys_faccessat2(Call& call, int folder, PathArgument path, int mode, int flags) {
  FileName name = FileName::at(folder, path, flags);
  name.by_effective_ids = (flags & AT_EACCESS) != 0;
  return files(call).access(call, name, mode);
}

Outcome sys_readlink(Call& call, PathArgument path, Ptr<char> buffer, int size) {
  return sys_readlinkat(call, AT_FDCWD, path, buffer, size);
}

Outcome sys_readlinkat(Call& call, int folder, PathArgument path, Ptr<char> buffer, int size) {
  return files(call).readlink(call, entry_at(folder, path), buffer, size);
}

Outcome sys_getdents64(Call& call, int fd, Ptr<char> buffer, unsigned size) { return files(call).getdents(call, fd, buffer, size); }

Outcome sys_getxattr(Call& call, PathArgument path) { return files(call).read_attribute(call, FileName::of(path)); }

Outcome sys_lgetxattr(Call& call, PathArgument path) { return files(call).read_attribute(call, FileName::of_link(path)); }

Outcome sys_execve(Call& call, PathArgument path) { return files(call).execve(call, FileName::of(path)); }

Outcome sys_execveat(Call& call, int folder, PathArgument path, uint64_t, uint64_t, int flags) {
  return files(call).execve(call, FileName::at(folder, path, flags));
}

Outcome sys_chdir(Call& call, PathArgument path) { return files(call).chdir(call, FileName::of(path)); }

Outcome sys_fchdir(Call& call, int fd) { return files(call).chdir(call, FileName::of_descriptor(fd)); }

Outcome sys_getcwd(Call& call, Ptr<char> buffer, size_t size) { return files(call).getcwd(call, buffer, size); }

// ---- changing folders -----------------------------------------------------------------------------------------------

Outcome sys_mkdir(Call& call, PathArgument path, mode_t mode) { return sys_mkdirat(call, AT_FDCWD, path, mode); }

Outcome sys_mkdirat(Call& call, int folder, PathArgument path, mode_t mode) {
  return files(call).mkdir(call, entry_at(folder, path), mode);
}

Outcome sys_mknod(Call& call, PathArgument path, mode_t mode) { return sys_mknodat(call, AT_FDCWD, path, mode); }

Outcome sys_mknodat(Call& call, int folder, PathArgument path, mode_t mode) {
  return files(call).mknod(call, entry_at(folder, path), mode);
}

Outcome sys_symlink(Call& call, Ptr<char> target, PathArgument path) { return sys_symlinkat(call, target, AT_FDCWD, path); }

Outcome sys_symlinkat(Call& call, Ptr<char> target, int folder, PathArgument path) {
  return files(call).symlink(call, target, entry_at(folder, path));
}

Outcome sys_link(Call& call, PathArgument from, PathArgument to) { return sys_linkat(call, AT_FDCWD, from, AT_FDCWD, to, 0); }

Outcome sys_linkat(Call& call, int from_folder, PathArgument from, int to_folder, PathArgument to, int flags) {
  FileName source = FileName::at(from_folder, from, flags);
  source.follows = (flags & AT_SYMLINK_FOLLOW) != 0;
  return files(call).link(call, source, entry_at(to_folder, to));
}

Outcome sys_rename(Call& call, PathArgument from, PathArgument to) { return sys_renameat2(call, AT_FDCWD, from, AT_FDCWD, to, 0); }

Outcome sys_renameat(Call& call, int from_folder, PathArgument from, int to_folder, PathArgument to) {
  return sys_renameat2(call, from_folder, from, to_folder, to, 0);
}

Outcome sys_renameat2(Call& call, int from_folder, PathArgument from, int to_folder, PathArgument to, unsigned flags) {
  return files(call).rename(call, entry_at(from_folder, from), entry_at(to_folder, to), flags);
}

Outcome sys_unlink(Call& call, PathArgument path) { return sys_unlinkat(call, AT_FDCWD, path, 0); }

Outcome sys_rmdir(Call& call, PathArgument path) { return sys_unlinkat(call, AT_FDCWD, path, AT_REMOVEDIR); }

Outcome sys_unlinkat(Call& call, int folder, PathArgument path, int flags) {
  return files(call).unlink(call, entry_at(folder, path), (flags & AT_REMOVEDIR) != 0);
}

// ---- changing files -------------------------------------------------------------------------------------------------

Outcome sys_truncate(Call& call, PathArgument path, off_t length) { return files(call).truncate(call, FileName::of(path), length); }

Outcome sys_ftruncate(Call& call, int fd, off_t length) { return files(call).truncate(call, FileName::of_descriptor(fd), length); }

Outcome sys_chmod(Call& call, PathArgument path, mode_t mode) { return sys_fchmodat(call, AT_FDCWD, path, mode); }

Outcome sys_fchmod(Call& call, int fd, mode_t mode) { return files(call).chmod(call, FileName::of_descriptor(fd), mode); }

Outcome sys_fchmodat(Call& call, int folder, PathArgument path, mode_t mode) {
  return files(call).chmod(call, FileName::at(folder, path, 0), mode);
}

Outcome sys_chown(Call& call, PathArgument path, uid_t owner, gid_t group) {
  return sys_fchownat(call, AT_FDCWD, path, owner, group, 0);
}

Outcome sys_lchown(Call& call, PathArgument path, uid_t owner, gid_t group) {
  return sys_fchownat(call, AT_FDCWD, path, owner, group, AT_SYMLINK_NOFOLLOW);
}

Outcome sys_fchown(Call& call, int fd, uid_t owner, gid_t group) {
  return files(call).chown(call, FileName::of_descriptor(fd), owner, group);
}

Outcome sys_fchownat(Call& call, int folder, PathArgument path, uid_t owner, gid_t group, int flags) {
  return files(call).chown(call, FileName::at(folder, path, flags), owner, group);
}

Outcome sys_utime(Call& call, PathArgument path, Ptr<utimbuf> times) {
  if (!times) return files(call).set_times(call, FileName::of(path), kBothNow);
  const utimbuf given = call.memory.read(times);
  return files(call).set_times(call, FileName::of(path), {{{given.actime, 0}, {given.modtime, 0}}});
}

Outcome sys_utimes(Call& call, PathArgument path, Ptr<timeval> times) { return sys_futimesat(call, AT_FDCWD, path, times); }

Outcome sys_futimesat(Call& call, int folder, PathArgument path, Ptr<timeval> times) {
  return files(call).set_times(call, path.text ? FileName::at(folder, path, 0) : FileName::of_descriptor(folder),
                               times_in(call, times));
}

Outcome sys_utimensat(Call& call, int folder, PathArgument path, Ptr<timespec> times, int flags) {
  const FileName name = path.text ? FileName::at(folder, path, flags) : FileName::of_descriptor(folder);
  return files(call).set_times(call, name, times ? call.memory.read(times.as<FileTimes>()) : kBothNow);
}

Outcome sys_setxattr(Call& call, PathArgument path) { return files(call).change_attribute(call, FileName::of(path)); }

Outcome sys_lsetxattr(Call& call, PathArgument path) { return files(call).change_attribute(call, FileName::of_link(path)); }

Outcome sys_fsetxattr(Call& call, int fd) { return files(call).change_attribute(call, FileName::of_descriptor(fd)); }

}  // namespace sim::kernel
