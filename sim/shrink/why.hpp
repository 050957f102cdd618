// Why: finds out when a failure became likely, and which events made it so.
//
// A run is a value. So it can continue from each of its moments with other random choices: other latencies, losses and random
// numbers of its nodes. The risk at a moment is the share of these runs that violate the claim. The risk rises where the bug
// happened. This is often long before the claim failed, and at another node.
//
// If every future has the same faults, the risk cannot rise at a fault. So futures can also be calm: they have no new faults.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/scenario/run.hpp"
#include "sim/shrink/shrink.hpp"
#include "sim/trace/timeline.hpp"

namespace sim::explore {

/// Defines which failures count as the same.
struct Sought {
  std::string claim;  ///< its full name
  std::string kind;   ///< always, eventually or history
  std::string node;   ///< the node where it is violated; empty: any node. Only for an `always` claim
  Time until{};       ///< the latest time for the violation; it may be after the scenario's end
  bool calm = false;  ///< in a future no new fault begins, and the later decisions of the run do not apply

  friend bool operator==(const Sought&, const Sought&) = default;
};

/// The number of events after which a future of a run with `end` events is given up. Without the violation that ended the run, some
/// messages multiply without end.
std::uint64_t most_events(std::uint64_t end);

/// The scenario, but it does not end before the time that is sought.
Scenario long_enough(Scenario scenario, const Sought& sought);

/// Whether a run fails in this way if it continues to its end, to `until` or to this number of events. It checks only this claim,
/// and judges no history by itself (Run::Options).
bool fails(Run& run, const Sought& sought, std::uint64_t most);

/// The run continues after an event with this set of random choices.
struct Future {
  std::uint64_t after = 0;  ///< number of an event; 0: before the first
  std::uint64_t luck = 0;
};

/// The result of one future.
struct Fate {
  bool fails = false;
  std::uint64_t events = 0;  ///< number of events that it needed
};

/// Whether a search is still wanted. It is asked every few events. Once it has said no, it must always say no.
using StillWanted = std::function<bool()>;

/// Tries futures of one run. Each thread needs its own object, because copies of a run must stay in one thread.
class Futures {
 public:
  /// `of` must outlive this object. Its run violates the claim at event number `end`.
  Futures(const ShrinkCase& of, Sought sought, std::uint64_t end);
  /// After `wanted` has said no, fate() returns at once, and its result means nothing.
  Futures(const ShrinkCase& of, Sought sought, std::uint64_t end, StillWanted wanted);
  Fate fate(const Future& future);

 private:
  const Run& after(std::uint64_t event);
  const Run& calm_after(std::uint64_t event);

  const ShrinkCase* of_;
  std::unique_ptr<const Scenario> scenario_;  // long enough
  Sought sought_;
  std::uint64_t most_;      // events of a future
  std::uint64_t apart_;     // number of events between two of...
  std::vector<Run> known_;  // ...these moments, beginning with the start
  std::optional<Run> here_;
  std::vector<Run> calm_;  // the last results of calm_after()
  StillWanted wanted_;
};

/// The risk of the failure at a moment.
struct Risk {
  std::uint64_t event = 0;  ///< the moment is after this event; 0: before the first
  Time at{};
  std::uint64_t failed = 0;
  std::uint64_t tried = 0;

  std::uint64_t percent() const { return tried == 0 ? 0 : (200 * failed + tried) / (2 * tried); }
};

/// An event at which the risk rose.
struct Turn {
  EventId event{};
  Risk before;
  Risk after;
};

/// The results of the search for reasons.
struct Reasons {
  ClaimReport violation;
  Sought sought;
  std::vector<Risk> curve;  ///< risks from the start to just before the violation; Precision::full: at equal distances in time
  std::vector<Turn> turns;  ///< the greatest rise first; empty: all rises were too small to be significant
  /// The fault at which the risk of calm futures rises most. It is only sought if the futures of the curve are not calm.
  std::optional<Turn> fault;
  bool inevitable = false;  ///< it fails with any random choices
  bool complete = false;    ///< false: the budget ran out, or the search was stopped
  std::uint64_t futures = 0;
  std::uint64_t events = 0;  ///< number of events in all futures
  bool brief = false;        ///< the search was a brief one (Effort::spare): there is no curve, and at most one turn
};

/// Tries many futures, in any order and in any number of threads. The answers are in the order of the question. Empty: stop the
/// search.
using Fates =
    std::function<std::optional<std::vector<Fate>>(const Sought& sought, std::uint64_t end, std::span<const Future> futures)>;

/// The same in the current thread only.
Fates fates_of(const ShrinkCase& of);

/// How many futures a search tries.
enum class Precision : std::uint8_t {
  full,   ///< the whole curve, and rises from three points on; a risk may be wrong by six points
  quick,  ///< a quarter of the work: only where the risk rises much; a risk may be wrong by nine points
};

/// The budget of a quick search, in events.
inline constexpr std::uint64_t kQuickWork = 15'000'000;

/// Finds the reasons for a case's violation. `work` is the budget in events. The same arguments give the same answer.
/// If the run is dear (price.hpp), fewer futures are tried, and in a quick search each costs as much as the whole run.
/// Error: the case violates no claim.
Result<Reasons> why(const ShrinkCase& of, const Fates& fates, std::uint64_t work, Precision precision = Precision::full);

/// How hard a search tries.
struct Effort {
  Precision precision = Precision::full;
  std::uint64_t work = 0;  ///< the budget in events
  /// The events that the caller hardly notices. If they do not pay for a search of that precision, it is a brief one (brief.hpp).
  /// That may exceed them to get a first answer. The search of a dear run is never brief.
  std::optional<std::uint64_t> spare{};
  /// For the run that finds the violation. If it says no, the result is empty and not complete.
  StillWanted wanted{};
};
Result<Reasons> why(const ShrinkCase& of, const Fates& fates, const Effort& effort);

/// A quick search in the current thread. It stops when `goes_on` returns false. Empty: the run violates no claim.
std::optional<Reasons> glance(
    const ShrinkCase& of, const std::function<bool()>& goes_on = [] { return true; });

/// Writes the risk and the decisive events into a timeline of the same run.
void tell(const Reasons& reasons, Timeline& timeline);

}  // namespace sim::explore
