// Tasks: one queue for each team, as in libgomp. A task runs on the stack of the thread that takes it, so all tasks are tied.
// A deferred task is a strand of its own. So two tasks race even if one thread runs both.
#include <cstdlib>
#include <cstring>

#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

// gcc's flags (gomp-constants.h).
constexpr unsigned kFinal = 1U << 1U;
constexpr unsigned kDepend = 1U << 3U;
constexpr unsigned kUp = 1U << 8U;
constexpr unsigned kGrainsize = 1U << 9U;
constexpr unsigned kDeferrable = 1U << 10U;
constexpr unsigned kNoGroup = 1U << 11U;
constexpr unsigned kReduction = 1U << 12U;
constexpr unsigned kDetach = 1U << 13U;
constexpr unsigned kStrict = 1U << 14U;
constexpr std::uint64_t kQueuedPerThread = 64;  // with more, libgomp runs a new task at once

using Copy = void (*)(void*, void*);
using TaskPointer = std::shared_ptr<Task>;

/// Concurrent tasks use the same part of a stack one after the other.
[[gnu::noinline]] void forget_dead_frames() {
  const auto here = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
  if (me->stack_used < here) detector->shadow.forget(me->stack_used, here - me->stack_used);
  me->stack_used = here;
}

void run_body(Task& task) {
  Task* const outer = std::exchange(me->task, &task);
  task.thread = me;
  if (task.body != nullptr) call_body(task.body, task.data);
  std::free(task.data);
  task.dependences.clear();
  me->task = outer;
}

bool descends(const Task& task, const Task* from) {
  const Task* it = task.parent.get();
  while (it != nullptr && it != from) it = it->parent.get();
  return it != nullptr;
}

void wake_if_waiting(Thread& thread) {
  if (thread.doing == Doing::taskwait) wake(thread);
}

void enqueue(Team& team, const TaskPointer& task) {
  team.ready.push_back(task);
  if (!team.at_barrier.empty()) {
    wake(*team.at_barrier.front());
    team.at_barrier.pop_front();
    return;
  }
  for (Thread* thread : team.threads) {
    if (thread->blocked && descends(*task, thread->task)) wake_if_waiting(*thread);
  }
}

void finish(Task& task) {
  Team& team = *me->member->team;
  const Clock& clock = task.own.clock;
  task.ended = true;
  detector->slots.end(task.own);
  team.gathered.join(clock);
  --team.open_tasks;
  task.parent->children_ended.join(clock);
  --task.parent->children;
  wake_if_waiting(*task.parent->thread);
  if (task.group != nullptr) {
    task.group->ended.join(clock);
    if (--task.group->open == 0) wake_if_waiting(*task.group->owner);
  }
  for (const TaskPointer& next : std::exchange(task.successors, {})) {
    next->own.acquire(clock);
    if (--next->awaited == 0) enqueue(team, next);
  }
}

void run_deferred(const TaskPointer& task) {
  Actor& outer = actor();
  if (outer.bound) outer.release(me->local);
  detector->slots.begin(task->own);
  show(Doing::task, task->pc);
  spend(settings.chunk_cost);
  forget_dead_frames();
  run_body(*task);
  forget_dead_frames();
  take_turn();
  if (task->own.bound) me->local.join(task->own.clock);
  if (outer.bound) outer.acquire(me->local);
  finish(*task);
}

/// Meanwhile the thread runs descendants of its task, the newest first. Any other task could wait for a lock that this one holds.
template <class Done>
void wait_until(std::uintptr_t pc, const Done& done) {
  auto& ready = me->member->team->ready;
  take_turn();
  while (!done()) {
    const auto found = std::find_if(ready.rbegin(), ready.rend(), [](const TaskPointer& it) { return descends(*it, me->task); });
    if (found == ready.rend()) {
      block(Doing::taskwait, pc);
      continue;
    }
    const TaskPointer task = *found;
    ready.erase(std::next(found).base());
    run_deferred(task);
  }
  show_working();
}

/// The siblings that a task with these dependences comes after. Unless `task` is empty, later siblings may come after it.
std::vector<TaskPointer> predecessors(void* const* depend, const TaskPointer& task) {
  Dependences& siblings = me->task->dependences;
  std::vector<TaskPointer> out;
  for (const Dependence& dependence : read_dependences(depend)) {
    const std::vector<TaskPointer> before = siblings.predecessors(dependence);
    out.insert(out.end(), before.begin(), before.end());
    if (task) siblings.add(dependence, task);
  }
  std::erase(out, task);
  return out;
}

void wait_for_all(std::uintptr_t pc, const std::vector<TaskPointer>& tasks) {
  for (const TaskPointer& task : tasks) {
    wait_until(pc, [&] { return task->ended; });
    actor().acquire(task->own.clock);
  }
}

struct Recipe {
  std::uintptr_t pc;
  Body body;
  void* data;
  Copy copy;
  long size;
  long alignment;
  unsigned flags;
};

TaskPointer new_task(const Recipe& recipe) {
  auto task = std::make_shared<Task>();
  task->parent = me->task->shared_from_this();
  task->controls = me->task->controls;
  task->group = me->task->group;
  task->final = me->task->final || (recipe.flags & kFinal) != 0;
  task->body = recipe.body;
  task->pc = recipe.pc;
  const auto size = static_cast<std::size_t>(recipe.size);
  if (posix_memalign(&task->data, std::max(static_cast<std::size_t>(recipe.alignment), sizeof(void*)), size + 1) != 0) std::abort();
  if (recipe.copy != nullptr) {
    recipe.copy(task->data, recipe.data);
  } else if (size > 0) {
    std::memcpy(task->data, recipe.data, size);
  }
  ++totals.tasks;
  return task;
}

void submit(const TaskPointer& task, bool deferrable, void* const* depend) {
  Team& team = *me->member->team;
  if (!deferrable || team.size == 1 || me->task->final) {
    if (depend != nullptr) wait_for_all(task->pc, predecessors(depend, nullptr));
    task->actor = me->task->actor;
    return run_body(*task);
  }
  spend(settings.chunk_cost / 2);  // less than running it costs, so that a loop which makes tasks gets ahead of one thread
  take_turn();
  actor().release(task->own.clock);
  ++me->task->children;
  ++team.open_tasks;
  if (task->group != nullptr) ++task->group->open;
  for (const TaskPointer& before : depend == nullptr ? std::vector<TaskPointer>() : predecessors(depend, task)) {
    if (before->ended) {
      task->own.acquire(before->own.clock);
    } else {
      before->successors.push_back(task);
      ++task->awaited;
    }
  }
  if (task->awaited > 0) return;
  if (team.ready.size() <= kQueuedPerThread * team.size) return enqueue(team, task);
  run_deferred(task);
  show_working();
}

void begin_group() { me->task->group = new Group{.outer = me->task->group, .owner = me, .ended = {}}; }

void end_group(std::uintptr_t pc) {
  const std::unique_ptr<Group> group(me->task->group);
  wait_until(pc, [&] { return group->open == 0; });
  actor().acquire(group->ended);
  me->task->group = group->outer;
}

// gcc describes the reductions of a group by words: their number, the size of one thread's copies, their alignment, four words that
// are not needed here, and three for each variable, of which the first two are its address and its offset among the copies. The
// runtime puts the address of all copies in place of the alignment.
void add_reductions(std::uintptr_t* words) {
  const std::size_t size = words[1] * me->member->team->size;
  void* copies = nullptr;
  if (posix_memalign(&copies, std::max(words[2], sizeof(void*)), size) != 0) std::abort();
  std::memset(copies, 0, size);
  words[2] = reinterpret_cast<std::uintptr_t>(copies);
  me->task->group->reductions = words;
}

/// The running thread's copy of a variable, and the variable. `address` is that of the variable, or of any thread's copy.
std::pair<std::uintptr_t, std::uintptr_t> find_reduction(std::uintptr_t pc, std::uintptr_t address) {
  for (const Group* group = me->task->group; group != nullptr; group = group->outer) {
    const std::uintptr_t* words = group->reductions;
    for (std::size_t i = 0; words != nullptr && i < words[0]; ++i) {
      const std::uintptr_t variable = words[7 + 3 * i];
      const std::uintptr_t offset = words[8 + 3 * i];
      const bool copy = address - words[2] < words[1] * me->member->team->size && (address - words[2]) % words[1] == offset;
      if (copy || address == variable) return {words[2] + words[1] * me->member->number + offset, variable};
    }
  }
  misuse(site_of(pc), "in_reduction names a variable that no taskgroup reduces");
}

/// gcc begins the data of a taskloop with the two bounds of a task, and the address of its reductions.
template <class T>
void taskloop(const Recipe& recipe, std::uint64_t wanted, bool up, T first, T limit, T step) {
  const bool reduces = (recipe.flags & kReduction) != 0;
  std::uintptr_t* reductions = reduces ? static_cast<std::uintptr_t**>(recipe.data)[2] : nullptr;
  if (up ? first >= limit : first <= limit) {
    if (reduces) reductions[2] = 0;
    return;
  }
  const auto from = static_cast<std::uint64_t>(first);
  const auto to = static_cast<std::uint64_t>(limit);
  const auto by = static_cast<std::uint64_t>(step);
  const std::uint64_t count = (up ? (to - from - 1) / by : (from - to - 1) / (0 - by)) + 1;
  const bool grains = (recipe.flags & kGrainsize) != 0 && wanted > 0;
  const bool strict = grains && (recipe.flags & kStrict) != 0;
  std::uint64_t tasks = wanted == 0 ? me->member->team->size : wanted;
  if (grains) tasks = strict ? (count - 1) / wanted + 1 : count / wanted;
  tasks = std::clamp<std::uint64_t>(tasks, 1, count);
  if ((recipe.flags & kNoGroup) == 0) begin_group();
  if (reduces) add_reductions(reductions);
  for (std::uint64_t i = 0; i < tasks; ++i) {
    const Chunk part = strict ? Chunk{.begin = i * wanted, .end = std::min(count, (i + 1) * wanted)}
                              : protocols::openmp::block_of(count, tasks, i);
    const TaskPointer task = new_task(recipe);
    const std::uint64_t begin = from + part.begin * by;
    const std::uint64_t end = from + part.end * by;
    static_cast<T*>(task->data)[0] = static_cast<T>(begin);
    static_cast<T*>(task->data)[1] = static_cast<T>(end);
    submit(task, (recipe.flags & kDeferrable) != 0, nullptr);
  }
  if ((recipe.flags & kNoGroup) == 0) end_group(recipe.pc);
}

}  // namespace

bool run_any_task() {
  auto& ready = me->member->team->ready;
  if (ready.empty()) return false;
  const TaskPointer task = ready.front();
  ready.pop_front();
  run_deferred(task);
  return true;
}

OMP_ENTRY void GOMP_task(Body body, void* data, Copy copy, long size, long alignment, bool deferrable, unsigned flags,
                         void** depend) {
  if ((flags & kDetach) != 0) refuse(site_of(OMP_CALLER), "the clause detach is not supported");
  submit(new_task({OMP_CALLER, body, data, copy, size, alignment, flags}), deferrable, (flags & kDepend) != 0 ? depend : nullptr);
}

OMP_ENTRY void GOMP_taskloop(Body body, void* data, Copy copy, long size, long alignment, unsigned flags, unsigned long wanted, int,
                             long first, long limit, long step) {
  taskloop({OMP_CALLER, body, data, copy, size, alignment, flags}, wanted, step > 0, first, limit, step);
}
OMP_ENTRY void GOMP_taskloop_ull(Body body, void* data, Copy copy, long size, long alignment, unsigned flags, unsigned long wanted,
                                 int, unsigned long long first, unsigned long long limit, unsigned long long step) {
  taskloop({OMP_CALLER, body, data, copy, size, alignment, flags}, wanted, (flags & kUp) != 0, first, limit, step);
}

OMP_ENTRY void GOMP_taskwait() {
  Task& task = *me->task;
  wait_until(OMP_CALLER, [&] { return task.children == 0; });
  actor().acquire(task.children_ended);
  task.dependences.clear();
}
OMP_ENTRY void GOMP_taskwait_depend(void** depend) { wait_for_all(OMP_CALLER, predecessors(depend, nullptr)); }
/// It stands for a task without a body.
OMP_ENTRY void GOMP_taskwait_depend_nowait(void** depend) {
  const Recipe empty{
      .pc = OMP_CALLER, .body = nullptr, .data = nullptr, .copy = nullptr, .size = 0, .alignment = 1, .flags = kDepend};
  submit(new_task(empty), true, depend);
}
OMP_ENTRY void GOMP_taskyield() { take_turn(); }
OMP_ENTRY void GOMP_taskgroup_start() { begin_group(); }
OMP_ENTRY void GOMP_taskgroup_end() { end_group(OMP_CALLER); }

OMP_ENTRY void GOMP_taskgroup_reduction_register(std::uintptr_t* words) { add_reductions(words); }
OMP_ENTRY void GOMP_taskgroup_reduction_unregister(void** words) { std::free(words[2]); }
OMP_ENTRY void GOMP_task_reduction_remap(std::size_t count, std::size_t with_original, std::uintptr_t* addresses) {
  bind();
  for (std::size_t i = 0; i < count; ++i) {
    const auto [copy, variable] = find_reduction(OMP_CALLER, addresses[i]);
    addresses[i] = copy;
    if (i < with_original) addresses[count + i] = variable;
  }
}

}  // namespace omp
