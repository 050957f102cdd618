// Faults in words, for reports.
#pragma once

#include <string>

#include "sim/engine/fault_book.hpp"
#include "sim/engine/stage.hpp"

namespace sim {

/// What a fault did in its event. Empty if it had no effect.
std::string fault_text(const InjectedFault& planned, const Directory& directory, const Step& step);

/// FaultRecord::action of a fault that has begun.
std::string fault_action(const InjectedFault& planned);

/// FaultRecord::missed of a fault that has begun.
bool fault_missed(const InjectedFault& planned);

}  // namespace sim
