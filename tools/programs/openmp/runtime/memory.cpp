// What the compiler reports of a program: accesses and calls (-fsanitize=thread), and basic blocks (-fsanitize-coverage=trace-pc).
#include <malloc.h>

#include <cstdarg>
#include <cstdio>
#include <cstring>

#include "tools/programs/openmp/runtime/team.hpp"

extern "C" void __libc_free(void*);
extern "C" void* __libc_realloc(void*, std::size_t);

namespace omp {

namespace {

[[noreturn]] void report(Race race, Access later) {
  log("race");
  log_address(race.address);
  log("\n");
  for (const Access& it : {race.earlier, later}) {
    log("access %u %u", it.thread, it.kind);
    log_site({.pc = it.pc, .callers = it.callers});
    log("\n");
  }
  stop("a data race");
}

void check(const void* pointer, std::size_t size, unsigned kind, std::uintptr_t pc) {
  const auto address = reinterpret_cast<std::uintptr_t>(pointer);
  Thread& thread = *me;
  const Actor& by = actor();
  if (!by.bound && address >= thread.tls_begin && address < thread.tls_end) bind();
  thread.stack_used = std::min(thread.stack_used, reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)));
  const std::uint32_t known = thread.calls.empty() ? 0 : thread.calls.back().callers;
  const Access access{.pc = pc, .thread = thread.id, .callers = known != 0 ? known : site_of(pc).callers, .kind = kind};
  if (Race race; !detector->shadow.add(by, address, size, access, race)) report(race, access);
}

void touch(const void* address, std::size_t size, unsigned kind, std::uintptr_t pc) {
  compute(settings.access_cost * static_cast<std::int64_t>((size + 7) / 8));
  if (active_teams > 0) check(address, size, kind, pc);
}

void* copy(void* to, const void* from, std::size_t size, std::uintptr_t pc) {
  std::memmove(to, from, size);  // first, so that a wild size crashes as it would anywhere
  touch(from, size, kRead, pc);
  touch(to, size, kWrite, pc);
  return to;
}

void forget_block(void* block) {
  if (block != nullptr && detector != nullptr)
    detector->shadow.forget(reinterpret_cast<std::uintptr_t>(block), malloc_usable_size(block));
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
  if (active_teams == 0) return;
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

template <class T, class Change>
T update(T* address, int order, std::uintptr_t pc, const Change& change) {
  before_atomic();
  note_atomic(address, sizeof(T), true, true, order, pc);
  return std::exchange(*address, static_cast<T>(change(*address)));
}

template <class T>
bool compare_exchange(T* address, T* expected, T desired, int order, int order_if_not, std::uintptr_t pc) {
  before_atomic();
  const bool equal = *address == *expected;
  note_atomic(address, sizeof(T), true, equal, equal ? order : order_if_not, pc);
  *expected = std::exchange(*address, equal ? desired : *address);
  return equal;
}

__extension__ using Wide = unsigned __int128;

}  // namespace

OMP_ENTRY void __tsan_init() {}
OMP_ENTRY void __tsan_func_entry(void* caller) { me->calls.push_back({.pc = reinterpret_cast<std::uintptr_t>(caller)}); }
OMP_ENTRY void __tsan_func_exit() {
  if (!me->calls.empty()) me->calls.pop_back();
}
OMP_ENTRY void __sanitizer_cov_trace_pc() { compute(settings.block_cost); }

#define OMP_PLAIN(size)                                                                    \
  OMP_ENTRY void __tsan_read##size(const void* at) { touch(at, size, kRead, OMP_CALLER); } \
  OMP_ENTRY void __tsan_write##size(const void* at) { touch(at, size, kWrite, OMP_CALLER); }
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
    return *at;                                                                                                        \
  }                                                                                                                    \
  OMP_ENTRY void __tsan_atomic##bits##_store(T* at, T value, int order) {                                              \
    before_atomic();                                                                                                   \
    note_atomic(at, bytes, false, true, order, OMP_CALLER);                                                            \
    *at = value;                                                                                                       \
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
OMP_ENTRY int __wrap_sprintf(char* to, const char* format, ...) {
  va_list values;
  va_start(values, format);
  const int size = std::vsprintf(to, format, values);
  va_end(values);
  if (size >= 0) touch(to, static_cast<std::size_t>(size) + 1, kWrite, OMP_CALLER);
  return size;
}
OMP_ENTRY int __wrap_snprintf(char* to, std::size_t room, const char* format, ...) {
  va_list values;
  va_start(values, format);
  const int size = std::vsnprintf(to, room, format, values);
  va_end(values);
  if (size >= 0) touch(to, std::min(static_cast<std::size_t>(size) + 1, room), kWrite, OMP_CALLER);
  return size;
}
OMP_ENTRY void* __wrap_memset(void* to, int byte, std::size_t size) {
  std::memset(to, byte, size);
  touch(to, size, kWrite, OMP_CALLER);
  return to;
}

// These replace the C library's for everybody: `delete` and std::string free memory from within libstdc++.
OMP_ENTRY void own_free(void*) __asm__("free");
void own_free(void* block) {
  forget_block(block);
  __libc_free(block);
}
OMP_ENTRY void* own_realloc(void*, std::size_t) __asm__("realloc");
void* own_realloc(void* block, std::size_t size) {
  forget_block(block);
  return __libc_realloc(block, size);
}

}  // namespace omp
