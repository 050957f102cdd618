// Traffic: which groups of a run wait for each other. Only these can extend the time of each other's claims.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "sim/engine/world.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::verdicts {

/// Two groups belong together if a message has passed between them, or if one declares that it calls the other. Clients join none.
class Traffic {
 public:
  explicit Traffic(const Scenario& scenario);

  /// After each event at a node.
  void see(const World& world) {
    if (!has_several_systems_) return;
    const Directory& directory = world.directory();
    const Step& step = world.last();
    if (step.kind != EventKind::message) return;
    const std::uint32_t sender = directory.system_of[index(step.from)];
    const std::uint32_t receiver = directory.system_of[index(step.node)];
    if (sender != receiver && sender != clients_ && receiver != clients_) join(sender, receiver);
  }

  /// These groups and all that belong to them, in order. Empty if the scenario has only one system.
  std::vector<std::uint32_t> around(const Scenario& scenario, std::span<const std::uint32_t> groups) const;

 private:
  void join(std::uint32_t a, std::uint32_t b);

  bool has_several_systems_;
  std::uint32_t clients_;
  std::vector<std::uint32_t> component_;  // by group: one of the groups to which it belongs, the same for all of them
};

/// The place of a system in the scenario, which is also its group.
std::uint32_t group_of_system(const Scenario& scenario, std::string_view name);

}  // namespace sim::verdicts
