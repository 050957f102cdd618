// StepReply: a machine's answer to a StepRequest.
#pragma once

#include "tools/programs/guest/guest.hpp"

namespace sim::guest {

struct StepReply {
  Step step{};
  std::vector<std::int64_t> log_times{};  ///< by the steady clock, for each line of the step's log
  bool is_partial = false;                ///< it has only a piece of a long log. An empty frame asks for the next reply
  SIM_DESCRIBE(StepReply, step, log_times, is_partial)
};

/// What precedes a line in a saved log: "12.000345 ".
inline std::string log_stamp(std::int64_t nanoseconds) {
  const std::int64_t microseconds = nanoseconds / 1000;
  return std::to_string(microseconds / 1'000'000) + "." + std::to_string(1'000'000 + microseconds % 1'000'000).substr(1) + " ";
}

}  // namespace sim::guest
