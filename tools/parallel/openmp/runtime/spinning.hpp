// Time that a thread computes, but that is no work: it spins, or it finds nothing to do in a region. It counts as waiting.
//
// A thread spins if it polls atomic variables or locks in short rounds that touch the same addresses and change nothing, and if
// these rounds end when another thread changes what it polls. Only the figures depend on this, not the run.
#pragma once

#include <array>
#include <cstdint>

namespace omp {

/// The counters of a thread at some moment.
struct Progress {
  std::int64_t work = 0;
  std::int64_t busy = 0;
  std::int64_t slept = 0;
  std::uint64_t trail = 0;
  std::uint64_t writes = 0;
  std::uint64_t chunks = 0;
};

struct Spin {
  struct Seen {
    const void* address = nullptr;
    std::uint64_t value = 0;
  };
  bool polling = false;
  const void* anchor = nullptr;  ///< each poll of it begins a round
  Progress round;                ///< when the current one began
  std::uint64_t trail = 0;       ///< of the round before
  std::int64_t work = 0;         ///< of the equal rounds so far
  std::int64_t busy = 0;
  int rounds_of_grace = 0;  ///< above 0: it has just seen a change
  std::array<Seen, 4> seen{};
  std::size_t replaced = 0;
};

Progress progress();
/// The running thread sees this value of an atomic variable, or this version of a lock.
void note_poll(const void* address, std::uint64_t value);
/// It has left any loop that it polled in.
void end_polling();
/// It is through with a region. If it has only looked for work since `begun`, that was none.
void discount_if_idle(const Progress& begun);

}  // namespace omp
