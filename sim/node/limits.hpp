// Limits: how much of its host a process may use, in the terms of Linux control groups.
#pragma once

#include <cstdint>

#include "sim/core/describe.hpp"
#include "sim/core/ratio.hpp"

namespace sim {

/// The names and defaults are those of cgroup v2.
struct Limits {
  std::uint32_t cpu_weight = 100;    ///< share if all cores are busy, relative to other processes (cpu.weight, 1 to 10000)
  Duration cpu_quota{};              ///< core time in each period, over all cores (cpu.max); 0: no quota
  Duration cpu_period{100'000'000};  ///< length of a period; above 0
  std::uint64_t memory = 0;          ///< bytes (memory.max); 0: all memory of the host
  SIM_DESCRIBE(Limits, cpu_weight, cpu_quota, cpu_period, memory)
};

namespace host {

/// What a host has used since it began.
struct Usage {
  Duration cpu{};                ///< core time
  std::uint64_t syncs = 0;       ///< of its disk; this and the next two are counted only for a Launch::Machine
  std::uint64_t to_zones = 0;    ///< bytes that it sent to other zones of its region
  std::uint64_t to_regions = 0;  ///< the same to other regions
  SIM_DESCRIBE(Usage, cpu, syncs, to_zones, to_regions)
};

/// Holds a host below what its hardware can do.
struct Throttle {
  Ratio cpu = Ratio::one();  ///< its cores run at this share of their speed; above 0
  Duration between_syncs{};  ///< its disk begins a sync at most this often
  SIM_DESCRIBE(Throttle, cpu, between_syncs)
};

}  // namespace host

/// The core time that a process has used, with the counters of cpu.stat.
struct CpuUse {
  Duration used{};              ///< core time
  std::uint64_t periods = 0;    ///< number of periods in which a process with a quota wanted a core
  std::uint64_t throttled = 0;  ///< number of those periods in which the quota ran out
  Duration throttled_for{};     ///< total time without a core because of the quota
  SIM_DESCRIBE(CpuUse, used, periods, throttled, throttled_for)
};

}  // namespace sim
