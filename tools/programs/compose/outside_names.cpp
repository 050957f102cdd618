#include "tools/programs/compose/outside_names.hpp"

#include <fmt/format.h>

#include "tools/programs/servers/server.hpp"

namespace sim::servers::compose {

std::string OutsideName::advice() const {
  return fmt::format(R"({0} is outside of the project, so {1} could not look it up.
That may be why it fails. To mock it, add a service that has this name:

  services:
    mock:
      image: nginx  # or whatever answers as the real one does
      networks:
        default:
          aliases: [{0}]

)",
                     name, system);
}

std::vector<OutsideName> outside_names_in(const World& world) {
  std::vector<OutsideName> names;
  for (const auto& system : world.directory().systems) {
    for (const NodeId node : world.directory().members(system.name)) {
      const auto* server = world.node_as<Server>(node);
      if (server == nullptr) continue;
      for (std::string& name : server->outside_names()) names.push_back({.name = std::move(name), .system = system.name});
    }
  }
  return names;
}

}  // namespace sim::servers::compose
