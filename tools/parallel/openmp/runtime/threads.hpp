// Threads: coroutines in virtual time, each on a core of its own.
//
// A thread's time grows with what it computes. Before it touches anything that others wait for, it lets all threads run that are
// behind it. So locks, chunks and tasks go to whoever would be first on a real machine. Plain accesses need no such order, because
// the detector finds a race whichever of its two accesses comes first.
#pragma once

#include <ucontext.h>

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "tools/parallel/openmp/runtime/log.hpp"
#include "tools/parallel/openmp/runtime/races.hpp"
#include "tools/parallel/openmp/runtime/spinning.hpp"

namespace omp {

struct Member;
struct Task;

/// From `barrier` on, the thread waits for others.
enum class Doing : std::uint8_t {
  idle,
  serial,
  working,
  chunk,
  task,
  section,
  single,
  sleeping,
  barrier,
  join,
  lock,
  taskwait,
  ordered,
  semaphore,
  condition
};

struct Lock;
struct Thread {
  std::uint32_t id = 0;
  std::int64_t now = 0;
  std::int64_t speed = 0;  ///< in millionths
  Task* task = nullptr;
  Member* member = nullptr;
  Clock local;  ///< orders the strands that depend on this thread (bind())

  Doing doing = Doing::idle;
  Site site;                     ///< where it waits
  const Lock* wanted = nullptr;  ///< for which lock
  bool blocked = false;
  const Thread* waker = nullptr;
  std::int64_t woken = 0;  ///< the waker's time

  std::int64_t work = 0;  ///< at full speed
  std::int64_t busy = 0;  ///< the same on its core
  std::int64_t overhead = 0;
  std::int64_t waited = 0;
  std::int64_t processor = 0;  ///< what it has computed, also while it spun
  std::int64_t slept = 0;      ///< a part of `work` and of `busy`
  std::uint64_t chunks = 0;
  std::int64_t readings = 0;  ///< of a counted clock

  std::uint64_t trail = 0;        ///< the sum of the addresses that it has touched
  std::uint64_t writes = 0;       ///< how often it has changed memory outside of its own frames
  std::uintptr_t frames_top = 0;  ///< its frames in the current region are below this address
  Spin spin;

  const void* entering = nullptr;  ///< the body of a region or task that it has called, until that says that it is instrumented

  std::vector<const void*> locked_files;  ///< those that it holds with flockfile

  std::vector<Site> calls;  ///< its stack; `callers` is each entry's own place in the call tree, or 0 if it has none yet
  std::uintptr_t stack_top = 0;
  std::uintptr_t stack_used = 0;  ///< no lower address of its stack is in the shadow
  std::uintptr_t tls_begin = 0;
  std::uintptr_t tls_end = 0;
  void* pointer = nullptr;  ///< to its thread-local storage
  std::function<void()> job;
  ucontext_t context{};           ///< where it starts
  std::array<void*, 5> resume{};  ///< of __builtin_setjmp, once it has run
};

struct Lock {
  const void* address = nullptr;  ///< nullptr: the unnamed critical section
  const Thread* holder = nullptr;
  const void* owner = nullptr;  ///< of a lock that nests
  const Task* task = nullptr;   ///< that has set it
  Site taken;
  std::uint64_t writes = 0;   ///< Thread::writes of the holder when it took the lock
  std::uint64_t version = 0;  ///< how many holders have changed something
  int depth = 0;
  Clock clock;
  std::vector<Thread*> waiting;
};

/// Sums over the whole run.
struct Totals {
  std::int64_t parallel = 0;   ///< the length of the outermost parallel regions
  std::int64_t busiest = 0;    ///< the time of the busiest thread of each
  std::int64_t mean = 0;       ///< that of its mean thread
  std::int64_t processor = 0;  ///< what all threads have computed
  std::uint64_t regions = 0;
  std::uint64_t tasks = 0;
  std::uint64_t steals = 0;
};

extern Thread* me;
extern Totals totals;
/// What the running thread may compute before others get a turn.
extern std::int64_t budget;

/// While MPI runs, threads do not switch, and the program's accesses are not checked.
extern bool in_library;

void start_threads();
void reseed(std::uint64_t seed);
/// A number below `options`, by the seed.
std::uint64_t choose(std::uint64_t options);

/// Brings `me->now` up to date, and returns it.
std::int64_t now();
/// Lets the threads run that are more than `slack` behind.
void take_turn(std::int64_t slack = 0);
inline void compute(std::int64_t cost) {
  if ((budget -= cost) < 0) take_turn();
}
/// Time that a sequential program would not need.
void spend(std::int64_t cost);
void sleep_for(std::int64_t time);
/// The running thread has waited until then, if that is later than now(). No other thread runs.
void wait_until_time(std::int64_t time);
/// The number of other threads that can run.
std::uint32_t ready_threads();
/// Each of those gets a turn, even if it is ahead.
void yield_to_all();
/// Lets the others do a few steps first, although they are ahead. No time passes for this thread.
void hold_back();
/// The caller takes work that a thread which is held back might have taken. If it is far ahead of that one, it waits.
void let_held_catch_up();

/// Waits until another thread calls wake(). If no thread can run, that is the deadlock.
void block(Doing doing, std::uintptr_t pc);
/// No effect on a thread that is not blocked.
void wake(Thread& thread);
/// Wakes the idle thread with the lowest number for a job, or a new one.
Thread& hire(std::uintptr_t pc, std::function<void()> job);

/// The lane of the running thread changes. For a chunk, `begin` and `end` are its iterations.
void show(Doing doing, std::uintptr_t pc = 0, std::uint64_t begin = 0, std::uint64_t end = 0);
/// The call at `pc` of the running thread.
Site site_of(std::uintptr_t pc);
/// Calls `errand` on top of the stack that `address` may be in, so that it can unwind that stack.
void on_stack_of(std::uintptr_t address, const std::function<void()>& errand);
void log_totals();

}  // namespace omp
