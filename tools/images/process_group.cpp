#include "tools/images/process_group.hpp"

#include <fcntl.h>
#include <sys/wait.h>

#include <array>
#include <chrono>
#include <csignal>
#include <thread>

#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/spawn.hpp"

namespace sim::images {

ProcessGroup::ProcessGroup() {
  // SIGTERM comes first, so that a builder cancels its build and removes its containers.
  constexpr const char* kWatchdog = "trap '' TERM HUP; read -r _; kill -TERM 0; command -p sleep 2; kill -KILL 0";
  std::array<int, 2> ends{};
  checked(::pipe2(ends.data(), O_CLOEXEC), "create", "a pipe");
  const File reading_end(ends[0]);
  lifeline_ = File(ends[1]);
  const cli::Spawned leader = cli::spawn({.arguments = {"/bin/sh", "-c", kWatchdog},
                                          .descriptors = {reading_end.fd(), cli::Spawn::kNull, cli::Spawn::kNull},
                                          .family = cli::Spawn::Family::group});
  if (!leader) fail("cannot start /bin/sh: {}", leader.why());
  leader_ = leader.pid;
}

ProcessGroup::~ProcessGroup() {
  ::kill(leader_, SIGKILL);
  cli::wait_for_end(leader_);
}

bool ProcessGroup::wait_for_success(pid_t member) const {
  bool is_interrupted = false;
  int status = -1;
  while (::waitpid(member, &status, WNOHANG) == 0) {
    if (!is_interrupted && cli::Interrupt::requested()) {
      is_interrupted = true;
      ::kill(-leader_, SIGTERM);
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  return status == 0;
}

}  // namespace sim::images
