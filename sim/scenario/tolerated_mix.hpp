// The mixes of the ready-made nemesis: the faults that each system tolerates, scaled to the run.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/check/tolerance.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::reading {

/// What a system tolerates.
struct FaultModel {
  check::FaultTolerance passing{};
  LastingTolerance lasting{};
};

/// The member "nemesis" for simulated systems. `models` are by system. The mix is empty if they allow nothing.
Value nemesis_within(const Scenario& scenario, std::span<const FaultModel> models);

/// A system of real servers.
struct Servers {
  std::string name;
  std::size_t nodes = 1;
  std::vector<std::string> roles{};
  LastingTolerance lasting{};

  bool is_cluster() const { return nodes >= 2; }
};

/// The roles that the settings of real servers declare.
std::vector<std::string> roles_of_servers(const Value& config);

/// When the faults of real servers come, and how fast their network is.
struct ServerTiming {
  Duration begin{};  ///< only the faults that aim at the first start come before it
  Duration stop{};   ///< it matters only to lasting faults
  Duration latency = Link{}.latency.usual();
};

/// The member "nemesis" for real servers.
Value nemesis_for_servers(std::span<const Servers> systems, const ServerTiming& timing);

}  // namespace sim::reading
