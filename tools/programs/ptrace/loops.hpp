// Finds out whether a thread that has run for long is in a loop that only another thread can end.
//
// When the thread is interrupted depends on real time. So nothing that is found here depends on where in the loop that was, and
// a thread that only computes notices nothing.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "tools/programs/ptrace/traced_thread.hpp"

namespace sim::kernel {

/// The thread computes, as far as one can tell.
struct Computation {};

/// All its registers repeat, at each instruction. The thread now stands at the one place that stands for this loop.
struct ExactLoop {
  std::uint64_t address = 0;
  std::uint64_t state = 0;  ///< of the registers there, as by register_state()
};

/// A loop with an atomic instruction, whose registers and stack repeat in some places. It may count its rounds in memory, as Go's
/// scheduler does, so its state depends on how long it has run.
struct CountingLoop {
  std::uint64_t address = 0;
};

/// A Stop means that the thread has stopped for a reason of its own meanwhile.
using LoopFinding = std::variant<Computation, ExactLoop, CountingLoop, Stop>;

std::uint64_t register_state(const TracedThread& thread);

/// These three take a thread that is stopped, and leave it so.
///
/// A quick test, by the last of its breakpoints: whether it comes back to where it stands with the same registers and stack. The
/// Stop is one of its own.
std::variant<bool, Stop> comes_back(TracedThread& thread);
/// By single steps.
LoopFinding find_exact_loop(TracedThread& thread);
LoopFinding find_counting_loop(TracedThread& thread);

/// Lets the thread finish its call and run so many instructions, but not into another call. The Stop is one of its own.
std::optional<Stop> run_instructions(TracedThread& thread, std::uint64_t count);

}  // namespace sim::kernel
