// The search behind shrink(): the current case, and how candidates are tried against it. Internal to sim/shrink.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/step_results.hpp"
#include "sim/shrink/price.hpp"
#include "sim/shrink/shrink.hpp"

namespace sim {

/// A longer run may also get other settings, and random choices that depend on the time. They make it differ more from the
/// original.
constexpr std::uint64_t kReadable = 150;

/// To leave out events of a longer run needs much work. So a shorter scenario must be found first.
constexpr std::uint64_t kLong = 400;

/// The failure that a smaller run must show.
struct WantedClaim {
  std::string name;
  std::string kind;  ///< as in a ClaimReport
  /// The scenario has mutants, and without them the claim holds. The same must be true in every smaller run. Otherwise the
  /// omissions alone may violate the claim (no lost message is repeated), and the run shows nothing about the bug.
  bool by_mutant = false;
  /// For liveness: the time that it had in the original run. If a smaller run gives it less, it must also fail with this time.
  Duration bound{};
  /// For a promise: it is kept without the faults. The same must be true in every smaller run.
  bool by_faults = false;
  /// The cause of its signature. Empty: any.
  std::string cause{};
  /// A message that is left out is lost, and a timer is late without end. Beyond what the systems tolerate, that is another bug.
  bool may_lose_messages = true;
  bool may_stall_timers = true;
  Time violated_at = Time::max();  ///< in the original run
  /// The claim is judged at the end. It fails as soon as the history so far is invalid.
  bool at_end() const { return kind == "history"; }
  /// Liveness of the clients, which belongs to no spec.
  bool of_progress() const { return name == "clients.progress"; }
  /// The claim failed because an expected event did not happen. So nothing may be left out of the quiet time: a system without
  /// messages makes no progress.
  bool of_liveness() const { return kind == "eventually"; }
  /// A bound of the scenario on a measure.
  bool of_promise() const { return kind == "promise"; }
  /// A violation ends the run.
  bool judged_by_event() const { return !at_end() && !of_progress() && !of_promise(); }
};

/// Whether a case violates the claim even without the mutants of its scenario. An `always` claim must fail by `until`.
bool fails_without_mutants(const ShrinkCase& it, const WantedClaim& claim, Time until, std::uint64_t& work);

/// The time after the end of faults in which a liveness claim must become true.
Duration time_to_come_true(const Scenario& scenario, const WantedClaim& claim);

/// Runs a case with at most `most` events, and adds the work to `work`. Returns its size if it violates this claim before any
/// other.
std::optional<RunSize> size_if_failing(const ShrinkCase& it, const WantedClaim& claim, std::uint64_t most, std::uint64_t& work);

/// A case that fails, and its size.
struct FailingCase {
  ShrinkCase it;
  RunSize size;
};

/// A message that was sent or a timer that fired.
struct Removable {
  Omission omission;        ///< the edit that leaves it out
  std::uint64_t exact = 0;  ///< identifies it by place, time and content
  std::uint64_t alike = 0;  ///< the same, but without the content
  std::uint64_t group = 0;  ///< the same for all events of one type between the same nodes
  std::size_t place = 0;    ///< its place in that group, from 0; events that are left out already count too
};

/// For each group of events: which of them are left out, in order.
using Pattern = std::map<std::uint64_t, std::vector<bool>>;

/// The messages and timers of a run.
struct Happenings {
  std::vector<Removable> events;  ///< those that can be left out, in order
  Pattern pattern;                ///< all of them
};

/// The condition for two events in different runs to be the same.
enum class Sameness : std::uint8_t {
  exact,  ///< Removable::exact
  alike,  ///< Removable::alike: after an omitted write, all later entries of a log have other numbers
};

/// What the current seed does in a changed scenario.
enum class Trial : std::uint8_t {
  invalid,    ///< the scenario does not load
  no_effect,  ///< it fails as before, and that is too late
  holds,      ///< it does not fail in time
  fails,      ///< it is the current case now
};

/// The current case, and the ways to try another one. A candidate that fails becomes the current case.
class ShrinkSearch {
 public:
  ShrinkSearch(FailingCase failing, WantedClaim claim, const Registry& registry, const ShrinkOptions& options)
      : current_(std::move(failing)), claim_(std::move(claim)), registry_(&registry), options_(&options) {}

  const ShrinkCase& current() const { return current_.it; }
  const RunSize& size() const { return current_.size; }
  const FailingCase& failing() const { return current_; }
  /// Continues from that case.
  void restart(FailingCase from) { current_ = std::move(from); }
  const WantedClaim& claim() const { return claim_; }
  std::uint64_t runs() const { return runs_; }
  /// The share of the time that is used already, in thousandths. If there is no time limit, the share of the work.
  std::uint64_t spent() const;
  /// Whether the budget is used up or the watcher has stopped the search. Then nothing is tried any more.
  bool stopped() const { return stopped_; }
  /// As in ShrinkOptions. Then no message or timer is left out.
  bool fair() const { return options_->fair || claim_.of_promise() || explore::is_opaque(current().scenario); }
  /// How many a run may have with fewer faults. Real servers have more events when they are up than when they are down.
  /// For steps, only the faults can become fewer.
  std::uint64_t most_events() const {
    return size().events * (claim_.name == kStepsClaim || explore::is_opaque(current().scenario) ? 10 : 1);
  }
  bool keeps_seed() const { return options_->keeps_seed; }
  void begin_stage(std::string_view name) { stage_ = name; }

  /// Whether the candidate fails by the claim within `most` events. If so, it becomes the current one.
  bool attempt(ShrinkCase candidate, std::uint64_t most);
  /// The same with other decisions.
  bool attempt(Decisions decisions, std::uint64_t most);
  /// The same with another document. Also false if it does not load.
  bool attempt_same(const Value& document, std::uint64_t most);
  /// The same for a case without decisions, but it tells more. A wrong history counts as soon as it has `most` events.
  Trial attempt_changed(const Value& document, std::uint64_t most);
  /// The same with other seeds from `first` on, as many as the work of `runs` runs of the current case allows.
  bool attempt_seeds(const Value& document, std::uint64_t first, std::uint64_t runs, std::uint64_t most);
  /// The same, but it leaves out events by a pattern. In another scenario, events have other numbers and times, but the third
  /// heartbeat from n1 to n2 is still the third.
  bool attempt_alike(const Value& document, const Pattern& pattern, std::uint64_t most);
  /// The same with the current scenario and this seed.
  bool attempt_alike(std::uint64_t seed, const Pattern& pattern, std::uint64_t most) {
    return attempt_alike(current().scenario, seed, pattern, true, most);
  }
  /// Tries the current seed without these faults. Only events in `kept` (in order) may happen. An omission can cause new events,
  /// and these are left out too.
  bool attempt_nothing_new(const std::vector<std::uint32_t>& without_faults, const std::vector<std::uint64_t>& kept,
                           Sameness sameness, std::uint64_t most);
  /// Whether the claim holds with other settings and without the mutants. It tries several seeds.
  bool holds_usually(const Value& document);
  /// The messages and timers of the current run, in order.
  Happenings happenings();
  /// Other seeds that fail after not many more events, the shortest first. It tries so many, but ends when `until` thousandths of
  /// the budget are used.
  std::vector<FailingCase> others(std::uint64_t seeds, std::uint64_t until);

 private:
  bool go_on();
  /// Nothing: it is no scenario, or it lacks nodes that must stay.
  std::optional<Scenario> load(const Value& document) const;
  /// The candidate and its size, if it fails within `most` events. For a wrong history, it ends there.
  std::optional<FailingCase> if_failing(const ShrinkCase& candidate, std::uint64_t most);
  bool take(ShrinkCase candidate, std::uint64_t most);
  /// Ends a run in which a censor decides what is left out, and collects it in `omitted`. Takes the candidate if it then fails.
  bool take_run(Run& run, const std::vector<Omission>& omitted, ShrinkCase candidate, std::uint64_t most);
  /// `others`: also leaves out all events beyond the pattern.
  bool attempt_alike(const Scenario& scenario, std::uint64_t seed, const Pattern& pattern, bool others, std::uint64_t most);

  FailingCase current_;
  WantedClaim claim_;
  const Registry* registry_;
  const ShrinkOptions* options_;
  std::string_view stage_;
  std::uint64_t runs_ = 0;
  std::uint64_t work_ = 0;  // number of events in all runs, plus the work to build the runs
  bool stopped_ = false;
};

/// What shrinking may change in a scenario. Each includes the ones before it.
enum class Freedom : std::uint8_t {
  parts,     ///< parts go, and clients ask less often. There is still a client, and each fault keeps its time
  times,     ///< faults come sooner and are shorter
  settings,  ///< periods and counts of the systems change, and a liveness claim gets less time
};

/// How shrink_scenario() works.
struct Descending {
  Freedom freedom{};
  std::uint64_t least_seeds = 1;  ///< each move is first tried with so many seeds...
  std::uint64_t most_seeds = 1;   ///< ...and at last with so many
  std::uint64_t until = 0;        ///< it ends earlier when so many thousandths of the budget are used
};

/// Simplifies the scenario: fewer clients, nodes, faults and keys, a simpler network, shorter times, other seeds.
void shrink_scenario(ShrinkSearch& search, const Descending& how);
/// Changes the scenario of a run that is shrunk already, but still long. The seed and all omissions stay, so each change needs
/// little work. After a change that works, more events can often be left out. It ends when `until` thousandths of the budget are
/// used.
void polish(ShrinkSearch& search, Freedom freedom, std::uint64_t until);
/// Takes back the changes of settings that the run does not need, and removes members that have no effect any more.
void tidy(ShrinkSearch& search, const Value& original);
/// Ends the run as early as possible, while it still fails.
void shrink_duration(ShrinkSearch& search);
/// Leaves out faults that the seed planned.
void shrink_faults(ShrinkSearch& search);
/// All stages for real servers: fewer faults, fewer operations, an earlier end.
void shrink_opaque(ShrinkSearch& search);
/// Leaves out timers and messages, at last one by one. `roughly`: only many at a time, which needs little work. It ends when
/// `until` thousandths of the budget are used.
void shrink_events(ShrinkSearch& search, std::uint64_t until, bool roughly = false);

}  // namespace sim
