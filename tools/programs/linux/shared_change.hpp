// What one host tells the others about a volume that they share (shared_volumes.hpp).
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "tools/programs/linux/credentials.hpp"

namespace sim::kernel::shared {

struct Created {
  std::uint32_t mode = 0;
  std::string target{};  ///< of a symbolic link
  SIM_DESCRIBE(Created, mode, target)
};
struct Linked {
  std::string from;
  SIM_DESCRIBE(Linked, from)
};
struct Renamed {
  std::string from{};
  std::uint32_t flags = 0;
  SIM_DESCRIBE(Renamed, from, flags)
};
struct Removed {
  SIM_DESCRIBE(Removed)
};
struct Extent {
  std::int64_t offset = 0;
  std::string bytes{};
  SIM_DESCRIBE(Extent, offset, bytes)
};
struct Written {
  std::int64_t size = 0;
  std::vector<Extent> extents{};
  SIM_DESCRIBE(Written, size, extents)
};
struct Attributes {
  std::uint32_t mode = 0;
  Owner owner{};
  std::int64_t modified = 0;
  SIM_DESCRIBE(Attributes, mode, owner, modified)
};

/// A lock of fcntl, up to and with the byte `last`.
struct RecordLock {
  std::int64_t first = 0;
  std::int64_t last = 0;
  bool is_exclusive = false;
  SIM_DESCRIBE(RecordLock, first, last, is_exclusive)
};
/// All that the host now has on a file.
struct Locks {
  std::vector<RecordLock> records{};
  int whole = 0;  ///< by flock: LOCK_SH, LOCK_EX or 0
  SIM_DESCRIBE(Locks, records, whole)
};

/// Those of a named pipe that the host's programs now hold.
struct PipeEnds {
  bool has_reader = false;
  bool has_writer = false;
  bool is_full = false;  ///< its readers have not taken all that was sent to them
  SIM_DESCRIBE(PipeEnds, has_reader, has_writer, is_full)
};
/// What was written to a named pipe, for the readers of one host.
struct Piped {
  std::uint32_t to = 0;
  std::string bytes{};
  SIM_DESCRIBE(Piped, to, bytes)
};

struct Change {
  std::string volume{};
  std::string path{};  ///< from the volume's root: empty, or with a slash at first
  std::variant<Created, Linked, Renamed, Removed, Written, Attributes, Locks, PipeEnds, Piped> what{};
  SIM_DESCRIBE(Change, volume, path, what)

  bool is_of_name() const {
    return std::holds_alternative<Created>(what) || std::holds_alternative<Linked>(what) || std::holds_alternative<Renamed>(what) ||
           std::holds_alternative<Removed>(what);
  }
};

/// Those of one step.
struct Changes {
  std::uint32_t host = 0;         ///< its address
  std::vector<Change> changes{};  ///< none: its processes have ended, and their locks and pipes with them
  SIM_DESCRIBE(Changes, host, changes)
};

}  // namespace sim::kernel::shared
