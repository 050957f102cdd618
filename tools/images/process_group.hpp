// ProcessGroup: its processes do not outlive this one, even if that is killed.
//
// A builder has children of its own, such as Docker's plug-in or the commands of RUN, which PR_SET_PDEATHSIG would not reach. So a
// shell leads the group and reads a pipe that only this process can write. At the pipe's end, it ends the group.
#pragma once

#include <sys/types.h>

#include "tools/images/stream.hpp"

namespace sim::images {

class ProcessGroup {
 public:
  ProcessGroup();
  ProcessGroup(const ProcessGroup&) = delete;
  ProcessGroup& operator=(const ProcessGroup&) = delete;
  /// It leaves the members alone, since an engine may keep a helper for its next command.
  ~ProcessGroup();

  pid_t id() const { return leader_; }
  /// Whether this member has exited with 0. Ctrl-C, which the terminal does not send to the group, ends it early.
  bool wait_for_success(pid_t member) const;

 private:
  File lifeline_;
  pid_t leader_ = 0;
};

}  // namespace sim::images
