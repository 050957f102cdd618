// Supervisor: the host's frame around all work of a run that calls a protocol's code. That code may throw or crash, and only the
// host can catch and report it: the engine has no exceptions, no signals and no global state.
#pragma once

#include <cstdint>

#include "sim/core/standard.hpp"

namespace sim {

class Run;

/// Any thread may call it.
class Supervisor {
 public:
  enum class Task : std::uint8_t {
    setup,   ///< nodes and claims are constructed
    event,   ///< a handler runs, and then claims and measures
    report,  ///< histories are judged, and measures are taken
  };
  /// A reference to a function object. Every event has one, so it is cheaper than a std::function.
  struct Work {
    void (*call)(void* data);
    void* data;
    void operator()() const { call(data); }
  };

  virtual ~Supervisor() = default;
  /// Calls `work` once.
  virtual void supervise(const Run& run, Task task, Work work) const = 0;
};

/// Calls `work` within the supervisor's frame, if there is a supervisor.
template <class F>
void supervised(const Supervisor* supervisor, const Run& run, Supervisor::Task task, F work) {
  if (supervisor == nullptr) return work();
  supervisor->supervise(run, task, {[](void* data) { (*static_cast<F*>(data))(); }, &work});
}

}  // namespace sim
