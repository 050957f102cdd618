#include "tools/programs/linux/disk.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <limits>
#include <memory>

#include "tools/programs/linux/hardware.hpp"

namespace sim::kernel {

Disk::Disk(std::uint64_t seed, std::string undo_dir, Inodes& inodes, Processes& processes)
    : volume(std::move(undo_dir)), mapped_writes(processes), rng_(seed, "disk", 0), inodes_(inodes), processes_(processes) {
  volume.take_mapped_writes = [this](const Fd& file) { return mapped_writes.take(file); };
}

// ---- room -----------------------------------------------------------------------------------------------------------

void Disk::need_room() const {
  if (!is_full) return;
  on_error();
  fail_with(ENOSPC);
}

// On a full disk, a byte has room if its block has data already, or is reserved.
off_t Disk::end_of_room(const OpenFile& file, ByteRange range) const {
  if (!is_full) return range.to;
  const Fd own(open(file.copy.proc_path().c_str(), O_RDONLY | O_CLOEXEC));  // with a position of its own
  const auto reserved = reserved_.find(file.status.st_ino);
  for (off_t place = range.from; place < range.to;) {
    const off_t hole = lseek(own.get(), place / kPageBytes * kPageBytes, SEEK_HOLE);
    off_t next = std::max(place, (hole + kPageBytes - 1) / kPageBytes * kPageBytes);
    if (reserved != reserved_.end()) {
      const auto after = reserved->second.upper_bound(next);
      if (after != reserved->second.begin()) next = std::max(next, std::prev(after)->second);
    }
    if (next == place) return place;
    place = next;
  }
  return range.to;
}

off_t Disk::before_write(const OpenFile& file, ByteRange range) {
  const off_t end = end_of_room(file, range);
  if (end == range.from) need_room();
  if (end < range.to) on_error();
  volume.before_write(file.copy, file.status, {range.from, end});
  inodes_.note_write(file.id());
  return end - range.from;
}

void Disk::reserve(const OpenFile& file, ByteRange range) {
  if (end_of_room(file, range) < range.to) need_room();
  add_reserved(file.status.st_ino, range);
}

void Disk::add_reserved(ino_t file, ByteRange range) {
  Ranges& ranges = reserved_[file];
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

// The pages must be saved first, but a power loss may shorten the file only if the kernel has allowed that.
long Disk::resize(const Fd& file, const struct stat& status, off_t size, const std::function<long()>& attempt) {
  volume.before_write(file, status, {size, status.st_size});
  const long result = attempt();
  if (result < 0) return result;
  volume.note_resize(status.st_ino, size);
  if (size <= status.st_size) release(status.st_ino, {size, std::numeric_limits<off_t>::max()});
  inodes_.note_write(FileId::of(status));
  return result;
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
  const off_t log_blocks = (log_bytes + real.f_bsize - 1) / real.f_bsize;
  const off_t free_blocks = std::max<off_t>(static_cast<off_t>(real.f_bfree) - log_blocks, 0);
  return std::min(kDiskBytes, free_blocks * real.f_bsize + volume.hidden_bytes());
}

// ---- syncs ----------------------------------------------------------------------------------------------------------

void Disk::start_sync(const Volume::Flush& flush, std::function<void(int)> done) { waiting_.push_back({flush, std::move(done)}); }

// Syncs that start together end together.
Outcome Disk::sync(Call& call, const std::vector<Volume::Flush>& flushes, long result, int fd) {
  assert(!flushes.empty());
  if (volume.has_mapped(flushes.front(), MappedWrites::is_worth_tracking)) mapped_writes.admit(call.thread);
  const auto error = std::make_shared<std::optional<int>>();
  for (const Volume::Flush& flush : flushes) start_sync(flush, [error](int own) { *error = std::max(error->value_or(0), own); });
  const Holder holder{.process = call.process.id, .fd = fd, .file = flushes.front().file.value_or(0)};
  const auto answer = [this, error, holder, result](Call&, WaitEnd) {
    const bool has_earlier_error = unreported_errors_.erase(holder) > 0;
    return has_earlier_error || **error != 0 ? fails(EIO) : returns(result);
  };
  return call.block({.condition = [error] { return error->has_value(); }, .on_signal = Wait::OnSignal::ignore, .then = answer});
}

// Since Linux 4.13, each descriptor that is open when a write fails gets the error from its next sync, once.
void Disk::spread_error(ino_t file) {
  on_error();
  for (std::vector<Sync>* syncs : {&running_, &waiting_}) {
    for (Sync& sync : *syncs) sync.has_failed = sync.has_failed || sync.flush.file == file;
  }
  const FileId id{inodes_.real_device(Device::disk), file};
  for (const Process& process : processes_.all()) {
    std::error_code has_ended;
    for (const auto& link : std::filesystem::directory_iterator(path_in_proc(process.pid, "fd"), has_ended)) {
      if (struct stat status{}; stat(link.path().c_str(), &status) == 0 && FileId::of(status) == id)
        unreported_errors_.insert({.process = process.id, .fd = std::stoi(link.path().filename()), .file = file});
    }
  }
}

bool Disk::begin_syncs() {
  if (!running_.empty() || waiting_.empty()) return false;
  running_ = std::exchange(waiting_, {});
  return true;
}

void Disk::finish_syncs() {
  for (const Sync& sync : running_) {
    if (fails_syncs && sync.flush.file && volume.fail_writes(*sync.flush.file)) spread_error(*sync.flush.file);
    if (!lies && !sync.has_failed) volume.finish(sync.flush);
    sync.done(sync.has_failed ? EIO : 0);
  }
  running_.clear();
}

void Disk::forget_processes() {
  running_.clear();
  waiting_.clear();
  unreported_errors_.clear();
  mapped_writes.clear();
  volume.end_mappings();
}

void Disk::lose_power(std::int64_t when) {
  volume.advance(when);
  const dev_t device = inodes_.real_device(Device::disk);
  for (const auto& [old_file, copy] : volume.lose_power(rng_)) inodes_.replace({device, old_file}, {device, copy});
}

}  // namespace sim::kernel
