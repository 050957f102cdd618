// Interrupt: Ctrl-C ends long work early, with the results so far. A second one ends the program at once.
#pragma once

#include <csignal>

namespace sim::cli {

/// While this object exists, the first SIGINT or SIGTERM only sets requested() to true. This also works if the program was
/// started with the signal ignored, as a script does with `&`. Only one object may exist at a time.
class Interrupt {
 public:
  Interrupt();
  ~Interrupt();
  Interrupt(const Interrupt&) = delete;
  Interrupt& operator=(const Interrupt&) = delete;

  /// Any thread may call it.
  static bool requested();

 private:
  struct sigaction before_int_ {};
  struct sigaction before_term_ {};
};

}  // namespace sim::cli
