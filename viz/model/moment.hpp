// Moment: the cluster directly after one event: its logs, votes and timers, and who waits for whom.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/sketch.hpp"
#include "sim/scenario/run.hpp"
#include "sim/trace/timeline.hpp"

namespace viz {

/// The copies of one log side by side. A column is one entry, or several that are alike in every copy.
struct LogGrid {
  struct Entries {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
  };
  struct Cell {
    enum class Kind : std::uint8_t { missing, compacted, held } kind{};
    std::uint64_t term = 0;  ///< if it is held
    bool committed = false;
  };
  std::vector<Entries> columns;
  std::vector<std::vector<Cell>> rows;  ///< by copy, then by column
};
/// With at most `max_columns`. The newest entries get a column each if there is room, and the oldest are left out if there is none.
LogGrid grid_of(std::span<const sim::check::Sketch::Log> copies, std::size_t max_columns);

struct Moment {
  struct Log {
    std::string system;
    std::vector<sim::check::Sketch::Log> copies;
  };
  struct Wait {
    std::uint32_t node = 0;
    std::uint32_t on = 0;
    bool in_cycle = false;
  };
  /// The timer of a node that fires first.
  struct Timer {
    std::uint32_t node = 0;
    std::string type;
    sim::Time due{};
    sim::Duration longest{};  ///< of the timers of its type, so that the shares of several nodes compare
    /// From 0 to 1.
    float share_left(sim::Time now) const;
  };
  std::vector<Log> logs;
  std::vector<Wait> waits;
  std::vector<sim::check::Sketch::Tally> tallies{};
  std::vector<sim::check::Sketch::Holding> holdings{};
  std::vector<Timer> timers{};
};
/// Without its timers.
Moment moment_of(const sim::Run& run);
Moment moment_of(const sim::Timeline& trace, std::uint32_t event);
/// The next timer of each node that has one. `timeline` is that of the whole run.
std::vector<Moment::Timer> next_timers(const sim::Run& run, const sim::Timeline& timeline);

/// Sets `in_cycle` of each wait from whose end other waits lead back to its beginning.
void mark_cycles(std::vector<Moment::Wait>& waits);

}  // namespace viz
