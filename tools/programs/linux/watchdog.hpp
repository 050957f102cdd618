// Watchdog: ends a guest whose thread computes or sleeps for too much real time. Such an end is not part of the seed's run, but a
// loop or a hang is one in every run.
#pragma once

#include "tools/programs/linux/processes.hpp"

namespace sim::kernel {

class Watchdog {
 public:
  Watchdog(const Settings& settings, Findings& findings)
      : cpu_seconds_(settings.cpu_seconds), is_host_(settings.is_host()), findings_(findings) {}

  void renew_budget(std::int64_t now);
  void note_stop() { ticks_asleep_ = -1; }
  /// At a tick, for the thread that runs.
  void look_at(Thread& thread);

 private:
  std::uint32_t cpu_seconds_;
  bool is_host_;
  Findings& findings_;
  pid_t process_ = 0;
  std::int64_t cpu_time_ = 0;  // of that process at the last look
  std::int64_t spent_ = 0;
  std::int64_t ticks_asleep_ = -1;    // in a row
  std::int64_t spent_in_window_ = 0;  // by the earlier budgets of this window of virtual time
  std::int64_t window_ends_ = 0;
};

}  // namespace sim::kernel
