// Remark: what a node says about the worth of its run. The run's report has each once, and a sweep has those of all its seeds.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

#include "sim/core/describe.hpp"

namespace sim::verdicts {

/// For Ctx::tell.
struct Remark {
  enum class Kind : std::uint8_t {
    not_simulated,   ///< the node's programs have done this: "write through mmap"
    uncontrolled,    ///< a program has done this outside of the seed's control
    real_time,       ///< a program runs in real time, so the seed repeats nothing
    missing_trap,    ///< programs were assumed not to do this, because their machine cannot trap it
    tracer_refused,  ///< this machine has not let the node start: "cannot be traced: ..."
    not_installed,   ///< a part of Faultline that the node needs is missing
    diverged,        ///< a program has made another step after the same inputs
  };
  Kind kind{};
  std::string node{};  ///< empty: the text has its own subject
  std::string text{};
  friend auto operator<=>(const Remark&, const Remark&) = default;
  SIM_DESCRIBE(Remark, kind, node, text)
};

}  // namespace sim::verdicts
