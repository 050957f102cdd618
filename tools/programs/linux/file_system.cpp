#include "tools/programs/linux/file_system.hpp"

#include <dirent.h>
#include <sys/sysmacros.h>

#include <algorithm>

namespace sim::kernel {

namespace {

statx_timestamp statx_time_of(const timespec& time) {
  statx_timestamp out{};
  out.tv_sec = time.tv_sec;
  out.tv_nsec = static_cast<std::uint32_t>(time.tv_nsec);
  return out;
}

struct statx statx_of(const struct stat& status, std::optional<timespec> birth) {
  struct statx out {};
  out.stx_mask = STATX_BASIC_STATS | (birth ? STATX_BTIME : 0);
  out.stx_blksize = static_cast<std::uint32_t>(status.st_blksize);
  out.stx_nlink = static_cast<std::uint32_t>(status.st_nlink);
  out.stx_uid = status.st_uid;
  out.stx_gid = status.st_gid;
  out.stx_mode = static_cast<std::uint16_t>(status.st_mode);
  out.stx_ino = status.st_ino;
  out.stx_size = static_cast<std::uint64_t>(status.st_size);
  out.stx_blocks = static_cast<std::uint64_t>(status.st_blocks);
  out.stx_atime = statx_time_of(status.st_atim);
  out.stx_btime = statx_time_of(birth.value_or(timespec{}));
  out.stx_ctime = statx_time_of(status.st_ctim);
  out.stx_mtime = statx_time_of(status.st_mtim);
  out.stx_rdev_major = major(status.st_rdev);
  out.stx_rdev_minor = minor(status.st_rdev);
  out.stx_dev_major = major(status.st_dev);
  out.stx_dev_minor = minor(status.st_dev);
  return out;
}

}  // namespace

FileName FileName::at(int folder, PathArgument path, int flags) {
  const bool may_be_empty = (flags & AT_EMPTY_PATH) != 0;
  if (may_be_empty && !path.text) return of_descriptor(folder);
  return {.folder = folder, .path = path, .follows = (flags & AT_SYMLINK_NOFOLLOW) == 0, .may_be_empty = may_be_empty};
}

std::optional<std::string> FileName::read_path(const Memory& memory) const {
  if (!has_path) return std::nullopt;
  std::string text = memory.read_path(path.text);
  if (text.empty() && may_be_empty) return std::nullopt;
  return text;
}

std::string dirent_of(const FolderEntry& entry, off_t next) {
  constexpr std::size_t kHeader = offsetof(dirent64, d_name);
  const std::size_t size = (kHeader + entry.name.size() + alignof(dirent64)) / alignof(dirent64) * alignof(dirent64);
  dirent64 fields{};
  fields.d_ino = entry.inode;
  fields.d_off = next;
  fields.d_reclen = static_cast<std::uint16_t>(size);
  fields.d_type = entry.type;
  std::string record(bytes_of(fields).substr(0, kHeader));
  record += entry.name;
  record.resize(size);
  return record;
}

void write_status(const Memory& memory, StatBuffer buffer, const struct stat& status, std::optional<timespec> birth) {
  if (const auto* plain = std::get_if<Ptr<struct stat>>(&buffer)) return memory.write(*plain, status);
  memory.write(std::get<Ptr<struct statx>>(buffer), statx_of(status, birth));
}

std::optional<Outcome> FileSystem::vet_path_of_program(Call& call, const std::string& path) {
  constexpr std::array<std::string_view, 5> kChanging{"/proc/sys/kernel/random/uuid", "/proc/uptime", "/proc/loadavg", "/proc/stat",
                                                      "/dev/hwrng"};
  // Two runs of a JVM would quarrel about the file of their process id. .NET would wait for a debugger at a named pipe.
  if (path.find("/hsperfdata_") != std::string::npos || path.find("/clr-debug-pipe-") != std::string::npos) return fails(EACCES);
  if (std::ranges::count(kChanging, path) > 0) call.kernel.findings.remark("reads " + path + ", which does not follow the seed");
  return std::nullopt;
}

Outcome FileSystem::open(Call& call, FileName name, OpenHow how) {
  const std::string path = *name.read_path(call.memory);
  if (const std::optional<Outcome> refusal = vet_path_of_program(call, path)) return *refusal;
  if ((how.flags & O_ACCMODE) != O_RDONLY && !path.starts_with("/dev/") && !path.starts_with("/proc/")) {
    call.kernel.findings.remark_on_file(
        "opens", path, " for writing. Files are not simulated: all nodes share them, and they outlive crashes and runs");
  }
  return passes();
}

}  // namespace sim::kernel
