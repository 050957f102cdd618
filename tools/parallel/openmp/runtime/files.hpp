// What the calls of <stdio.h> do to a FILE and its lock.
#pragma once

#include <cstdint>

namespace omp {

/// A call that takes the lock. It waits while another thread holds that with flockfile(). It races only with fclose and with
/// calls that ignore the lock.
void use_file(const void* file, std::uintptr_t pc);
/// A call that leaves the lock to its caller.
void use_unlocked_file(const void* file, std::uintptr_t pc);
/// fflush(NULL).
void flush_all_files(std::uintptr_t pc);
/// fclose(), before it frees the FILE.
void close_file(const void* file, std::uintptr_t pc);

/// Whether the address lies in a FILE that the running thread holds with flockfile(). An access there counts as atomic.
bool is_in_locked_file(std::uintptr_t address);

}  // namespace omp
