// What takes real time and the processor's own randomness out of a program that has just been executed.
#pragma once

#include <string_view>

#include "tools/programs/ptrace/clock_page.hpp"
#include "tools/programs/ptrace/traced_thread.hpp"

namespace sim::kernel {

struct ImageSetup {
  const guest::ClockPage& clock;
  std::string_view random_bytes;   ///< for AT_RANDOM
  const Filter* filter = nullptr;  ///< a further one, which its children inherit
};

/// The thread stands before the first instruction of its program. Returns whether the trap of cpuid was accepted.
bool prepare_image(TracedThread& thread, const ImageSetup& setup);

/// For a thread that has got SIGSEGV: if it stands at rdtsc, rdtscp or cpuid, that is carried out here. Programs that ask cpuid
/// find no rdrand and no rdseed, and always the same core.
bool emulate_instruction(TracedThread& thread, const guest::ClockPage& clock, guest::OneCore& core);

/// Whether a small program uses std::random_device, which asks the processor if it can.
bool names_random_device(const TracedThread& thread);

}  // namespace sim::kernel
