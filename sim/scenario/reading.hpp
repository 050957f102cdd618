// Reading: small tools for reading a document. Every mistake is reported with its path. Internal to sim/scenario.
#pragma once

#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/config.hpp"
#include "sim/scenario/format.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::reading {

inline constexpr std::size_t kMostNodes = std::size_t{1} << 20U;

/// Collects mistakes.
using Errors = std::vector<Error>;

/// Whether there are enough errors for any reader. Looking for similar words takes long if there are many.
inline bool enough(const Errors& errors) { return errors.size() >= 100; }

/// One object of the document and its place in it.
class Object {
 public:
  /// Reports an error if `value` is not an object, has members that no list in `known` names, or lacks a required one.
  Object(const Value& value, std::string path, std::initializer_list<std::span<const format::Field>> known, Errors& errors);

  const Value* find(std::string_view key) const { return value_->find(key); }
  std::string path(std::string_view key) const { return path_ + "/" + std::string(key); }
  const std::string& path() const { return path_; }
  bool valid() const { return value_->map() != nullptr; }
  /// Reports a mistake in a member, but only the first one.
  void wrong(std::string_view key, std::string what) const {
    if (errors_->empty() || errors_->back().where != path(key)) errors_->push_back({path(key), std::move(what)});
  }
  /// Whether the member is missing. False if it is only misspelled, because that is reported already.
  bool lacks(std::string_view key) const;
  /// The same for all of these. An unknown member without a similar name may be any of them.
  bool lacks_all(std::span<const std::string> keys) const;

  /// Sets `into` from the member of that name, if there is one. Reports mistakes in it.
  template <class T>
  void read(std::string_view key, T& into) const {
    const Value* member = find(key);
    if (member == nullptr) return;
    if (std::string problem = check::detail::read(into, *member); !problem.empty()) wrong(key, std::move(problem));
  }
  void read(std::string_view key, Latency& into) const;
  /// A duration that may be negative, for example "-20ms".
  void read_signed(std::string_view key, Duration& into) const;
  /// A drift, for example "-50ppm", in billionths.
  void read_drift(std::string_view key, std::int64_t& billionths) const;

  Errors& errors() const { return *errors_; }

 private:
  const Value* value_;
  std::string path_;
  Errors* errors_;
  std::vector<std::string> meant_;  // for each unknown member: the nearest name, or ""
};

/// nullptr if the scenario has no system of that name.
const SystemPlan* find_system(const Scenario& scenario, std::string_view name);
std::vector<std::string> system_names(const Scenario& scenario);

/// Reports a name with a line break. A report has one line per fact, so the name could imitate a fact.
void check_one_line(const std::string& name, const std::string& path, Errors& errors);

/// Reports a plan with more faults than fit in memory. The rest of the scenario must be complete.
void check_amount(const Scenario& scenario, Errors& errors);

/// A latency: "10ms", {"uniform":["1ms","5ms"]}, {"exponential":{"mean":"1ms","floor":"0s"}},
/// {"log-normal":{"median":"2ms","sigma":0.5}} or {"pareto":{"min":"1ms","alpha":1.5}}.
void read_latency(const Value& value, const std::string& path, Latency& into, Errors& errors);

/// Overrides `link` with the members of an object that has the fields of format::kLink.
void read_link(const Object& object, Link& link);

/// The targets of a fault or a link: a node, a system, a list of nodes, "any", or an object with the fields of format::kTarget.
void read_pick(const Value& value, const std::string& path, const Scenario& scenario, Pick& into, Errors& errors);

/// Nodes that are known before the run: a node, a system, or a list of nodes.
void read_nodes(const Value& value, const std::string& path, const Scenario& scenario, Pick& into, Errors& errors);

/// The member "mutant": the name of a mutant of that protocol, or "".
void read_mutant(const Object& object, const check::SystemInfo& protocol, std::string& into);
/// The new version for the target of an upgrade.
void read_version(const Object& object, Scenario& scenario, PlannedFault& planned);

/// The entries of "faults".
void read_faults(const Value& value, const std::string& path, Scenario& scenario, Errors& errors);
/// The object "nemesis".
void read_nemesis(const Value& value, Scenario& scenario, Errors& errors);
/// Reports one that would plan no fault in any seed.
void check_nemesis_has_time(const Scenario& scenario, Errors& errors);
/// The objects "swarm" and "maybe".
void read_swarm(const Value& value, Scenario& scenario, Errors& errors);
void read_maybe(const Value& value, Scenario& scenario, Errors& errors);

/// Reads the members of the file about the places of nodes and the links between them.
void read_network(const Value& value, Scenario& scenario, Errors& errors);
void read_hosts(const Value& value, Scenario& scenario, Errors& errors);
void read_zones(const Value& value, Scenario& scenario, Errors& errors);
void read_regions(const Value& value, Scenario& scenario, Errors& errors);
/// Finds the zone or region of each group of clients, and reports mistakes.
void check_places(const Value& clients, const Scenario& scenario, Errors& errors);
void read_clocks(const Value& value, Scenario& scenario, Errors& errors);

/// A member that names one system, or several.
void read_names(const Object& object, std::string_view key, std::vector<std::string>& into);
/// The member "beside": the nodes that get a sidecar of this system.
void read_beside(const Object& object, const Scenario& scenario, SystemPlan& system);
/// Reports proxies that no message would pass, and ways that do not exist. The rest of the scenario must be complete.
void check_proxies(const Scenario& scenario, Errors& errors);
/// The names of the systems that the settings of this one name. A proxy stands in front of these.
std::vector<std::string> systems_called(const SystemPlan& system);

}  // namespace sim::reading

namespace sim {

/// Returns `config` with the members of `changes` replaced or added.
Value with_settings(const Value& config, const Value& changes);
/// The versions of a scenario in the form that a run needs, in their order.
std::vector<Rc<Version>> make_versions(const Scenario& scenario);

}  // namespace sim
