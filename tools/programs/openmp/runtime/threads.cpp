#include "tools/programs/openmp/runtime/threads.hpp"

#include <dlfcn.h>
#include <link.h>
#include <malloc.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <unwind.h>

#include <cinttypes>
#include <csignal>
#include <cstdlib>
#include <queue>
#include <tuple>

#include "sim/core/random.hpp"

namespace omp {

Thread* me = nullptr;
Totals totals;
std::int64_t budget = 0;

namespace {

constexpr std::int64_t kFullSpeed = 1'000'000;
constexpr std::int64_t kAccessesInTurn = 8192;
constexpr std::uint64_t kWakeJitter = 32;  // below the cost of a chunk, so that no thread takes two before another begins
constexpr int kStepsHeld = 64;
constexpr std::int64_t kLeadOverHeld = 1000;
constexpr std::size_t kGuard = 1 << 20;
constexpr std::size_t kMostCallSites = 1 << 20;
constexpr std::array kDoingWords{"idle",     "serial",  "working", "chunk", "task",     "section", "single",
                                 "sleeping", "barrier", "join",    "lock",  "taskwait", "ordered"};

struct Machine {
  using Turn = std::tuple<std::int64_t, std::uint64_t, Thread*>;  // the ticket breaks ties, so no address does
  std::vector<Thread*> threads;
  std::priority_queue<Turn, std::vector<Turn>, std::greater<>> ready;
  std::uint64_t tickets = 0;
  Thread* held = nullptr;
  int steps_held = 0;
  std::int64_t granted = 0;  // the budget when time was last brought up to date
  sim::Rng rng{settings.seed, "openmp", 0};
  std::size_t stack_size = 8 << 20;
  std::size_t first_stack_size = 0;
  bool writes_pointer = false;
  std::unordered_map<std::uint64_t, std::uint32_t> call_sites;
};
Machine* machine = nullptr;  // never deleted: the program's destructors still run on it

// ---- thread-local storage ---------------------------------------------------------------------------------------------------

void* thread_pointer() { return __builtin_thread_pointer(); }

void set_thread_pointer(void* pointer) {
#if defined(__x86_64__)
  constexpr int kSetFs = 0x1002;
  if (machine->writes_pointer) {
    __asm__ volatile("wrfsbase %0" : : "r"(pointer) : "memory");
  } else {
    syscall(SYS_arch_prctl, kSetFs, pointer);
  }
#elif defined(__aarch64__)
  __asm__ volatile("msr tpidr_el0, %0" : : "r"(pointer) : "memory");
#else
  static_cast<void>(pointer);
  refuse({}, "threads are not supported on this processor");
#endif
}

/// The blocks of all modules that were loaded at the start lie side by side.
void note_storage(Thread& thread) {
  thread.pointer = thread_pointer();
  thread.tls_begin = UINTPTR_MAX;
  const auto note = [](dl_phdr_info* info, std::size_t, void* data) {
    Thread& it = *static_cast<Thread*>(data);
    const auto begin = reinterpret_cast<std::uintptr_t>(info->dlpi_tls_data);
    for (int i = 0; i < info->dlpi_phnum && begin != 0; ++i) {
      if (info->dlpi_phdr[i].p_type != PT_TLS) continue;
      it.tls_begin = std::min(it.tls_begin, begin);
      it.tls_end = std::max<std::uintptr_t>(it.tls_end, begin + info->dlpi_phdr[i].p_memsz);
    }
    return 0;
  };
  dl_iterate_phdr(note, &thread);
}

/// The C library makes thread-local storage only for its own threads. So one is started, lends its storage, and sleeps forever.
bool borrow_storage(Thread& thread) {
  static sem_t lent;
  const auto lend = +[](void* borrower) -> void* {
    note_storage(*static_cast<Thread*>(borrower));
    sem_post(&lent);
    for (;;) syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr, 0);  // pause() would write to the storage
  };
  sem_init(&lent, 0, 0);
  sigset_t all;
  sigfillset(&all);
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setsigmask_np(&attributes, &all);
  pthread_attr_setstacksize(&attributes, (me->tls_end - me->tls_begin + (128 << 10)) / 4096 * 4096);
  pthread_t lender{};
  const auto create = reinterpret_cast<decltype(&pthread_create)>(dlsym(RTLD_NEXT, "pthread_create"));
  const bool started = create(&lender, &attributes, lend, &thread) == 0;
  pthread_attr_destroy(&attributes);
  while (started && sem_wait(&lent) != 0) {
  }
  return started;
}

// ---- turns ------------------------------------------------------------------------------------------------------------------

std::int64_t on_core(std::int64_t cost) { return me->speed == kFullSpeed ? cost : cost * kFullSpeed / me->speed; }

void make_ready(Thread& thread) { machine->ready.emplace(thread.now, machine->tickets++, &thread); }

void release_held() {
  if (machine->held != nullptr) make_ready(*std::exchange(machine->held, nullptr));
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
  }
}

void run_earliest() {
  if (machine->ready.empty()) release_held();
  if (machine->ready.empty()) {
    log("deadlock\n");
    log_waiting();
    stop("a deadlock");
  }
  Thread* const next = std::get<Thread*>(machine->ready.top());
  machine->ready.pop();
  if (next == me) return;
  Thread* const before = std::exchange(me, next);
  set_thread_pointer(next->pointer);
  swapcontext(&before->context, &next->context);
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
  stop(signal == SIGXCPU ? "the program used too much processor time" : "the program crashed");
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
  constexpr unsigned kCanWriteFs = 2;
  machine->writes_pointer = (getauxval(AT_HWCAP2) & kCanWriteFs) != 0;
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

std::uint64_t choose(std::uint64_t options) { return machine->rng.below(options); }

std::int64_t now() {
  const std::int64_t work = machine->granted - budget;
  const std::int64_t time = on_core(work);
  me->work += work;
  me->busy += time;
  machine->granted = budget = kAccessesInTurn * settings.access_cost;
  return me->now += time;
}

void take_turn(std::int64_t slack) {
  const std::int64_t time = now();
  me->stack_used = std::min(me->stack_used, reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0)));
  if (machine->held != nullptr && --machine->steps_held == 0) release_held();
  if (machine->ready.empty() || std::get<0>(machine->ready.top()) + slack >= time) return;
  make_ready(*me);
  run_earliest();
}

void spend(std::int64_t cost) {
  me->overhead += on_core(cost);
  me->now += on_core(cost);
}

void sleep_for(std::int64_t time) {
  const Doing before = me->doing;
  show(Doing::sleeping);
  me->now += time;
  me->work += time;  // a sleep stands for work in most programs that have one
  me->busy += time;
  take_turn();
  show(before);
}

void hold_back() {
  if (machine->held != nullptr || machine->ready.empty()) return;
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
