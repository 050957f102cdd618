// Console: stdin, stdout and stderr of a program that speaks in lines. What it writes never reaches the pipes: the handler of write
// takes it, so that it has its virtual time and never has to wait.
#pragma once

#include <functional>

#include "tools/programs/linux/lines.hpp"
#include "tools/programs/linux/processes.hpp"

namespace sim::kernel {

struct Console {
  struct Output {
    Pipe pipe{};
    guest::Lines splitter{};
    std::vector<std::string> lines{};  ///< complete ones, until the guest takes them
  };

  guest::Input input;
  Output out;
  Output err;
  bool is_input_empty = true;       ///< known without asking the kernel
  std::uint64_t lines_written = 0;  ///< since the scheduler's budget was renewed
  bool has_answered = false;        ///< it has written to stdout
  std::function<void(const Process&)> on_first_answer;
};

}  // namespace sim::kernel
