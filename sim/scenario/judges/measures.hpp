// Measures: the figures of a run's systems. They decide nothing, but a promise may bound one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/judges/group_claim.hpp"

namespace sim::verdicts {

class Measures {
 public:
  /// Begins to follow those measures of a system of the scenario that need every event, if the run needs them.
  void add_system(const Run& run, std::uint32_t group);
  /// After an event at a node.
  void see(const World& world, Standing& standing) {
    if (!followed_.empty()) show_event(world, standing);
  }
  /// The values of those with these full names, or of all.
  std::vector<MeasureReport> values(const Run& run, const std::optional<std::vector<std::string>>& names) const;

 private:
  struct Followed {
    std::uint32_t group;
    const check::MeasureInfo* info;
    Cloned<check::AnyObserver> observer;
  };
  void show_event(const World& world, Standing& standing);
  const check::AnyObserver* observer_of(std::uint32_t group, const check::MeasureInfo& measure) const;

  std::vector<Followed> followed_;
};

}  // namespace sim::verdicts
