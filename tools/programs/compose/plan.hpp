// A compose project as a scenario of real servers, with a nemesis.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "tools/host/files/manifest_files.hpp"
#include "tools/programs/compose/command.hpp"
#include "tools/programs/compose/habits.hpp"
#include "tools/programs/compose/traffic.hpp"

namespace sim::servers::compose {

class ImageFinder;

struct PlannedService {
  std::string name{};
  std::string system{};
  std::string command{};  ///< these two are for the user
  std::string origin{};
  std::set<std::string> dependencies{};
  std::set<std::string> gaps{};  ///< what is not simulated, and may keep it from starting
  bool has_image = false;
  bool is_unbuilt = false;     ///< in a dry run
  bool is_stand_in = false;    ///< a local program that the user has not asked for
  bool exposes_ports = false;  ///< by its image
  bool inherits_healthcheck = false;
  bool is_job = false;
  bool is_test = false;
  bool retries_only_after_faults = false;
  bool reuses_first_start = false;
  bool listens = false;
  bool must_run_on = false;      ///< only because it does so without faults
  bool needs_own_image = false;  ///< of a test: its failure proves nothing if it is a stand-in
  Habits habits{};

  /// Whether it runs on beside that server, and has connected to it or names it as a dependency.
  bool needs(const PlannedService& server) const {
    const bool has_named = dependencies.contains(server.name) && server.listens;
    return this != &server && !is_job && !server.is_job && (has_named || habits.contacted.contains(server.system));
  }
};

struct Plan {
  Value scenario{};
  std::vector<PlannedService> services{};  ///< in the order of the systems
  std::vector<Error> errors{};
  Traffic traffic{};                    ///< not yet in the scenario
  std::vector<std::string> warnings{};  ///< for stderr, also beside errors
  Time faults_begin{};
  Duration recovery{};  ///< the quiet time of a run
  Duration patience{};  ///< the bound of `service-returns`, for which a copy of the run goes on
};

/// Without a finder, no image is at hand.
Plan plan_of(const std::vector<cli::TextFile>& files, const cli::TestOptions& options, ImageFinder* finder = nullptr,
             const Observed& observed = {});

}  // namespace sim::servers::compose
