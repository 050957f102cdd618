// Disk: a host's Volume with its room, and the syncs that wait for the engine's disk.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "tools/programs/linux/inodes.hpp"
#include "tools/programs/linux/mapped_writes.hpp"
#include "tools/programs/linux/volume.hpp"

namespace sim::kernel {

class Disk {
 public:
  /// The ends of ranges that do not touch, by their beginnings.
  using Ranges = std::map<off_t, off_t>;

  Disk(std::uint64_t seed, std::string undo_dir, Inodes& inodes, Processes& processes);

  Volume volume;
  MappedWrites mapped_writes;
  bool is_full = false;
  bool lies = false;  ///< syncs return, and make nothing durable
  bool fails_syncs = false;
  off_t log_bytes = 0;             ///< the log of the tasks counts as used space, though it is not kept here
  std::function<void()> on_error;  ///< a program has got ENOSPC, EIO or a short write

  /// These fail with ENOSPC if the disk is full.
  void need_room() const;
  /// Of a file of the kind `volume`. Returns how many of the bytes have room.
  off_t before_write(const OpenFile& file, ByteRange range);
  void reserve(const OpenFile& file, ByteRange range);

  /// `attempt` gives the file that size, or returns a negative errno. Returns its result.
  long resize(const Fd& file, const struct stat& status, off_t size, const std::function<long()>& attempt);
  void before_hole(const OpenFile& file, ByteRange range);
  /// What fallocate has taken of the disk. That is not really taken: it would be memory.
  off_t reserved_bytes(ino_t file) const;
  Ranges reserved(ino_t file) const { return reserved_.contains(file) ? reserved_.at(file) : Ranges(); }
  void add_reserved(ino_t file, ByteRange range);
  void forget_reserved(ino_t file) { reserved_.erase(file); }
  off_t free_bytes() const;

  /// `done` is called when the engine's disk has answered, with EIO or 0.
  void start_sync(const Volume::Flush& flush, std::function<void(int error)> done);
  /// The call returns `result` then, or the error. `fd` is the descriptor that it syncs, if there is one.
  Outcome sync(Call& call, const std::vector<Volume::Flush>& flushes, long result, int fd = -1);
  /// Between steps. True: the engine's disk must now work, and finish_syncs() follows.
  bool begin_syncs();
  void finish_syncs();

  /// When no process is left.
  void forget_processes();
  void lose_power(std::int64_t when);

 private:
  struct Sync {
    Volume::Flush flush;
    std::function<void(int error)> done;
    bool has_failed = false;
  };
  struct Holder {
    long process = 0;
    int fd = 0;
    ino_t file = 0;
    friend auto operator<=>(const Holder&, const Holder&) = default;
  };

  off_t end_of_room(const OpenFile& file, ByteRange range) const;
  void spread_error(ino_t file);
  void release(ino_t file, ByteRange range);

  Rng rng_;
  Inodes& inodes_;
  Processes& processes_;
  std::map<ino_t, Ranges> reserved_;
  std::vector<Sync> running_;
  std::vector<Sync> waiting_;
  std::set<Holder> unreported_errors_;
};

}  // namespace sim::kernel
