// OneCore: keeps the tracing thread and its guests on one core, in one mode of the processor.
//
// Tracer and guest never run at the same time. On two cores, each stop would wake a sleeping core, and move the caches.
#pragma once

#include <sys/types.h>

#include <memory>

namespace sim::guest {

/// A guest has one. The thread that made it stays bound to a core until its last one has ended.
class OneCore {
 public:
  OneCore();
  OneCore(const OneCore&) = delete;
  OneCore& operator=(const OneCore&) = delete;
  ~OneCore();

  /// Around a step. Between the two, this thread may not execute cpuid, like the guest: or each switch between them would write a
  /// register of the processor, which is slow in a virtual machine.
  void enter();
  void leave();
  template <class Work>
  void with_cpuid(const Work& work) {
    allow_cpuid(true);
    work();
    allow_cpuid(!entered_);
  }
  /// For a guest whose tracer is another process: the core of this thread before a step, which that tracer then follows. -1: any.
  int settle();
  void follow(int core);
  /// Moves a thread of the guest to the tracer's core. `core` is the one that it has.
  void bind(pid_t thread, int& core) const;

 private:
  struct Seat;
  static void allow_cpuid(bool allowed);

  std::shared_ptr<Seat> seat_;
  bool entered_ = false;
};

}  // namespace sim::guest
