#include "tools/host/os/ending.hpp"

#include <pthread.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <charconv>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <new>
#include <optional>
#include <stdexcept>
#include <string_view>

#include "tools/host/os/crash.hpp"

namespace sim::cli {

namespace {

#if defined(__has_feature)
constexpr bool kSanitized = __has_feature(address_sanitizer) || __has_feature(thread_sanitizer);
#elif defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool kSanitized = true;
#else
constexpr bool kSanitized = false;
#endif

// Signal handlers read this, so it is an array of fixed size without a lock. No command writes more files at once.
std::array<std::atomic<const char*>, 8> g_unfinished{};
static_assert(std::atomic<const char*>::is_always_lock_free, "a signal handler may only touch such");

std::atomic<bool (*)(int)> g_takes_ending{nullptr};

thread_local std::optional<std::uint64_t> t_seed;  // see RunningSeed

void remove_unfinished() {
  for (auto& slot : g_unfinished) {
    if (const char* path = slot.exchange(nullptr); path != nullptr) unlink(path);
  }
}

/// The files and the seed are the parent's, however a child of fork() ends.
void disown_in_child() {
  for (auto& slot : g_unfinished) slot.store(nullptr);
  t_seed.reset();
}

void end_by(int signal) {
  const auto take = g_takes_ending.load();
  if (take == nullptr || !take(signal)) end_now(signal);
}

/// Prints the text. It allocates no memory, so a signal handler may call it.
void say(std::string_view text) { static_cast<void>(write(STDERR_FILENO, text.data(), text.size()) < 0); }

/// The thread that crashed handles the signal.
void crash_by(int signal, siginfo_t* details, void* /*context*/) {
  report_signal(*details);
  if (t_seed) {
    std::array<char, 20> digits{};
    const char* end = std::to_chars(digits.begin(), digits.end(), *t_seed).ptr;
    const std::string_view seed(digits.data(), static_cast<std::size_t>(end - digits.data()));
    say("simulate: the program crashed in seed ");
    say(seed);
    say(". To repeat it alone, use `simulate run` with --seed ");
    say(seed);
    say("\n");
  }
  end_now(signal);
}

[[noreturn]] void out_of_memory() {
  constexpr std::string_view words =
      "simulate: there is too little memory for this. A smaller scenario or history needs less, and so do fewer --jobs\n";
  report_lack_of_memory(words);
  say(words);
  exit_now(kOutOfMemory);
}

/// Our libraries throw no exceptions of their own. But a container throws if it is asked for too much memory.
[[noreturn]] void on_terminate() {
  try {
    if (const std::exception_ptr problem = std::current_exception()) std::rethrow_exception(problem);
  } catch (const std::bad_alloc&) {
    out_of_memory();
  } catch (const std::length_error&) {
    out_of_memory();
  } catch (...) {
  }
  report_termination();
  std::abort();
}

/// Linux grants more memory than there is, and later kills a process that uses it. With a limit, this program gets an error in
/// time.
void limit_memory() {
  if (kSanitized) return;  // a sanitizer reserves terabytes that it never uses
  const long pages = sysconf(_SC_PHYS_PAGES);
  const long page = sysconf(_SC_PAGESIZE);
  struct rlimit limit {};
  if (pages <= 0 || page <= 0 || getrlimit(RLIMIT_DATA, &limit) != 0) return;
  const rlim_t all = static_cast<rlim_t>(pages) * static_cast<rlim_t>(page);
  if (limit.rlim_cur != RLIM_INFINITY && limit.rlim_cur <= all) return;
  limit.rlim_cur = all;
  setrlimit(RLIMIT_DATA, &limit);
}

}  // namespace

void prepare_ending() {
  std::set_new_handler(out_of_memory);
  std::set_terminate(on_terminate);
  limit_memory();
  std::atexit(remove_unfinished);
  pthread_atfork(nullptr, nullptr, disown_in_child);
  std::signal(SIGCHLD, SIG_DFL);            // if the caller has it ignored, the kernel would keep no child's exit status
  std::signal(SIGXFSZ, SIG_IGN);            // a file that grows too large then gives a write error, which is reported
  const auto is_default = [](int signal) {  // if nohup has set SIGHUP to be ignored, it stays ignored
    struct sigaction before {};
    sigaction(signal, nullptr, &before);
    return before.sa_handler == SIG_DFL;
  };
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE, SIGXCPU}) {
    if (is_default(signal)) std::signal(signal, end_by);
  }
  struct sigaction crash {};
  crash.sa_sigaction = crash_by;
  crash.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER;  // the stack may be full, and a report may crash too
  sigemptyset(&crash.sa_mask);
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP}) {
    if (is_default(signal)) sigaction(signal, &crash, nullptr);
  }
}

void offer_ending_to(bool (*take)(int signal)) {
  g_takes_ending.store(take);
  struct sigaction before {};
  sigaction(SIGINT, nullptr, &before);
  if (before.sa_handler == SIG_IGN) std::signal(SIGINT, end_by);
}

void end_now(int signal) {
  remove_unfinished();
  std::signal(signal, SIG_DFL);
  std::raise(signal);  // so that the parent process sees the signal that ended this one
}

void end_process(int code) {
  while (true) syscall(SYS_exit_group, code);
}

void exit_now(int code) {
  remove_unfinished();
  end_process(code);
}

void remember_unfinished(const char* path) {
  for (auto& slot : g_unfinished) {
    const char* none = nullptr;
    if (slot.compare_exchange_strong(none, path)) return;
  }
}

void forget_unfinished(const char* path) {
  for (auto& slot : g_unfinished) {
    const char* same = path;
    if (slot.compare_exchange_strong(same, nullptr)) return;
  }
}

RunningSeed::RunningSeed(std::uint64_t seed) { t_seed = seed; }
RunningSeed::~RunningSeed() { t_seed.reset(); }

}  // namespace sim::cli
