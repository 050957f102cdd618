// Locks: critical sections, OpenMP's locks, and the two kinds that C++ brings along. A lock is known by its address.
#include <pthread.h>

#include <cerrno>

#include "tools/programs/openmp/runtime/team.hpp"

namespace omp {

namespace {

struct Locks {
  std::unordered_map<const void*, Lock> by_address;
  std::array<std::uint32_t, kMostThreads> held{};
  std::array<std::array<std::uint64_t, 2>, kMostThreads> asked{};  // by thread: without and with another lock in its hands
};
Locks* locks = nullptr;
const char kAtomicLock = 0;

Lock& lock_at(const void* address) {
  if (locks == nullptr) locks = new Locks;
  Lock& it = locks->by_address[address];
  it.address = address;
  return it;
}

// In the order of time alone, a lock would nearly always go to the same thread first, and a deadlock would need two threads at the
// same instant. So the seed lets others overtake: at a thread's first lock half of the time, and later more and more rarely.
void approach() {
  compute(settings.access_cost);
  take_turn();
  std::uint64_t& asked = locks->asked[me->id][locks->held[me->id] > 0 ? 1 : 0];
  if (choose(++asked + 1) == 0) hold_back();
}

void take(Lock& it, std::uintptr_t pc, const void* owner) {
  it.holder = me;
  it.owner = owner;
  it.depth = 1;
  it.taken = site_of(pc);
  ++locks->held[me->id];
  actor().acquire(it.clock);
}

void reset(const void* address, std::uintptr_t pc) {
  Lock& it = lock_at(address);
  if (!it.waiting.empty()) misuse(site_of(pc), "a lock is initialised or destroyed while a thread waits for it");
  if (it.holder != nullptr) --locks->held[it.holder->id];
  it = {};
}

const void* owner_if_recursive(const pthread_mutex_t* mutex) {
  return (mutex->__data.__kind & 3) == PTHREAD_MUTEX_RECURSIVE ? me : nullptr;
}

}  // namespace

void lock(const void* address, std::uintptr_t pc, const void* nesting_owner) {
  Lock& it = lock_at(address);
  if (nesting_owner != nullptr && it.owner == nesting_owner) {
    ++it.depth;
    return;
  }
  approach();
  if (it.holder != nullptr) {
    const Doing before = me->doing;
    it.waiting.push_back(me);
    me->wanted = &it;
    block(Doing::lock, pc);
    me->wanted = nullptr;
    show(before);
  }
  take(it, pc, nesting_owner);
}

int try_lock(const void* address, std::uintptr_t pc, const void* nesting_owner) {
  Lock& it = lock_at(address);
  if (nesting_owner != nullptr && it.owner == nesting_owner) return ++it.depth;
  approach();
  if (it.holder != nullptr) return 0;
  take(it, pc, nesting_owner);
  return 1;
}

void unlock(const void* address, std::uintptr_t pc) {
  Lock& it = lock_at(address);
  compute(settings.access_cost);
  take_turn();
  if (it.depth == 0) misuse(site_of(pc), "a lock that is not set is unset");
  if (--it.depth > 0) return;
  actor().release(it.clock);
  --locks->held[it.holder->id];
  it.owner = nullptr;
  it.holder = nullptr;
  if (it.waiting.empty()) return;
  const auto next = it.waiting.begin() + static_cast<std::ptrdiff_t>(choose(it.waiting.size()));
  it.holder = *next;
  wake(**next);
  it.waiting.erase(next);
}

OMP_ENTRY void GOMP_critical_start() { lock(nullptr, OMP_CALLER); }
OMP_ENTRY void GOMP_critical_end() { unlock(nullptr, OMP_CALLER); }
OMP_ENTRY void GOMP_critical_name_start(void* name) { lock(name, OMP_CALLER); }
OMP_ENTRY void GOMP_critical_name_end(void* name) { unlock(name, OMP_CALLER); }
OMP_ENTRY void GOMP_atomic_start() { lock(&kAtomicLock, OMP_CALLER); }
OMP_ENTRY void GOMP_atomic_end() { unlock(&kAtomicLock, OMP_CALLER); }

#define OMP_LOCK(kind, owner)                                                          \
  OMP_ENTRY void omp_init_##kind(void* it) { reset(it, OMP_CALLER); }                  \
  OMP_ENTRY void omp_init_##kind##_with_hint(void* it, int) { reset(it, OMP_CALLER); } \
  OMP_ENTRY void omp_destroy_##kind(void* it) { reset(it, OMP_CALLER); }               \
  OMP_ENTRY void omp_set_##kind(void* it) { lock(it, OMP_CALLER, owner); }             \
  OMP_ENTRY int omp_test_##kind(void* it) { return try_lock(it, OMP_CALLER, owner); }  \
  OMP_ENTRY void omp_unset_##kind(void* it) { unlock(it, OMP_CALLER); }
OMP_LOCK(lock, nullptr)
OMP_LOCK(nest_lock, me->task)

// `simulate cc` links with --wrap, so that only the program's own calls come here.
OMP_ENTRY int __wrap_pthread_mutex_lock(pthread_mutex_t* mutex) {
  lock(mutex, OMP_CALLER, owner_if_recursive(mutex));
  return 0;
}
OMP_ENTRY int __wrap_pthread_mutex_trylock(pthread_mutex_t* mutex) {
  return try_lock(mutex, OMP_CALLER, owner_if_recursive(mutex)) > 0 ? 0 : EBUSY;
}
OMP_ENTRY int __wrap_pthread_mutex_unlock(pthread_mutex_t* mutex) {
  unlock(mutex, OMP_CALLER);
  return 0;
}

// The guard of a static variable in a function. The program itself reads its first byte, with an acquiring load.
OMP_ENTRY int __wrap___cxa_guard_acquire(const char* guard) {
  lock(guard, OMP_CALLER);
  if (*guard == 0) return 1;
  unlock(guard, OMP_CALLER);
  return 0;
}
OMP_ENTRY void __wrap___cxa_guard_release(char* guard) {
  actor().release(detector->atomics[guard]);
  *guard = 1;
  unlock(guard, OMP_CALLER);
}
OMP_ENTRY void __wrap___cxa_guard_abort(const char* guard) { unlock(guard, OMP_CALLER); }

}  // namespace omp
