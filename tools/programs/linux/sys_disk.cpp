// Syncs, room and mappings on a host's disk. volume.hpp has the model.
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "tools/programs/linux/handlers.hpp"
#include "tools/programs/linux/hardware.hpp"
#include "tools/programs/linux/host.hpp"
#include "tools/programs/linux/mappings.hpp"

namespace sim::kernel {

namespace {

bool is_on_disk(const Call& call, FileId file) { return call.host().inodes.device_of(file.device) == Device::disk; }

}  // namespace

Outcome sys_fsync(Call& call, int fd) {
  const OpenFile file = call.file(fd);
  const bool is_stored = S_ISREG(file.status.st_mode) || S_ISDIR(file.status.st_mode);
  if (!is_stored || !is_on_disk(call, file.id()) || (file.flags() & O_PATH) != 0) return passes();
  Disk& disk = call.host().disk;
  call.host().traps.before_change(call, file.copy);
  return disk.sync(call, {disk.volume.begin_flush(file.status.st_ino)}, 0, fd);
}

Outcome sys_sync(Call& call) {
  Disk& disk = call.host().disk;
  call.host().traps.before_change(call, [] { return "all files"; });
  return disk.sync(call, {disk.volume.begin_flush(std::nullopt)}, 0);
}

Outcome sys_syncfs(Call& call, int fd) {
  const OpenFile file = call.file(fd);
  if ((file.flags() & O_PATH) != 0) return fails(EBADF);
  return is_on_disk(call, file.id()) ? sys_sync(call) : returns(0);
}

Outcome sys_fallocate(Call& call, int fd, int mode, off_t offset, off_t length) {
  const OpenFile file = call.file(fd);
  call.host().shared.note_write(file);
  if (file.kind != FileKind::volume) return call.host().shared.is_shared(file.status) ? passes_at_once() : passes();
  if (offset < 0 || length <= 0) return fails(EINVAL);
  if ((file.flags() & O_ACCMODE) == O_RDONLY) return fails(EBADF);
  if (length > kDiskBytes - offset) return fails(ENOSPC);
  Host& host = call.host();
  host.traps.before_change(call, file.copy);
  const ByteRange range{offset, offset + length};
  if (mode == (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)) {
    host.disk.before_hole(file, range);
    host.inodes.note_write(file.id());
    return passes_at_once();
  }
  if ((mode & ~FALLOC_FL_KEEP_SIZE) != 0) {
    call.kernel.findings.note_missing("the mode " + std::to_string(mode) + " of fallocate");
    return fails(EOPNOTSUPP);
  }
  host.disk.reserve(file, range);
  host.inodes.note_write(file.id());
  if (mode != 0 || range.to <= file.status.st_size) return returns(0);
  return returns(host.disk.resize(file.copy, file.status, range.to, [&] { return result_or_errno(ftruncate(file.fd, range.to)); }));
}

Outcome sys_mmap(Call& call, uint64_t, size_t length, int protection, int flags, int fd, off_t offset) {
  if ((flags & (MAP_SHARED | MAP_ANONYMOUS)) == MAP_SHARED) {
    const Fd file = Descriptors::copy_of(call.process, fd);
    const bool is_possible = file && offset >= 0 && length <= static_cast<size_t>(kWholeFile.to - offset);
    if (is_possible)
      call.host().disk.mapped_writes.note_mmap(call.process, FileId::of(file.get()).inode,
                                               {offset, offset + static_cast<off_t>(length)});
  }
  if ((protection & PROT_WRITE) != 0 && (flags & MAP_ANONYMOUS) == 0) {
    const OpenFile file = call.file(fd);
    if (file.kind == FileKind::volume) call.host().disk.volume.before_mapping(file.copy, file.status);
    call.host().shared.note_mapping(file);
  }
  Portability& portability = call.kernel.portability;
  return portability.takes_over(call.request) ? returns(portability.carry_out(call.thread)) : passes();
}

// MS_SYNC is an fdatasync of the range.
Outcome sys_msync(Call& call, uint64_t address, size_t length, int flags) {
  if (const long result = call.execute(); result < 0 || (flags & MS_SYNC) == 0) return returns(result);
  Disk& disk = call.host().disk;
  std::vector<Volume::Flush> flushes;
  for (const Mapping& mapping : parse_mappings(call.thread.proc_file("maps"))) {
    const uint64_t from = std::max(address, mapping.start);
    const uint64_t to = std::min(address + length, mapping.end);
    if (from >= to || !mapping.is_shared() || !is_on_disk(call, mapping.file)) continue;
    if (flushes.empty()) call.host().traps.before_change(call, [&] { return mapping.path; });
    const auto offset = static_cast<off_t>(mapping.offset + from - mapping.start);
    flushes.push_back(disk.volume.begin_flush(mapping.file.inode, ByteRange{offset, offset + static_cast<off_t>(to - from)}));
  }
  if (flushes.empty()) return returns(0);
  return disk.sync(call, flushes, 0);
}

Outcome sys_inotify_add_watch(Call& call, int, PathArgument path, uint32_t mask) {
  const std::optional<Found> found = look_up(call, (mask & IN_DONT_FOLLOW) != 0 ? FileName::of_link(path) : FileName::of(path));
  if (found && is_on_disk(call, found->id())) call.host().disk.volume.note_watch(found->status.st_ino);
  return passes();
}

}  // namespace sim::kernel
