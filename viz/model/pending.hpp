// Pending: what a user can act on directly after an event: the processes, their timers, and the messages in flight.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"

namespace viz {

/// A timer that is set, or a message in flight.
struct PendingEvent {
  sim::Time due{};
  std::uint32_t node = 0;
  std::uint32_t from = 0;    ///< of a timer: `node`
  std::uint32_t number = 0;  ///< of a message: its index among those of its sender
  std::string type{};
  std::string fields{};    ///< as JSON
  std::uint32_t skip = 0;  ///< how many others come first for a fault that names the same nodes and type
};

struct PendingProcess {
  std::uint32_t node = 0;
  bool up = true;
};

struct Pending {
  std::vector<PendingProcess> processes;  ///< without clients
  std::vector<PendingEvent> timers;       ///< the next one first
  std::vector<PendingEvent> messages;     ///< the same
  bool links_disturbed = false;           ///< `heal` would end a fault
};

Pending pending_of(const sim::Run& run);

}  // namespace viz
