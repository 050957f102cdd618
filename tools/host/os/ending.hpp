// Ending: ends the program if it cannot continue, because of too little memory, Ctrl-C or a signal. It prints the reason, and
// deletes incomplete files.
#pragma once

#include <cstdint>

namespace sim::cli {

/// Exit code for too little memory. As for any exceeded budget, the question is undecided.
inline constexpr int kOutOfMemory = 3;

/// Call it once, before anything else. From then on, too little memory ends the program with a message and kOutOfMemory. If a
/// signal ends the program, incomplete files are deleted first. Crashes are reported as crash.hpp says.
void prepare_ending();

/// The file of that name is deleted if the program ends before forget_unfinished(). The text must stay at its address until then.
void remember_unfinished(const char* path);
void forget_unfinished(const char* path);

/// From now on, a signal that asks the program to end is first offered to `take`, inside of the signal handler. If that returns
/// true, the program goes on until end_now(). As with Interrupt, SIGINT counts even if the program was started with it ignored.
void offer_ending_to(bool (*take)(int signal));
/// Deletes incomplete files, and ends the program by that signal.
void end_now(int signal);
/// The same with an exit code. No destructor runs, so a signal handler may call it.
[[noreturn]] void exit_now(int code);
/// What _exit() does. A call of that within a run counts as a crash of the protocol.
[[noreturn]] void end_process(int code);

/// While it exists, this thread runs that seed. A crash outside of guarded() then names the seed, and ends the program by its
/// signal. There is at most one in each thread.
class RunningSeed {
 public:
  explicit RunningSeed(std::uint64_t seed);
  RunningSeed(const RunningSeed&) = delete;
  RunningSeed& operator=(const RunningSeed&) = delete;
  ~RunningSeed();
};

}  // namespace sim::cli
