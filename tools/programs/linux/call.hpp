// Call: a system call that a thread has stopped at, as its handler sees it.
#pragma once

#include <cassert>
#include <type_traits>
#include <utility>

#include "tools/programs/linux/kernel.hpp"
#include "tools/programs/linux/syscalls.hpp"

namespace sim::kernel {

struct Call {
  Call(Kernel& of_kernel, Thread& of_thread)
      : kernel(of_kernel),
        thread(of_thread),
        process(*of_thread.process),
        memory(of_thread.memory()),
        request(of_thread.request()) {}

  Kernel& kernel;
  Thread& thread;
  Process& process;
  Memory memory;
  Request request;

  Host& host() const {
    assert(kernel.host != nullptr);
    return *kernel.host;
  }
  /// It fails with EBADF.
  OpenFile file(int fd) const { return kernel.descriptors.get(process, fd); }
  /// A relative timespec or timeval in nanoseconds; kNever for a null pointer.
  template <class Time>
  std::int64_t read_timeout(Ptr<Time> timeout) const {
    return timeout ? nanoseconds_of(memory.read(timeout)) : kNever;
  }
  /// The `vpid` of the process of a pidfd. It fails with EBADF.
  long pid_of_pidfd(int fd) const;
  /// The kernel makes the call now, or another one in its place. It must not wait. Returns its result.
  long execute() const { return thread.execute(request); }
  long execute(const Request& other) const { return thread.execute(other); }
  Outcome block(Wait wait) const { return kernel.scheduler.block(thread, std::move(wait)); }
  /// The call is handled again after any other thread has run.
  Outcome retry_later() const { return block({.condition = kernel.scheduler.progress_of_others()}); }
  /// The program uses a part of this call that is not simulated. The caveat is the note of its row.
  void remark_on_limit() const;
};

/// A path as an argument. A handler that redirects it must know its place.
struct PathArgument {
  Ptr<char> text{};
  std::size_t index = 0;
};

namespace detail {

template <class T>
T argument_as(const Request& request, std::size_t index) {
  const std::uint64_t word = request.arguments.at(index);
  if constexpr (std::is_same_v<T, PathArgument>) {
    return {.text = {word}, .index = index};
  } else if constexpr (std::is_integral_v<T>) {
    return static_cast<T>(word);
  } else {
    return T{word};
  }
}

template <class... T, std::size_t... Index>
Outcome call_typed(Outcome (*handler)(Call&, T...), Call& call, std::index_sequence<Index...>) {
  return handler(call, argument_as<T>(call.request, Index)...);
}

template <class... T>
Outcome call_typed(Outcome (*handler)(Call&, T...), Call& call) {
  return call_typed(handler, call, std::index_sequence_for<T...>{});
}

}  // namespace detail

/// Makes a Handler of a function whose further parameters are those of the system call.
template <auto Function>
Outcome typed(Call& call) {
  return detail::call_typed(Function, call);
}

/// Thrown by a handler that has had no effect yet, and whose thread now waits.
struct Held {};

template <class Work>
Outcome catching_errors(const Work& work) {
  try {
    return work();
  } catch (const SyscallError& error) {
    return fails(error.number);
  } catch (const Held&) {
    return {.turn = Turn::ends};
  }
}

/// Runs the handler of the call at which the thread stands.
Outcome dispatch(Kernel& kernel, Thread& thread);
/// Puts an outcome into the thread's registers.
Turn finish(Thread& thread, const Outcome& outcome);

/// The result of a call of this process, as the kernel returns it.
long result_or_errno(long result);

}  // namespace sim::kernel
