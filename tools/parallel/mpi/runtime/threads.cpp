#include "tools/parallel/mpi/runtime/threads.hpp"

#include <link.h>
#include <pthread.h>
#include <sys/stat.h>

#include "tools/parallel/mpi/runtime/conflicts.hpp"
#include "tools/parallel/mpi/runtime/requests.hpp"
#include "tools/parallel/openmp/runtime/hybrid.hpp"

#pragma weak faultline_omp_attach
extern "C" [[gnu::weak]] char __libc_single_threaded;  // since glibc 2.32

namespace faultline::mpi {

namespace {

/// An older glibc does not tell, so only threads that still run count there.
bool has_had_threads() {
  if (&__libc_single_threaded != nullptr) return __libc_single_threaded == 0;
  constexpr nlink_t kLinksWithOneThread = 3;
  struct stat tasks {};
  return stat("/proc/self/task", &tasks) == 0 && tasks.st_nlink > kLinksWithOneThread;
}

constexpr std::array kLevelNames{"MPI_THREAD_SINGLE", "MPI_THREAD_FUNNELED", "MPI_THREAD_SERIALIZED", "MPI_THREAD_MULTIPLE"};

omp::Host omp_host;
const omp::Threads* omp_threads = nullptr;
int library_depth = 0;

/// A thread inside await_among_threads().
struct Waiter {
  std::span<const Pending> requests;
  bool any = false;

  bool satisfied() const {
    const auto complete = [](const Pending& it) { return it && it->result; };
    const auto open = [](const Pending& it) { return it && !it->result; };
    return any ? std::any_of(requests.begin(), requests.end(), complete) : std::none_of(requests.begin(), requests.end(), open);
  }
};

struct Callers {
  int required = MPI_THREAD_SINGLE;
  Here init;
  std::uint64_t main = 0;
  std::uint64_t last = 0;  // the thread of the latest call
  char turn = 0;           // each call writes it, so calls that are not ordered race on it
  std::vector<const Waiter*> waiters;
  const void* collectives = nullptr;  // what the latest collective has written, as each call writes `turn`
};

/// A thread's readings of the clock with next to no work between them.
struct ClockLoop {
  std::int64_t since = 0;
  std::int64_t last = 0;
  std::int64_t readings = 0;
};

std::uint64_t running_thread() { return omp_threads != nullptr ? omp_threads->current() : pthread_self(); }

std::string thread_text(std::uint64_t thread) { return omp_threads != nullptr ? "thread " + to_string(thread) : "a second thread"; }

std::string level_text() { return the<Callers>().init.text() + " has provided " + kLevelNames[self().thread_level]; }

void on_race(const void* address, omp::RacingAccess earlier, omp::RacingAccess later, std::string_view log) {
  if (address == &the<Callers>().turn) {
    fail(Promise::arguments_valid, "calls MPI" + site_mark(plain_site(later.pc)) + " in " + thread_text(later.thread) +
                                       ", and nothing orders that after " + self().here.text() + " in " +
                                       thread_text(earlier.thread) + "; " + level_text() + ", which allows one call at a time");
  }
  const InLibrary inside;
  std::string finding = std::string("has a data race: ") + kRaceMark;
  if (address == the<Callers>().collectives) {
    finding = "calls " + self().here.text() + " in " + thread_text(later.thread) +
              ", and nothing orders that after the collective" + site_mark(plain_site(earlier.pc)) + " in " +
              thread_text(earlier.thread) + "; threads must take turns with the collectives of one communicator, window or file";
  }
  if (self().thread_level == MPI_THREAD_MULTIPLE) finding += "; a message does not count as an order between threads";
  post_aside({{.verb = Verb::finding, .promise = Promise::race_free}, std::string(log), finding});
}

/// The name of a real OpenMP runtime in this process, or "". Faultline's own takes the calls of libgomp.
std::string foreign_openmp() {
  const auto look = [](dl_phdr_info* library, std::size_t, void* found) {
    const std::string_view path = library->dlpi_name;
    const std::string_view name = path.substr(path.rfind('/') + 1);
    const bool is_one =
        (name.starts_with("libgomp") && !instrumented()) || name.starts_with("libomp.") || name.starts_with("libiomp");
    if (is_one) *static_cast<std::string*>(found) = name;
    return is_one ? 1 : 0;
  };
  std::string found;
  dl_iterate_phdr(look, &found);
  return found;
}

void name_threads_under_single() {
  not_checked("threads under MPI_THREAD_SINGLE", "that level promises one thread; ask MPI_Init_thread for MPI_THREAD_FUNNELED");
}

void on_stop(const char* what, std::uintptr_t pc, bool refused) {
  const InLibrary inside;
  fail(refused ? Promise::calls_supported : Promise::ranks_survive, "stops in OpenMP" + site_mark(plain_site(pc)) + ": " + what);
}

void on_not_checked(const char* what, const char* why) {
  const InLibrary inside;
  not_checked(what, why);
}

void on_access(const void* address, std::size_t size, bool writes, std::uintptr_t pc) {
  if (library_depth > 0) return;
  const InLibrary inside;
  const auto begin = reinterpret_cast<MPI_Aint>(address);
  see_access({begin, begin + static_cast<MPI_Aint>(size)}, writes, plain_site(pc));
}

/// The state of the running call is the thread's own.
void yield_to_threads() {
  Rank& me = self();
  const Here here = me.here;
  const std::shared_ptr<Comm> comm = me.comm;
  const int depth = std::exchange(me.depth, 0);
  const int inside = std::exchange(library_depth, 0);
  omp_threads->set_in_library(false);
  omp_threads->yield();
  omp_threads->set_in_library(true);
  library_depth = inside;
  me.depth = depth;
  me.comm = comm;
  me.here = here;
}

/// Waits or polls for what any thread waits for.
void block_for_waiters(Mode mode) {
  Frame wait = frame_of({.verb = Verb::wait, .mode = mode});
  for (const Waiter* waiter : the<Callers>().waiters) {
    for (const Pending& request : waiter->requests) {
      if (request && !request->result) wait.numbers.push_back(request->frame.request);
    }
  }
  block(wait);
}

}  // namespace

void attach_threads() {
  if (faultline_omp_attach == nullptr) {
    if (self().compute_time)
      fail(Promise::ranks_start, "cannot count what it computes: build it with `simulate cc --instrument`, or with -fopenmp");
    return;
  }
  omp_host = {.race = on_race, .stop = on_stop, .not_checked = on_not_checked, .clock = read_clock, .access = on_access};
  // Outputs are compared under the counted clock. There the order of threads must be no difference, as that of ranks is none.
  omp_threads = faultline_omp_attach(&omp_host, self().counted_clock ? 1 : self().luck);
}

bool instrumented() { return omp_threads != nullptr; }

void watch_memory(std::uintptr_t begin, std::uintptr_t end) {
  omp_host.watch_begin = begin;
  omp_host.watch_end = end;
}

InLibrary::InLibrary() {
  if (omp_threads != nullptr && library_depth++ == 0) omp_threads->set_in_library(true);
}

InLibrary::~InLibrary() {
  if (omp_threads != nullptr && --library_depth == 0) omp_threads->set_in_library(false);
}

void grant_thread_level(int required) {
  if (required < MPI_THREAD_SINGLE || required > MPI_THREAD_MULTIPLE)
    wrong(MPI_ERR_ARG, "level", required, "that is no MPI_THREAD level");
  the<Callers>() = {.required = required, .init = self().here, .main = running_thread(), .waiters = {}};
  self().thread_level = omp_threads != nullptr ? required : std::min<int>(required, MPI_THREAD_SERIALIZED);
  if (self().thread_level < required)
    not_checked("MPI_THREAD_MULTIPLE", "only OpenMP threads get it, so this program got MPI_THREAD_SERIALIZED");
}

bool is_main_thread() { return running_thread() == the<Callers>().main; }

void check_thread_level(const Here& here) {
  Callers& callers = the<Callers>();
  const int level = self().thread_level;
  const std::uint64_t thread = running_thread();
  if (level == MPI_THREAD_SINGLE && others_can_run()) name_threads_under_single();
  if (thread == callers.main && level != MPI_THREAD_SERIALIZED) return;
  const std::string_view function = here.function;
  if (function == "MPI_Is_thread_main" || function == "MPI_Query_thread") return;
  const auto refuse = [&](Promise promise, const std::string& why) {
    fail(promise, "calls " + here.text() + " in " + thread_text(thread) + why);
  };
  if (level < MPI_THREAD_SERIALIZED)
    refuse(Promise::arguments_valid, ", but " + level_text() + ", which allows only the main thread to call MPI");
  if (function == "MPI_Finalize" && thread != callers.main)
    refuse(Promise::arguments_valid, ", which has not called " + callers.init.text());
  if (level == MPI_THREAD_MULTIPLE) return;
  if (omp_threads != nullptr) return omp_threads->access(&callers.turn, 1, true, here.pc);
  if (self().depth > 0 && thread != callers.last) {
    refuse(callers.required == MPI_THREAD_MULTIPLE ? Promise::calls_supported : Promise::arguments_valid,
           " while another is in " + self().here.text() + "; " + level_text() + ", which allows one call at a time");
  }
  callers.last = thread;
}

void note_thread_access(const Buffer& buffer, bool writes) {
  if (omp_threads == nullptr) return;
  for (const Range& part : buffer.parts()) omp_threads->access(part.memory(), part.bytes(), writes, self().here.pc);
}

void note_thread_access(const void* address, std::size_t bytes, bool writes) {
  if (omp_threads != nullptr && bytes > 0) omp_threads->access(address, bytes, writes, self().here.pc);
}

void check_order_of_collectives(const Comm& comm) {
  the<Callers>().collectives = &comm.collectives;
  note_thread_access(&comm.collectives, 1, true);
  the<Callers>().collectives = nullptr;
}

void name_unchecked_threads() {
  const bool had_threads = has_had_threads();
  const std::string runtime = foreign_openmp();
  if (had_threads && self().initialized && self().thread_level == MPI_THREAD_SINGLE) name_threads_under_single();
  if (!runtime.empty()) {
    // By the words "the parallel regions", mpirun knows that the verdict is undecided.
    not_checked((had_threads ? "the parallel regions on " : "code that uses ") + runtime,
                "`simulate cc -fopenmp` has not compiled it");
  } else if (had_threads && !instrumented()) {
    not_checked("races between threads", "without -fopenmp, threads are real");
  }
}

std::string remark_on_threads() {
  const int level = self().thread_level;
  if (level < the<Callers>().required) return ", and no other thread can call MPI: only OpenMP threads get MPI_THREAD_MULTIPLE";
  if (level == MPI_THREAD_MULTIPLE || !others_can_run()) return {};
  return std::string(", and with ") + kLevelNames[level] + " no other thread may call MPI meanwhile";
}

bool others_can_run() { return omp_threads != nullptr && omp_threads->ready() > 0; }

bool waits_among_threads() {
  return others_can_run() && (self().thread_level == MPI_THREAD_MULTIPLE || !the<Callers>().waiters.empty());
}

void await_among_threads(std::span<const Pending> requests, Mode mode) {
  constexpr std::uint64_t kTurnsInPoll = 64;  // a thread may spin until this one has its message
  const Waiter me{.requests = requests, .any = mode == Mode::any};
  std::vector<const Waiter*>& waiters = the<Callers>().waiters;
  waiters.push_back(&me);
  for (std::uint64_t turns = 1; !me.satisfied(); ++turns) {
    yield_to_threads();
    if (me.satisfied()) break;
    const auto stuck =
        std::count_if(waiters.begin(), waiters.end(), [&](const Waiter* it) { return it != &me && !it->satisfied(); });
    if (omp_threads->ready() <= stuck) {
      block_for_waiters(Mode::any);
    } else if (turns % kTurnsInPoll == 0) {
      block_for_waiters(Mode::poll_any);
    }
  }
  std::erase(waiters, &me);
  note_resumed();
}

std::int64_t uncharged_work() {
  return self().compute_time && omp_threads != nullptr ? std::max<std::int64_t>(omp_threads->now() - self().now, 0) : 0;
}

// As without compute_time, each hundred readings get more time, so the loop ends soon, and less than 2 % too late.
void hasten_loop_on_clock() {
  constexpr std::int64_t kMostWork = 64;
  constexpr std::int64_t kHonestReadings = 10'000;
  if (omp_threads == nullptr) return;
  const InLibrary inside;
  ClockLoop& loop = the<std::map<std::uint64_t, ClockLoop>>()[running_thread()];
  const std::int64_t now = omp_threads->now();
  if (now - loop.last > kMostWork) loop = {.since = now};
  loop.last = now;
  if (++loop.readings < kHonestReadings || loop.readings % 100 != 0) return;
  not_checked("the time of a loop that does little but read the clock", "it is taken to wait, and skips ahead");
  loop.last += std::min<std::int64_t>((now - loop.since) / 64, 1'000'000);
  omp_threads->waited_until(loop.last);
}

void charge_work() {
  constexpr std::int64_t kLeast = 200;  // less is not worth an exchange, and stays for the next one
  if (const std::int64_t work = uncharged_work(); work >= kLeast && simulated())
    block(frame_of({.verb = Verb::work, .amount = work}));
}

void note_resumed() {
  if (self().compute_time && omp_threads != nullptr) omp_threads->waited_until(self().now);
}

}  // namespace faultline::mpi
