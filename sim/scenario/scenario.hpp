// Scenario: the content of a scenario file, read and checked.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/workload.hpp"
#include "sim/fault/plan.hpp"
#include "sim/net/network.hpp"
#include "sim/scenario/promise.hpp"
#include "sim/scenario/registry.hpp"

namespace sim {

/// One system of a scenario: a protocol and the nodes that run it.
struct SystemPlan {
  std::string name;
  const check::SystemInfo* protocol = nullptr;
  std::vector<NodeId> members;
  Value config;
  std::string mutant;
  bool mutant_hidden = false;  ///< the file has its hidden_mutant(), so nothing tells its name
  Latency fsync;
  Duration cost{};                     ///< time for each event at a node
  Limits limits{};                     ///< of each node
  std::vector<std::string> beside{};   ///< by member: the name of the node whose sidecar it is; empty: these are no sidecars
  std::vector<std::string> through{};  ///< the systems of proxies that its calls pass
};

/// The version of a system's nodes after an upgrade. Fields that it does not set stay as in the system.
struct VersionPlan {
  std::size_t system = 0;             ///< index of the system
  Value config;                       ///< the settings that change
  std::optional<std::string> mutant;  ///< the mutant to plant; empty: none
};

/// A group of clients.
struct ClientPlan {
  check::Workload workload;
  const check::WorkloadInfo* kind = nullptr;
  const check::SystemInfo* protocol = nullptr;  ///< the protocol of their target system
  std::vector<NodeId> members;
  std::string near;                    ///< the zone or region where they are; empty: far from all nodes
  std::vector<std::string> through{};  ///< the system of proxies that their requests pass
};

/// A link that differs from the standard, in one direction.
struct LinkPlan {
  NodeId from{};
  NodeId to{};
  Link link;
};

/// A clock that differs from true time.
struct ClockPlan {
  NodeId node{};
  Clock clock;
};

/// A machine that several nodes share, or a machine with limited resources.
struct HostPlan {
  std::string name;
  std::vector<NodeId> nodes;
  std::uint32_t cores = 0;     ///< number of cores; 0: unlimited
  Ratio speed = Ratio::one();  ///< speed of a core
  std::uint64_t memory = 0;    ///< bytes; 0: unlimited
};

/// A set of nodes that fail together: a rack, a data centre.
struct Zone {
  std::string name;
  std::vector<NodeId> nodes;
  std::uint32_t region = 0;  ///< index in Scenario::regions, from 1; 0: no region
};

/// A link between two nodes at this distance.
struct DistancePlan {
  Distance distance{};
  Link link;
};

/// A setting that each seed chooses at random.
struct SwarmSetting {
  std::size_t system = 0;  ///< index of the system
  std::string field;
  std::vector<Value> choices;  ///< one of these values; with `range`, a value between the first and the second
  bool range = false;
  bool healed_only = false;  ///< seeds that leave faults in place keep the system's own value
};

/// What a random choice depends on, besides the seed and the node.
enum class Draws : std::uint8_t {
  by_order,  ///< its number among the choices of the node; for a message, its number among the sender's messages
  by_time,   ///< when it is made. So the others stay the same if an event is left out
};
SIM_DESCRIBE_ENUM(Draws, by_order, by_time)

/// How claims with a usual bound are judged (deadline.hpp).
enum class LivenessRule : std::uint8_t {
  patient,  ///< stuck fails, slow does not
  strict,   ///< slow fails too
};
SIM_DESCRIBE_ENUM(LivenessRule, patient, strict)

/// Choices of each seed other than faults: omitted operations and random settings.
struct Swarm {
  bool operations = false;
  std::vector<SwarmSetting> settings;
};

/// A scenario that can be built for any seed. It refers to its registry, which must outlive it.
struct Scenario {
  Scenario();
  SIM_DECLARE_COPIES(Scenario)

  std::string name;
  std::string description;
  std::vector<std::string> remarks;        ///< lines for every report: what was assumed, what is not simulated
  std::vector<std::string> not_simulated;  ///< those of the remarks that name what the run leaves out
  std::vector<SystemPlan> systems;
  std::vector<ClientPlan> clients;
  std::vector<std::string> node_names;  ///< by id: the nodes of the systems in order, then the clients; add_node() adds them
  std::map<std::string, NodeId, std::less<>> node_ids;  ///< from name to id
  Link network;
  std::vector<DistancePlan> distances;
  std::vector<LinkPlan> links;
  std::vector<HostPlan> hosts;  ///< a node without a host in this list gets its own
  std::vector<ClockPlan> clocks;
  bool checksums = true;
  std::vector<Zone> zones;
  std::vector<std::string> regions;
  FaultPlan plan;
  std::vector<VersionPlan> versions;  ///< the versions that upgrades refer to
  Draws draws{};
  Swarm swarm;
  Ratio maybe_on{};                        ///< share of seeds in which a place with ctx.maybe() is on
  Ratio maybe_fires{};                     ///< probability that such a place then fires
  Time duration{};                         ///< when the run ends
  Time faults_stop{};                      ///< no faults from here on; liveness is judged on the rest
  std::map<std::string, Duration> within;  ///< bounds of liveness claims by full name; the others keep their own
  std::vector<Promise> promises;           ///< the scenario's own claims
  std::vector<std::string> checks;         ///< full names of the claims to check; empty: all
  std::vector<std::string> required;       ///< full names of the `sometimes` claims that a sweep must reach
  std::optional<std::string> expect;       ///< the full name of the claim that is expected to be violated
  Value source;                            ///< the document itself, for bundles
  const Registry* registry = nullptr;
  std::vector<std::string> skipped;       ///< full names of claims that are not checked
  bool ends_when_decided = false;         ///< a run may end before `duration`, once no claim needs more time
  std::uint64_t storm_limit = 1'000'000;  ///< the events of a storm, after which a run ends undecided
  /// From the registry, or else from SystemInfo::admit. Copies of the scenario share it.
  std::shared_ptr<ProgramContext> program_context{};
  LivenessRule liveness{};
  bool final_reads = false;  ///< real servers: each node is read in the quiet time, also under another leader

  /// Gives the next id to a node of that name, and adds it to `members`. False: the name is in use.
  bool add_node(std::string fresh_name, std::vector<NodeId>& members);
  /// The id of a node by its name. A node that begins during the run is named by its number: "#17".
  std::optional<NodeId> find_node(std::string_view name) const;
  /// The name of a node by its id.
  std::string name_of(NodeId node) const;
  /// Whether the node is a client.
  bool is_client(NodeId node) const;
  /// Whether a system has a mutant whose name must not be told.
  bool hides_mutant() const;
  /// The full name of a claim, for example "raft.election-safety". If several systems run one protocol, it begins with the
  /// system's name and not the protocol's.
  std::string claim_name(const SystemPlan& system, std::string_view claim) const;
  /// The claims of all systems with their full names. Claims of protocols whose nodes the systems start themselves follow.
  std::vector<std::pair<std::string, const check::ClaimInfo*>> claims() const;
  /// The place of the hosts in the zone or region of that name. Empty: there is none.
  std::optional<Place> find_place(std::string_view wanted) const;
  /// Whether a sweep must reach the claim with that full name.
  bool requires_claim(const std::string& claim) const;
  /// Whether a run checks the claim with that full name: `checks` contains it or is empty, or the claim is required; and `skip`
  /// does not name it.
  bool looks_at(const std::string& claim) const;
  /// Whether the scenario names that claim itself. A run that cannot judge such a claim is undecided.
  bool asks_for(const std::string& claim) const;
  /// The time that the liveness claim with that full name has after the end of faults. `usual`: its own bound.
  Duration bound_of(const std::string& claim, Duration usual) const;
  /// The exact bound that `within` gives to that claim.
  std::optional<Duration> stated_bound(const std::string& claim) const;
  /// Whether one of its systems has this trait: has(&check::SystemTraits::has_real_files).
  bool has(bool check::SystemTraits::*trait) const;
  /// The usual bound of clients.progress.
  Duration usual_progress() const;
  /// Whether the history claim applies here. A claim for one workload needs clients of the system with that workload.
  bool has_clients_for(const SystemPlan& system, const check::HistoryInfo& history) const;
};

/// Applies the swarm's choices of a seed to a scenario: the operations of its clients, and its settings. Adds a line to `choices`
/// for each.
Scenario instantiate(const Scenario& scenario, std::uint64_t seed, std::vector<std::string>& choices);

/// The result of reading: the scenario, or every mistake in it.
struct Loaded {
  std::optional<Scenario> scenario;
  std::vector<Error> errors;  ///< `where` is a JSON path such as "/systems/0/config/heartbeat"
};

/// Reads a scenario document. All mistakes are reported together.
Loaded load_scenario(const Value& document, const Registry& registry);

/// Another name for a mutant of a protocol, which does not tell what it does: "#1f0c3a5e". Scenarios may use it. Then their readers
/// can look for the bug.
std::string hidden_mutant(std::string_view name);

/// Changes one member of a document. `assignment` is PATH=VALUE. PATH has the form "systems.0.nodes" or "/systems/0/nodes", and
/// may have the name of an entry in place of its index. VALUE is JSON; if it is not valid JSON, it is a text. Error: no '=', or a
/// path through a missing member.
std::optional<Error> set_member(Value& document, std::string_view assignment);

/// A JSON Schema (2020-12) of scenario files, with the protocols of that registry.
std::string scenario_schema(const Registry& registry);

}  // namespace sim
