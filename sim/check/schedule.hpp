// Schedule: the times of a scenario, for clients that end with final reads in its quiet time.
#pragma once

#include "sim/core/describe.hpp"

namespace sim::check {

/// The clients of a protocol that runs programs get it before they start, as they would get a timer. It is no event, and its
/// handler may only change the client's fields.
struct Schedule {
  Time quiet{};  ///< when faults stop
  Time end{};
  SIM_DESCRIBE(Schedule, quiet, end)
};

}  // namespace sim::check
