// What `test` does where no option says otherwise. --defaults chooses the release whose defaults hold.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "sim/core/time.hpp"
#include "sim/core/value.hpp"
#include "sim/scenario/tolerated_mix.hpp"
#include "tools/programs/compose/command.hpp"

namespace sim::servers::compose {

struct Defaults {
  /// The member "nemesis", for these systems in a project of so many nodes.
  Value (*nemesis)(std::span<const reading::Servers> systems, std::int64_t nodes, Duration begin,
                   reading::Edition edition) = nullptr;
  bool uses_engine = false;     ///< images are built, and taken from its store
  bool observes_start = false;  ///< a run without faults shows how long the start takes
  bool can_crash_first_start = false;
  bool probes_ports = false;
  bool has_todays_date = false;
  bool reuses_disks = false;
  bool retries_jobs = false;
  bool reads_assertions = false;    ///< and the cases of a test runner
  bool is_docker = false;           ///< containers have that behaviour
  bool surveys = false;             ///< one run shows the start, the answers and the talk, and the round follows
  bool stores_only_labels = false;  ///< of packets
};

Defaults defaults_of(const cli::TestOptions& options);

}  // namespace sim::servers::compose
