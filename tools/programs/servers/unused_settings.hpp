// Settings that have no effect on a server. They are listed as not checked and not refused, since a scenario may share its settings
// between systems, or upgrade them.
#pragma once

#include "tools/programs/servers/config.hpp"

namespace sim::servers {

/// Predicates about a node with the settings `own`. Those of its system differ from them after an upgrade.
std::vector<std::string> unused_settings(const Config& own, const Config& of_system);

}  // namespace sim::servers
