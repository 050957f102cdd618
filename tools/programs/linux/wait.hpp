// What the handler of a system call decides: a result, or that the kernel makes the call, or a wait.
#pragma once

#include <poll.h>

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "tools/programs/linux/clock.hpp"
#include "tools/programs/ptrace/fd.hpp"
#include "tools/programs/ptrace/traced_thread.hpp"

namespace sim::kernel {

struct Call;

enum class Turn : std::uint8_t {
  may_end,  ///< the thread goes on, unless its slice is used up
  goes_on,  ///< before any other thread, which could make its call wait
  ends,
};

struct Outcome {
  std::optional<long> result{};  ///< nothing: the kernel makes the call, or the thread waits
  Turn turn = Turn::may_end;
};

inline Outcome returns(long result) { return {.result = result}; }
inline Outcome returns_size(std::size_t size) { return returns(static_cast<long>(size)); }
inline Outcome fails(int error) { return returns(-error); }
inline Outcome passes() { return {}; }
/// For a call whose effect was prepared, or that would wait if another thread came first.
inline Outcome passes_at_once() { return {.turn = Turn::goes_on}; }

enum class WaitEnd : std::uint8_t { ready, timed_out, interrupted };

/// No call ever waits in the kernel. Its thread stays stopped until a file is ready, the condition holds, the time is up or a
/// signal comes.
struct Wait {
  enum class OnSignal : std::uint8_t {
    restart,    ///< EINTR, or the call begins again if the handler has SA_RESTART
    fail,       ///< EINTR
    by_kernel,  ///< the kernel makes the call, and finds the signal. For calls that change the mask
    ignore,     ///< as while waiting for a disk
  };
  enum class Purpose : std::uint8_t {
    call,
    poll,        ///< the call itself would not wait, but the thread repeats it in a loop
    preemption,  ///< only for the processor: its call has not been looked at
  };
  /// It may keep the progress of the call. Without an outcome, the end of the wait has its usual effect.
  using Continuation = std::function<std::optional<Outcome>(Call&, WaitEnd)>;

  Deadline deadline{};
  std::vector<pollfd> files{};                           ///< descriptors of this process
  std::vector<Fd> copies{};                              ///< own those files
  std::vector<std::shared_ptr<const Fd>> kept_copies{};  ///< the same, together with Descriptors
  std::function<bool()> condition{};
  long timeout_result = 0;
  OnSignal on_signal = OnSignal::restart;
  std::optional<SignalSet> mask{};  ///< the blocked signals during the call, if it sets them
  SignalSet awaited = 0;            ///< signals that end it although they are blocked
  Continuation then{};              ///< usually a call that is ready is handled again
  Purpose purpose = Purpose::call;
  bool signals_checked = false;
  int looks = 0;                ///< of the scheduler, in which it went on
  bool has_ready_file = false;  ///< by the scheduler's last poll for all waits
};

}  // namespace sim::kernel
