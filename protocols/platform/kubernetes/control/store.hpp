// Store: the state machine of the API server. It has all objects, gives each write the next revision, and keeps the indexes by
// which controllers find what belongs together without a scan.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/bugs.hpp"
#include "protocols/platform/kubernetes/messages.hpp"

namespace protocols::kubernetes {

inline constexpr std::string_view kForeground = "foregroundDeletion";
inline constexpr std::string_view kOrphan = "orphan";

enum class Verdict : std::uint8_t { done, conflict, missing, refused };

/// What the store has besides its objects.
struct Position {
  std::uint64_t revision = 0;
  std::uint32_t actions = 0;  ///< how many were carried out; the first applies `objects`
  std::uint64_t epoch = 0;    ///< of the leader that runs the controllers
  std::optional<NodeId> holder;
  SIM_DESCRIBE(Position, revision, actions, epoch, holder)
};

enum class RefusalCause : std::uint8_t {
  allows_none,      ///< the budget has all its pods healthy, and can spare none
  lacks_pods,       ///< it could spare one if all were healthy
  sync_failed,      ///< its numbers cannot be computed
  several_budgets,  ///< the API server evicts no pod that more than one selects
};
SIM_DESCRIBE_ENUM(RefusalCause, allows_none, lacks_pods, sync_failed, several_budgets)

/// Why a pod cannot be evicted.
struct Refusal {
  RefusalCause cause{};
  Key budget{};
  Key other{};  ///< sync_failed: the workload that has no scale; several_budgets: the second budget
  SIM_DESCRIBE(Refusal, cause, budget, other)
};

struct StoreSnapshot {
  Position position;
  std::vector<Ref> objects;
  SIM_DESCRIBE(StoreSnapshot, position, objects)
};

struct Store {
  /// Pointers to objects are valid until the next write.
  using Refs = std::vector<const Ref*>;

  Position position;
  std::vector<Ref> slots = std::vector<Ref>(1);  ///< the first stays empty
  std::vector<std::uint32_t> spare;              ///< empty slots
  std::map<Key, std::uint32_t> places;
  std::map<std::uint64_t, std::vector<std::uint32_t>> index;  ///< sorted slots, by the digest of a term: "is on the node m1"
  Mutant mutant = Mutant::none;
  SIM_DESCRIBE(Store, position, slots, spare, places, index, mutant)

  /// Appends what it changes to `changes`.
  Verdict write(const Write& write, Time now, std::vector<Change>& changes);
  StoreSnapshot snapshot() const;
  void restore(const StoreSnapshot& snapshot);

  /// Empty if there is none.
  const Ref& get(const Key& key) const;
  /// The same for an owner, which must have its uid.
  const Ref& get(const Owner& owner, const std::string& space) const;
  const Node* node(const std::string& name) const { return as<Node>(get({Kind::node, "", name})); }
  /// In the order of their keys.
  Refs all(Kind kind) const;
  Refs dependents(const Meta& owner) const;
  Refs pods_on(const std::string& node) const;
  Refs pods_matching(const std::string& space, const Selector& selector) const;
  /// The Services and budgets whose selectors match this pod.
  Refs selecting(const Pod& pod) const;
  /// The pod's Deployment, if its controller has one; else its controller; else empty.
  const Ref& top_owner(const Pod& pod) const;
  BudgetStatus status_of(const Budget& budget) const;
  /// The budget that forbids this eviction, or nullptr.
  const Budget* protecting(const Pod& pod) const;
  /// The same, with the reason.
  std::optional<Refusal> refusal(const Pod& pod) const;
  /// The condition SyncFailed: the budget is relative to the scale of its pods' workloads, and this one, a Job, a CronJob or a
  /// DaemonSet, has none. Then it allows no eviction.
  std::optional<Key> sync_failure(const Budget& budget) const;

 private:
  Refs listed(std::uint64_t term) const;
  std::uint32_t place(const Key& key);
  void put(std::uint32_t slot, Ref object);
  void admit(Object& object, Time now) const;
  void admit_pod(Pod& pod) const;
};

}  // namespace protocols::kubernetes
