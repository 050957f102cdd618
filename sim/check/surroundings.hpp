// Surroundings: the systems of a scenario, as the settings of one of them can refer to them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/check/system_info.hpp"

namespace sim::check {

struct Neighbour {
  std::string name;
  std::string protocol;
  /// Its settings at the start, then those after each upgrade and with each choice of a swarm. A name is wrong only if none has it.
  std::vector<Value> configs;
  std::vector<std::string> nodes;  ///< their names
  std::vector<std::string> zones;  ///< those that have one of its nodes
  bool complete = true;            ///< false: it may get other nodes, which only the run can tell

  /// Its settings as a C, in the order of `configs`.
  template <Described C>
  std::vector<C> settings() const {
    std::vector<C> out(configs.size());
    for (std::size_t i = 0; i < configs.size(); ++i) {
      if (!configs[i].is_nil()) read_config(out[i], configs[i], "");  // the loader has reported their mistakes
    }
    return out;
  }
};

struct Surroundings {
  std::vector<Neighbour> systems;
  std::size_t own = 0;  ///< the place of the system whose settings are checked

  const Neighbour& self() const { return systems[own]; }
  /// nullptr if there is none of that name.
  const Neighbour* find(std::string_view name) const {
    for (const Neighbour& system : systems) {
      if (system.name == name) return &system;
    }
    return nullptr;
  }
};

}  // namespace sim::check
