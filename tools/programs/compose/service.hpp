// One service of a compose file, as the settings of the protocol `servers`.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "tools/manifests/compose.hpp"

namespace sim::servers::compose {

struct Service {
  Value config{};
  std::string shown{};                  ///< what runs, for the user
  std::set<std::string> unsimulated{};  ///< its fields
  std::set<std::string> volumes{};      ///< the sources of those that it may write
};

/// `root` is that of the project. `line` takes the place of its image and command. No copy of a folder has the folder `out`, which
/// changes. Mistakes and missing programs are added to the findings of the draft.
Service service_of(const manifests::compose::Draft& draft, const manifests::compose::Field& root,
                   const std::optional<std::string>& line, const std::string& out);

}  // namespace sim::servers::compose
