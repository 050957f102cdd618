// Session: the open run, which the viewer can step, inspect and fork; or an open trace, which it can only show.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/consistency/judgement.hpp"
#include "sim/core/difference.hpp"
#include "sim/core/result.hpp"
#include "sim/scenario/run.hpp"
#include "sim/trace/timeline.hpp"
#include "viz/model/measuring.hpp"
#include "viz/model/moment.hpp"
#include "viz/model/pending.hpp"
#include "viz/model/sketches.hpp"
#include "viz/model/waterfall.hpp"

namespace sim::explore {
struct Reasons;
}

namespace viz {

/// Everything that determines a run.
struct Wish {
  std::shared_ptr<const sim::Scenario> scenario;
  std::uint64_t seed = 1;
  sim::Decisions decisions;
};

/// A node directly after an event.
struct Inspection {
  std::uint32_t event = 0;  ///< the requested event
  std::uint32_t node = 0;
  std::uint32_t last = 0;  ///< the newest event at or before it that touched the node; 0: none
  sim::Value state;        ///< sim::node_state(): "status", "state", "disk"
  sim::Value timers;       ///< sim::node_timers()
  std::string role;
  std::vector<sim::Difference> changes;  ///< changes of the state by event `last`, if last == event; else empty
  sim::Value message;                    ///< the trace line of event `event` ("kind", "type", "value", ...)
  std::vector<sim::Value> asides;        ///< lines that belong to it: notes, marks, observations, lost messages
};

/// The clients' operations with a checker's judgement.
struct JudgedHistory {
  std::string claim;  ///< full name: "store.linearizable-kv"
  sim::check::History history;
  sim::check::Judgement judgement;
  std::vector<std::uint32_t> rows;  ///< for each operation of the history: its index in the timeline
};

/// An action by hand, as an edit of the scenario (by_hand.hpp).
struct HandEdit {
  std::string text;
  std::uint32_t selected = 0;  ///< the event at which it was made, in the run before it
  sim::Time at{};
  std::optional<std::uint32_t> client{};            ///< of a request
  std::shared_ptr<const sim::Scenario> scenario{};  ///< with this edit and all earlier ones
  sim::Decisions decisions{};                       ///< what is left of those of a shrunk run or a fork
  bool saved = false;                               ///< the run that ends with this edit
};

/// A run or one of its forks. It runs only while advance() is called.
class Branch {
 public:
  Branch(Wish wish, std::string title);
  Branch(sim::Timeline trace, std::string title);
  Branch(const Branch&) = delete;
  Branch& operator=(const Branch&) = delete;
  ~Branch();

  const std::string& title() const { return title_; }
  /// Whether it can be inspected and forked. A trace cannot.
  bool live() const { return wish_.scenario != nullptr; }
  const Wish& wish() const { return wish_; }

  /// Runs up to this many more events. False: the run is over, and the timeline is complete; or measure() is done.
  bool advance(std::uint64_t events);
  bool finished() const { return finished_; }
  /// Its progress from 0 to 1, by virtual time.
  double progress() const;

  /// The whole run. Only for a finished run.
  const sim::Timeline& timeline() const { return timeline_; }
  /// Its requests as spans. Only for a finished run; a trace has none.
  const Requests& requests() const { return requests_; }
  /// The curves of a finished run, the most telling first: promises, the first chart of each system, requests, and all others.
  const std::vector<Chart>& charts() const { return charts_; }
  /// Its pods, instances and the like; a trace has none.
  const Sketches& sketches() const { return sketches_; }
  /// Begins to make the charts of all measures, unless that was done before. advance() then continues it. Not for a trace.
  void measure();
  /// Set from then until they are added to charts().
  const Measuring* measuring() const { return measuring_.get(); }
  bool measured() const { return measured_; }
  /// The cluster directly after an event. A trace has no logs.
  const Moment& moment(std::uint32_t event);
  /// What can be acted on directly after an event. Not for a trace.
  const Pending& pending(std::uint32_t event);
  /// Its decisions without those that take effect after an event. Omitted faults all stay. Not for a trace.
  sim::Decisions decisions_until(std::uint32_t event);
  /// Whether a partition stops the messages from one node to another, directly after an event. Not for a trace.
  bool blocked(std::uint32_t event, std::uint32_t from, std::uint32_t to);
  /// Writes the reasons of its failure into the timeline.
  void explain(const sim::explore::Reasons& reasons);
  /// nullptr for a trace.
  const sim::Report* report() const { return report_ ? &*report_ : nullptr; }
  /// The history claims with their judgements. For a violation there is a core, otherwise an order that explains the history.
  /// They are computed at the first call.
  const std::vector<JudgedHistory>& histories();
  /// A node directly after an event. It runs the run again from the nearest snapshot. Not for a trace.
  Inspection inspect(std::uint32_t node, std::uint32_t event);
  /// The trace line of an event with its message, and the lines that belong to it. For a trace, only the stored parts.
  sim::Value line_of(std::uint32_t event);

  /// The last event that this branch shares with its parent or with the run that it is compared with. 0: none.
  std::uint32_t forked_at = 0;
  bool compared = false;   ///< an independent run, for comparison with the first
  std::size_t parent = 0;  ///< for a fork: index of its parent in the session
  std::string origin;      ///< if it comes from a bundle: "stored run" or "today's run"
  std::string notice;      ///< sentences about its origin; empty if today's code repeats the stored run
  /// What was done by hand, in that order. Empty in all other branches.
  std::vector<HandEdit> edits;

 private:
  struct Recording;
  void finish();
  void make_charts(const sim::RequestLog& requests, std::vector<std::vector<Chart>> of_systems);
  bool measure_on(std::uint64_t events);
  sim::Run& run_until(std::uint32_t event);
  std::uint32_t last_at(std::uint32_t node, std::uint32_t event) const;

  std::string title_;
  Wish wish_;
  std::unique_ptr<sim::Run> run_;
  std::unique_ptr<Recording> recording_;
  std::vector<sim::Run> snapshots_;  // in the order of their events; the first is from before any event
  std::uint64_t spacing_ = 0;        // minimum number of events between two snapshots
  std::optional<sim::Run> cursor_;   // the position of the last inspection
  sim::Timeline timeline_;
  Requests requests_;
  std::optional<sim::Report> report_;
  std::optional<std::vector<JudgedHistory>> histories_;
  bool finished_ = false;
  Sketches sketches_;
  std::vector<Chart> charts_;
  std::unique_ptr<Measuring> measuring_;
  bool measured_ = false;
  Moment moment_;
  std::uint32_t moment_event_ = sim::Timeline::kNone;
  Pending pending_;
  std::uint32_t pending_event_ = sim::Timeline::kNone;
  sim::Value line_;  // a panel asks in every frame, and the cursor cannot step back
  std::uint32_t line_event_ = sim::Timeline::kNone;
};

/// The change that a fork makes, from the focused event on.
struct Change {
  enum class Kind : std::uint8_t {
    drop,       ///< the message is lost: `message`
    delay,      ///< the message takes `by` longer: `message`
    crash,      ///< `nodes` crash right after the event, and restart after `by` (0: never)
    partition,  ///< `nodes` are cut off from the others directly after the event, for `by` (0: forever)
    reseed,     ///< random choices after the event come from `seed`
  } kind{};
  std::uint32_t event = 0;
  std::uint32_t message = sim::Timeline::kNone;  ///< an index into the timeline's messages
  std::vector<std::uint32_t> nodes;
  sim::Duration by{};
  std::uint64_t seed = 0;
};
/// "n2 crashes after event 1,204", "AppendEntries from n1 to n3 is lost".
std::string describe(const sim::Timeline& timeline, const Change& change);

/// Why a run of moves has no forks.
inline constexpr std::string_view kCounterexampleEnds =
    "a counterexample of explore is a fixed list of steps without real times, so it cannot go on after a change";

/// A run and its forks, in the order of their creation. The first one is the opened run.
class Session {
 public:
  explicit Session(Wish wish);
  explicit Session(sim::Timeline trace, std::string title);

  std::size_t size() const { return branches_.size(); }
  Branch& branch(std::size_t i) { return *branches_[i]; }
  const Branch& branch(std::size_t i) const { return *branches_[i]; }
  /// Adds a fork of a branch and returns its index. The fork must then be advanced. Error: the branch is a trace, or the change
  /// is impossible (for example, a message that a node sent to itself).
  sim::Result<std::size_t> fork(std::size_t of, const Change& change);
  /// Adds an independent run for comparison with the first, and returns its index. It must then be advanced. When both are over,
  /// part() finds their first difference and sets forked_at.
  std::size_t add(Wish wish);
  std::size_t add(sim::Timeline trace, std::string title);
  /// Puts a finished branch with edits in the place of `of` if that has edits too, and otherwise adds it. Returns its index.
  std::size_t put_by_hand(std::size_t of, std::unique_ptr<Branch> edited);
  /// Finds the first difference between the first run and each compared run, for runs that are over.
  void part();
  /// Removes a fork. The first branch and forks of the removed one stay.
  void close(std::size_t i);

 private:
  std::vector<std::unique_ptr<Branch>> branches_;
};

}  // namespace viz
