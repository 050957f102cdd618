// PidNamespace: gives each life of a container its own process ids, so that its main process is process 1.
//
// This process stays in the namespace above. /proc is the container's, and has no entry for it. It keeps its own as its working
// folder, under that mount, where no program can reach it.
#pragma once

#include <sys/types.h>

#include "tools/programs/ptrace/fd.hpp"

namespace sim::kernel {

class PidNamespace {
 public:
  PidNamespace();

  /// The next child is process 1 of a new namespace, and must mount /proc. No process of the last one may be left.
  void renew();

 private:
  Fd own_;
  dev_t own_proc_ = 0;
};

/// While it exists, /proc is that of this process, as libraries expect.
class OwnProc {
 public:
  OwnProc();
  OwnProc(const OwnProc&) = delete;
  OwnProc& operator=(const OwnProc&) = delete;
  ~OwnProc();

 private:
  bool is_mounted_ = false;
};

}  // namespace sim::kernel
