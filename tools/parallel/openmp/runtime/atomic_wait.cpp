// Since g++ 16, atomics wait inside of libstdc++, and so do the latches, barriers and semaphores that are built from them. These
// functions take the place of the library's (imports.hpp). The types are those of the ABI in <bits/atomic_wait.h>.
#include <cerrno>
#include <climits>
#include <unordered_map>

#include "tools/parallel/openmp/runtime/library.hpp"
#include "tools/parallel/openmp/runtime/posix.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

/// std::__detail::__wait_args_base
struct WaitArguments {
  static constexpr std::uint32_t kSpinOnly = 8;

  std::uint32_t flags;
  int order;
  std::uint64_t old;
  void* wait_state;
  const void* object;  ///< the atomic, or its proxy
  unsigned char object_size;

  bool fits_futex() const { return object_size == sizeof(unsigned); }
};

/// std::__detail::__wait_result_type. Without a value, the program loads the atomic again, and that load does the ordering.
struct WaitResult {
  std::uint64_t value;
  bool has_value : 1;
  bool timeout : 1;
};

namespace {

/// The futex of an atomic that cannot be one itself: it counts the notifications. libstdc++ lets atomics share one by a random
/// hash, so a seed would not repeat with that.
unsigned& proxy_of(const void* atomic) {
  static auto& all = *new std::unordered_map<const void*, unsigned>;  // never deleted: the program's destructors use it
  return all[atomic];
}

WaitResult wait_for_change(const WaitArguments& arguments, std::uintptr_t pc, std::int64_t timeout) {
  if ((arguments.flags & WaitArguments::kSpinOnly) != 0) timeout = 0;
  const int error =
      wait_for_futex(static_cast<const unsigned*>(arguments.object), static_cast<unsigned>(arguments.old), pc, timeout);
  return {.value = 0, .has_value = false, .timeout = error == ETIMEDOUT};
}

}  // namespace

/// Returns whether the wait needs a proxy. Later calls for the same wait have no `atomic`, and only read the proxy again.
OMP_ENTRY bool __wrap__ZNSt8__detail11__wait_args19_M_setup_proxy_waitEPKv(WaitArguments& arguments, const void* atomic) {
  if (atomic == arguments.object) {
    if (arguments.fits_futex()) return false;
    arguments.object = &proxy_of(atomic);
    arguments.object_size = sizeof(unsigned);
  }
  arguments.old = *static_cast<const unsigned*>(arguments.object);
  return true;
}

OMP_ENTRY WaitResult __wrap__ZNSt8__detail11__wait_implEPKvRNS_16__wait_args_baseE(const void* /*atomic*/,
                                                                                   const WaitArguments& arguments) {
  return wait_for_change(arguments, OMP_CALLER, kForever);
}

/// `deadline` is in nanoseconds of the steady clock.
OMP_ENTRY WaitResult
__wrap__ZNSt8__detail17__wait_until_implEPKvRNS_16__wait_args_baseERKNSt6chrono8durationIlSt5ratioILl1ELl1000000000EEEE(
    const void* /*atomic*/, const WaitArguments& arguments, const std::int64_t& deadline) {
  constexpr std::int64_t second = 1'000'000'000;
  return wait_for_change(arguments, OMP_CALLER,
                         time_until(CLOCK_MONOTONIC, {.tv_sec = deadline / second, .tv_nsec = deadline % second}));
}

OMP_ENTRY void __wrap__ZNSt8__detail13__notify_implEPKvbRKNS_16__wait_args_baseE(const void* atomic, bool all,
                                                                                 const WaitArguments& arguments) {
  if (arguments.fits_futex()) {
    send_signal(atomic, all ? INT_MAX : 1);
    return;
  }
  unsigned& proxy = proxy_of(atomic);
  ++proxy;
  send_signal(&proxy, INT_MAX);
}

}  // namespace omp
