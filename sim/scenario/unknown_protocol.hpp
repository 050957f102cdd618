// The message for a name that is no protocol's.
#pragma once

#include <string>

#include "sim/scenario/registry.hpp"

namespace sim {

/// It offers the protocols whose family or summary has that word, such as "circuit-breaker", or else the nearest names.
std::string unknown_protocol_text(const std::string& name, const Registry& registry);

}  // namespace sim
