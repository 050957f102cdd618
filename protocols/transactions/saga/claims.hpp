// The claims of sagas (Garcia-Molina & Salem 1987: T1 .. Tn, or T1 .. Tj Cj .. C1), checked by an observer of all nodes. Most
// claims look only at the order of the last event. The expected effect of an order is taken from the client that placed it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/transactions/saga/customers.hpp"
#include "protocols/transactions/saga/node.hpp"
#include "protocols/transactions/saga/service.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/numbered_map.hpp"

namespace protocols::saga {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;

/// When a saga ends, each of its steps is settled, or none is in effect.
class AllOrNothing {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  sim::check::PerLife<OrderId> seen_;  // the last order that it finished. After a restart it may wrongly finish the same one again
};

/// After a saga has ended, none of its steps takes effect any more.
Violation no_step_after_end(const Cluster& cluster, sim::NodeId changed);

/// Compensations run in reverse: when a step is given back, no later one is in effect.
Violation reverse_order(const Cluster& cluster, sim::NodeId changed);

/// A service hears of an order only while all steps before its own are in effect. So no step is begun after a refusal, and only
/// steps that were begun are undone.
class StepsInOrder {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    OrderId order = 0;
    std::optional<Standing> standing;
    friend bool operator==(const Seen&, const Seen&) = default;
  };
  sim::check::PerLife<Seen> seen_;
};

/// Nothing is given back after the pivot.
Violation pivot_is_final(const Cluster& cluster, sim::NodeId changed);

/// An order is refused only if a service refuses its step, or does not answer in the time of all attempts.
class RefusedForReason {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  void note_begun(const Cluster& cluster, sim::NodeId changed);
  std::map<OrderId, sim::Time> begun_;
  sim::check::PerLife<bool> has_resumed_;  // begun_ has the sagas that it has recovered from its disk
  sim::check::PerLife<OrderId> seen_;      // the last order that it finished
};

/// A step counts as failed when all its attempts have waited for `timeout`. Until then it holds the goods of the steps before it.
/// If the orchestrator stands still for a while, this does not count.
class StepsEndInTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr sim::Duration kSoon{200'000'000};  // a shorter standstill may remain unseen
  struct Begun {
    std::uint32_t step = 0;
    sim::Time at{};  // by the orchestrator's clock
  };
  struct Queueing {
    sim::Time at{};
    sim::Duration delay{};
  };
  struct Seen {
    sim::Time stood_still{};
    std::vector<Queueing> peaks;     // the delays in the orchestrator's queue that no later one has reached
    std::map<OrderId, Begun> steps;  // of the sagas that wait for a Hold
    std::optional<sim::Time> noted;  // when `steps` was last brought up to date
    sim::Time due{};                 // no step can be late before this
  };
  static sim::Duration time_allowed(const Config& config) { return config.timeout * config.attempts + kSoon; }
  static void note_queueing(Seen& seen, Queueing now);
  static sim::Duration longest_queueing(const Seen& seen, sim::Time since);
  static void note_step(Seen& seen, const Node& node, OrderId order, sim::Time now);
  static void note_steps(const Cluster& cluster, sim::NodeId id, Seen& seen);
  Violation look_at(const Cluster& cluster, sim::NodeId id, bool has_changed);
  sim::check::PerLife<Seen> seen_;
};

/// A service answers a command that comes again: the first answer may be lost. An answer can be lost, too, so only many in a row
/// count. A fault that begins at this moment can hit several, so only one counts for each tenth of a second.
class RepeatedIsAnswered {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::size_t kMany = 10;
  static constexpr sim::Duration kLate{1'000'000'000};
  struct Waits {
    sim::Time since{};
    sim::NodeId orchestrator{};
    sim::NodeId service{};
    bool restarted = false;           // the orchestrator, since then
    sim::Duration at_orchestrator{};  // the longest delays in their queues, since then
    sim::Duration at_service{};

    // An answer waits for the sync that is under way and for the next one, and the end of each waits in the service's queue.
    sim::Time due() const { return since + kLate + at_service * 2 + at_orchestrator; }
  };
  void note_queueing(const Cluster& cluster, sim::NodeId id);
  std::map<sim::EventId, Waits> waits_;  // by the event at which a command came again: those without an answer yet
  std::size_t missed_ = 0;               // in a row
  sim::Time last_missed_{};
  sim::check::Restarts restarts_;
};

/// The orchestrator waits longer each time before it repeats a command that must succeed, up to `longest_timeout`. So it does not
/// flood a service that has just started again. Messages that come together were held up on the way, and count as one.
class WaitsLonger {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 8;
  struct Attempts {
    std::uint32_t count = 0;
    sim::Time first{};
    sim::Time last{};
  };
  // By orchestrator, then by service and order.
  sim::check::PerLife<std::map<std::pair<sim::NodeId, OrderId>, Attempts>> attempts_;
};

/// Every saga that had begun when faults stopped ends, and releases its locks.
class EverySagaEnds {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  std::optional<std::vector<OrderId>> open_;  // the sagas that have not ended; empty before the first look
};

/// An outcome that a client was told stays true: an approved order is settled at every service, a refused one is in effect at
/// none. A client that asks again gets the same answer.
class ToldIsTrue {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static Violation judge(const Cluster& cluster, const Known& known);
  static Violation unavailable(const Cluster& cluster, sim::NodeId changed);
  Customers<Client> customers_;
  Affected<Entry> affected_;
};

/// A service takes exactly the ordered amount, from the account that the client named.
class AsOrdered {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Customers<Client> customers_;
};

/// For every account at a service: the available, held and sold amounts add up to the initial amount, and none is negative.
class Conserved {
 public:
  Violation operator()(const sim::check::Cluster<Service>& cluster, sim::NodeId changed);

 private:
  struct Seen {
    sim::NumberedMap<Entry> entries;
    std::vector<std::int64_t> out;  // by account: held or sold
  };
  static void take(Seen& seen, OrderId order, const Entry& entry);
  sim::check::PerLife<Seen> seen_;
};

/// What a service has decided about an order stays, also after a crash. Only a held amount can still be released or sold. A
/// decision counts once others may know it: when everything that was written until then is on the disk.
class DecisionsStay {
 public:
  Violation operator()(const sim::check::Cluster<Service>& cluster, sim::NodeId changed);

 private:
  struct Decision {
    OrderId order = 0;
    Standing standing{};
    std::uint64_t written = 0;  // the disk's newest write when it was first seen
  };
  struct Seen {
    sim::NumberedMap<Entry> now;
    sim::NumberedMap<Standing> told;
    std::vector<Decision> fresh;  // not told yet
  };
  sim::check::PerNode<Seen> seen_;
  sim::check::Restarts restarts_;
};

/// A service that refuses nothing at random refuses a step only if there is not enough.
class RefusalNeedsReason {
 public:
  Violation operator()(const sim::check::Cluster<Service>& cluster, sim::NodeId changed);

 private:
  sim::check::PerLife<OrderId> last_;  // the order that changed last
};

}  // namespace protocols::saga
