// Traps: the crashes and preemptions that wait for a system call of a host (trap.hpp).
//
// For a crash, a place is a call that changes a file, with its path, and the previous such call of its process. The thread stays
// before the call, and the engine takes the host down. For a preemption, a place is any call with the thread's previous two.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tools/programs/linux/call.hpp"
#include "tools/programs/linux/trap.hpp"

namespace sim::kernel {

class Traps {
 public:
  explicit Traps(Kernel& kernel) : kernel_(kernel) {}

  /// All that wait from now on. Those that waited before keep their counts.
  void set(const std::vector<Trap>& traps);
  /// Only the processes of such tasks have places. Probes and `setup` are not under test.
  void expose(long task) { exposed_.insert(task); }
  void forget(const Process& process);
  void forget_processes();

  /// Before a handler has any effect on a file of the disk. It throws Held if a crash falls here.
  void before_change(Call& call, const Fd& file);
  void before_change(Call& call, const std::function<std::string()>& paths);

  /// For a thread that has stopped at a call. It may set Thread::preemption.
  void before_call(Thread& thread);
  /// The thread's preemption begins. Returns how long it lasts.
  std::int64_t begin_preemption(Thread& thread);

  std::function<void(const std::string& place)> on_new_place;
  /// `place` is empty for a preemption.
  std::function<void(std::uint32_t fault, const std::string& where, const std::string& place)> on_strike;

 private:
  struct Armed {
    Trap trap;
    Aim aim;
    bool is_sprung = false;
  };

  std::uint64_t count_places(Trap::Kind kind) const;
  const Trap* spring(Trap::Kind kind, PlaceId place, std::string_view call);

  Kernel& kernel_;
  std::map<std::uint32_t, Armed> armed_;  // by fault
  std::set<long> exposed_;
  std::set<PlaceId> places_of_changes_;
  std::map<long, std::string> last_changes_;         // by process
  std::map<PlaceId, std::int64_t> places_of_calls_;  // with their last visits
};

}  // namespace sim::kernel
