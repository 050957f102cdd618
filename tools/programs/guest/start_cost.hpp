// StartCost: finds out whether most of a program's start goes into a launcher. Real time decides here, but only about a remark.
#pragma once

#include <list>
#include <map>

#include "tools/programs/linux/processes.hpp"

namespace sim::guest {

class StartCost {
 public:
  void note_exec(const kernel::Process& process) { before_exec_[process.id] = cpu_time_of(process.pid); }
  void note_exit(const kernel::Process& process) { of_ended_ += cpu_time_of(process.pid); }

  /// At the first output, of the process `node`. The node is that process since its exec, with all that still run and are not its
  /// ancestors. The rest was spent on starting it.
  bool is_wasteful(const std::list<kernel::Process>& processes, const kernel::Process& node) {
    constexpr std::int64_t kMinWaste = 20 * kMillisecond;
    constexpr std::int64_t kMinFactor = 4;
    std::int64_t own = 0;
    std::int64_t waste = of_ended_;
    long ancestor = node.parent;
    for (auto process = processes.rbegin(); process != processes.rend(); ++process) {  // a child follows its parent
      const bool launches = process->id == ancestor;
      if (launches) ancestor = process->parent;
      if (!process->is_alive()) continue;
      const std::int64_t spent = cpu_time_of(process->pid);
      const std::int64_t before = launches ? spent : before_exec_[process->id];
      waste += before;
      own += spent - before;
    }
    return waste >= kMinWaste && waste >= kMinFactor * own;
  }

 private:
  std::map<long, std::int64_t> before_exec_;  // by process
  std::int64_t of_ended_ = 0;
};

}  // namespace sim::guest
