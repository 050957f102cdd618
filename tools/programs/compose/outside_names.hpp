// Names outside of the project. No node can look them up, so a failure after such a lookup may not happen under Compose.
#pragma once

#include <string>
#include <vector>

#include "sim/engine/world.hpp"

namespace sim::servers::compose {

struct OutsideName {
  std::string name{};
  std::string system{};  ///< that has looked it up

  std::string predicate() const { return "it is outside of the project, so " + system + " could not look it up"; }
  /// A paragraph that begins with the name, and shows a mock.
  std::string advice() const;
};

std::vector<OutsideName> outside_names_in(const World& world);

}  // namespace sim::servers::compose
