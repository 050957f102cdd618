// Outcome: how an operation of a client ended. Clients report it, and the judges of histories read it.
#pragma once

#include <cstdint>

#include "sim/core/standard.hpp"

namespace sim::check {

/// The end of an operation, as far as its client knows.
enum class Outcome : std::uint8_t {
  ok,    ///< it took effect, and `output` is its result
  fail,  ///< it did not take effect, and never will
  info,  ///< unknown, or still open at the end: it may take effect at any time after its invocation, or never
};

}  // namespace sim::check
