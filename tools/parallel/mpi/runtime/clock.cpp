// Virtual time, also for the C library's clocks and pauses: `srand(time(NULL))` must not make two runs differ.
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <ctime>

#include "tools/parallel/mpi/runtime/requests.hpp"
#include "tools/parallel/mpi/runtime/threads.hpp"

using namespace faultline::mpi;

extern "C" [[gnu::weak]] void __asan_init();

namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::int64_t kEpoch = 1'700'000'000;  // the date of every run
constexpr std::int64_t kLongest = 100'000'000 * kSecond;

bool clock_may_wait = true;

void let_pass(Verb verb, std::int64_t ns, const Here& here) {
  const InLibrary inside;
  charge_work();
  if (verb == Verb::sleep && others_can_run()) {
    // The threads of a rank pause side by side.
    const auto alarm = std::make_shared<Request>();
    alarm->frame = {{.verb = Verb::alarm, .site = here.site, .amount = std::min(ns, kLongest)}, here.function};
    return await_among_threads(std::array{start(alarm)}, Mode::all);
  }
  self().may_have_stored = true;
  block({{.verb = verb, .site = here.site, .amount = std::min(ns, kLongest)}, here.function});
}

int pause_for(const timespec* time, timespec* rest, const Here& here) {
  if (!simulated()) return static_cast<int>(syscall(SYS_nanosleep, time, rest));
  if (time->tv_sec < 0 || time->tv_nsec < 0 || time->tv_nsec >= kSecond) return errno = EINVAL, -1;
  let_pass(Verb::sleep, std::min<std::int64_t>(time->tv_sec, kLongest / kSecond) * kSecond + time->tv_nsec, here);
  return 0;
}

timespec time_by(clockid_t clock) {
  timespec out{};
  if (!is_rank()) return syscall(SYS_clock_gettime, clock, &out), out;
  const std::int64_t ns = read_clock();
  const bool date = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  return {.tv_sec = ns / kSecond + (date ? kEpoch : 0), .tv_nsec = ns % kSecond};
}

}  // namespace

// A loop on the clock is work. It gets more time with each hundred readings, so it ends soon, and less than 2 % too late.
std::int64_t faultline::mpi::read_clock() {
  static std::int64_t counted = 0;
  static std::int64_t readings = 0;
  static std::int64_t since = 0;
  static std::int64_t last = 0;
  Rank& me = self();
  if (!simulated()) {
    // A thread of the C library cannot wait for the node, but its loop on the clock must end too.
    static std::atomic<std::int64_t> elsewhere = 0;
    return me.now + (elsewhere += 100);
  }
  if (me.counted_clock) return ++counted * 1'000'000;
  if (me.compute_time) {
    hasten_loop_on_clock();
    // A slow host stretches the work, which only the node knows.
    if (uncharged_work() > 1'000'000) let_pass(Verb::work, 0, {"a reading of the clock"});
    return me.now + uncharged_work();
  }
  if (me.now != last) {
    readings = 0;
    since = me.now;
  }
  if (clock_may_wait && ++readings % 100 == 0)
    let_pass(Verb::work, std::clamp<std::int64_t>((me.now - since) / 64, 100, 1'000'000), {"a reading of the clock"});
  return last = me.now;
}

extern "C" {

double MPI_Wtime() {
  const timespec now = time_by(CLOCK_MONOTONIC);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

double MPI_Wtick() { return 1e-9; }

int MPIX_Work(double seconds) {
  return run(HERE, [&] {
    if (!(seconds >= 0 && seconds <= 1e8)) throw Mistake{MPI_ERR_ARG, "with a time that is negative or longer than three years"};
    let_pass(Verb::work, static_cast<std::int64_t>(seconds * 1e9 + 0.5), self().here);
  });
}

int clock_gettime(clockid_t clock, timespec* to) noexcept {
  if (!is_rank()) return static_cast<int>(syscall(SYS_clock_gettime, clock, to));
  if (!simulated()) return *to = time_by(clock), 0;
  // AddressSanitizer reads the clock while it holds its allocator's lock, and waiting for the node needs memory.
  const bool before = std::exchange(clock_may_wait, __asan_init == nullptr);
  *to = time_by(clock);
  clock_may_wait = before;
  return 0;
}

// Its declaration has another second parameter before glibc 2.31.
int simulated_gettimeofday(timeval* to, void*) noexcept __asm__("gettimeofday");
int simulated_gettimeofday(timeval* to, void*) noexcept {
  const timespec now = time_by(CLOCK_REALTIME);
  *to = {.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
  return 0;
}

// Programs seed their random numbers with it. So it is no counted reading, whose number would depend on the earlier ones.
time_t time(time_t* to) noexcept {
  const bool counted = std::exchange(self().counted_clock, false);
  const time_t now = time_by(CLOCK_REALTIME).tv_sec;
  self().counted_clock = counted;
  if (to != nullptr) *to = now;
  return now;
}

clock_t clock() noexcept {
  const timespec now = time_by(CLOCK_PROCESS_CPUTIME_ID);
  return now.tv_sec * CLOCKS_PER_SEC + now.tv_nsec / (kSecond / CLOCKS_PER_SEC);
}

int nanosleep(const timespec* time, timespec* rest) { return pause_for(time, rest, HERE); }

int usleep(useconds_t microseconds) {
  const timespec time{.tv_sec = microseconds / 1'000'000, .tv_nsec = microseconds % 1'000'000 * 1000L};
  return pause_for(&time, nullptr, HERE);
}

unsigned sleep(unsigned seconds) {
  timespec time{.tv_sec = seconds, .tv_nsec = 0};
  return pause_for(&time, &time, HERE) == 0 ? 0 : static_cast<unsigned>(time.tv_sec);
}

int gethostname(char* to, std::size_t room) noexcept {
  utsname machine{};
  const std::string name = self().host.empty() && uname(&machine) == 0 ? machine.nodename : self().host;
  if (name.size() >= room) return errno = ENAMETOOLONG, -1;
  std::memcpy(to, name.c_str(), name.size() + 1);
  return 0;
}

}  // extern "C"
