#ifdef __x86_64__

#include "tools/programs/linux/disk.hpp"

#include <unistd.h>

#include <algorithm>
#include <limits>
#include <memory>

#include "tools/programs/linux/hardware.hpp"

namespace sim::kernel {

Disk::Disk(std::uint64_t seed, std::string undo_dir, Inodes& inodes, Findings& findings)
    : volume(std::move(undo_dir)), rng_(seed, "disk", 0), inodes_(inodes), findings_(findings) {}

// ---- room -----------------------------------------------------------------------------------------------------------

void Disk::need_room() {
  if (!is_full) return;
  was_found_full = true;
  fail_with(ENOSPC);
}

// Each byte must be data already, or reserved.
bool Disk::has_room(const OpenFile& file, ByteRange range) const {
  const Fd own(open(file.copy.proc_path().c_str(), O_RDONLY | O_CLOEXEC));  // with a position of its own
  const auto reserved = reserved_.find(file.status.st_ino);
  for (off_t place = range.from; place < range.to;) {
    off_t next = std::max(place, lseek(own.get(), place, SEEK_HOLE));
    if (reserved != reserved_.end()) {
      const auto after = reserved->second.upper_bound(next);
      if (after != reserved->second.begin()) next = std::max(next, std::prev(after)->second);
    }
    if (next == place) return false;
    place = next;
  }
  return true;
}

void Disk::before_write(const OpenFile& file, ByteRange range) {
  if (is_full && !has_room(file, range)) need_room();
  volume.before_write(file.copy, file.status, range);
  inodes_.note_write(file.id());
}

void Disk::reserve(const OpenFile& file, ByteRange range) {
  if (is_full && !has_room(file, range)) need_room();
  Ranges& ranges = reserved_[file.status.st_ino];
  for (auto other = ranges.begin(); other != ranges.end();) {
    if (other->second < range.from || other->first > range.to) {
      ++other;
      continue;
    }
    range = {std::min(range.from, other->first), std::max(range.to, other->second)};
    other = ranges.erase(other);
  }
  ranges[range.from] = range.to;
}

void Disk::release(ino_t file, ByteRange range) {
  const auto reserved = reserved_.find(file);
  if (reserved == reserved_.end()) return;
  Ranges rest;
  for (const auto& [from, to] : reserved->second) {
    if (from < range.from) rest[from] = std::min(to, range.from);
    if (to > range.to) rest[std::max(from, range.to)] = to;
  }
  reserved->second = std::move(rest);
}

void Disk::before_resize(const Fd& file, const struct stat& status, off_t size) {
  volume.before_resize(file, status, size);
  if (size <= status.st_size) release(status.st_ino, {size, std::numeric_limits<off_t>::max()});
}

void Disk::before_hole(const OpenFile& file, ByteRange range) {
  volume.before_write(file.copy, file.status, range);
  release(file.status.st_ino, range);
}

off_t Disk::reserved_bytes(ino_t file) const {
  const auto reserved = reserved_.find(file);
  if (reserved == reserved_.end()) return 0;
  off_t bytes = 0;
  for (const auto& [from, to] : reserved->second) bytes += to - from;
  return bytes;
}

off_t Disk::free_bytes() const {
  struct statfs real {};
  if (is_full || statfs("/", &real) != 0) return 0;
  return std::min(kDiskBytes, static_cast<off_t>(real.f_bfree) * real.f_bsize + volume.hidden_bytes());
}

// ---- syncs ----------------------------------------------------------------------------------------------------------

void Disk::start_sync(const Volume::Flush& flush, std::function<void()> done) { waiting_.push_back({flush, std::move(done)}); }

Outcome Disk::sync(Call& call, const Volume::Flush& flush, long result) {
  const auto is_done = std::make_shared<bool>(false);
  start_sync(flush, [is_done] { *is_done = true; });
  return call.block({.condition = [is_done] { return *is_done; },
                     .on_signal = Wait::OnSignal::ignore,
                     .then = [result](Call&, WaitEnd) { return returns(result); }});
}

bool Disk::begin_syncs() {
  if (!running_.empty() || waiting_.empty()) return false;
  running_ = std::exchange(waiting_, {});
  return true;
}

void Disk::finish_syncs() {
  for (const Sync& sync : std::exchange(running_, {})) {
    if (!lies) volume.finish(sync.flush);
    sync.done();
  }
  if (volume.was_kinder_than_posix())
    findings_.remark(
        "has synced a folder, which here also makes earlier changes of other folders durable. POSIX does not promise that");
}

void Disk::forget_processes() {
  running_.clear();
  waiting_.clear();
  volume.end_mappings();
}

void Disk::lose_power(std::int64_t when) {
  volume.advance(when);
  const dev_t device = inodes_.real_device(Device::disk);
  for (const auto& [old_file, copy] : volume.lose_power(rng_)) inodes_.replace({device, old_file}, {device, copy});
}

}  // namespace sim::kernel

#endif
