// The start of the runtime, parallel regions and barriers.
#include "tools/parallel/openmp/runtime/team.hpp"

#include <dlfcn.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "tools/parallel/openmp/runtime/imports.hpp"
#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/pieces.hpp"

namespace omp {

Detector* detector = nullptr;
int active_teams = 0;

namespace {

Controls first_controls() {
  Controls out;
  const auto number = [](const char* name, long otherwise) {
    const char* text = std::getenv(name);
    return text == nullptr ? otherwise : std::strtol(text, nullptr, 10);
  };
  const long threads = settings.threads != 0 ? settings.threads : number("OMP_NUM_THREADS", out.threads);
  out.threads = static_cast<std::uint32_t>(std::clamp<long>(threads, 1, kMostThreads));
  const char* sizes = std::getenv("OMP_NUM_THREADS");
  if (sizes != nullptr) out.inner_threads = strdup(sizes + std::strcspn(sizes, ","));
  const char* nested = std::getenv("OMP_NESTED");
  const bool nests = nested != nullptr ? (*nested | ' ') == 't' : *out.inner_threads != '\0';
  out.most_active_levels = static_cast<int>(number("OMP_MAX_ACTIVE_LEVELS", nests ? 255 : 1));
  out.schedule = settings.llvm ? Schedule{} : Schedule{.kind = Kind::dynamic, .chunk = 1};
  if (const char* text = std::getenv("OMP_SCHEDULE")) {
    const auto read = protocols::openmp::parse_schedule(text);
    if (!read) refuse({}, "OMP_SCHEDULE is no schedule such as static, dynamic,4 or guided");
    out.schedule = *read;
  }
  return out;
}

/// Those of the implicit tasks of a new region.
Controls inner_controls(Controls outer) {
  if (*outer.inner_threads != ',') return outer;
  char* rest = nullptr;
  outer.threads = static_cast<std::uint32_t>(std::clamp<long>(std::strtol(outer.inner_threads + 1, &rest, 10), 1, kMostThreads));
  outer.inner_threads = rest + std::strcspn(rest, ",");
  return outer;
}

[[gnu::destructor]] void end_runtime() {
  log_unchecked_calls();
  log_totals();
}

void note_uninstrumented(Body body) {
  const auto address = reinterpret_cast<std::uintptr_t>(body);
  if (in_executable(address))
    refuse({.pc = address + 1},
           "this parallel region or task was compiled without instrumentation, so its races cannot be seen. Compile each file that "
           "has OpenMP with `simulate cc -fopenmp`");
  static const void* last_library = nullptr;
  Dl_info library{};
  if (dladdr(reinterpret_cast<void*>(body), &library) == 0) return;
  if (std::exchange(last_library, library.dli_fbase) == library.dli_fbase) return;
  std::array<char, 256> what{};
  std::snprintf(what.data(), what.size(), "the parallel regions of %s", basename(library.dli_fname));
  log_not_checked("undecided", what.data(), "`simulate cc -fopenmp` has not compiled them");
}

struct Region {
  std::uintptr_t pc;
  Body body;
  void* data;
  const std::function<void()>& first;
  Controls controls;
  Team team{};
  Clock forked{};
  Clock ended{};
  std::uint32_t running = 0;  // threads besides the master
  std::int64_t busiest = 0;
  std::int64_t busy = 0;
};

void run_implicit_task(Region& region, std::uint32_t number) {
  const auto task = std::make_shared<Task>();
  task->controls = inner_controls(region.controls);
  task->thread = me;
  if (number == 0) {
    task->actor = me->task->actor;
  } else {
    task->own.acquire(region.forked);
    detector->slots.begin(task->own);
  }
  Member member{.team = &region.team, .number = number};
  Task* const outer_task = std::exchange(me->task, task.get());
  Member* const outer_member = std::exchange(me->member, &member);
  bind();
  show_working();
  const std::int64_t before = me->busy + me->overhead;
  const Progress begun = progress();
  const std::uintptr_t outer_frames = std::exchange(me->frames_top, reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)));
  if (region.first) region.first();
  call_body(region.body, region.data);
  // The call of the runtime has no line of its own, but the body begins at that of the pragma.
  barrier(reinterpret_cast<std::uintptr_t>(region.body) + 1, true);
  me->frames_top = outer_frames;
  if (number != 0) discount_if_idle(begun);
  task->dependences.clear();
  const std::int64_t busy = me->busy + me->overhead - before;
  region.busiest = std::max(region.busiest, busy);
  region.busy += busy;
  me->task = outer_task;
  me->member = outer_member;
  if (number == 0) return;
  me->local.join(task->own.clock);
  region.ended.join(task->own.clock);
  detector->slots.end(task->own);
  if (--region.running == 0) wake(*region.team.threads.front());
}

}  // namespace

[[gnu::constructor]] void start_runtime() {
  if (detector != nullptr) return;
  open_log();
  start_threads();
  me->member = new Member{.team = new Team};
  me->member->team->threads = {me};
  me->task = (new std::shared_ptr<Task>(std::make_shared<Task>()))->get();
  me->task->thread = me;
  me->task->controls = first_controls();
  detector = new Detector;
  detector->slots.begin(actor());
  if (settings.every_place) detector->shadow.keep_every_place();
  watch_imports(nullptr);
}

void call_body(Body body, void* data) {
  const void* const outer = std::exchange(me->entering, reinterpret_cast<const void*>(body));
  body(data);
  if (std::exchange(me->entering, outer) != nullptr) note_uninstrumented(body);
}

void bind() {
  if (std::exchange(actor().bound, true)) return;
  actor().acquire(me->local);
}

void show_working() { show(me->member->team->level == 0 ? Doing::serial : me->task->parent ? Doing::task : Doing::working); }

void parallel(std::uintptr_t pc, Body body, void* data, std::uint32_t threads, const std::function<void()>& first) {
  take_turn();
  const Team& outer = *me->member->team;
  Region region{.pc = pc, .body = body, .data = data, .first = first, .controls = me->task->controls};
  Team& team = region.team;
  team.size = outer.active_level >= region.controls.most_active_levels ? 1 : threads != 0 ? threads : region.controls.threads;
  const int active = team.size > 1 ? 1 : 0;
  team.level = outer.level + 1;
  team.active_level = outer.active_level + active;
  team.outer = me->member;
  team.body = body;
  team.data = data;
  team.threads = {me};
  active_teams += active;
  actor().release(region.forked);
  const std::int64_t begun = now();
  for (std::uint32_t i = 1; i < team.size; ++i) team.threads.push_back(&hire(pc, [&region, i] { run_implicit_task(region, i); }));
  region.running = team.size - 1;
  if (active != 0) spend(static_cast<std::int64_t>(choose(32)));  // or the master would be the first everywhere
  run_implicit_task(region, 0);
  while (region.running > 0) block(Doing::join, reinterpret_cast<std::uintptr_t>(body) + 1);
  actor().acquire(region.ended);
  active_teams -= active;
  show_working();
  if (active_teams == 0) end_pieces();
  if (team.level > 1) return;
  log_unchecked_calls();
  ++totals.regions;
  totals.parallel += now() - begun;
  totals.busiest += region.busiest;
  totals.mean += region.busy / team.size;
}

// A barrier that only some threads reach would pair with the end of the region in libgomp, and hang later. Here it hangs at once,
// where the mistake is.
void barrier(std::uintptr_t pc, bool ends_region) {
  Team& team = *me->member->team;
  take_turn();
  end_polling();
  if (team.size == 1) return;
  if (me->task->parent) misuse(site_of(pc), "a barrier or a worksharing construct is inside of a task");
  std::uint32_t& arrived = team.arrived[ends_region ? 1 : 0];
  ++arrived;
  actor().release(team.gathered);
  for (const std::uint64_t round = team.round; team.round == round;) {
    if (run_any_task()) {
      let_held_catch_up();
      continue;
    }
    team.last_arrival = std::max(team.last_arrival, now());
    if (arrived < team.size || team.open_tasks > 0) {
      team.at_barrier.push_back(me);
      block(ends_region ? Doing::join : Doing::barrier, pc);
      continue;
    }
    me->waited += team.last_arrival - me->now;  // it was held back, and others came later
    me->now = team.last_arrival;
    ++team.round;
    arrived = 0;
    team.passed = team.gathered;
    if (active_teams == 1) forget_history();
    for (Thread* thread : team.at_barrier) wake(*thread);
    team.at_barrier.clear();
  }
  actor().acquire(team.passed);
  if (!ends_region) show_working();
}

OMP_ENTRY void GOMP_parallel(Body body, void* data, unsigned threads, unsigned) {
  parallel(OMP_CALLER, body, data, threads, nullptr);
}
OMP_ENTRY void GOMP_barrier() { barrier(OMP_CALLER); }

// Cancellation is off, as it is by default.
OMP_ENTRY bool GOMP_cancel(int, bool) { return false; }
OMP_ENTRY bool GOMP_cancellation_point(int) { return false; }
OMP_ENTRY bool GOMP_barrier_cancel() {
  barrier(OMP_CALLER);
  return false;
}

}  // namespace omp
