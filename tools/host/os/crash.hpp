// Crash: an exception, a failed assert or a fatal signal within guarded() is reported, and ends the program with Exit::crashed.
//
// The report is written by the thread that crashed, often in a signal handler, and the heap may be broken. So its first lines
// need no memory and no lock. The rest may use both: a second crash, or ten seconds without progress, only cuts the report short.
#pragma once

#include <csignal>
#include <functional>
#include <string>
#include <string_view>

#include "tools/host/os/exit.hpp"

namespace sim::cli {

struct Crash {
  std::string_view text;       ///< "uncaught exception std::out_of_range: ..."
  bool out_of_memory = false;  ///< then the exit code is kOutOfMemory, and the report should ask for no more of it
};

/// Knows what the guarded code works on.
class CrashSite {
 public:
  /// Prints the rest of the report. The crash's text is on stderr already.
  virtual void report(const Crash& crash) const = 0;

 protected:
  CrashSite() = default;
  CrashSite(const CrashSite&) = default;
  CrashSite& operator=(const CrashSite&) = default;
  ~CrashSite() = default;
};

namespace detail {
struct GuardedThread {
  const CrashSite* site = nullptr;
  bool prepared = false;
};
// Every event of a run uses it. With this model, that needs no call.
[[gnu::tls_model("initial-exec")]] extern thread_local constinit GuardedThread t_guarded;
void prepare_thread();
[[noreturn]] void end_by_exception();
}  // namespace detail

/// Calls `work`. If it crashes, the innermost site reports. Signals count only after prepare_ending().
template <class Work>
void guarded(const CrashSite& site, const Work& work) {
  if (!detail::t_guarded.prepared) [[unlikely]]
    detail::prepare_thread();
  const CrashSite* outer = detail::t_guarded.site;
  detail::t_guarded.site = &site;
  try {
    work();
  } catch (...) {
    detail::end_by_exception();
  }
  detail::t_guarded.site = outer;
}

/// Prints a line of a report: "LABEL      TEXT". Control characters are escaped. It allocates no memory.
void say_of_crash(std::string_view label, std::string_view text);

/// For CrashSite::report(): calls `work` in a new thread. If that crashes within guarded(), its site reports the first crash.
void repeat_crash(const std::function<void()>& work);

/// While it exists, a crash of this thread is reported only when `due` returns true, or after half a minute. Until then, another
/// thread may report a crash of its own instead. `due` is called in a signal handler.
class CrashOrder {
 public:
  explicit CrashOrder(std::function<bool()> due);
  CrashOrder(const CrashOrder&) = delete;
  CrashOrder& operator=(const CrashOrder&) = delete;
  ~CrashOrder();

 private:
  std::function<bool()> due_;
};

/// Returns the exit code that `command` returns. A command succeeds only in that way: exit(0), pthread_exit() and their like end
/// the process with Exit::crashed, also outside of guarded(). Other codes pass, since nobody takes them for success.
int run_to_its_end(const std::function<int()>& command);
/// For a program that ends with the code of a failed command: the same holds from now on, and so for its static destructors.
void forbid_success();

/// For optional work after a command has its result. While it exists, a crash of any thread, also outside of guarded(), ends the
/// program with this text on stdout and this exit code. The text is ready beforehand, since a crash may break the heap.
class FallbackReport {
 public:
  FallbackReport(std::string text, Exit exit);
  FallbackReport(const FallbackReport&) = delete;
  FallbackReport& operator=(const FallbackReport&) = delete;
  ~FallbackReport();

  /// A signal handler may call it.
  [[noreturn]] void print_and_exit() const;

 private:
  std::string text_;
  Exit exit_;
};

// For the handlers of ending.cpp. These return if the thread is not within guarded(), and there is no FallbackReport.
void report_signal(const siginfo_t& signal);
void report_lack_of_memory(std::string_view text);
/// Prints the text of the current exception, if there is one, also if it returns.
void report_termination();

}  // namespace sim::cli
