// Where the kernel refuses any call of this file, ranks only run slower.
#include "tools/parallel/mpi/shared_core.hpp"

#include <cassert>
#include <cstddef>

namespace protocols::mpi {

SharedCore::SharedCore(pid_t rank) : rank_(rank) {
  assert(rank > 0);
  has_choice_ = sched_getaffinity(0, sizeof allowed_, &allowed_) == 0 && CPU_COUNT(&allowed_) > 1;
}

void SharedCore::enter() {
  if (!has_choice_) return;
  const int core = sched_getcpu();
  if (core < 0) return;
  cpu_set_t one{};
  CPU_SET(static_cast<std::size_t>(core), &one);
  sched_setaffinity(0, sizeof one, &one);
  if (core == core_) return;
  sched_setaffinity(rank_, sizeof one, &one);
  core_ = core;
}

void SharedCore::leave() const {
  if (has_choice_) sched_setaffinity(0, sizeof allowed_, &allowed_);
}

void SharedCore::release_rank() {
  if (core_ == kAnyCore) return;
  sched_setaffinity(rank_, sizeof allowed_, &allowed_);
  core_ = kAnyCore;
}

}  // namespace protocols::mpi
