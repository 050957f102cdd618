// A simulating thread and its rank never run at the same time, so they share one core. On two, each blocking call would wake
// another core twice, and move its messages between the caches.
#pragma once

#include <sched.h>
#include <sys/types.h>

namespace protocols::mpi {

/// The thread is bound only while the rank runs. So the kernel can still move it to an idle core, where its ranks follow, and the
/// threads and processes that it starts get all its cores.
class SharedCore {
 public:
  /// It takes its cores from the calling thread.
  explicit SharedCore(pid_t rank);

  /// Around an exchange.
  void enter();
  void leave() const;
  /// The rank computes for long, so it may use any core until the next enter().
  void release_rank();

 private:
  static constexpr int kAnyCore = -1;

  pid_t rank_;
  cpu_set_t allowed_{};
  bool has_choice_ = false;
  int core_ = kAnyCore;  // of the rank
};

}  // namespace protocols::mpi
