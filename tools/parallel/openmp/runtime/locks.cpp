// Locks: critical sections, OpenMP's locks, and the guards of static variables. A lock is known by its address.
#include <cstring>

#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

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
  it.task = me->task;
  it.depth = 1;
  it.taken = site_of(pc);
  ++locks->held[me->id];
  actor().acquire(it.clock);
  note_poll(it.address, it.version);
  it.writes = me->writes;
}

void reset(const void* address, std::uintptr_t pc) {
  Lock& it = lock_at(address);
  if (!it.waiting.empty()) misuse(site_of(pc), "a lock is initialised or destroyed while a thread waits for it");
  if (it.holder != nullptr) --locks->held[it.holder->id];
  it = {};
}

/// What an initialised lock of OpenMP has in its first four bytes.
enum class Mark : std::uint32_t { none = 0, lock = 0x6B636F6C, nest_lock = 0x7473656E };

void set_mark(void* address, Mark mark, std::uintptr_t pc) {
  check(address, sizeof mark, kWrite, pc);
  std::memcpy(address, &mark, sizeof mark);
}

Mark mark_at(const void* address, std::uintptr_t pc) {
  Mark found{};
  check(address, sizeof found, kRead, pc);
  std::memcpy(&found, address, sizeof found);
  return found;
}

const void* marked(const void* address, Mark mark, std::uintptr_t pc) {
  const Mark found = mark_at(address, pc);
  if (found == mark) return address;
  const bool other_kind = found == Mark::lock || found == Mark::nest_lock;
  misuse(site_of(pc), other_kind ? "a simple lock is used as a nestable one, or the reverse"
                                 : "a lock is used that is not initialised, or was destroyed");
}

void initialise_lock(void* address, Mark mark, std::uintptr_t pc) {
  // On a stack or on the heap, the mark may be left from an earlier lock that was never destroyed.
  if (in_executable(reinterpret_cast<std::uintptr_t>(address)) && mark_at(address, pc) == mark)
    misuse(site_of(pc), "a lock is initialised that is initialised already");
  reset(address, pc);
  set_mark(address, mark, pc);
}

void destroy_lock(void* address, Mark mark, std::uintptr_t pc) {
  if (lock_at(marked(address, mark, pc)).holder != nullptr) misuse(site_of(pc), "a lock is destroyed while it is set");
  reset(address, pc);
  set_mark(address, Mark::none, pc);
}

/// Since OpenMP 3.0 a lock belongs to a task, not to a thread.
void unset_lock(const void* address, Mark mark, std::uintptr_t pc) {
  const Lock& it = lock_at(marked(address, mark, pc));
  if (it.holder == me && it.task != me->task)
    misuse(site_of(pc), "a task unsets a lock that another task has set. Each parallel region has tasks of its own");
  unlock(address, pc);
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
  if (it.holder != nullptr) {
    note_poll(address, ~it.version);
    return 0;
  }
  take(it, pc, nesting_owner);
  return 1;
}

bool holds_lock(const void* address) { return lock_at(address).holder == me; }

bool is_held_by_another(const void* address) {
  if (locks == nullptr) return false;
  const auto found = locks->by_address.find(address);
  return found != locks->by_address.end() && found->second.holder != nullptr && found->second.holder != me;
}

void unlock(const void* address, std::uintptr_t pc) {
  Lock& it = lock_at(address);
  compute(settings.access_cost);
  take_turn();
  if (it.depth == 0) misuse(site_of(pc), "a lock that is not set is unset");
  if (it.holder != me) misuse(site_of(pc), "a thread unsets a lock that another thread has set");
  if (--it.depth > 0) return;
  actor().release(it.clock);
  if (it.writes != me->writes) ++it.version;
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

#define OMP_LOCK(kind, owner)                                                                                         \
  OMP_ENTRY void omp_init_##kind(void* it) { initialise_lock(it, Mark::kind, OMP_CALLER); }                           \
  OMP_ENTRY void omp_init_##kind##_with_hint(void* it, int) { initialise_lock(it, Mark::kind, OMP_CALLER); }          \
  OMP_ENTRY void omp_destroy_##kind(void* it) { destroy_lock(it, Mark::kind, OMP_CALLER); }                           \
  OMP_ENTRY void omp_set_##kind(void* it) { lock(marked(it, Mark::kind, OMP_CALLER), OMP_CALLER, owner); }            \
  OMP_ENTRY int omp_test_##kind(void* it) { return try_lock(marked(it, Mark::kind, OMP_CALLER), OMP_CALLER, owner); } \
  OMP_ENTRY void omp_unset_##kind(void* it) { unset_lock(it, Mark::kind, OMP_CALLER); }
OMP_LOCK(lock, nullptr)
OMP_LOCK(nest_lock, me->task)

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
