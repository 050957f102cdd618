#include "tools/parallel/openmp/runtime/threads.hpp"

#include <malloc.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>
#include <unwind.h>

#include <cfenv>
#include <cinttypes>
#include <csignal>
#include <cstdlib>
#include <queue>
#include <tuple>

#include "sim/core/random.hpp"
#include "tools/parallel/openmp/runtime/hybrid.hpp"
#include "tools/parallel/openmp/runtime/storage.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

Thread* me = nullptr;
Totals totals;
std::int64_t budget = 0;
bool in_library = false;

namespace {

constexpr std::int64_t kFullSpeed = 1'000'000;
constexpr std::int64_t kAccessesInTurn = 8192;
constexpr std::uint64_t kWakeJitter = 32;  // below the cost of a chunk, so that no thread takes two before another begins
constexpr int kStepsHeld = 64;
constexpr std::int64_t kLeadOverHeld = 1000;
constexpr std::size_t kGuard = 1 << 20;
constexpr std::size_t kMostCallSites = 1 << 20;
constexpr std::array kDoingWords{"idle",    "serial", "working", "chunk",    "task",    "section",   "single",   "sleeping",
                                 "barrier", "join",   "lock",    "taskwait", "ordered", "semaphore", "condition"};

struct Machine {
  using Turn = std::tuple<std::int64_t, std::uint64_t, Thread*>;  // the ticket breaks ties, so no address does
  std::vector<Thread*> threads;
  std::priority_queue<Turn, std::vector<Turn>, std::greater<>> ready;
  std::uint64_t tickets = 0;
  std::int64_t latest = 0;                        // of all turns
  const std::function<void()>* errand = nullptr;  // for the thread that is resumed; then the running one goes on
  Thread* held = nullptr;
  int steps_held = 0;
  std::int64_t granted = 0;  // the budget when time was last brought up to date
  sim::Rng rng{settings.seed, "openmp", 0};
  std::size_t stack_size = 8 << 20;
  std::size_t first_stack_size = 0;
  std::unordered_map<std::uint64_t, std::uint32_t> call_sites;
};
Machine* machine = nullptr;  // never deleted: the program's destructors still run on it

// ---- turns ------------------------------------------------------------------------------------------------------------------

std::int64_t on_core(std::int64_t cost) { return me->speed == kFullSpeed ? cost : cost * kFullSpeed / me->speed; }

void make_ready(Thread& thread, std::int64_t time) {
  machine->latest = std::max(machine->latest, time);
  machine->ready.emplace(time, machine->tickets++, &thread);
}
void make_ready(Thread& thread) { make_ready(thread, thread.now); }

void release_held() {
  if (machine->held != nullptr) make_ready(*std::exchange(machine->held, nullptr));
}

/// A lock waits for its holder, and a barrier for the threads of its team that are elsewhere.
void log_awaited(const Thread& thread) {
  if (thread.wanted != nullptr) log("awaits %u\n", thread.wanted->holder->id);
  if (thread.doing != Doing::barrier && thread.doing != Doing::join) return;
  for (const Thread* other : thread.member->team->threads) {
    const bool arrived = other->doing == thread.doing && other->member->team == thread.member->team;
    if (!arrived) log("awaits %u\n", other->id);
  }
}

void log_waiting() {
  for (const Thread* thread : machine->threads) {
    if (!thread->blocked || thread->doing == Doing::idle) continue;
    const Lock* lock = thread->wanted;
    log("waits %u %s", thread->id, kDoingWords[static_cast<std::size_t>(thread->doing)]);
    log_site(thread->site);
    if (lock != nullptr) {
      log(" %d", lock->address == nullptr ? 1 : 0);
      log_address(reinterpret_cast<std::uintptr_t>(lock->address));
      log(" %u", lock->holder->id);
      log_site(lock->taken);
    }
    log("\n");
    log_awaited(*thread);
  }
}

[[gnu::noinline]] void jump_to(Thread& thread) {
  if (thread.resume[1] == nullptr) setcontext(&thread.context);
  __builtin_longjmp(thread.resume.data(), 1);
}

/// swapcontext() would make a system call each time, for the mask of signals.
[[gnu::noinline]] void switch_stacks(Thread& from, Thread& to) {
  femode_t rounding;
  fegetmode(&rounding);
  if (__builtin_setjmp(from.resume.data()) == 0) jump_to(to);
  fesetmode(&rounding);
}

void run_earliest() {
  if (machine->ready.empty()) release_held();
  if (machine->ready.empty()) {
    log("deadlock\n");
    log_waiting();
    if (host != nullptr) host->stop("a deadlock", me->site.pc, false);
    stop("a deadlock");
  }
  Thread* const next = std::get<Thread*>(machine->ready.top());
  machine->ready.pop();
  if (next == me) return;
  Thread* const before = std::exchange(me, next);
  set_thread_pointer(next->pointer);
  switch_stacks(*before, *next);
  while (machine->errand != nullptr) {
    (*std::exchange(machine->errand, nullptr))();
    switch_stacks(*before, *me);
  }
}

void serve() {
  for (;;) {
    show(Doing::working);
    me->job();
    me->job = nullptr;
    block(Doing::idle, 0);
  }
}

Thread& add_thread() {
  auto* thread = new Thread;
  thread->id = static_cast<std::uint32_t>(machine->threads.size());
  thread->speed = settings.speeds[thread->id] == 0 ? kFullSpeed : settings.speeds[thread->id];
  return *machine->threads.emplace_back(thread);
}

Thread& new_worker(std::uintptr_t pc) {
  if (machine->threads.size() == kMostThreads) refuse(site_of(pc), "more than 1,024 threads are not supported");
  Thread& thread = add_thread();
  const std::size_t size = kGuard + machine->stack_size;
  void* stack = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
  if (stack == MAP_FAILED || !borrow_storage(thread)) refuse(site_of(pc), "this computer has no room for another thread");
  mprotect(stack, kGuard, PROT_NONE);
  thread.stack_used = thread.stack_top = reinterpret_cast<std::uintptr_t>(stack) + size;
  thread.blocked = true;
  getcontext(&thread.context);
  thread.context.uc_stack.ss_sp = stack;
  thread.context.uc_stack.ss_size = size;
  makecontext(&thread.context, serve, 0);
  return thread;
}

// ---- crashes and endless loops ----------------------------------------------------------------------------------------------

void on_signal(int signal, siginfo_t* info, void*) {
  const std::size_t size = me->id == 0 ? machine->first_stack_size : machine->stack_size;
  const std::uintptr_t depth = me->stack_top - reinterpret_cast<std::uintptr_t>(info->si_addr);
  const bool overflow = signal == SIGSEGV && depth + kGuard > size && depth < size + (std::size_t{1} << 30U);
  log("\nsignal %d %u %d\n", signal, me->id, overflow ? 1 : 0);
  log_waiting();
  log("frames");
  flush_log();  // a broken stack may end the process while it is read
  int frames = 0;
  const auto note = [](_Unwind_Context* frame, void* count) {
    int exact = 0;
    const std::uintptr_t pc = _Unwind_GetIPInfo(frame, &exact);
    log_address(pc + static_cast<unsigned>(exact));  // as if it were a return address
    return ++*static_cast<int*>(count) < 48 ? _URC_NO_REASON : _URC_END_OF_STACK;
  };
  _Unwind_Backtrace(note, &frames);
  log("\n");
  stop(signal == SIGXCPU ? "the program used too much CPU time" : "the program crashed");
}

void catch_signals() {
  static std::array<char, 1 << 17> room;
  stack_t stack{};
  stack.ss_sp = room.data();
  stack.ss_size = room.size();
  sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_sigaction = on_signal;
  action.sa_flags = static_cast<int>(SA_SIGINFO | SA_ONSTACK | SA_RESETHAND);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGXCPU}) sigaction(signal, &action, nullptr);
}

/// OMP_STACKSIZE is in kilobytes, unless it ends in B, M or G.
void read_stack_size() {
  char* text = std::getenv("OMP_STACKSIZE");
  if (text == nullptr) return;
  const std::size_t size = std::strtoull(text, &text, 10);
  while (*text == ' ') ++text;
  const int unit = *text | ' ';
  const unsigned shift = unit == 'b' ? 0 : unit == 'm' ? 20 : unit == 'g' ? 30 : 10;
  machine->stack_size = std::max(machine->stack_size, (size << shift) / kGuard * kGuard + kGuard);
}

}  // namespace

void start_threads() {
  machine = new Machine;
  mallopt(M_ARENA_MAX, 1);
  read_stack_size();
  rlimit limit{};
  getrlimit(RLIMIT_STACK, &limit);
  machine->first_stack_size = limit.rlim_cur;
  me = &add_thread();
  note_storage(*me);
  me->stack_used = me->stack_top = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
  catch_signals();
  show(Doing::serial);
}

void reseed(std::uint64_t seed) { machine->rng = {seed, "openmp", 0}; }

std::uint64_t choose(std::uint64_t options) { return machine->rng.below(options); }

std::int64_t now() {
  const std::int64_t work = machine->granted - budget;
  const std::int64_t time = on_core(work);
  me->work += work;
  me->busy += time;
  me->processor += time;
  totals.processor += time;
  machine->granted = budget = kAccessesInTurn * settings.access_cost;
  return me->now += time;
}

void take_turn(std::int64_t slack) {
  const std::int64_t time = now();
  me->stack_used = std::min(me->stack_used, reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)));
  if (in_library) return;
  if (machine->held != nullptr && --machine->steps_held == 0) release_held();
  if (machine->ready.empty() || std::get<0>(machine->ready.top()) + slack >= time) return;
  make_ready(*me);
  run_earliest();
}

void spend(std::int64_t cost) {
  me->overhead += on_core(cost);
  me->now += on_core(cost);
  me->processor += on_core(cost);
  totals.processor += on_core(cost);
}

void sleep_for(std::int64_t time) {
  const Doing before = me->doing;
  show(Doing::sleeping);
  me->now += time;
  me->work += time;  // a sleep stands for work in most programs that have one
  me->busy += time;
  me->slept += time;
  take_turn();
  show(before);
}

void wait_until_time(std::int64_t time) {
  const std::int64_t waited = std::max<std::int64_t>(time - now(), 0);
  me->waited += waited;
  me->now += waited;
}

std::uint32_t ready_threads() { return static_cast<std::uint32_t>(machine->ready.size()) + (machine->held != nullptr ? 1 : 0); }

void yield_to_all() {
  release_held();
  make_ready(*me, std::max(now(), machine->latest));
  run_earliest();
}

void hold_back() {
  if (machine->held != nullptr || machine->ready.empty() || in_library) return;
  now();
  machine->held = me;
  machine->steps_held = kStepsHeld;
  run_earliest();
}

void let_held_catch_up() {
  if (machine->held != nullptr && now() > machine->held->now + kLeadOverHeld) release_held();
  take_turn();
}

void block(Doing doing, std::uintptr_t pc) {
  const std::int64_t since = now();
  show(doing, pc);
  me->site = site_of(pc);
  me->blocked = true;
  run_earliest();
  if (doing != Doing::idle) me->waited += me->now - since;
}

void wake(Thread& thread) {
  if (!thread.blocked) return;
  thread.blocked = false;
  thread.waker = me;
  thread.woken = now();
  thread.now = std::max(thread.now, thread.woken) + static_cast<std::int64_t>(choose(kWakeJitter));
  make_ready(thread);
}

Thread& hire(std::uintptr_t pc, std::function<void()> job) {
  const auto idle = std::find_if(machine->threads.begin() + 1, machine->threads.end(), [](const Thread* it) { return !it->job; });
  Thread& thread = idle != machine->threads.end() ? **idle : new_worker(pc);
  thread.job = std::move(job);
  wake(thread);
  return thread;
}

void show(Doing doing, std::uintptr_t pc, std::uint64_t begin, std::uint64_t end) {
  const Doing before = std::exchange(me->doing, doing);
  const Thread* waker = std::exchange(me->waker, nullptr);
  const std::int64_t time = now();  // also without a log: each call begins a new turn, and logging must not change the run
  if (settings.states == 0 || (doing == before && pc == 0)) return;
  log("state %u %" PRId64 " %s", me->id, time, kDoingWords[static_cast<std::size_t>(doing)]);
  log_address(pc);
  log(" %" PRIu64 " %" PRIu64 " %u %" PRId64 "\n", begin, end, waker == nullptr ? me->id : waker->id, me->woken);
  if (--settings.states == 0) log("cut\n");
}

Site site_of(std::uintptr_t pc) {
  std::vector<Site>& calls = me->calls;
  std::size_t known = calls.size();
  while (known > 0 && calls[known - 1].callers == 0) --known;
  std::uint32_t callers = known == 0 ? 0 : calls[known - 1].callers;
  for (; known < calls.size(); ++known) {
    const std::uint64_t key = calls[known].pc << 20U | callers;
    if (const auto found = machine->call_sites.find(key); found != machine->call_sites.end()) {
      callers = found->second;
    } else if (call_tree->size() < kMostCallSites) {
      call_tree->push_back({.pc = calls[known].pc, .callers = callers});
      machine->call_sites[key] = callers = static_cast<std::uint32_t>(call_tree->size() - 1);
    }
    calls[known].callers = callers;
  }
  return {.pc = pc, .callers = callers};
}

void on_stack_of(std::uintptr_t address, const std::function<void()>& errand) {
  const auto holds = [&](const Thread* it) { return it->stack_top - address < machine->stack_size; };
  const auto worker = std::find_if(machine->threads.begin() + 1, machine->threads.end(), holds);
  Thread* const owner = worker != machine->threads.end() ? *worker : machine->threads.front();
  if (owner == me) return errand();
  machine->errand = &errand;
  switch_stacks(*me, *owner);
}

void log_totals() {
  now();
  std::int64_t end = 0;
  for (const Thread* it : machine->threads) {
    log("thread %" PRId64 " %" PRId64 " %" PRId64 " %" PRId64 " %" PRIu64 "\n", it->work, it->busy, it->overhead, it->waited,
        it->chunks);
    end = std::max(end, it->now);
  }
  log("total %" PRId64 " %" PRId64 " %" PRId64 " %" PRId64 " %" PRIu64 " %" PRIu64 " %" PRIu64 "\n", end, totals.parallel,
      totals.busiest, totals.mean, totals.regions, totals.tasks, totals.steals);
  flush_log();
}

}  // namespace omp
