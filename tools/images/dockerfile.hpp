// Dockerfile: the images that a build needs. `docker build` cannot be told not to pull them, so its store is asked first.
#pragma once

#include <set>
#include <string>

#include "tools/images/engine.hpp"

namespace sim::images {

struct BuildInputs {
  std::set<std::string> images{};           ///< of FROM, COPY --from and RUN --mount, in the stages that the target depends on
  std::set<std::string> remote_contexts{};  ///< the names of those that these stages use
  std::string frontend{};                   ///< of `# syntax`, which only Docker obeys
};

/// Throws if it cannot tell. Other mistakes are left to the engine.
BuildInputs inputs_of(const std::string& dockerfile, const Build& build);

}  // namespace sim::images
