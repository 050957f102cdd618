// Exit: how a command ends.
#pragma once

namespace sim::cli {

/// Exit codes of every command.
enum class Exit : int {
  ok = 0,                ///< every claim holds
  violated = 1,          ///< a claim is violated, a history is invalid
  usage = 2,             ///< bad input or usage
  undecided = 3,         ///< a budget ran out
  nondeterministic = 4,  ///< the same seed gave two different runs
  crashed = 5,           ///< a protocol's code threw an exception, failed an assert or crashed
};

}  // namespace sim::cli
