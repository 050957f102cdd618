// DeferredSignal: a signal that asks the program to end waits until the results so far are written.
#pragma once

#include <array>
#include <csignal>
#include <string>

namespace sim::cli {

/// While it exists, SIGINT, SIGTERM, SIGHUP and SIGXCPU are only noted. The program still ends at once if such a signal comes
/// again a second later, or if nobody calls acknowledge() within ten seconds, as when a handler never returns.
/// Only one may exist at a time.
class DeferredSignal {
 public:
  DeferredSignal();
  /// Ends the program by the signal, if one has come.
  ~DeferredSignal();
  DeferredSignal(const DeferredSignal&) = delete;
  DeferredSignal& operator=(const DeferredSignal&) = delete;

  static bool has_come();
  /// The work has stopped for it. Returns its name, such as "SIGTERM".
  static std::string acknowledge();

 private:
  std::array<struct sigaction, 4> before_{};
};

}  // namespace sim::cli
