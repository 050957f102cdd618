// What a run without faults shows about the services of a project.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/core/time.hpp"
#include "tools/programs/servers/conversations.hpp"

namespace sim::servers::compose {

/// Of one service. The strings are systems.
struct Habits {
  bool may_finish = true;             ///< false: it has run on for the whole time
  bool ignores_ports = false;         ///< its own processes listen on none that the file gives it
  bool is_served = false;             ///< a request to it has an answer, if only from a sidecar
  bool reports_setup = false;         ///< by an SDK of Antithesis
  std::vector<Partner> partners{};    ///< with which it talks regularly, without being asked
  std::set<std::string> contacted{};  ///< at any time
  std::set<Topic> connected{};        ///< at the end
  std::set<std::string> reached{};    ///< while it served a request
};

struct Observed {
  Duration start{};                        ///< until all services were ready
  std::set<std::string> listening{};       ///< containers. EXPOSE does not tell: a worker may run in a server's image
  std::set<std::string> finished{};        ///< jobs, also if nobody waits for them
  std::map<std::string, Habits> habits{};  ///< by service. Empty: there was no survey
};

}  // namespace sim::servers::compose
