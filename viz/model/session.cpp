#include "viz/model/session.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <map>
#include <utility>

#include "sim/consistency/question.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/utf8.hpp"
#include "sim/scenario/build.hpp"
#include "sim/scenario/timeline_recorder.hpp"
#include "sim/shrink/look.hpp"
#include "sim/shrink/why.hpp"
#include "sim/spans/recorder.hpp"
#include "viz/model/request_charts.hpp"

namespace viz {

namespace {

using sim::EventId;
using sim::NodeId;
using sim::Timeline;
using sim::Value;

// Events between two snapshots, which is also the maximum number of events to run again for an inspection. It begins small, and
// doubles when there would be too many snapshots.
constexpr std::uint64_t kSpacing = 2048;
constexpr std::size_t kSnapshots = 128;

std::uint64_t events_of(const sim::Run& run) { return run.world().counters().events; }

}  // namespace

struct Branch::Recording {
  explicit Recording(const sim::Scenario& scenario) : recorder(scenario, {}) {}
  sim::TimelineRecorder recorder;
  sim::spans::Recorder spans{false};
  sim::RequestLog requests{true};
  SketchRecorder sketches;
};

Branch::Branch(Wish wish, std::string title) : title_(std::move(title)), wish_(std::move(wish)) {
  sim::Run::Options options;
  options.decisions = wish_.decisions;
  run_ = std::make_unique<sim::Run>(*wish_.scenario, wish_.seed, std::move(options));
  recording_ = std::make_unique<Recording>(*wish_.scenario);
  run_->world().watch(&recording_->recorder);
  spacing_ = kSpacing;
  snapshots_.push_back(*run_);
  snapshots_.back().forget_claims();
}

Branch::Branch(Timeline trace, std::string title) : title_(std::move(title)), timeline_(std::move(trace)), finished_(true) {
  add_details_to_roles(timeline_);
  charts_ = request_charts(requests_in(timeline_), timeline_.end);
}

Branch::~Branch() = default;

bool Branch::advance(std::uint64_t events) {
  if (finished_) return measure_on(events);
  for (std::uint64_t i = 0; i < events; ++i) {
    if (!run_->step()) {
      finish();
      return false;
    }
    recording_->spans.see(run_->world(), run_->world().last().node);
    recording_->sketches.see(*run_);
    if (run_->world().last().kind != sim::EventKind::fault && !run_->world().told().empty())
      recording_->requests.see(run_->world());
    if (events_of(*run_) < events_of(snapshots_.back()) + spacing_) continue;
    snapshots_.push_back(*run_);
    snapshots_.back().forget_claims();
    if (snapshots_.size() <= kSnapshots) continue;
    std::size_t kept = 0;
    for (std::size_t from = 0; from < snapshots_.size(); from += 2, ++kept) {
      if (kept != from) snapshots_[kept] = std::move(snapshots_[from]);
    }
    snapshots_.erase(snapshots_.begin() + static_cast<std::ptrdiff_t>(kept), snapshots_.end());
    spacing_ *= 2;
  }
  return true;
}

void Branch::finish() {
  run_->world().watch(nullptr);
  report_ = run_->report();
  timeline_ = std::move(recording_->recorder).finish(*run_, *report_);
  recording_->spans.finish(run_->world());
  requests_ = Requests(std::move(recording_->spans.done), std::move(recording_->spans.names));
  sketches_ = recording_->sketches.finish(*run_, timeline_);
  make_charts(recording_->requests, recording_->sketches.take_charts(run_->world().directory()));
  recording_.reset();
  finished_ = true;
}

void Branch::make_charts(const sim::RequestLog& requests, std::vector<std::vector<Chart>> of_systems) {
  const sim::Scenario& scenario = run_->scenario();
  for (const sim::Promise& promise : scenario.promises) {
    if (!promise.about_requests()) {
      measure();
      continue;
    }
    const bool attempts = promise.figure == sim::Promise::Figure::failed_attempts;
    charts_.push_back(promise_chart(promise, requests.to(promise.subject, attempts, run_->world(), scenario), timeline_));
  }
  // Of a system's charts, the first in which something happens comes before the requests, and so does the second if the system is
  // alone and has no lifelines.
  const std::size_t leading = of_systems.size() == 1 && sketches_.lifelines.empty() ? 2 : 1;
  std::vector<Chart> rest = request_charts(requests.to("clients", false, run_->world(), scenario), timeline_.end);
  for (std::vector<Chart>& of_system : of_systems) {
    const std::size_t before = charts_.size();
    for (Chart& chart : of_system) {
      const bool leads = chart.varies() && charts_.size() < before + leading;
      (leads ? charts_ : rest).push_back(std::move(chart));
    }
  }
  std::move(rest.begin(), rest.end(), std::back_inserter(charts_));
}

void Branch::measure() {
  if (!live() || measured_ || measuring_ != nullptr) return;
  measuring_ = std::make_unique<Measuring>(*wish_.scenario, wish_.seed, wish_.decisions, timeline_);
}

bool Branch::measure_on(std::uint64_t events) {
  if (measuring_ == nullptr) return false;
  if (measuring_->advance(events)) return true;
  for (Chart& chart : std::move(*measuring_).charts()) charts_.push_back(std::move(chart));
  std::stable_partition(charts_.begin(), charts_.end(), [](const Chart& chart) { return chart.bound.has_value(); });
  measuring_.reset();
  measured_ = true;
  return false;
}

const Moment& Branch::moment(std::uint32_t event) {
  assert(finished_);
  if (event == moment_event_) return moment_;
  moment_ = live() ? moment_of(run_until(event)) : moment_of(timeline_, event);
  if (live()) moment_.timers = next_timers(run_until(event), timeline_);
  moment_event_ = event;
  return moment_;
}

const Pending& Branch::pending(std::uint32_t event) {
  assert(live() && finished_);
  if (event != pending_event_) pending_ = pending_of(run_until(event));
  pending_event_ = event;
  return pending_;
}

sim::Decisions Branch::decisions_until(std::uint32_t event) {
  assert(live() && finished_);
  return sim::past_decisions(wish_.decisions, run_until(event).world());
}

bool Branch::blocked(std::uint32_t event, std::uint32_t from, std::uint32_t to) {
  assert(live() && finished_);
  const sim::World& world = run_until(event).world();
  return std::max(from, to) < world.size() && world.network().blocked(NodeId{from}, NodeId{to});
}

void Branch::explain(const sim::explore::Reasons& reasons) { sim::explore::tell(reasons, timeline_); }

double Branch::progress() const {
  if (finished_) return 1;
  const std::int64_t all = wish_.scenario->duration.ns;
  return all <= 0 ? 0 : std::min(1.0, static_cast<double>(run_->world().now().ns) / static_cast<double>(all));
}

namespace {

/// The event at which a claim was violated, or 0. Later events are not needed to see the mistake.
sim::EventId violated_at(const sim::Report& report, std::string_view name) {
  const auto found = std::find_if(report.claims.begin(), report.claims.end(), [&](const sim::ClaimReport& c) {
    return c.name == name && c.status == sim::ClaimStatus::violated;
  });
  return found == report.claims.end() ? sim::EventId{} : found->event;
}

}  // namespace

const std::vector<JudgedHistory>& Branch::histories() {
  if (histories_) return *histories_;
  histories_.emplace();
  if (!live() || !finished_) return *histories_;
  std::map<std::pair<std::uint64_t, std::int64_t>, std::uint32_t> rows;  // (process, invocation) -> row
  for (std::uint32_t i = 0; i < timeline_.operations.size(); ++i)
    rows.emplace(std::pair(timeline_.operations[i].process, timeline_.operations[i].begin.ns), i);
  const sim::Scenario& scenario = run_->scenario();
  for (const sim::SystemPlan& system : scenario.systems) {
    for (const sim::check::HistoryInfo& claim : system.protocol->histories) {
      const auto question = sim::check::question_named(claim.model);
      if (!question || !scenario.has_clients_for(system, claim)) continue;
      const std::string name = scenario.claim_name(system, claim.model);
      JudgedHistory judged{.claim = name,
                           .history = run_->history(system.name, claim.workload, violated_at(*report_, name)),
                           .judgement = {},
                           .rows = {}};
      auto judgement = sim::check::judge(*question, judged.history);
      if (!judgement) continue;
      judged.judgement = *std::move(judgement);
      for (const sim::check::Operation& op : judged.history.operations) {
        const std::int64_t at = op.call_time ? op.call_time->ns : -1;
        const auto row = rows.find({static_cast<std::uint64_t>(op.process), at});
        judged.rows.push_back(row == rows.end() ? Timeline::kNone : row->second);
      }
      histories_->push_back(std::move(judged));
    }
  }
  return *histories_;
}

// The run directly after that event (0: before any event), from the nearest earlier snapshot.
sim::Run& Branch::run_until(std::uint32_t event) {
  const auto after = std::upper_bound(snapshots_.begin(), snapshots_.end(), std::uint64_t{event},
                                      [](std::uint64_t e, const sim::Run& run) { return e < events_of(run); });
  const sim::Run& nearest = *std::prev(after);
  if (!cursor_ || events_of(*cursor_) > event || events_of(*cursor_) < events_of(nearest)) cursor_.emplace(nearest);
  while (events_of(*cursor_) < event && cursor_->step()) {
  }
  return *cursor_;
}

std::uint32_t Branch::last_at(std::uint32_t node, std::uint32_t event) const {
  const std::vector<std::uint32_t>& own = timeline_.by_node[node];
  const auto after = std::upper_bound(own.begin(), own.end(), event - 1);
  std::uint32_t last = event == 0 || after == own.begin() ? 0 : *std::prev(after) + 1;
  for (const Timeline::FaultEvent& fault : timeline_.fault_events) {
    if (fault.fault == Timeline::kNone) continue;
    if (fault.event <= event && timeline_.faults[fault.fault].hits(node)) last = std::max(last, fault.event);
  }
  return last;
}

Inspection Branch::inspect(std::uint32_t node, std::uint32_t event) {
  assert(live() && finished_);
  Inspection out;
  out.event = event;
  out.node = node;
  out.last = last_at(node, event);
  if (event == 0) {
    sim::Run& run = run_until(0);
    out.state = sim::node_state(run, NodeId{node});
    out.timers = sim::node_timers(run, NodeId{node});
    out.role = sim::node_role(run, NodeId{node});
    return out;
  }
  sim::Run& run = run_until(event - 1);
  const NodeId who[] = {NodeId{node}};
  sim::Look look = sim::look_at_next(run, who);
  if (out.last == event) out.changes = std::move(look.nodes.front().changes);
  line_ = look.event;
  line_event_ = event;
  out.message = std::move(look.event);
  out.asides = std::move(look.asides);
  out.state = sim::node_state(run, NodeId{node});
  out.changes = sim::without_bookkeeping(std::move(out.changes), out.state);
  out.timers = sim::node_timers(run, NodeId{node});
  out.role = sim::node_role(run, NodeId{node});
  return out;
}

Value Branch::line_of(std::uint32_t event) {
  assert(event > 0);
  if (live()) {
    if (event != line_event_) line_ = sim::look_at_next(run_until(event - 1), {}).event;
    line_event_ = event;
    return line_;
  }
  const Timeline::Event& it = timeline_.event(event);
  Value::Map out{{"event", Value(static_cast<std::int64_t>(event))}};
  if (it.cause != 0) out.emplace_back("cause", Value(std::int64_t{it.cause}));
  out.emplace_back("t", Value(it.at.ns));
  out.emplace_back("kind", Value(sim::enum_name(it.kind)));
  if (it.node != Timeline::kNone) out.emplace_back("node", Value(timeline_.nodes[it.node].name));
  if (it.kind == sim::RecordKind::deliver)
    out.emplace_back("from", Value(timeline_.nodes[timeline_.messages[it.message].from].name));
  if (it.kind == sim::RecordKind::fault) out.emplace_back("text", Value(timeline_.fault_events[it.message].text));
  if (it.type != 0) out.emplace_back("type", Value(timeline_.text(it.type)));
  const auto value = sim::parse_json(sim::exports::valid(timeline_.value_of(event)));
  if (value.ok()) out.emplace_back("value", *value);
  return Value(std::move(out));
}

// ---- forks ----------------------------------------------------------------------------------------------------------

namespace {

std::string names_of(const Timeline& timeline, const std::vector<std::uint32_t>& nodes) {
  std::string out;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (i > 0) out += i + 1 == nodes.size() ? " and " : ", ";
    out += timeline.nodes[nodes[i]].name;
  }
  return out;
}

std::string message_text(const Timeline& timeline, std::uint32_t message) {
  const Timeline::Message& m = timeline.messages[message];
  return timeline.name_of(m) + " from " + timeline.nodes[m.from].name + " to " + timeline.nodes[m.to].name;
}

/// The first event that is different in the fork.
std::uint32_t parting(const Timeline& timeline, const Change& change) {
  const bool of_message = change.kind == Change::Kind::drop || change.kind == Change::Kind::delay;
  return of_message ? timeline.messages[change.message].cause : change.event;
}

void apply(const Timeline& timeline, const Change& change, sim::Decisions& decisions) {
  std::erase_if(decisions.interventions, [&](const sim::Intervention& it) { return it.after > EventId{change.event}; });
  if (change.kind == Change::Kind::drop || change.kind == Change::Kind::delay) {
    const Timeline::Message& m = timeline.messages[change.message];
    if (change.kind == Change::Kind::drop) {
      decisions.omissions.push_back({sim::Omission::Kind::message, NodeId{m.from}, m.number});
      std::sort(decisions.omissions.begin(), decisions.omissions.end());
      return;
    }
    std::erase_if(decisions.delays, [&](const sim::Delay& d) { return d.node == NodeId{m.from} && d.number == m.number; });
    decisions.delays.push_back({NodeId{m.from}, m.number, change.by});
    std::sort(decisions.delays.begin(), decisions.delays.end());
    return;
  }
  sim::Intervention it{.after = EventId{change.event}};
  it.kind = change.kind == Change::Kind::crash       ? sim::Intervention::Kind::crash
            : change.kind == Change::Kind::partition ? sim::Intervention::Kind::partition
                                                     : sim::Intervention::Kind::reseed;
  for (const std::uint32_t node : change.nodes) it.nodes.push_back(NodeId{node});
  it.lasts = change.by;
  it.seed = change.seed;
  decisions.interventions.push_back(std::move(it));
}

}  // namespace

std::string describe(const Timeline& timeline, const Change& change) {
  const std::string after = " after event " + std::to_string(change.event);
  const std::string lasting = change.by > sim::Duration{} ? " for " + to_text(change.by) : "";
  switch (change.kind) {
    case Change::Kind::drop: return message_text(timeline, change.message) + " is lost";
    case Change::Kind::delay: return message_text(timeline, change.message) + " takes " + to_text(change.by) + " longer";
    case Change::Kind::crash:
      return names_of(timeline, change.nodes) + (change.nodes.size() > 1 ? " crash" : " crashes") + lasting + after;
    case Change::Kind::partition:
      return names_of(timeline, change.nodes) + (change.nodes.size() > 1 ? " are" : " is") + " cut off" + lasting + after;
    case Change::Kind::reseed: return "other random choices, seed " + std::to_string(change.seed) + "," + after;
  }
  return {};
}

namespace {

std::string title_of(const Wish& wish) { return wish.scenario->name + ", seed " + std::to_string(wish.seed); }

/// The number of common events at the beginning of two runs.
std::uint32_t common_events(const Timeline& a, const Timeline& b) {
  const std::size_t most = std::min(a.events.size(), b.events.size());
  std::uint32_t n = 0;
  for (; n < most; ++n) {
    const Timeline::Event& x = a.events[n];
    const Timeline::Event& y = b.events[n];
    const bool same = x.at == y.at && x.kind == y.kind && x.node == y.node && x.cause == y.cause &&
                      a.text(x.type) == b.text(y.type) && a.describe(n + 1) == b.describe(n + 1);
    if (!same) break;
  }
  return n;
}

}  // namespace

Session::Session(Wish wish) {
  std::string title = title_of(wish);
  branches_.push_back(std::make_unique<Branch>(std::move(wish), std::move(title)));
}

std::size_t Session::add(Wish wish) {
  std::string title = title_of(wish);
  branches_.push_back(std::make_unique<Branch>(std::move(wish), std::move(title)));
  branches_.back()->compared = true;
  return branches_.size() - 1;
}

std::size_t Session::add(Timeline trace, std::string title) {
  branches_.push_back(std::make_unique<Branch>(std::move(trace), std::move(title)));
  branches_.back()->compared = true;
  return branches_.size() - 1;
}

std::size_t Session::put_by_hand(std::size_t of, std::unique_ptr<Branch> edited) {
  assert(edited->finished() && !edited->edits.empty());
  const auto shared_with = [&](std::size_t other) {
    return std::max(1U, common_events(branch(other).timeline(), edited->timeline()));
  };
  const bool replaces = !branch(of).edits.empty();
  edited->parent = replaces ? branch(of).parent : of;
  edited->forked_at = shared_with(edited->parent);
  if (!replaces) {
    branches_.push_back(std::move(edited));
    return branches_.size() - 1;
  }
  for (const auto& child : branches_) {
    if (child->parent == of) child->forked_at = std::min(child->forked_at, shared_with(of));
  }
  branches_[of] = std::move(edited);
  return of;
}

void Session::part() {
  const Branch& first = *branches_.front();
  for (const auto& branch : branches_) {
    if (!branch->compared || branch->forked_at != 0 || !branch->finished() || !first.finished()) continue;
    branch->forked_at = std::max(1U, common_events(first.timeline(), branch->timeline()));
  }
}

Session::Session(Timeline trace, std::string title) {
  branches_.push_back(std::make_unique<Branch>(std::move(trace), std::move(title)));
}

sim::Result<std::size_t> Session::fork(std::size_t of, const Change& change) {
  const Branch& from = branch(of);
  if (!from.live())
    return sim::Error{"", from.origin.empty() ? "a trace cannot be forked: open its scenario or a bundle of the run"
                                              : "a stored run cannot be forked: --today opens today's run"};
  if (!from.finished()) return sim::Error{"", "the run is not over yet"};
  if (!from.wish().decisions.moves.empty()) return sim::Error{"", std::string(kCounterexampleEnds)};
  const Timeline& timeline = from.timeline();
  const bool of_message = change.kind == Change::Kind::drop || change.kind == Change::Kind::delay;
  if (of_message && change.message >= timeline.messages.size()) return sim::Error{"", "no message is selected"};
  if (of_message && timeline.messages[change.message].number == Timeline::kNone)
    return sim::Error{"", "a message of a node to itself cannot be lost or late"};
  const bool of_nodes = change.kind == Change::Kind::crash || change.kind == Change::Kind::partition;
  if (of_nodes && change.nodes.empty()) return sim::Error{"", "no node is selected"};
  if (!of_message && (change.event == 0 || change.event > timeline.events.size())) return sim::Error{"", "no event is selected"};
  Wish wish = from.wish();
  apply(timeline, change, wish.decisions);
  branches_.push_back(std::make_unique<Branch>(std::move(wish), describe(timeline, change)));
  branches_.back()->parent = of;
  branches_.back()->forked_at = parting(timeline, change);
  return branches_.size() - 1;
}

void Session::close(std::size_t i) {
  if (i == 0 || i >= branches_.size()) return;
  branches_.erase(branches_.begin() + static_cast<std::ptrdiff_t>(i));
  for (const auto& branch : branches_) {
    if (branch->parent == i) branch->parent = 0;
    if (branch->parent > i) --branch->parent;
  }
}

}  // namespace viz
