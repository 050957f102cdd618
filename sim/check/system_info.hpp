// SystemInfo: a protocol as the tools know it, without the type of its nodes. A Spec (spec.hpp) fills it in.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/cluster.hpp"
#include "sim/check/config.hpp"
#include "sim/check/inbox_entry.hpp"
#include "sim/check/occasion.hpp"
#include "sim/check/workload.hpp"
#include "sim/core/compiled_once.hpp"

namespace sim::verdicts {
struct Finding;  // finding.hpp
template <class N, class Claim>
class TypedClaim;  // typed_claim.hpp
}  // namespace sim::verdicts

namespace sim::check {

/// When a claim is checked.
enum class ClaimKind : std::uint8_t { always, sometimes, eventually };
SIM_DESCRIBE_ENUM(ClaimKind, always, sometimes, eventually)

/// One claim, with its memory of the run so far. It is copied together with the run.
class AnyClaim {
 public:
  AnyClaim() = default;
  virtual ~AnyClaim() = default;
  virtual std::unique_ptr<AnyClaim> clone() const = 0;
  /// Checks the claim after an event at `changed` (a member). An empty result means that an `always` or `eventually` claim holds,
  /// or that a `sometimes` claim is reached.
  virtual Violation check(const View& view, std::span<const NodeId> members, const Sight& changed) = 0;
  /// The same as data, if the claim can give that (typed_claim.hpp). False: it has only check().
  virtual bool find(const View&, std::span<const NodeId>, const Sight&, verdicts::Finding& /*out*/) { return false; }
  /// Whether see() must be called after every event. For `eventually` claims, check() is called in the quiet time only, and not
  /// after each event.
  virtual bool sees() const { return false; }
  virtual void see(const View&, std::span<const NodeId>, const Sight&) {}
  /// Adds its memory of the run to a digest. False: it has memory, and neither SIM_DESCRIBE nor a member `hash(Digest&) const`.
  virtual bool hash(Digest&) const { return false; }
  /// Whether it has no memory.
  virtual bool stateless() const { return false; }
  /// Of Spec::leads_to(): the digests of the keys that had no answer at the last check().
  virtual std::vector<std::uint64_t> open_requests() const { return {}; }

 protected:
  AnyClaim(const AnyClaim&) = default;
  AnyClaim& operator=(const AnyClaim&) = default;
};

/// Watches a run, and gives a figure or a series at its end. It is copied together with the run.
class AnyObserver {
 public:
  AnyObserver() = default;
  virtual ~AnyObserver() = default;
  virtual std::unique_ptr<AnyObserver> clone() const = 0;
  /// Called after an event at `changed`, a member.
  virtual void look(const View& view, std::span<const NodeId> members, NodeId changed) = 0;
  /// The result, at the end of the run.
  virtual Value value(const View& view, std::span<const NodeId> members) const = 0;

 protected:
  AnyObserver(const AnyObserver&) = default;
  AnyObserver& operator=(const AnyObserver&) = default;
};

/// One claim of a spec.
struct ClaimInfo {
  std::string name;
  ClaimKind kind{};
  std::string doc;
  Duration within{};                      ///< eventually: the time that it has after faults stop
  std::string mark;                       ///< sometimes: the mark that reaches it; empty if a function decides
  std::shared_ptr<const AnyClaim> claim;  ///< a fresh copy of the claim; nullptr for a mark, and for Ctx::expect
  Occasion when{};                        ///< always, sometimes: when it is checked
  bool conformance = false;               ///< it says that the code obeys a setting; otherwise it is a promise of the protocol
  bool usual = false;    ///< its bound is a Usual one. Of an `always` claim: it asks Cluster::overdue(), and so is about time
  bool at_rest = false;  ///< eventually: it is also judged after the end of the run, when the clients have stopped
  std::uint32_t usual_nodes = Usual::kNodes;  ///< see Usual::nodes
  Duration stays{};                           ///< eventually: in the end it must be true for so long without a break
  Duration stay_step{};                       ///< meanwhile it is asked so often; 0: after every event
  bool per_request = false;                   ///< eventually: see Spec::leads_to()
};

/// Where a mutant comes from.
enum class Origin : std::uint8_t {
  ours,     ///< made for this project, or of unknown origin
  paper,    ///< a paper or a book describes the mistake
  shipped,  ///< a real system had it, and the source shows this
};
SIM_DESCRIBE_ENUM(Origin, ours, paper, shipped)

/// The declaration of a bug, as SIM_BUGS (bugs.hpp) writes it.
struct Bug {
  std::string_view name;  ///< as in the code, with '_'
  Origin origin{};
  std::string_view doc;
  std::string_view source;
};

/// A mutant: a known bug that can be planted on purpose.
struct MutantInfo {
  std::string name;
  std::string doc;     ///< the change and its effect
  std::string source;  ///< where it is described
  Origin origin = Origin::ours;
};

/// A workload that clients of a system can run. Scenarios name it as "workload".
struct WorkloadInfo {
  std::string name;
  std::string doc;
  WorkloadKind kind{};
  NodeBox (*make)(const Workload&) = nullptr;
  bool replays = false;                 ///< its clients replay Workload::arrivals
  bool repeats = true;                  ///< they send a request again after Workload::retry_after. See SendsOnce
  std::span<const InboxEntry> inbox{};  ///< of its clients
  /// The operations that "steps" can choose, given the settings of the clients' target. nullptr: its clients take no steps.
  void (*step_grammar)(const Workload& workload, const Value& config, StepGrammar& out) = nullptr;
};

/// The model that the clients' history must satisfy at the end of a run.
struct HistoryInfo {
  std::string model;     ///< "linearizable-kv"; also the claim's name
  std::string workload;  ///< only clients with this workload count; empty: all clients
};

/// A figure, a text or a series over time, for the report of a finished run.
struct MeasureInfo {
  std::string name;
  std::string doc;
  std::shared_ptr<const AnyObserver> observer;  ///< a fresh copy
  bool looks = false;                           ///< it needs every event; false: only its value() is called, at the end of the run
  bool hears_all = false;                       ///< it also needs each event at which a node of another group has told something
};

/// What a protocol costs to run, in events of an ordinary one. A search that nobody asked for keeps within a budget of these.
struct Costs {
  std::uint64_t event = 1;
  std::uint64_t start = 0;  ///< of one node
};

/// How far the nodes of a system have come with their start.
enum class Readiness : std::uint8_t {
  not_ready,
  ready,      ///< each runs, and passes the checks that its settings name
  listening,  ///< each is ready, and accepts connections
  finished,   ///< each was a job, and has done its work
};

/// What a system says about itself, so that no other code has to know what it is. The defaults are those of nodes in C++.
struct SystemTraits {
  bool has_foreign_clients = false;  ///< users write its clients. So a mistake in one may fail every request
  bool has_real_files = false;       ///< its nodes take faults at system calls, with a default mix of their own, and leave files
  bool tells_assertions = false;     ///< its nodes tell claims that no spec declares (assertion.hpp)
  Duration usual_progress{};         ///< of clients.progress, if its clients need longer than others
};

/// A protocol with its settings, which a node starts as a process: the image of a container.
struct Launched {
  std::string what;  ///< for messages: "the image example.com/api"
  Launch::Program program;
  std::size_t nodes = 0;  ///< the size of its group; 0: only the run can tell
};

struct Sketch;          // sketch.hpp
struct Surroundings;    // surroundings.hpp
struct FaultTolerance;  // tolerance.hpp

/// All facts about a protocol that the command `simulate` needs.
struct SystemInfo {
  SystemInfo();
  SIM_DECLARE_COPIES(SystemInfo)

  std::string name;
  std::string summary;
  std::vector<ConfigField> config;
  std::vector<ClaimInfo> claims;
  std::vector<MutantInfo> mutants;
  std::vector<std::string> mutant_names;  ///< the values of the enum given to config(), with '-' for '_'; the first is `none`
  std::vector<HistoryInfo> histories;
  /// Makes a node from settings (a map), the name of a mutant ("" for none) and the number of nodes in the system. If there are
  /// mistakes, it reports all of them.
  std::optional<NodeBox> (*make_node)(const Value& config, const std::string& mutant, std::size_t nodes, const std::string& path,
                                      std::vector<Error>& errors) = nullptr;
  /// The names of the other systems that nodes with these settings call. nullptr: they call none.
  std::vector<std::string> (*dependencies)(const Value& config) = nullptr;
  /// The names of the protocols whose nodes they start themselves (ctx.spawn, ctx.join). nullptr: none.
  std::vector<std::string> (*starts)(const Value& config) = nullptr;
  std::vector<WorkloadInfo> workloads;  ///< the first is the default; empty: the protocol has no clients
  std::vector<MeasureInfo> measures;
  bool watches_all = false;  ///< claims are checked after events at all nodes of the scenario
  /// The role of a node ("leader"), or empty.
  std::string_view (*role)(const AnyNode&) = nullptr;
  std::vector<std::string> roles;  ///< every value of `role`; empty: unknown
  std::string family;              ///< the kind of protocol ("consensus"), for lists; or empty
  std::string epoch_name;          ///< the protocol's word for an epoch ("term", "ballot"), or empty
  /// The epoch of a node. It never decreases while the node is up.
  std::uint64_t (*epoch)(const AnyNode&) = nullptr;
  bool intercepts = false;  ///< its nodes handle Intercepted, so a scenario can put them between others
  bool hands_over = false;  ///< its nodes handle admin::HandOver
  /// The paths of the programs that nodes with these settings run. nullptr: none.
  std::vector<std::string> (*programs)(const Value& config) = nullptr;
  Costs costs{};
  std::vector<MeasureInfo> shows{};  ///< texts for `replay --show NAME`
  /// The processes whose settings are a part of these settings. nullptr: none.
  std::vector<Launched> (*launches)(const Value& config) = nullptr;
  /// A sentence about a name in these settings that the scenario does not have, or "". nullptr: they name nothing.
  std::string (*wrong_references)(const Value& config, const Surroundings& around) = nullptr;
  bool hands_over_to = false;  ///< its nodes handle admin::HandOverTo
  bool opaque = false;         ///< shrinking keeps all its nodes, and leaves out none of their messages or timers
  /// What a viewer draws of the state of these members. nullptr: only their roles and messages.
  void (*sketch)(const View& view, std::span<const NodeId> members, Sketch& out) = nullptr;
  /// The longest Pause of nodes with these settings. nullptr: they have none.
  Pause (*longest_pause)(const Value& config) = nullptr;
  std::span<const InboxEntry> inbox{};  ///< of its nodes
  /// Adjusts the usual tolerance to so many nodes with these settings. nullptr: they have the usual one.
  void (*tolerates)(const Value& config, std::size_t nodes, FaultTolerance& tolerance) = nullptr;
  SystemTraits traits{};
  /// Whether these members are ready now. nullptr: a node is ready as soon as it is up.
  Readiness (*readiness)(const View& view, std::span<const NodeId> members) = nullptr;
  /// Whether they and their clients have nothing left to do or to show, so that the run may end early. nullptr: it cannot tell.
  bool (*is_settled)(const View& view, std::span<const NodeId> members) = nullptr;
  /// The loader calls it with all valid settings that such nodes can get. It puts what their programs need from this machine into
  /// the scenario's context, which it makes if there is none. Returns a mistake, or "". nullptr: they need nothing.
  std::string (*admit)(const Value& config, std::shared_ptr<ProgramContext>& context) = nullptr;
};

}  // namespace sim::check
