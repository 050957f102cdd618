#include "tools/sweep/reasons.hpp"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>
#include <atomic>
#include <map>
#include <memory>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"
#include "tools/explain/look_text.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/words.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/spread.hpp"

namespace sim::cli {

namespace {

/// Tries futures in all threads, until the time is up or at Ctrl-C. The caller has an Interrupt.
class Oracle {
 public:
  Oracle(const ShrinkCase& of, unsigned jobs, double seconds)
      : of_(&of), futures_(jobs == 0 ? default_jobs() : jobs), begun_(wall_seconds()), until_(begun_ + seconds) {}

  explore::Fates fates() {
    return [this](const explore::Sought& sought, std::uint64_t end, std::span<const explore::Future> futures) {
      return answer(sought, end, futures);
    };
  }

  /// What one thread asks within a run. The main thread also shows the progress.
  explore::StillWanted watch(bool main) {
    return [this, main, polls = std::uint64_t{0}]() mutable {
      constexpr std::uint64_t kPollsPerClock = 8;  // reading the clock costs as much as a small event
      if (++polls % kPollsPerClock != 0) return !is_over_ && !Interrupt::requested();
      if (main) show_progress();
      return goes_on();
    };
  }

 private:
  std::optional<std::vector<explore::Fate>> answer(const explore::Sought& sought, std::uint64_t end,
                                                   std::span<const explore::Future> wanted) {
    if (sought != sought_) {
      for (auto& each : futures_) each.reset();
      sought_ = sought;
    }
    constexpr std::size_t chunk = 8;  // neighbouring futures begin at the same moment, so a thread runs there only once
    std::vector<explore::Fate> out(wanted.size());
    const auto run = [&](const Ticket& ticket) {
      if (!goes_on()) return FinishedRun{.failed = true};
      std::unique_ptr<explore::Futures>& mine = futures_[ticket.thread];
      if (!mine) mine = std::make_unique<explore::Futures>(*of_, sought, end, watch(ticket.main));
      const std::size_t first = static_cast<std::size_t>(ticket.number) * chunk;
      for (std::size_t i = first; i < std::min(first + chunk, wanted.size()); ++i) {
        out[i] = mine->fate(wanted[i]);
        ++tried_;
      }
      return FinishedRun{};
    };
    const std::size_t chunks = (wanted.size() + chunk - 1) / chunk;
    spread_runs({.count = chunks, .threads = static_cast<unsigned>(futures_.size()), .run = run, .stop_after = 1});
    return goes_on() ? std::optional(std::move(out)) : std::nullopt;
  }

  bool goes_on() {
    if (wall_seconds() >= until_) is_over_ = true;
    return !is_over_ && !Interrupt::requested();
  }

  void show_progress() {
    constexpr double kSecondsApart = 0.1;
    const double now = wall_seconds();
    if (now - shown_ < kSecondsApart) return;
    shown_ = now;
    progress_.say(fmt::format("looking for decisive events: {:.0f} s, {} continuations of the run", now - begun_, grouped(tried_)));
  }

  const ShrinkCase* of_;
  std::vector<std::unique_ptr<explore::Futures>> futures_;  // one for each thread
  explore::Sought sought_;
  Progress progress_;
  double begun_;
  double until_;
  double shown_ = 0;
  std::atomic<bool> is_over_{false};
  std::atomic<std::uint64_t> tried_{0};
};

/// Records what follows from one event at a node: the fate of the messages that leave, and when its timers fire. Latencies and many
/// waiting times are random choices of this event.
class Departures final : public Sink {
 public:
  Departures(const World& world, EventId event, NodeId node, Time at) : world_(&world), event_(event), node_(node), at_(at) {}
  void write(const Record& record) override {
    if (record.kind == RecordKind::timer && record.node == node_ && record.cause == event_)
      timers_ += fmt::format("{}{} fires after {}", timers_.empty() ? "" : "; ", record.what->name(), brief(record.at - at_));
    if (!travels(record.kind) || record.peer != node_ || record.node == node_) return;
    if (record.event != event_ && record.sent != at_) return;
    sender_ = record.cause;
    Ways& ways = by_type_[std::string(record.what->name())];
    const std::string& to = world_->directory().node_names[index(record.node)];
    if (record.kind == RecordKind::deliver) ways.arrivals.push_back(to + " after " + brief(record.at - at_));
    if (record.kind == RecordKind::drop) ways.losses.push_back(to);
  }
  /// The event whose handler sent them. 0: no message left.
  EventId sender() const { return sender_; }
  /// "RequestVote reaches n1 after 12ms; RequestVote to n2 is lost". If no message left: "ElectionTimeout fires after 171ms", or
  /// nothing.
  std::string text() const {
    std::vector<std::string> parts;
    for (const auto& [type, ways] : by_type_) {
      if (!ways.arrivals.empty()) parts.push_back(fmt::format("{} reaches {}", type, fmt::join(ways.arrivals, ", ")));
      if (!ways.losses.empty()) parts.push_back(fmt::format("{} to {} is lost", type, fmt::join(ways.losses, ", ")));
    }
    return parts.empty() ? timers_ : fmt::format("{}", fmt::join(parts, "; "));
  }

 private:
  struct Ways {
    std::vector<std::string> arrivals;
    std::vector<std::string> losses;
  };

  const World* world_;
  EventId event_;
  NodeId node_;
  Time at_;
  EventId sender_{};
  std::map<std::string, Ways> by_type_;
  std::string timers_;
};

Run run_before(const ShrinkCase& of, EventId event) {
  Run run(of.scenario, of.seed, {.claims = false, .history = false, .decisions = of.decisions});
  advance(run, index(event) - 1);
  return run;
}

}  // namespace

Result<explore::Reasons> reasons_of(const ShrinkCase& of, const Patience& patience) {
  const Interrupt interrupt;
  Oracle oracle(of, patience.jobs, patience.seconds);
  return explore::why(of, oracle.fates(), patience.events, patience.precision);
}

Decisive decisive_events_within(const ShrinkCase& of, const Patience& patience, std::uint64_t spare) {
  const auto reasons = [&] {
    Oracle oracle(of, patience.jobs, patience.seconds);
    const explore::Effort effort{
        .precision = patience.precision, .work = patience.events, .spare = spare, .wanted = oracle.watch(true)};
    return explore::why(of, oracle.fates(), effort);
  }();
  if (!reasons) return {};
  if (Interrupt::requested()) return {.is_partial = true};  // to describe an event, the seed must run several times
  const Waiting waiting("describing the decisive events");
  Decisive out = decisive_events(of, *reasons, 1);
  const bool may_have_missed = reasons->brief && reasons->turns.empty() && !reasons->inevitable;
  out.is_partial = !reasons->complete || may_have_missed;
  return out;
}

std::vector<Told> look_at(const ShrinkCase& of, const Causality& causality, const explore::Reasons& reasons, std::size_t most) {
  constexpr Duration patience{2'000'000'000};  // messages with a longer latency are rare
  constexpr std::uint64_t enough = 100'000;    // events; without a claim that ends the run, messages may multiply without end
  std::vector<Told> out;
  for (const explore::Turn& turn : reasons.turns) {
    if (out.size() < most && !(reasons.fault && reasons.fault->event == turn.event)) out.push_back({turn, false, {}, {}});
  }
  if (reasons.fault) out.push_back({*reasons.fault, true, {}, {}});
  std::sort(out.begin(), out.end(), [](const Told& a, const Told& b) { return a.turn.event < b.turn.event; });
  for (Told& told : out) {
    const EventId event = told.turn.event;
    const Causality::Entry& entry = causality.at(event);
    const Run before = run_before(of, event);
    Run rest = before;
    Departures departures(rest.world(), event, entry.node, entry.at);
    rest.world().watch(&departures);
    const std::uint64_t last = rest.world().counters().events + enough;
    while (rest.world().now() <= entry.at + patience && rest.world().counters().events < last && rest.step()) {
    }
    rest.world().watch(nullptr);
    if (entry.kind != RecordKind::fault) told.departures = departures.text();
    // The messages of a handler wait for its disk. So the text names the handler and not the sync.
    const EventId handler = index(departures.sender()) != 0 ? departures.sender() : entry.cause;
    if (entry.kind == RecordKind::sync && index(handler) != 0) {
      Run earlier = run_before(of, handler);
      told.looks.push_back(look_at_next(earlier, causality.touched(handler)));
    }
    Run run = before;
    told.looks.push_back(look_at_next(run, causality.touched(event)));
  }
  return out;
}

namespace {

/// The request of a client, from its line in the trace: "write key 3 c1.7", "transfer {from 0, to 1}". Empty: the line is about
/// something else.
std::string operation_words(const Value& aside) {
  constexpr std::size_t most = 50;
  const Value* value = aside.find("value");
  const Value* function = value == nullptr ? nullptr : value->find("function");
  if (function == nullptr || function->text() == nullptr) return {};
  if (const Value* input = value->find("input"); input != nullptr && input->text() != nullptr) {
    const auto parsed = parse_json(*input->text());
    return *function->text() + (parsed ? " " + short_text(*parsed, most) : "");
  }
  const Value* written = value->find("value");
  const bool writes = written != nullptr && written->text() != nullptr && !written->text()->empty();
  return fmt::format("{} key {}{}", *function->text(), short_text(*value->find("key"), most),
                     writes ? " " + short_text(*written, most) : "");
}

/// "event 84 at 0.288616s: n1 gets Vote from n3; n1 is leader now; AppendEntries to n2 is lost".
std::string headline(const World& world, const Told& told) {
  const Look& look = told.looks.front();
  std::string out = event_sentence(look.event);
  for (const NodeChange& node : look.nodes) {
    for (const Difference& change : node.changes) {
      if (!change.path.ends_with("/role") || !change.right || change.right->text() == nullptr) continue;
      out += fmt::format("; {} is {} now", world.directory().node_names[index(node.node)], *change.right->text());
    }
  }
  for (const Value& aside : look.asides) {
    const std::string operation = operation_words(aside);
    if (!operation.empty()) out += fmt::format("; it begins {}", operation);
  }
  constexpr std::size_t brief_enough = 120;
  return told.departures.empty() || told.departures.size() > brief_enough ? out : out + "; " + told.departures;
}

}  // namespace

Decisive decisive_events(const ShrinkCase& of, const explore::Reasons& reasons, std::size_t most) {
  if (reasons.turns.empty() && !reasons.fault) return {};
  Run run(of.scenario, of.seed, {.claims = false, .history = false, .decisions = of.decisions});
  Causality causality(run.world());
  run.world().watch(&causality);
  for (const explore::Turn& turn : reasons.turns) advance(run, index(turn.event));
  if (reasons.fault) advance(run, index(reasons.fault->event));
  run.world().watch(nullptr);
  Decisive out;
  for (const Told& told : look_at(of, causality, reasons, most)) {
    const Value& event = told.looks.front().event;
    const auto number = static_cast<std::uint64_t>(*event.find("event")->integer());
    const std::string sample = reasons.brief ? fmt::format("; {} continuations each", told.turn.after.tried) : "";
    out.lines.push_back(fmt::format("{} (the risk of failure rises from {} % to {} %{}{})", headline(run.world(), told),
                                    told.turn.before.percent(), told.turn.after.percent(), told.condition(), sample));
    out.events.push_back(count(number));
    if (!reasons.turns.empty() && told.turn.event == reasons.turns.front().event) out.strongest = EventId{number};
  }
  return out;
}

std::string Decisive::text() const {
  std::string out;
  for (const std::string& line : lines) out += (out.empty() ? "decisive   " : "           ") + wrapped(line, 80, 11, 11) + "\n";
  return out;
}

std::string no_event_text(const explore::Reasons& reasons) {
  if (reasons.inevitable) return "no event: nearly every run fails";
  if (!reasons.complete) return "not known yet";
  std::vector<explore::Risk> curve = reasons.curve;
  curve.push_back({index(reasons.violation.event), reasons.violation.at, 1, 1});
  std::size_t steepest = 1;
  const auto rise = [&](std::size_t i) {
    return static_cast<std::int64_t>(curve[i].percent()) - static_cast<std::int64_t>(curve[i - 1].percent());
  };
  for (std::size_t i = 2; i < curve.size(); ++i) steepest = rise(i) > rise(steepest) ? i : steepest;
  if (curve.size() < 2 || steepest + 1 == curve.size()) return "no event before the violation itself";
  if (curve[steepest].at == Time{})
    return fmt::format("no single event: {} % of the runs fail from the start", curve.front().percent());
  return fmt::format("no single event: from {} % at {} to {} % at {}, in small steps", curve[steepest - 1].percent(),
                     brief(curve[steepest - 1].at - Time{}), curve[steepest].percent(), brief(curve[steepest].at - Time{}));
}

std::string decisive_text(const ShrinkCase& of, const explore::Reasons& reasons) {
  std::string out;
  const Decisive decisive = decisive_events(of, reasons, 1);
  for (const std::string& line : decisive.lines) out += (out.empty() ? "" : ". Then ") + line;
  return out.empty() ? no_event_text(reasons) : out;
}

}  // namespace sim::cli
