// Terminal: that of a container with `tty`. It really is pipes, since the kernel serves a pseudo-terminal in real time.
#pragma once

#include <optional>
#include <set>

#include "tools/programs/linux/call.hpp"

namespace sim::kernel {

class Terminal {
 public:
  /// These pipes are the terminal from now on.
  void attach(std::set<FileId> pipes);
  bool is_one_of_its(FileId file) const { return pipes_.contains(file); }
  /// Nothing: the request is not one for terminals.
  std::optional<Outcome> control(Call& call, unsigned request, std::uint64_t argument);
  static void disguise(struct stat& status);

 private:
  std::set<FileId> pipes_;
  std::optional<pid_t> foreground_;  // a process group
};

}  // namespace sim::kernel
