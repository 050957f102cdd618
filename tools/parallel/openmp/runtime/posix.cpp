// The synchronisation of POSIX and C11, and so that of C++, which libstdc++ builds from these functions and from futexes.
// All threads of the program run on one real thread, so none may wait in the kernel. These take their place (imports.hpp).
#include "tools/parallel/openmp/runtime/posix.hpp"

#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <threads.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <mutex>

#include "tools/parallel/openmp/runtime/imports.hpp"
#include "tools/parallel/openmp/runtime/library.hpp"
#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

/// The state of anything but a mutex.
struct Object {
  Clock clock;
  Clock other_clock;        ///< of the readers of a lock; of the round of a barrier that is over
  std::uint64_t count = 0;  ///< readers of a lock; arrivals at a barrier
  std::uint64_t parties = 0;
  const Thread* writer = nullptr;
  std::vector<Thread*> blocked;
  std::vector<const Thread*> unsignalled;
};

Object& object_at(const void* address) {
  static auto& all = *new std::unordered_map<const void*, Object>;  // never deleted: the program's destructors use it
  return all[address];
}

/// Brings the threads into the order of their times, before the running one touches the object.
Object& visit(const void* address) {
  compute(settings.access_cost);
  take_turn();
  return object_at(address);
}

void wake_all(Object& object) {
  for (Thread* thread : std::exchange(object.blocked, {})) wake(*thread);
}

/// False: `timeout` nanoseconds have passed, and `done` is still false.
template <class Done>
bool await(Object& object, Doing doing, std::uintptr_t pc, std::int64_t timeout, const Done& done) {
  const std::int64_t begun = now();
  const Doing before = me->doing;
  while (!done()) {
    if (timeout == kForever) {
      object.blocked.push_back(me);
      block(doing, pc);
      show(before);
      continue;
    }
    // A thread with a timeout polls, ever more rarely.
    const std::int64_t passed = now() - begun;
    if (passed >= timeout) return false;
    wait_until_time(begun + std::min(timeout, passed + 100 + passed / 32));
    take_turn();
  }
  return true;
}

/// A use of an object races with its initialisation and its destruction, which write this byte.
const void* in_use(const void* object, std::uintptr_t pc) {
  check(object, 1, kRead, pc);
  return object;
}

int failure(int error) {
  errno = error;
  return -1;
}

// ---- mutexes and conditions -------------------------------------------------------------------------------------------------

int type_of(const void* mutex) { return static_cast<const pthread_mutex_t*>(mutex)->__data.__kind & 3; }
const void* owner_if_recursive(const void* mutex) { return type_of(mutex) == PTHREAD_MUTEX_RECURSIVE ? me : nullptr; }

/// An error-checking mutex answers these two mistakes with an error, and the program goes on.
bool refuses_lock(const void* mutex) { return type_of(mutex) == PTHREAD_MUTEX_ERRORCHECK && holds_lock(mutex); }
bool refuses_unlock(const void* mutex) { return type_of(mutex) == PTHREAD_MUTEX_ERRORCHECK && !holds_lock(mutex); }

bool lock_mutex(const void* mutex, std::uintptr_t pc, std::int64_t timeout) {
  const void* owner = owner_if_recursive(in_use(mutex, pc));
  if (timeout != kForever) return await(object_at(mutex), Doing::lock, pc, timeout, [&] { return try_lock(mutex, pc, owner) > 0; });
  lock(mutex, pc, owner);
  return true;
}

/// The thread must be among those that are not signalled.
bool await_signal(Object& object, std::uintptr_t pc, std::int64_t timeout) {
  std::vector<const Thread*>& queue = object.unsignalled;
  await(object, Doing::condition, pc, timeout, [&] { return std::find(queue.begin(), queue.end(), me) == queue.end(); });
  return std::erase(queue, me) == 0;
}

bool wait_for_condition(const void* condition, const void* mutex, std::uintptr_t pc, std::int64_t timeout) {
  Object& object = visit(condition);
  object.unsignalled.push_back(me);
  unlock(mutex, pc);
  const bool signalled = await_signal(object, pc, timeout);
  lock_mutex(mutex, pc, kForever);
  return signalled;
}

long futex(const unsigned* word, int operation, unsigned value, const timespec* time, std::uintptr_t pc) {
  const int command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET)
    return send_signal(word, static_cast<int>(std::min<unsigned>(value, INT_MAX)));
  if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET) refuse(site_of(pc), "a futex can only wait and wake");
  std::int64_t timeout = kForever;
  if (time != nullptr && command == FUTEX_WAIT)
    timeout = std::min<std::int64_t>(time->tv_sec, INT_MAX) * 1'000'000'000 + time->tv_nsec;
  if (time != nullptr && command == FUTEX_WAIT_BITSET)
    timeout = time_until((operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC, *time);
  const int error = wait_for_futex(word, value, pc, timeout);
  return error == 0 ? 0 : failure(error);
}

// ---- the others -------------------------------------------------------------------------------------------------------------

/// Readers are ordered after writers, but not among themselves.
bool lock_shared(const void* address, bool writes, std::uintptr_t pc, std::int64_t timeout) {
  Object& it = visit(in_use(address, pc));
  if (!await(it, Doing::lock, pc, timeout, [&] { return it.writer == nullptr && (!writes || it.count == 0); })) return false;
  actor().acquire(it.clock);
  if (writes) {
    actor().acquire(it.other_clock);
    it.writer = me;
  } else {
    ++it.count;
  }
  return true;
}

/// The real semaphore keeps the count.
int take_semaphore(sem_t* semaphore, std::uintptr_t pc, std::int64_t timeout, int error) {
  Object& it = visit(in_use(semaphore, pc));
  if (!await(it, Doing::semaphore, pc, timeout, [&] { return sem_trywait(semaphore) == 0; })) return failure(error);
  actor().acquire(it.clock);
  return 0;
}

/// If the function throws, the next caller runs it again.
void run_once(int* state, void (*function)(), std::uintptr_t pc) {
  enum : int { kNotRun, kRunning, kDone };  // as in the C library
  Object& it = visit(state);
  await(it, Doing::lock, pc, kForever, [&] { return *state != kRunning; });
  actor().acquire(it.clock);
  if (*state == kDone) return;
  const auto end = [&](int next) {
    *state = next;
    actor().release(it.clock);
    wake_all(it);
  };
  *state = kRunning;
  try {
    function();
  } catch (...) {
    end(kNotRun);
    throw;
  }
  end(kDone);
}

int zero_or(int error, bool succeeded) { return succeeded ? 0 : error; }

}  // namespace

int send_signal(const void* address, int most) {
  Object& object = visit(address);
  std::vector<const Thread*>& queue = object.unsignalled;
  int count = 0;
  for (; count < most && !queue.empty(); ++count) queue.erase(queue.begin() + static_cast<std::ptrdiff_t>(choose(queue.size())));
  wake_all(object);
  return count;
}

int wait_for_futex(const unsigned* word, unsigned expected, std::uintptr_t pc, std::int64_t timeout) {
  Object& object = visit(word);
  if (*word != expected) return EAGAIN;
  object.unsignalled.push_back(me);
  return await_signal(object, pc, timeout) ? 0 : ETIMEDOUT;
}

// NAME with its two forms that have a deadline. `call` uses `timeout`.
#define OMP_TIMED(plain, timed, clocked, call, ...)                                        \
  OMP_ENTRY int __wrap_##plain(__VA_ARGS__) {                                              \
    const std::int64_t timeout = kForever;                                                 \
    return call;                                                                           \
  }                                                                                        \
  OMP_ENTRY int __wrap_##timed(__VA_ARGS__, const timespec* deadline) {                    \
    const std::int64_t timeout = time_until(CLOCK_REALTIME, *deadline);                    \
    return call;                                                                           \
  }                                                                                        \
  OMP_ENTRY int __wrap_##clocked(__VA_ARGS__, clockid_t clock, const timespec* deadline) { \
    const std::int64_t timeout = time_until(clock, *deadline);                             \
    return call;                                                                           \
  }
#define OMP_UNLOCKS(name)                       \
  OMP_ENTRY int __wrap_##name(const void* it) { \
    unlock(it, OMP_CALLER);                     \
    return 0;                                   \
  }
#define OMP_SIGNALS(name, most)                 \
  OMP_ENTRY int __wrap_##name(const void* it) { \
    send_signal(it, most);                      \
    return 0;                                   \
  }

OMP_TIMED(pthread_mutex_lock, pthread_mutex_timedlock, pthread_mutex_clocklock,
          refuses_lock(it) ? EDEADLK : zero_or(ETIMEDOUT, lock_mutex(it, OMP_CALLER, timeout)), const void* it)
OMP_ENTRY int __wrap_pthread_mutex_trylock(const void* it) {
  return zero_or(EBUSY, try_lock(in_use(it, OMP_CALLER), OMP_CALLER, owner_if_recursive(it)) > 0);
}
OMP_ENTRY int __wrap_pthread_mutex_unlock(const void* it) {
  if (refuses_unlock(it)) return EPERM;
  unlock(it, OMP_CALLER);
  return 0;
}

OMP_ENTRY int __wrap_pthread_spin_lock(const void* it) {
  lock(in_use(it, OMP_CALLER), OMP_CALLER);
  return 0;
}
OMP_ENTRY int __wrap_pthread_spin_trylock(const void* it) {
  return zero_or(EBUSY, try_lock(in_use(it, OMP_CALLER), OMP_CALLER) > 0);
}
OMP_UNLOCKS(pthread_spin_unlock)

OMP_TIMED(pthread_rwlock_rdlock, pthread_rwlock_timedrdlock, pthread_rwlock_clockrdlock,
          zero_or(ETIMEDOUT, lock_shared(it, false, OMP_CALLER, timeout)), const void* it)
OMP_TIMED(pthread_rwlock_wrlock, pthread_rwlock_timedwrlock, pthread_rwlock_clockwrlock,
          zero_or(ETIMEDOUT, lock_shared(it, true, OMP_CALLER, timeout)), const void* it)
OMP_ENTRY int __wrap_pthread_rwlock_tryrdlock(const void* it) { return zero_or(EBUSY, lock_shared(it, false, OMP_CALLER, 0)); }
OMP_ENTRY int __wrap_pthread_rwlock_trywrlock(const void* it) { return zero_or(EBUSY, lock_shared(it, true, OMP_CALLER, 0)); }
OMP_ENTRY int __wrap_pthread_rwlock_unlock(const void* address) {
  Object& it = visit(address);
  if (it.writer == me) {
    actor().release(it.clock);
    it.writer = nullptr;
  } else {
    if (it.count == 0) misuse(site_of(OMP_CALLER), "a thread unlocks a read-write lock that it does not hold");
    actor().release(it.other_clock);
    --it.count;
  }
  wake_all(it);
  return 0;
}

OMP_TIMED(pthread_cond_wait, pthread_cond_timedwait, pthread_cond_clockwait,
          refuses_unlock(mutex) ? EPERM : zero_or(ETIMEDOUT, wait_for_condition(it, mutex, OMP_CALLER, timeout)), const void* it,
          const void* mutex)
OMP_SIGNALS(pthread_cond_signal, 1)
OMP_SIGNALS(pthread_cond_broadcast, INT_MAX)

OMP_TIMED(sem_wait, sem_timedwait, sem_clockwait, take_semaphore(it, OMP_CALLER, timeout, ETIMEDOUT), sem_t* it)
OMP_ENTRY int __wrap_sem_trywait(sem_t* it) { return take_semaphore(it, OMP_CALLER, 0, EAGAIN); }
OMP_ENTRY int __wrap_sem_post(sem_t* semaphore) {
  Object& it = visit(in_use(semaphore, OMP_CALLER));
  actor().release(it.clock);
  wake_all(it);
  return sem_post(semaphore);
}

OMP_ENTRY int __wrap_pthread_barrier_init(pthread_barrier_t* address, const pthread_barrierattr_t* attributes, unsigned parties) {
  check(address, 1, kWrite, OMP_CALLER);
  object_at(address) = {};
  object_at(address).parties = parties;
  return pthread_barrier_init(address, attributes, parties);
}
OMP_ENTRY int __wrap_pthread_barrier_wait(const void* address) {
  Object& it = visit(in_use(address, OMP_CALLER));
  if (it.parties == 0) misuse(site_of(OMP_CALLER), "a barrier is used that is not initialised");
  const std::uint64_t round = it.count / it.parties;
  actor().release(it.clock);
  const bool last = ++it.count % it.parties == 0;
  if (last) {
    it.other_clock = it.clock;
    wake_all(it);
  }
  await(it, Doing::barrier, OMP_CALLER, kForever, [&] { return it.count / it.parties > round; });
  actor().acquire(it.other_clock);
  return last ? PTHREAD_BARRIER_SERIAL_THREAD : 0;
}

OMP_ENTRY int __wrap_pthread_once(int* state, void (*function)()) {
  run_once(state, function, OMP_CALLER);
  return 0;
}

// ---- <threads.h>, whose objects are those of POSIX.
static_assert(thrd_success == 0);
OMP_ENTRY void __wrap_call_once(int* state, void (*function)()) { run_once(state, function, OMP_CALLER); }
OMP_ENTRY int __wrap_mtx_lock(const void* it) { return zero_or(thrd_error, lock_mutex(it, OMP_CALLER, kForever)); }
OMP_ENTRY int __wrap_mtx_trylock(const void* it) { return zero_or(thrd_busy, lock_mutex(it, OMP_CALLER, 0)); }
OMP_ENTRY int __wrap_mtx_timedlock(const void* it, const timespec* deadline) {
  return zero_or(thrd_timedout, lock_mutex(it, OMP_CALLER, time_until(CLOCK_REALTIME, *deadline)));
}
OMP_UNLOCKS(mtx_unlock)
OMP_ENTRY int __wrap_cnd_wait(const void* it, const void* mutex) {
  return zero_or(thrd_error, wait_for_condition(it, mutex, OMP_CALLER, kForever));
}
OMP_ENTRY int __wrap_cnd_timedwait(const void* it, const void* mutex, const timespec* deadline) {
  return zero_or(thrd_timedout, wait_for_condition(it, mutex, OMP_CALLER, time_until(CLOCK_REALTIME, *deadline)));
}
OMP_SIGNALS(cnd_signal, 1)
OMP_SIGNALS(cnd_broadcast, INT_MAX)

// ---- std::condition_variable and std::future wait inside of libstdc++. Before g++ 16, atomics call syscall() (atomic_wait.cpp).
OMP_ENTRY void __wrap__ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE(const void* it,
                                                                                std::unique_lock<std::mutex>& held) {
  wait_for_condition(it, held.mutex(), OMP_CALLER, kForever);
}
OMP_SIGNALS(_ZNSt18condition_variable10notify_oneEv, 1)
OMP_SIGNALS(_ZNSt18condition_variable10notify_allEv, INT_MAX)

#define OMP_FUTURE_WAITS(name, clock)                                                                                                 \
  OMP_ENTRY bool                                                                                                                      \
      __wrap__ZNSt28__atomic_futex_unsigned_base##name##EPjjbNSt6chrono8durationIlSt5ratioILl1ELl1EEEENS2_IlS3_ILl1ELl1000000000EEEE( \
          const void*, const unsigned* word, unsigned expected, bool has_deadline, long seconds, long nanoseconds) {                  \
    const std::int64_t timeout = has_deadline ? time_until(clock, {.tv_sec = seconds, .tv_nsec = nanoseconds}) : kForever;            \
    return wait_for_futex(word, expected, OMP_CALLER, timeout) != ETIMEDOUT;                                                          \
  }
OMP_FUTURE_WAITS(19_M_futex_wait_until, CLOCK_REALTIME)
OMP_FUTURE_WAITS(26_M_futex_wait_until_steady, CLOCK_MONOTONIC)
OMP_SIGNALS(_ZNSt28__atomic_futex_unsigned_base19_M_futex_notify_allEPj, INT_MAX)

OMP_ENTRY long __wrap_syscall(long number, const unsigned* a, long b, long c, const timespec* d, long e, long f) {
  if (number == SYS_futex) return futex(a, static_cast<int>(b), static_cast<unsigned>(c), d, OMP_CALLER);
  static bool logged = false;
  if (active_teams > 0 && !std::exchange(logged, true)) log_unchecked_call("syscall");
  return syscall(number, a, b, c, d, e, f);
}

}  // namespace omp
