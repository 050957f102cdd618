// Teams and their tasks: what libgomp's entry points share.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "protocols/compute/openmp/dealer.hpp"
#include "tools/parallel/openmp/runtime/dependences.hpp"
#include "tools/parallel/openmp/runtime/threads.hpp"

namespace omp {

using protocols::openmp::Chunk;
using protocols::openmp::Kind;
using protocols::openmp::Schedule;
using Body = void (*)(void*);

/// The internal control variables that each task has for itself.
struct Controls {
  std::uint32_t threads = 4;
  const char* inner_threads = "";  ///< the rest of OMP_NUM_THREADS, such as ",3": the sizes of nested teams
  int most_active_levels = 1;
  bool dynamic = false;
  Schedule schedule;
};

/// A strand with its memory of fences.
struct Actor : Strand {
  Clock before_fence;  ///< what its relaxed stores release
  Clock for_fence;     ///< what its next acquiring fence gets from its relaxed loads
  bool bound = false;
};

struct Group {
  Group* outer = nullptr;
  Thread* owner = nullptr;
  std::uint64_t open = 0;  ///< tasks that have not ended
  Clock ended;
  std::uintptr_t* reductions = nullptr;
};

struct Task : std::enable_shared_from_this<Task> {
  Actor own;
  Actor* actor = &own;  ///< an undeferred task is a part of its parent's strand
  Controls controls;
  std::shared_ptr<Task> parent;
  Thread* thread = nullptr;
  Group* group = nullptr;
  Body body = nullptr;
  void* data = nullptr;
  std::uintptr_t pc = 0;
  bool final = false;
  bool ended = false;
  std::uint64_t children = 0;  ///< that have not ended
  Clock children_ended;
  std::uint64_t awaited = 0;  ///< tasks that it depends on, and that have not ended
  std::vector<std::shared_ptr<Task>> successors;
  Dependences dependences;  ///< of its children
};

struct Share;
struct Team {
  std::uint32_t size = 1;
  int level = 0;
  int active_level = 0;
  const Member* outer = nullptr;
  Body body = nullptr;
  const void* data = nullptr;  ///< the variables that the body shares, or their addresses
  std::vector<Thread*> threads;
  std::map<std::uint64_t, std::shared_ptr<Share>> shares;  ///< worksharing constructs that some thread has not reached yet

  std::array<std::uint32_t, 2> arrived{};  ///< at a barrier, and at the end of the region
  std::uint64_t round = 0;
  std::int64_t last_arrival = 0;
  Clock gathered;
  Clock passed;
  std::deque<Thread*> at_barrier;  ///< those without a task

  std::uint64_t open_tasks = 0;
  std::deque<std::shared_ptr<Task>> ready;
};

/// A thread as a part of one team.
struct Member {
  Team* team = nullptr;
  std::uint32_t number = 0;
  std::uint64_t shares_entered = 0;
  std::shared_ptr<Share> share{};
  Chunk chunk{};
  Chunk kept_for_last{};
};

struct Detector {
  Slots slots;
  Shadow shadow;
  std::unordered_map<const void*, Clock> atomics;
};
extern Detector* detector;
/// The number of teams with several threads. Without one, nothing can race.
extern int active_teams __asm__("faultline_active_teams");

/// Only the first call has an effect.
void start_runtime();

inline Actor& actor() { return *me->task->actor; }
/// The running task depends on which thread runs it. So it is ordered with the others there that do.
void bind();

/// Calls the body of a region or a task. One that is not instrumented is refused, or leaves the verdict undecided.
void call_body(Body body, void* data);
/// Runs a parallel region. Each thread calls `first` before the body.
void parallel(std::uintptr_t pc, Body body, void* data, std::uint32_t threads, const std::function<void()>& first);
void barrier(std::uintptr_t pc, bool ends_region = false);
/// The lane goes back to plain work.
void show_working();
/// Runs the oldest ready task of the team. False: there is none.
bool run_any_task();

void lock(const void* address, std::uintptr_t pc, const void* nesting_owner = nullptr);
/// Returns the depth, or 0 if another has the lock.
int try_lock(const void* address, std::uintptr_t pc, const void* nesting_owner = nullptr);
void unlock(const void* address, std::uintptr_t pc);
/// Whether the running thread has the lock.
bool holds_lock(const void* address);
bool is_held_by_another(const void* address);

}  // namespace omp
