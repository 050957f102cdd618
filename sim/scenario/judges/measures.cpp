#include "sim/scenario/judges/measures.hpp"

#include <algorithm>

namespace sim::verdicts {

void Measures::add_system(const Run& run, std::uint32_t group) {
  const Scenario& scenario = run.scenario();
  const SystemPlan& system = scenario.systems[group];
  for (const check::MeasureInfo& measure : system.protocol->measures) {
    const auto bounds_it = [&](const Promise& promise) {
      return std::ranges::count(promise.parts, scenario.claim_name(system, measure.name)) > 0;
    };
    if (measure.looks && (run.options().measures || std::ranges::any_of(scenario.promises, bounds_it)))
      followed_.push_back({group, &measure, Cloned<check::AnyObserver>(measure.observer.get())});
  }
}

[[gnu::noinline]] void Measures::show_event(const World& world, Standing& standing) {
  const NodeId node = world.last().node;
  if (!world.up(node)) return;
  for (Followed& measure : followed_) {
    const bool is_own = world.directory().system_of[index(node)] == measure.group;
    if (!is_own && !(measure.info->hears_all && !world.told().empty())) continue;
    standing.asking = measure.info->name.c_str();
    measure.observer->look(world, world.directory().systems[measure.group].members, node);
    standing.asking = nullptr;
  }
}

// nullptr: it needs every event, and has not seen them.
const check::AnyObserver* Measures::observer_of(std::uint32_t group, const check::MeasureInfo& measure) const {
  if (!measure.looks) return measure.observer.get();
  for (const Followed& followed : followed_) {
    if (followed.group == group && followed.info == &measure) return &*followed.observer;
  }
  return nullptr;
}

std::vector<MeasureReport> Measures::values(const Run& run, const std::optional<std::vector<std::string>>& names) const {
  const Scenario& scenario = run.scenario();
  std::vector<MeasureReport> out;
  for (std::uint32_t group = 0; group < scenario.systems.size(); ++group) {
    const SystemPlan& system = scenario.systems[group];
    for (const check::MeasureInfo& measure : system.protocol->measures) {
      const std::string name = scenario.claim_name(system, measure.name);
      if (names && std::ranges::count(*names, name) == 0) continue;
      if (const check::AnyObserver* observer = observer_of(group, measure))
        out.push_back({name, measure.doc, observer->value(run.world(), run.world().directory().systems[group].members)});
    }
  }
  return out;
}

}  // namespace sim::verdicts
