// Accesses to memory, by the program or for it.
#pragma once

#include <cstddef>
#include <cstdint>

#include "tools/parallel/openmp/runtime/races.hpp"

namespace omp {

/// An access of the running thread that takes no time.
void check(const void* address, std::size_t size, unsigned kind, std::uintptr_t pc);
/// The same, but MPI does not learn of it, and it counts even while MPI runs.
void check_for_races(const void* address, std::size_t size, unsigned kind, std::uintptr_t pc);
/// An access that takes time, so that other threads may run first.
void touch(const void* address, std::size_t size, unsigned kind, std::uintptr_t pc);

/// Logs the race, unless it is known.
void report_race(const Race& race, const Access& later);

/// If the next block that is freed is this one, the program's call at `pc` frees it.
void expect_free(const void* block, std::uintptr_t pc);
/// All that has happened is before all that will happen.
void forget_history();

}  // namespace omp
