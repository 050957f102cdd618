// What the compiler reports of a program: accesses and calls (-fsanitize=thread), and basic blocks (-fsanitize-coverage=trace-pc).
#include "tools/parallel/openmp/runtime/memory.hpp"

#include <unwind.h>

#include <cstring>

#include "tools/parallel/openmp/runtime/files.hpp"
#include "tools/parallel/openmp/runtime/hybrid.hpp"
#include "tools/parallel/openmp/runtime/imports.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

/// What tells work from spinning, and which part of the stack is in the shadow.
[[gnu::always_inline]] inline void note_progress(Thread& thread, std::uintptr_t address, unsigned kind) {
  const auto here = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
  if (here < thread.stack_used) thread.stack_used = here;
  thread.trail += address;
  if ((kind & (kWrite | kAtomic)) == kWrite && (address < here || address >= thread.frames_top)) ++thread.writes;
}

[[gnu::always_inline]] inline bool needs_binding(const Thread& thread, const Actor& by, std::uintptr_t address) {
  return !by.bound && address >= thread.tls_begin && address < thread.tls_end;
}

[[gnu::always_inline]] inline bool host_watches(std::uintptr_t address, std::size_t size) {
  return host != nullptr && address < host->watch_end && address + size > host->watch_begin;
}

[[gnu::noinline]] void touch_slowly(const void* address, std::size_t size, unsigned kind, std::uintptr_t pc) {
  if (budget < 0) take_turn();
  check(address, size, kind, pc);
}

/// touch() for a single load or store. Nearly all of a program's time goes here, so it calls nothing but in its last step.
template <unsigned size, unsigned kind>
[[gnu::always_inline]] inline void touch_once(const void* pointer, std::uintptr_t pc) {
  const auto address = reinterpret_cast<std::uintptr_t>(pointer);
  budget -= settings.access_cost * ((size + 7) / 8);
  if (budget < 0 || size > 8 || host_watches(address, size)) [[unlikely]]
    return touch_slowly(pointer, size, kind, pc);
  if (active_teams == 0) return;
  Thread& thread = *me;
  const Actor& by = *thread.task->actor;
  if (in_library || thread.calls.empty() || !thread.locked_files.empty() || needs_binding(thread, by, address)) [[unlikely]]
    return touch_slowly(pointer, size, kind, pc);
  const Access access{.pc = pc, .thread = thread.id, .callers = thread.calls.back().callers, .kind = kind};
  if (access.callers == 0 || !detector->shadow.add_quickly(by, address, size, access)) return touch_slowly(pointer, size, kind, pc);
  note_progress(thread, address, kind);
}

void* copy(void* to, const void* from, std::size_t size, std::uintptr_t pc) {
  std::memmove(to, from, size);  // first, so that a wild size crashes as it would anywhere
  touch(from, size, kRead, pc);
  touch(to, size, kWrite, pc);
  return to;
}

/// An instrumented function begins while the thread is entering a body. A body without instrumentation may have called it.
[[gnu::noinline]] void note_entry(std::uintptr_t pc) {
  static std::array<std::pair<std::uintptr_t, const void*>, 256> functions;
  auto& [known, function] = functions[pc % functions.size()];
  if (std::exchange(known, pc) != pc)
    function = _Unwind_FindEnclosingFunction(reinterpret_cast<void*>(pc));  // NOLINT(performance-no-int-to-ptr)
  if (function == me->entering || function == nullptr) me->entering = nullptr;
}

// ---- atomics: each reads the newest value. Only the order that the program asks for counts as happened-before -----------------

bool acquires(int order) { return (order & 7) != __ATOMIC_RELAXED && (order & 7) != __ATOMIC_RELEASE; }
bool releases(int order) { return (order & 7) >= __ATOMIC_RELEASE; }

/// Some slack saves most switches in a loop of atomics. It is random, so that seeds differ in their order.
void before_atomic() {
  compute(settings.access_cost);
  if (active_teams > 0) take_turn(static_cast<std::int64_t>(choose(256)) * settings.access_cost);
}

void note_atomic(const void* address, std::size_t size, bool reads, bool writes, int order, std::uintptr_t pc) {
  if (active_teams == 0) return check(address, size, kAtomic + (writes ? kWrite : kRead), pc);
  Actor& by = actor();
  const auto found = detector->atomics.find(address);
  const bool known = found != detector->atomics.end();
  if (reads && known) (acquires(order) ? by.clock : by.for_fence).join(found->second);
  check(address, size, kAtomic + (writes ? kWrite : kRead), pc);
  if (!writes) return;
  if (!reads && known) found->second.clear();  // a store ends the release sequence
  if (releases(order)) {
    by.release(detector->atomics[address]);
  } else if (!by.before_fence.empty()) {
    detector->atomics[address].join(by.before_fence);
  }
}

/// A thread that leaves an atomic variable as it is may be spinning.
template <class T>
T exchange_polled(T* address, T value) {
  note_poll(address, static_cast<std::uint64_t>(*address));
  if (*address != value) ++me->writes;
  return std::exchange(*address, value);
}

template <class T, class Change>
T update(T* address, int order, std::uintptr_t pc, const Change& change) {
  before_atomic();
  note_atomic(address, sizeof(T), true, true, order, pc);
  return exchange_polled(address, static_cast<T>(change(*address)));
}

template <class T>
bool compare_exchange(T* address, T* expected, T desired, int order, int order_if_not, std::uintptr_t pc) {
  before_atomic();
  const bool equal = *address == *expected;
  note_atomic(address, sizeof(T), true, equal, equal ? order : order_if_not, pc);
  check(expected, sizeof(T), equal ? kRead : kWrite, pc);
  *expected = exchange_polled(address, equal ? desired : *address);
  return equal;
}

__extension__ using Wide = unsigned __int128;

}  // namespace

void check_for_races(const void* pointer, std::size_t size, unsigned kind, std::uintptr_t pc) {
  if (active_teams == 0) return;
  constexpr std::size_t kMostFreedBytes = 1 << 16;
  const auto address = reinterpret_cast<std::uintptr_t>(pointer);
  Thread& thread = *me;
  const Actor& by = actor();
  if (needs_binding(thread, by, address)) bind();
  note_progress(thread, address, kind);
  if (is_in_locked_file(address)) kind |= kAtomic;
  const std::uint32_t known = thread.calls.empty() ? 0 : thread.calls.back().callers;
  const Access access{.pc = pc, .thread = thread.id, .callers = known != 0 ? known : site_of(pc).callers, .kind = kind};
  const auto report = [&](const Race& race) { report_race(race, access); };
  if ((kind & kFree) != 0) return detector->shadow.add_sparsely(by, address, size, kMostFreedBytes, access, report);
  detector->shadow.add(by, address, size, access, report);
}

void check(const void* address, std::size_t size, unsigned kind, std::uintptr_t pc) {
  if (in_library) return;
  if (host_watches(reinterpret_cast<std::uintptr_t>(address), size)) host->access(address, size, (kind & kWrite) != 0, pc);
  check_for_races(address, size, kind, pc);
}

void touch(const void* address, std::size_t size, unsigned kind, std::uintptr_t pc) {
  compute(settings.access_cost * static_cast<std::int64_t>((size + 7) / 8));
  check(address, size, kind, pc);
}

OMP_ENTRY void __tsan_init() {
  start_runtime();  // the loader may begin with a library of the program
  watch_imports(__builtin_return_address(0));
}
OMP_ENTRY void __tsan_func_entry(void* caller) {
  me->calls.push_back({.pc = reinterpret_cast<std::uintptr_t>(caller)});
  if (me->entering != nullptr) note_entry(OMP_CALLER);
}
OMP_ENTRY void __tsan_func_exit() {
  if (!me->calls.empty()) me->calls.pop_back();
}
OMP_ENTRY void __sanitizer_cov_trace_pc() { compute(settings.block_cost); }

#define OMP_PLAIN(size)                                                                         \
  OMP_ENTRY void __tsan_read##size(const void* at) { touch_once<size, kRead>(at, OMP_CALLER); } \
  OMP_ENTRY void __tsan_write##size(const void* at) { touch_once<size, kWrite>(at, OMP_CALLER); }
OMP_PLAIN(1)
OMP_PLAIN(2)
OMP_PLAIN(4)
OMP_PLAIN(8)
OMP_PLAIN(16)
OMP_ENTRY void __tsan_read_range(const void* at, std::size_t size) { touch(at, size, kRead, OMP_CALLER); }
OMP_ENTRY void __tsan_write_range(const void* at, std::size_t size) { touch(at, size, kWrite, OMP_CALLER); }
OMP_ENTRY void __tsan_vptr_update(void* const* at, const void* table) {
  touch(at, sizeof(void*), *at == table ? kRead : kWrite, OMP_CALLER);
}

#define OMP_UPDATE(bits, T, name, result)                                                 \
  OMP_ENTRY T __tsan_atomic##bits##_##name(T* at, T value, int order) {                   \
    return update(at, order, OMP_CALLER, [&]([[maybe_unused]] T old) { return result; }); \
  }
// ThreadSanitizer's pass overlooks the compare-and-swap of `omp atomic` on floating point. With -fno-inline-atomics that is a call
// of libatomic, whose name the last function takes.
#define OMP_ATOMIC(bits, bytes, T)                                                                                     \
  OMP_ENTRY T __tsan_atomic##bits##_load(const T* at, int order) {                                                     \
    before_atomic();                                                                                                   \
    note_atomic(at, bytes, true, false, order, OMP_CALLER);                                                            \
    note_poll(at, static_cast<std::uint64_t>(*at));                                                                    \
    return *at;                                                                                                        \
  }                                                                                                                    \
  OMP_ENTRY void __tsan_atomic##bits##_store(T* at, T value, int order) {                                              \
    before_atomic();                                                                                                   \
    note_atomic(at, bytes, false, true, order, OMP_CALLER);                                                            \
    if (std::exchange(*at, value) != value) ++me->writes;                                                              \
  }                                                                                                                    \
  OMP_UPDATE(bits, T, exchange, value)                                                                                 \
  OMP_UPDATE(bits, T, fetch_add, old + value)                                                                          \
  OMP_UPDATE(bits, T, fetch_sub, old - value)                                                                          \
  OMP_UPDATE(bits, T, fetch_and, (old & value))                                                                        \
  OMP_UPDATE(bits, T, fetch_or, old | value)                                                                           \
  OMP_UPDATE(bits, T, fetch_xor, old ^ value)                                                                          \
  OMP_UPDATE(bits, T, fetch_nand, ~(old & value))                                                                      \
  OMP_ENTRY bool __tsan_atomic##bits##_compare_exchange_strong(T* at, T* expected, T desired, int order, int if_not) { \
    return compare_exchange(at, expected, desired, order, if_not, OMP_CALLER);                                         \
  }                                                                                                                    \
  OMP_ENTRY bool __tsan_atomic##bits##_compare_exchange_weak(T* at, T* expected, T desired, int order, int if_not) {   \
    return compare_exchange(at, expected, desired, order, if_not, OMP_CALLER);                                         \
  }                                                                                                                    \
  OMP_ENTRY bool library_swap##bits(T*, T*, T, int, int) __asm__("__atomic_compare_exchange_" #bytes);                 \
  bool library_swap##bits(T* at, T* expected, T desired, int order, int if_not) {                                      \
    return compare_exchange(at, expected, desired, order, if_not, OMP_CALLER);                                         \
  }
OMP_ATOMIC(8, 1, std::uint8_t)
OMP_ATOMIC(16, 2, std::uint16_t)
OMP_ATOMIC(32, 4, std::uint32_t)
OMP_ATOMIC(64, 8, std::uint64_t)
OMP_ATOMIC(128, 16, Wide)

OMP_ENTRY void __tsan_atomic_signal_fence(int) {}
OMP_ENTRY void __tsan_atomic_thread_fence(int order) {
  before_atomic();
  if (acquires(order)) actor().acquire(actor().for_fence);
  if (releases(order)) actor().release(actor().before_fence);
}

OMP_ENTRY void* __wrap_memcpy(void* to, const void* from, std::size_t size) { return copy(to, from, size, OMP_CALLER); }
OMP_ENTRY void* __wrap_memmove(void* to, const void* from, std::size_t size) { return copy(to, from, size, OMP_CALLER); }
OMP_ENTRY void* __wrap_strcpy(char* to, const char* from) { return copy(to, from, std::strlen(from) + 1, OMP_CALLER); }
OMP_ENTRY char* __wrap_strcat(char* to, const char* from) {
  touch(to, std::strlen(to), kRead, OMP_CALLER);
  copy(to + std::strlen(to), from, std::strlen(from) + 1, OMP_CALLER);
  return to;
}
OMP_ENTRY void* __wrap_memset(void* to, int byte, std::size_t size) {
  std::memset(to, byte, size);
  touch(to, size, kWrite, OMP_CALLER);
  return to;
}

}  // namespace omp
