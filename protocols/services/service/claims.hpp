// The claims of services, checked by an observer. The observer hears the service's actions during the last event (its deeds) and
// keeps its own books. Here are those about jobs, calls and limits.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "protocols/services/service/goodput.hpp"
#include "protocols/services/service/node.hpp"
#include "sim/check/per_life.hpp"
#include "sim/check/spec.hpp"

namespace protocols::services {

using Cluster = sim::check::Cluster<Node>;
using sim::check::PerLife;
using sim::check::Violation;

/// A service that restarts gives its calls new numbers. Otherwise it takes a late answer to an old call for one to a new call.
/// A new machine at an old address has another disk, and cannot know the old numbers. Nor can one whose disk was wiped.
class CallsAreNew {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  PerLife<bool> looked_;
  struct Used {
    std::set<std::uint64_t> lives;  // the first parts of its numbers
    std::uint64_t saved = 0;        // the count of lives that is durable on its disk
  };
  sim::check::PerNode<Used> used_;
};

/// Calls are spread over the members of a system. If all callers reach all members, the calls do not all go to one. (A single
/// caller may call only one member, because it gets only requests whose keys lead there. And all calls with one key go to one
/// member, however many a request makes.)
class CallsSpread {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 250;  // with up to three attempts each, by chance once in 2^80
  static constexpr std::size_t kManyKeys = 40;
  std::set<sim::NodeId> callers_;
  std::vector<std::string> keys_;  // the different ones of the row, until they are many
  sim::NodeId to_{};               // the member that got the last call
  std::uint32_t row_ = 0;
  sim::Time since_{};  // the first call of the row
};

/// A caller takes an answer as its status says: as a success, as a refusal by the business rules, or as a failure.
Violation answers_understood(const Cluster& cluster, sim::NodeId changed);

/// In nine tenths of the window: retries <= share * requests of the window + the number that is always allowed.
class RetriesWithinBudget {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::vector<sim::Time> requests;
    std::vector<sim::Time> retries;
  };
  PerLife<std::vector<Seen>> seen_;
};

/// A call is made again only after it has failed, and at most `attempts` times.
class OnlyFailuresRetried {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Made {
    std::uint32_t attempts = 0;
    std::optional<Outcome> last;  ///< empty: it is still out
  };
  PerLife<std::map<std::pair<std::uint64_t, std::uint32_t>, Made>> calls_;  // by job, and by index of the call
};

/// A failed call is made again if the attempts, the deadline and the budget allow it.
class FailuresRetried {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::map<std::pair<std::uint64_t, std::uint32_t>, std::uint32_t> attempts;  // by job, and by index of the call
    std::map<std::uint32_t, std::vector<sim::Time>> requests;                   // by dependency
    std::map<std::uint32_t, std::vector<sim::Time>> retries;
    sim::Time newest{};  // of its own times
  };
  static bool excused(const Config& config, Seen& seen, const Deed& failed);
  PerLife<Seen> seen_;
};

/// A retry comes no sooner and no later than `backoff` says. Waits that are random are not all short.
class RetriesWait {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 64;  // by chance once in 2^64
  struct Failed {
    std::uint32_t retries = 0;  // before this failure
    sim::Time at{};
    std::optional<std::uint64_t> number;  // of the failure, until its wait is known
  };
  // In the order of the failures. If many calls fail together, those that wait for a short time come first.
  class Waits {
   public:
    std::uint64_t fail() { return failures_++; }
    void know(std::optional<std::uint64_t> number, std::optional<bool> is_short);  // no wait: there was no retry
    std::uint32_t short_in_a_row() const { return row_; }

   private:
    std::map<std::uint64_t, std::optional<bool>> known_;  // some earlier failures still wait
    std::uint64_t failures_ = 0;
    std::uint64_t next_ = 0;
    std::uint32_t row_ = 0;
  };
  struct Seen {
    std::map<std::pair<std::uint64_t, std::uint32_t>, Failed> calls;  // by job, and by index of the call
    Waits waits;
  };
  static Violation judge(const Config& config, const Failed& failed, sim::Duration waited);
  static sim::Duration longest(const Config& config, std::uint32_t retries);
  PerLife<Seen> seen_;
};

/// A job is answered ok only if all its calls have succeeded.
class OkNeedsCalls {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  PerLife<std::map<std::uint64_t, std::uint32_t>> succeeded_;  // by job
};

/// With `throttle`, a service that gets few answers makes fewer calls (Google SRE book, ch. 21). Chance decides about each call. So
/// only many calls in a row count, each of which should have been refused with a probability of about a half or more.
class ThrottleHolds {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  static constexpr std::uint32_t kMany = 60;
  struct Seen {
    std::vector<sim::Time> requests;
    std::vector<sim::Time> accepts;
    std::uint32_t row = 0;
    sim::Time last{};
    bool jumped = false;
  };
  PerLife<std::vector<Seen>> seen_;  // by dependency
};

/// No job is done faster than service_time and the brownout say, unless its host is fast. Only a fixed service_time can be judged.
class WorkLasts {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Begun {
    sim::Time at{};
    sim::Time clock{};     // the same by the service's own clock
    sim::Duration work{};  // what it asks of its host
  };
  PerLife<std::map<std::uint64_t, Begun>> begun_;  // jobs in work
};

/// Requests admitted in any span t: at most burst + rate * t. For limiters with windows: at most the limit in each aligned
/// window.
class LimiterBound {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    sim::Time last{};
    std::int64_t excess = 0;  // the maximum, over spans that end at `last`, of admitted * per - count * t
    std::int64_t window = 0;
    std::uint64_t admitted = 0;
  };
  PerLife<Seen> seen_;
};

/// The requests that a sliding window has admitted, for limiters of that kind. They are in order while the clock does not jump.
class Sliding {
 public:
  void admit(const Config& config, sim::Time at);
  /// Whether one more request would be over the limit.
  bool full(const Config& config, sim::Time at) const;

 private:
  std::vector<sim::Time> admitted_;  // those of the last two windows
};

/// With a sliding window, no request is admitted beyond the limit. For clocks that do not jump.
class SlidingBound {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    Sliding window;
    sim::Time last{};
    bool jumped = false;
  };
  PerLife<Seen> seen_;
};

/// A request is refused by the limiter only if the limit is reached. For limiters that count exactly, and for clocks that do not
/// jump.
class LimitedForReason {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    sim::Time last{};
    std::int64_t spent = 0;  // tokens that are missing in a full bucket, in tokens * per
    std::int64_t window = 0;
    std::uint64_t admitted = 0;
    bool jumped = false;
    Sliding sliding;
  };
  static void admit(const Config& config, sim::Time at, Seen& seen);
  static bool full(const Config& config, sim::Time at, const Seen& seen);
  PerLife<Seen> seen_;
};

/// Liveness: each server answers at least four in five of its requests ok and in time (goodput.hpp). Times are the observer's,
/// because a service's own clock may have jumped.
class GoodputRecovers {
 public:
  /// Follows each request from its arrival to its answer.
  void see(const Cluster& cluster, sim::NodeId changed);
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Goodput goodput_;
  sim::check::Restarts restarts_;
  Goodput::Verdict verdict_;
  sim::Time stale_from_{};
};

}  // namespace protocols::services
