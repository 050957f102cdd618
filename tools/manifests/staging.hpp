// Staging: the scenario of a trial, while it is being made. Times are whole seconds.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/manifests/assumptions.hpp"
#include "tools/manifests/pace.hpp"

namespace sim::manifests {

using Workloads = std::vector<const Workload*>;

struct Staging {
  /// It takes the actions and faults out of the scenario, and gives a default cluster its spare nodes.
  explicit Staging(Value given);

  Value scenario;
  const std::string config;  ///< the path to the settings of the control plane
  const App app;
  const Images images;  ///< without those that the trial adds
  const Assumptions assumed;
  const std::vector<std::string> nodes;
  const Pace pace;
  std::int64_t begin;  ///< of the trouble
  std::int64_t load_from;

  std::string control() const;
  Value::List& objects() { return tree::list_at(scenario, config + "/objects"); }
  bool has_promises() const { return !tree::members(scenario, "promises").empty(); }
  /// Many workloads, and neither promises nor figures that make the size of a load matter. Then fewer requests must do.
  bool is_economical() const;
  Pace pace_of(const Workloads& workloads) const;

  void act(std::int64_t at, Value::Map action);
  void crash(std::int64_t at, const std::string& target, std::int64_t seconds);
  void add_image(Value::Map entry) { tree::append(scenario, config + "/images", std::move(entry)); }
  void remark(std::string text) { tree::append(scenario, "remarks", std::move(text)); }
  /// Gives a Service so many requests a second, in place of the load that it has. Returns the system.
  Value& assume_load(const Service& service, double rate);
  /// If is_economical(), no assumed load has more requests a second. Outages are measured without requests.
  void thin_load(double rate);
  /// A load costs more than all else, so those that neither reach these workloads directly nor count for a promise are left out.
  void load_only(const Workloads& workloads);
  /// For workloads that the trial itself puts out of service: they get no load, and promises about them do not apply.
  void give_up(const Workloads& workloads);
  /// Drains each node in turn, and returns how long that may take.
  std::int64_t drain_all();
  /// Says that a phase is cut short, if it is.
  void note_length(std::int64_t phase);
  /// The last step. From `begin` there are so many seconds with load, and then so many without.
  void last(const std::string& description, std::int64_t loaded, std::int64_t idle);

  std::vector<const Service*> unloaded{};
  std::map<std::string, std::int64_t> load_until{};  ///< by Service, where it ends before the others
};

/// The names of all, or of none if there is only one: nothing would be left.
std::vector<std::string> losable_nodes(const Staging& staging);
std::vector<std::string> losable_zones(const Staging& staging);

std::string in_seconds(std::int64_t seconds);

}  // namespace sim::manifests
