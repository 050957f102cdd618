// One service of a compose file, as the settings of the protocol `servers`.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "tools/manifests/compose.hpp"
#include "tools/programs/compose/habits.hpp"
#include "tools/programs/compose/image_finder.hpp"
#include "tools/programs/compose/mounts.hpp"
#include "tools/programs/compose/words.hpp"

namespace sim::servers::compose {

struct Service {
  Value config{};
  std::string shown{};                  ///< what runs, for the user
  std::string origin{};                 ///< of its image, or of the program that replaces it
  std::string assumed{};                ///< empty: it runs its own image
  std::set<std::string> unsimulated{};  ///< its fields
  std::set<std::string> gaps{};         ///< further ones, without which it may fail to start
  bool listens = false;                 ///< even if its file names no port
  bool has_healthcheck = false;
  bool inherits_healthcheck = false;  ///< from an image whose command it replaces, as a job in the image of a server
  Duration start_period{};
  bool must_run_on = false;  ///< as in PlannedService
};

struct ServiceInput {
  const manifests::compose::Draft& draft;
  const FoundImage& found;
  const MountTable& table;
  const Mounts& mounts;
  std::optional<std::string> line{};  ///< of --run
  bool was_listening = false;         ///< in a run without faults
  Habits habits{};
  const std::string& project;
  const manifests::compose::Field& root;
  const std::set<std::string>& running;  ///< services
};

/// Mistakes and missing programs are added to the findings of the draft.
Service service_of(const ServiceInput& input);

// The two ways in which a service runs. They give its program, its health check and its mounts.
Service as_container(const ServiceInput& input);
Service as_stand_in(const ServiceInput& input);

/// The file's own `healthcheck.test`, which begins with CMD or CMD-SHELL. Empty: it has none, or disables it.
Words healthcheck_test(const manifests::compose::Draft& draft);

}  // namespace sim::servers::compose
