// The faults of the round: what an operator or a network does to one whole service.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"
#include "tools/programs/compose/live_run.hpp"

namespace sim::servers::compose {

enum class Mishap : std::uint8_t { kill, stop, pause, cut_off, move };
SIM_DESCRIBE_ENUM(Mishap, kill, stop, pause, cut_off, move)

struct PlainFault {
  Mishap mishap{};
  const PlannedService* service = nullptr;
  std::vector<std::string> side{};    ///< the systems that share its network, with its own
  std::vector<std::string> others{};  ///< and all others
  Time at{};                          ///< these two are set when it has happened
  Duration lasts{};

  /// "cut off db".
  std::string text() const;
  /// An entry of a scenario's "faults".
  Value entry() const;
};

/// Those that can happen, first for the services that most others talk to.
std::vector<PlainFault> plain_faults(const Plan& plan);

/// One of them in a live run.
class Injection {
 public:
  /// It begins now.
  Injection(PlainFault& fault, LiveRun& live);
  /// Call it after each tick. It ends the fault when its time is over.
  void go_on();
  bool is_over() const { return is_over_; }

 private:
  PlainFault* fault_;
  LiveRun* live_;
  std::uint32_t number_ = 0;
  std::optional<Time> end_;  // of a stop: not known before its containers have ended
  bool is_over_ = false;
};

}  // namespace sim::servers::compose
