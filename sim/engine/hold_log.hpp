// HoldLog: when the network or a disk held something back. Claims about time do not count that against a protocol.
#pragma once

#include <vector>

#include "sim/node/held_back.hpp"

namespace sim {

class HoldLog {
 public:
  /// A message or an fsync that begins now takes longer than kPrompt.
  void add(Time now, Duration takes);
  HeldBack between(Time from, Time until) const;

 private:
  struct Hold {
    Time from{};
    Time until{};
    Duration longest{};
  };
  std::vector<Hold> holds_;  // in order, and none overlaps another
};

}  // namespace sim
