// The schedule of a CronJob, in the dialect of robfig/cron that Kubernetes reads.
//
// A run begins at midnight on Thursday, 1 January 2026. There are no time zones.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/core/describe.hpp"
#include "sim/core/result.hpp"

namespace protocols::kubernetes {

/// Bit n of a field says that the value n matches.
struct Schedule {
  std::uint64_t minutes = 0;
  std::uint64_t hours = 0;
  std::uint64_t days = 0;
  std::uint64_t months = 0;
  std::uint64_t weekdays = 0;  ///< Sunday is 0
  bool either_day = false;     ///< both kinds of day are restricted, so one of them is enough
  sim::Duration every{};       ///< "@every 90s"; 0: the fields count
  SIM_DESCRIBE(Schedule, minutes, hours, days, months, weekdays, either_day, every)

  /// Reads five fields with lists, ranges, steps and names, or a descriptor such as "@hourly".
  static sim::Result<Schedule> parse(std::string_view text);
  /// The first time after `time`. Time::max() if there is none in five years, as for 30 February.
  sim::Time next(sim::Time time) const;
};

struct CronDue {
  std::optional<sim::Time> start;  ///< the latest time that was missed; the earlier ones never run
  bool too_many = false;           ///< more than 100 were missed: a warning, and the job still starts
};

/// What is due `now`. `since` is the last time that was scheduled, or the CronJob's creation.
CronDue cron_due(const Schedule& schedule, sim::Time since, sim::Time now, std::optional<sim::Duration> starting_deadline = {});

}  // namespace protocols::kubernetes
