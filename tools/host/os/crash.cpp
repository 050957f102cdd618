#include "tools/host/os/crash.hpp"

#include <cxxabi.h>
#include <dlfcn.h>
#include <fmt/format.h>
#include <pthread.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cassert>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <exception>
#include <string>
#include <thread>
#include <typeinfo>

#include "sim/core/utf8.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

namespace detail {
thread_local constinit GuardedThread t_guarded;
}

namespace {

constexpr unsigned kReportSeconds = 10;

/// The crash that is being reported. Only the first thread that sets it reports.
std::atomic<const Crash*> g_reported{nullptr};
std::atomic<const FallbackReport*> g_fallback{nullptr};
std::atomic<pid_t> g_command_process{0};  // see run_to_its_end()

enum class CrashRole : std::uint8_t { works, reports, repeats };
thread_local CrashRole t_crash_role = CrashRole::works;
thread_local const std::function<bool()>* t_crash_due = nullptr;  // see CrashOrder
thread_local std::uintptr_t t_stack_end = 0;                      // the lowest address of this thread's stack; 0: not known
thread_local pid_t t_process = 0;                                 // a child of fork() has another

/// A handler of a stack overflow needs another stack. The kernel provides its pages only when they are used.
class SignalStack {
 public:
  SignalStack() {
    stack_t stack{};
    if (sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;  // a sanitizer has its own
    memory_ = mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
    if (memory_ == MAP_FAILED) return;  // then only a stack overflow has no report
    stack = {.ss_sp = memory_, .ss_flags = 0, .ss_size = kBytes};
    sigaltstack(&stack, nullptr);
  }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;
  ~SignalStack() {
    const stack_t none{.ss_sp = nullptr, .ss_flags = SS_DISABLE, .ss_size = 0};
    if (memory_ != MAP_FAILED && sigaltstack(&none, nullptr) == 0) munmap(memory_, kBytes);
  }

 private:
  static constexpr std::size_t kBytes = std::size_t{256} << 10U;
  void* memory_ = MAP_FAILED;
};

std::uintptr_t end_of_stack() {
  pthread_attr_t attributes;
  if (pthread_getattr_np(pthread_self(), &attributes) != 0) return 0;
  void* lowest = nullptr;
  std::size_t size = 0;
  const bool known = pthread_attr_getstack(&attributes, &lowest, &size) == 0;
  pthread_attr_destroy(&attributes);
  return known ? reinterpret_cast<std::uintptr_t>(lowest) : 0;
}

/// Formats into a fixed array, and cuts what does not fit.
class FixedText {
 public:
  template <class... Arguments>
  explicit FixedText(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    size_ = fmt::format_to_n(bytes_.data(), bytes_.size(), format, std::forward<Arguments>(arguments)...).size;
  }
  std::string_view view() const { return {bytes_.data(), std::min(size_, bytes_.size())}; }

 private:
  std::array<char, 2000> bytes_{};
  std::size_t size_ = 0;
};

bool is_crash_reported() { return detail::t_guarded.site != nullptr || g_fallback.load() != nullptr; }

void write_fully(int file, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(file, text.data(), text.size());
    if (written < 0 && errno != EINTR) return;  // there is no other place to say it
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
}

void write_to_stderr(std::string_view text) { write_fully(STDERR_FILENO, text); }

[[noreturn]] void end_report() {
  if (const FallbackReport* fallback = g_fallback.load(); fallback != nullptr) fallback->print_and_exit();
  exit_now(g_reported.load()->out_of_memory ? kOutOfMemory : static_cast<int>(Exit::crashed));
}

void wait_until_due() {
  constexpr timespec pause{.tv_sec = 0, .tv_nsec = 10'000'000};
  constexpr int most_pauses = 3000;
  for (int i = 0; i < most_pauses && t_crash_due != nullptr && !(*t_crash_due)(); ++i) nanosleep(&pause, nullptr);
}

/// Only the first thread returns, with the first line of the report written.
void begin_report(const Crash& crash) {
  if (!crash.out_of_memory) wait_until_due();
  const Crash* none = nullptr;
  if (!g_reported.compare_exchange_strong(none, &crash)) {
    while (true) pause();
  }
  std::signal(SIGALRM, [](int) { end_report(); });
  alarm(kReportSeconds);
  if (isatty(STDERR_FILENO) != 0) write_to_stderr("\r\x1b[K");  // the line of a progress bar
  if (crash.out_of_memory) return write_to_stderr(crash.text);
  say_of_crash("crash", crash.text);
}

/// Returns if the thread is not guarded, and in a child of fork(): how that ends is for the code that waits for it to judge.
void report_crash(const Crash& crash) {
  const bool is_child_of_fork = t_process != 0 && t_process != getpid();
  if (is_child_of_fork) return;
  const CrashSite* site = detail::t_guarded.site;
  const CrashRole role = t_crash_role;
  if (role == CrashRole::works && !is_crash_reported()) return;
  if (role == CrashRole::reports) end_report();
  t_crash_role = CrashRole::reports;
  if (role == CrashRole::works) begin_report(crash);
  if (site == nullptr) end_report();
  site->report(*g_reported.load());
  std::fflush(stdout);  // what the protocol has printed
  end_report();
}

[[noreturn]] void abort_with(const Crash& crash) {
  report_crash(crash);
  say_of_crash("crash", crash.text);
  std::abort();
}

FixedText signal_text(const siginfo_t& signal) {
  constexpr std::uintptr_t page = 4096;
  constexpr std::uintptr_t largest_frame = std::uintptr_t{1} << 20U;
  const auto address = reinterpret_cast<std::uintptr_t>(signal.si_addr);
  switch (signal.si_signo) {
    case SIGABRT: return FixedText("abort() was called (SIGABRT)");
    case SIGFPE: return FixedText("division by zero, or another arithmetic error (SIGFPE)");
    case SIGILL: return FixedText("illegal instruction (SIGILL)");
    case SIGTRAP: return FixedText("trap (SIGTRAP)");
    case SIGBUS: return FixedText("bus error (SIGBUS)");
    default: break;
  }
  if (signal.si_code != SEGV_MAPERR && signal.si_code != SEGV_ACCERR) return FixedText("segmentation fault (SIGSEGV)");
  if (address < page) return FixedText("segmentation fault (SIGSEGV): a null pointer was used");
  if (address + largest_frame > t_stack_end && address < t_stack_end + page) return FixedText("stack overflow (SIGSEGV)");
  return FixedText("segmentation fault (SIGSEGV) at address {:#x}", address);
}

/// There must be a current exception.
FixedText exception_text() {
  const std::type_info* type = abi::__cxa_current_exception_type();
  const char* mangled = type == nullptr ? "of another language" : type->name();
  int status = 0;
  const char* demangled = abi::__cxa_demangle(mangled, nullptr, nullptr, &status);  // never freed: the program ends
  const std::string_view name = demangled == nullptr ? mangled : demangled;
  try {
    throw;
  } catch (const std::exception& thrown) {
    return FixedText("uncaught exception {}: {}", name, thrown.what());
  } catch (const std::string& thrown) {
    return FixedText("uncaught exception std::string: {}", thrown);
  } catch (const char* thrown) {
    return FixedText("uncaught exception {}: {}", name, thrown == nullptr ? "" : thrown);
  } catch (int thrown) {
    return FixedText("uncaught exception int: {}", thrown);
  } catch (...) {
    return FixedText("uncaught exception {}", name);
  }
}

/// A protocol that calls exit(0) would look as if every claim held. The host's own code within a run ends the program only with
/// the two codes that pass here, and says why.
void report_exit(int code, void* /*unused*/) {
  const bool may_be_of_host = code == static_cast<int>(Exit::usage) || code == static_cast<int>(Exit::nondeterministic);
  if (may_be_of_host && g_fallback.load() == nullptr) return;
  report_crash({FixedText("exit({}) was called", code).view()});
}

/// For the functions that end a process without the handlers of exit(). They are the right end for a child of fork().
void report_quick_exit(std::string_view function, int code) {
  if (t_process == getpid()) report_crash({FixedText("{}({}) was called", function, code).view()});
}

bool is_early_success(int code) {
  constexpr int kSeenByParent = 0xFF;
  return (code & kSeenByParent) == 0 && g_command_process.load() == getpid();
}

void say_of_early_end(std::string_view text) {
  say_of_crash("crash", text);
  say_of_crash("where", "in no event of a run: look at the code that loads a module or builds a node, and at your own threads");
}

/// Returns the code to exit with, for a call that no site has reported.
int without_early_success(std::string_view function, int code) {
  if (!is_early_success(code)) return code;
  say_of_early_end(FixedText("{}({}) was called", function, code).view());
  return static_cast<int>(Exit::crashed);
}

/// For on_exit(): the C library's own calls of exit(), such as that of err(), do not come through this file's function.
void refuse_early_success(int code, void* /*unused*/) {
  if (!is_early_success(code)) return;
  std::fflush(nullptr);  // as exit() would
  exit_now(without_early_success("exit", code));
}

/// pthread_exit() destroys the objects of its thread as an exception does, but none is then in flight.
class RunningCommand {
 public:
  RunningCommand() { g_command_process = getpid(); }
  RunningCommand(const RunningCommand&) = delete;
  RunningCommand& operator=(const RunningCommand&) = delete;
  ~RunningCommand() {
    const bool thread_ends = !has_returned_ && std::uncaught_exceptions() == 0;
    if (thread_ends && is_early_success(0)) {
      say_of_early_end("the main thread was ended, as by pthread_exit()");
      exit_now(static_cast<int>(Exit::crashed));
    }
    g_command_process = 0;
  }

  void note_return() { has_returned_ = true; }

 private:
  bool has_returned_ = false;
};

/// Calls the C library's function of that name, which this file hides.
[[noreturn]] void exit_by_next(const char* function, int code) {
  const auto next = reinterpret_cast<void (*)(int)>(dlsym(RTLD_NEXT, function));
  if (next != nullptr) next(code);
  end_process(code);
}

/// exit() first destroys the objects of its thread, which do not learn its code. Then it calls each registered function once, the
/// newest first. So each thread that calls it gets one of its own, before any static object is destroyed.
struct ExitWatch {
  ~ExitWatch() {
    if (is_crash_reported()) on_exit(report_exit, nullptr);
  }
};

}  // namespace

void detail::prepare_thread() {
  static thread_local const SignalStack stack;
  static thread_local const ExitWatch watch;
  t_stack_end = end_of_stack();
  t_process = getpid();
  t_guarded.prepared = true;
}

void detail::end_by_exception() { abort_with({exception_text().view()}); }

void say_of_crash(std::string_view label, std::string_view text) {
  std::array<char, 1024> line{};
  char* end = fmt::format_to(line.data(), "{:<11.11}", label);
  while (!text.empty()) {
    const std::string_view before = text;
    const char32_t letter = exports::take_code(text);
    if (letter == U'\n') {
      end = fmt::format_to(end, "\n{:11}", "");
    } else if (letter < 0x20U || (letter >= 0x7FU && letter < 0xA0U)) {
      end = fmt::format_to(end, "\\u{:04x}", static_cast<std::uint32_t>(letter));
    } else {
      end = fmt::format_to(end, "{}", letter == U'\uFFFD' ? "\uFFFD" : before.substr(0, before.size() - text.size()));
    }
    constexpr std::ptrdiff_t longest_letter = 16;
    if (line.data() + line.size() - end > longest_letter) continue;
    write_to_stderr({line.data(), end});
    end = line.data();
  }
  *end++ = '\n';
  write_to_stderr({line.data(), end});
}

void repeat_crash(const std::function<void()>& work) {
  std::thread([&] {
    t_crash_role = CrashRole::repeats;
    work();
  }).join();
}

// The outermost one counts: a run of `mutants` spreads the futures of its failure.
CrashOrder::CrashOrder(std::function<bool()> due) : due_(std::move(due)) {
  if (t_crash_due == nullptr) t_crash_due = &due_;
}

CrashOrder::~CrashOrder() {
  if (t_crash_due == &due_) t_crash_due = nullptr;
}

int run_to_its_end(const std::function<int()>& command) {
  on_exit(refuse_early_success, nullptr);
  RunningCommand running;
  const int code = command();
  running.note_return();
  return code;
}

void forbid_success() { g_command_process = getpid(); }

FallbackReport::FallbackReport(std::string text, Exit exit) : text_(std::move(text)), exit_(exit) {
  assert(g_fallback.load() == nullptr);
  g_fallback = this;
}

FallbackReport::~FallbackReport() { g_fallback = nullptr; }

void FallbackReport::print_and_exit() const {
  alarm(0);  // a slow reader of stdout is no reason to cut this short
  write_fully(STDOUT_FILENO, text_);
  exit_now(static_cast<int>(exit_));
}

void report_signal(const siginfo_t& signal) {
  const bool from_another_process = signal.si_code <= 0 && signal.si_pid != getpid();
  if (!from_another_process) report_crash({signal_text(signal).view()});
}

void report_lack_of_memory(std::string_view text) { report_crash({.text = text, .out_of_memory = true}); }

void report_termination() {
  if (!std::current_exception()) return report_crash({"std::terminate() was called"});
  const FixedText text = exception_text();
  report_crash({text.view()});
  say_of_crash("crash", text.view());
}

}  // namespace sim::cli

// What the C library's `assert` calls. That one prints the text and aborts, so a report could not have it. A program may define its
// own.
extern "C" [[gnu::weak]] void __assert_fail(const char* condition, const char* file, unsigned line, const char* function) noexcept {
  using namespace sim::cli;
  const FixedText text("assertion `{}' failed at {}:{}, in {}", condition, file, line, function == nullptr ? "?" : function);
  abort_with({text.view()});
}

// Since 2.41, glibc's exit() admits only one thread. If that waited in there for its turn to report, it would keep out the thread
// of a lower seed. ExitWatch has the calls that do not come through here, such as that of err().
extern "C" [[gnu::weak]] void exit(int code) noexcept {
  sim::cli::report_exit(code, nullptr);
  sim::cli::exit_by_next("exit", sim::cli::without_early_success("exit", code));
}

extern "C" [[gnu::weak]] void quick_exit(int code) noexcept {
  sim::cli::report_quick_exit("quick_exit", code);
  sim::cli::exit_by_next("quick_exit", sim::cli::without_early_success("quick_exit", code));
}

// A signal handler may call these two, and may not call dlsym().
extern "C" [[gnu::weak]] void _exit(int code) {
  sim::cli::report_quick_exit("_exit", code);
  sim::cli::end_process(sim::cli::without_early_success("_exit", code));
}

extern "C" [[gnu::weak]] void _Exit(int code) noexcept {
  sim::cli::report_quick_exit("_Exit", code);
  sim::cli::end_process(sim::cli::without_early_success("_Exit", code));
}
