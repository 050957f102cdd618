// Values that a scenario has only by name: nodes get them, and what nodes write shows the names again.
#pragma once

#include <string>

#include "tools/host/os/program_context.hpp"
#include "tools/programs/servers/config.hpp"

namespace sim::servers {

/// With values in place of its references. The context's secrets have them from then on.
Config with_values(Config config, const ProgramContext& context);
/// Reads them too. It names the variables that have no value, the line that cannot be read, or the setting into which a value does
/// not fit. Empty: there are none.
std::string wrong_values(Config config, const ProgramContext& context);

}  // namespace sim::servers
