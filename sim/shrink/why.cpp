#include "sim/shrink/why.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <utility>

#include "sim/check/failure.hpp"
#include "sim/shrink/price.hpp"

namespace sim::explore {

namespace {

std::uint64_t events_of(const Run& run) { return run.world().counters().events; }

/// The decisions that a run has followed so far. All faults that have not begun are left out.
Decisions past_decisions(const ShrinkCase& of, const Run& run) {
  Decisions all = of.decisions;
  const World& world = run.world();
  const auto to_come = [&](Omission::Kind kind, NodeId node, std::uint64_t number) {
    return index(node) >= world.size() ||
           number >= (kind == Omission::Kind::message ? world.messages_sent(node) : world.timers_fired(node));
  };
  std::erase_if(all.omissions, [&](const Omission& it) { return to_come(it.kind, it.node, it.number); });
  std::erase_if(all.delays, [&](const Delay& it) { return to_come(Omission::Kind::message, it.node, it.number); });
  std::erase_if(all.interventions, [&](const Intervention& it) { return index(it.after) > events_of(run); });
  const Scenario& scenario = run.scenario();
  const std::vector<Occurrence> planned = expand(scenario.plan, of.seed, scenario.faults_stop, scenario.node_names).occurrences;
  const std::vector<std::uint32_t> omitted = std::exchange(all.faults, {});
  for (std::uint32_t i = 0; i < planned.size(); ++i) {
    if (planned[i].at > world.now() || std::binary_search(omitted.begin(), omitted.end(), i)) all.faults.push_back(i);
  }
  return all;
}

}  // namespace

std::uint64_t most_events(std::uint64_t end) { return 8 * end + 2'000; }

Scenario long_enough(Scenario scenario, const Sought& sought) {
  scenario.duration = std::max(scenario.duration, sought.until);
  return scenario;
}

bool fails(Run& run, const Sought& sought, std::uint64_t most) {
  while (run.world().now() <= sought.until && events_of(run) < most && run.step()) {
  }
  if (!run.violated()) {
    if (sought.kind == "history") return run.history_broken();
    const bool at_end = sought.kind == "eventually" || sought.kind == "promise";
    return at_end && run.report().violation() != nullptr;
  }
  return sought.node.empty() || run.report().violation()->node == sought.node;
}

Futures::Futures(const ShrinkCase& of, Sought sought, std::uint64_t end)
    : of_(&of),
      scenario_(std::make_unique<const Scenario>(long_enough(of.scenario, sought))),
      sought_(std::move(sought)),
      most_(most_events(end)),
      apart_(end / 64 + 1) {
  known_.emplace_back(*scenario_, of.seed, Run::Options{.history = false, .decisions = of.decisions, .only = sought_.claim});
}

// Moments are requested in any order, but usually in ascending order.
const Run& Futures::after(std::uint64_t event) {
  if (here_ && events_of(*here_) == event) return *here_;
  const auto later = std::upper_bound(known_.begin(), known_.end(), event,
                                      [](std::uint64_t wanted, const Run& run) { return wanted < events_of(run); });
  const Run& nearest = *std::prev(later);
  if (!here_ || events_of(*here_) > event || events_of(*here_) < events_of(nearest)) here_.emplace(nearest);
  while (events_of(*here_) < event && here_->step()) {
    if (events_of(*here_) >= events_of(known_.back()) + apart_) known_.push_back(*here_);
  }
  return *here_;
}

// A world has its faults from the beginning. So this run is made again, with only those that have begun by then.
const Run& Futures::calm_after(std::uint64_t event) {
  if (calm_ && events_of(*calm_) == event) return *calm_;
  calm_.emplace(*scenario_, of_->seed,
                Run::Options{.history = false, .decisions = past_decisions(*of_, after(event)), .only = sought_.claim});
  while (events_of(*calm_) < event && calm_->step()) {
  }
  return *calm_;
}

Fate Futures::fate(const Future& future) {
  Run run = sought_.calm ? calm_after(future.after) : after(future.after);
  run.world().reseed(future.luck);
  const std::uint64_t before = events_of(run);
  const bool failed = fails(run, sought_, most_);
  return {failed, events_of(run) - before};
}

Fates fates_of(const ShrinkCase& of) {
  struct Held {
    Sought sought;
    Futures futures;
  };
  auto held = std::make_shared<std::optional<Held>>();
  return [&of, held](const Sought& sought, std::uint64_t end, std::span<const Future> futures) {
    if (!*held || (*held)->sought != sought) held->emplace(Held{sought, Futures(of, sought, end)});
    std::vector<Fate> out;
    for (const Future& future : futures) out.push_back((*held)->futures.fate(future));
    return std::optional(std::move(out));
  };
}

namespace {

constexpr std::uint64_t kParts = 40;      // number of parts of the curve
constexpr std::size_t kGaps = 4;          // gaps that are searched at the same time
constexpr std::int64_t kLargeRise = 150;  // thousandths
constexpr std::size_t kTurns = 5;         // maximum number of decisive events
constexpr std::uint64_t kOften = 60;      // percent: failures are too frequent to find the moment when they became likely
constexpr std::uint64_t kCertain = 90;    // percent

/// How many futures each moment gets.
struct Samples {
  bool whole_curve;     // at first, all moments of the curve are tried, or only those of kFewParts...
  std::uint64_t least;  // ...with at least and at most this number of futures, as the budget allows
  std::uint64_t most;
  std::uint64_t fine;           // for a moment next to which the risk rises
  std::uint64_t sure;           // for a moment next to one of...
  std::size_t candidates;       // ...so many events
  std::int64_t rise;            // the smallest rise that is searched, in thousandths
  std::uint64_t at_first = 64;  // number of futures that decide which failures count
};
constexpr Samples kFull{.whole_curve = true, .least = 12, .most = 192, .fine = 64, .sure = 256, .candidates = 8, .rise = 50};
constexpr Samples kQuick{.whole_curve = false, .least = 32, .most = 32, .fine = 32, .sure = 128, .candidates = 3, .rise = 120};
/// For runs that are dear (price.hpp).
constexpr Samples kDear{
    .whole_curve = false, .least = 12, .most = 12, .fine = 16, .sure = 32, .candidates = 2, .rise = 250, .at_first = 24};
/// The risk often falls and rises again near the end, and futures are short there.
constexpr std::array<std::size_t, 8> kFewParts{0, 10, 20, 30, 35, 38, 39, kParts};
/// If futures have at most this number of events, the full precision is quick too.
constexpr std::uint64_t kShortFuture = 200;

/// What a search may use.
struct Budget {
  std::uint64_t work = 0;
  std::uint64_t price = 0;  // of each future; 0: a future costs its own events
  bool dear = false;
};

/// The risk at the moments of one run. Every moment is tried with the same sets of random choices, numbered from 1. So a message
/// has the same latency and loss after each moment. Two moments then differ only by the events between them.
class Risks {
 public:
  Risks(const std::vector<Time>& times, Sought sought, const Fates& fates, Reasons& out, Budget budget)
      : times_(&times), sought_(std::move(sought)), fates_(&fates), out_(&out), budget_(budget) {}

  const std::vector<Time>& times() const { return *times_; }
  const Sought& sought() const { return sought_; }
  std::uint64_t work() const { return budget_.work; }
  bool dear() const { return budget_.dear; }

  /// Tries each moment with this number of futures. False: the budget ran out, or the search was stopped.
  bool ask(const std::vector<std::uint64_t>& moments, std::uint64_t futures) {
    std::vector<Future> wanted;
    for (const std::uint64_t moment : moments) {
      for (std::uint64_t luck = known_[moment].size(); luck < futures; ++luck) wanted.push_back({moment, luck + 1});
    }
    std::sort(wanted.begin(), wanted.end(),
              [](const Future& a, const Future& b) { return a.after != b.after ? a.after < b.after : a.luck < b.luck; });
    wanted.erase(std::unique(wanted.begin(), wanted.end(),
                             [](const Future& a, const Future& b) { return a.after == b.after && a.luck == b.luck; }),
                 wanted.end());
    if (wanted.empty()) return true;
    if (out_->events >= budget_.work || (out_->futures + wanted.size()) * budget_.price > budget_.work) return false;
    const auto answers = (*fates_)(sought_, times_->size() - 1, wanted);
    if (!answers) return false;
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      known_[wanted[i].after].push_back((*answers)[i].fails);
      out_->events += (*answers)[i].events;
    }
    out_->futures += wanted.size();
    return true;
  }

  Risk at(std::uint64_t moment) const {
    const std::vector<bool>& fates = known_.at(moment);
    return {moment, (*times_)[moment], static_cast<std::uint64_t>(std::count(fates.begin(), fates.end(), true)), fates.size()};
  }

  /// The last moment that was tried, up to this one.
  std::uint64_t known_until(std::uint64_t moment) const { return std::prev(known_.upper_bound(moment))->first; }

  /// Two neighbouring moments between which the risk seems to rise.
  struct Gap {
    std::uint64_t from = 0;
    std::uint64_t to = 0;
    std::uint64_t futures = 0;  // that both moments have
    std::int64_t rise = 0;      // in thousandths
    bool significant = false;   // two and a half standard deviations
  };
  /// All such gaps, the greatest rise first.
  std::vector<Gap> gaps() const {
    std::vector<Gap> out;
    for (auto to = known_.begin(); to != known_.end(); ++to) {
      if (to == known_.begin()) continue;
      const auto from = std::prev(to);
      const std::size_t both = std::min(from->second.size(), to->second.size());
      std::int64_t worse = 0;
      std::int64_t better = 0;
      for (std::size_t i = 0; i < both; ++i) {
        worse += !from->second[i] && to->second[i] ? 1 : 0;
        better += from->second[i] && !to->second[i] ? 1 : 0;
      }
      const std::int64_t rise = worse - better;
      if (rise <= 0) continue;
      out.push_back({.from = from->first,
                     .to = to->first,
                     .futures = both,
                     .rise = 1000 * rise / static_cast<std::int64_t>(both),
                     .significant = 4 * rise * rise >= 25 * (worse + better)});
    }
    std::stable_sort(out.begin(), out.end(), [](const Gap& a, const Gap& b) { return a.rise > b.rise; });
    return out;
  }

 private:
  const std::vector<Time>* times_;
  Sought sought_;
  const Fates* fates_;
  Reasons* out_;
  Budget budget_;
  std::map<std::uint64_t, std::vector<bool>> known_;  // by moment: whether the run fails with random choices number 1, 2, ...
};

/// The moments of the curve: after the last event of each part of the time.
std::vector<std::uint64_t> parts_of(const std::vector<Time>& times) {
  std::vector<std::uint64_t> out;
  const std::int64_t end = times.back().ns;
  for (std::uint64_t i = 0; i < kParts; ++i) {
    const Time at{end / static_cast<std::int64_t>(kParts) * static_cast<std::int64_t>(i)};
    const auto later = std::upper_bound(times.begin() + 1, times.end() - 1, at);
    out.push_back(i == 0 ? 0 : static_cast<std::uint64_t>(later - times.begin()) - 1);
  }
  out.push_back(times.size() - 2);  // just before the violation
  return out;
}

/// Narrows the gaps down to the events at which the risk rises. A large rise that may be chance gets more futures first. False: the
/// budget ran out, or the search was stopped.
bool close_in(Risks& risks, const Samples& samples) {
  while (true) {
    std::vector<std::uint64_t> next;
    std::optional<Risks::Gap> doubtful;
    for (const Risks::Gap& gap : risks.gaps()) {
      if (!gap.significant && !doubtful && gap.rise >= kLargeRise && gap.futures < samples.sure) doubtful = gap;
      if (!gap.significant || gap.to - gap.from < 2 || gap.rise < samples.rise) continue;
      next.insert(next.end(), {gap.from, gap.from + (gap.to - gap.from) / 2, gap.to});
      if (next.size() == 3 * kGaps) break;
    }
    if (next.empty() && !doubtful) return true;
    const bool asked = next.empty() ? risks.ask({doubtful->from, doubtful->to}, std::min(2 * doubtful->futures, samples.sure))
                                    : risks.ask(next, samples.fine);
    if (!asked) return false;
  }
}

/// Tries the moments of the curve, and then more and more where the risk rises. False: the budget ran out, or the search was
/// stopped.
bool measure(Risks& risks, const std::vector<std::uint64_t>& parts, std::uint64_t each, const Samples& samples) {
  std::vector<std::uint64_t> first;
  first.reserve(kFewParts.size());
  for (const std::size_t i : kFewParts) first.push_back(parts[i]);
  if (samples.whole_curve) first = parts;
  if (!risks.ask(first, std::clamp(each, samples.least, samples.most)) || !close_in(risks, samples)) return false;
  std::vector<std::uint64_t> ends;
  for (const Risks::Gap& gap : risks.gaps()) {
    if (gap.significant && gap.to - gap.from == 1 && ends.size() < 2 * samples.candidates)
      ends.insert(ends.end(), {gap.from, gap.to});
  }
  return risks.ask(ends, samples.sure);
}

/// The single events at which the risk rises, the greatest rise first.
std::vector<Turn> turns_of(const Risks& risks) {
  std::vector<Turn> out;
  for (const Risks::Gap& gap : risks.gaps()) {
    if (!gap.significant || gap.to - gap.from != 1 || gap.rise < 30 || out.size() == kTurns) continue;
    out.push_back({EventId{gap.to}, risks.at(gap.from), risks.at(gap.to)});
  }
  // Random choices at the start of a node are not a useful answer. So a start is reported only if it caused half of the risk,
  // or if there is no other event.
  const auto at_birth = [](const Turn& turn) {
    return turn.after.at == Time{} && turn.after.percent() < turn.before.percent() + 50;
  };
  if (!std::all_of(out.begin(), out.end(), at_birth)) std::erase_if(out, at_birth);
  return out;
}

/// The fault at which the risk rises most. It goes back from the last of these events, until hardly any future fails.
std::optional<Turn> decisive_fault(Risks risks, const std::vector<std::uint64_t>& faults, const Samples& samples) {
  constexpr std::size_t kMost = 16;    // events
  constexpr std::uint64_t kEach = 24;  // futures
  constexpr std::uint64_t kRare = 10;  // percent
  for (std::size_t back = 1; back <= std::min(kMost, faults.size()); ++back) {
    const std::uint64_t event = faults[faults.size() - back];
    if (!risks.ask({event - 1, event}, kEach)) return std::nullopt;
    if (risks.at(event - 1).percent() < kRare) break;
  }
  for (const Risks::Gap& gap : risks.gaps()) {
    if (gap.to - gap.from != 1 || !std::binary_search(faults.begin(), faults.end(), gap.to)) continue;
    if (!risks.ask({gap.from, gap.to}, samples.sure)) break;
    const Turn turn{EventId{gap.to}, risks.at(gap.from), risks.at(gap.to)};
    return turn.after.percent() >= turn.before.percent() + kRare ? std::optional(turn) : std::nullopt;
  }
  return std::nullopt;
}

/// Whether shrink() has made this case. Then its faults and omissions were chosen to make it fail, and it may end at once.
bool is_shrunk(const ShrinkCase& of, const ClaimReport& violation) {
  const bool ends_with_it = violation.kind != "eventually" && !violation.failure->needs_whole_run;
  const bool cut = ends_with_it && of.scenario.duration - violation.at <= 1_us;
  return cut || !of.decisions.omissions.empty() || !of.decisions.faults.empty();
}

/// Which failures count.
struct Questions {
  Sought usual;
  std::optional<Sought> narrower;  // if most runs fail sooner or later
  std::optional<Sought> wider;     // if the start of a node seems decisive: perhaps it only decides how soon the run fails
};

Questions questions_about(const ShrinkCase& of, const ClaimReport& violation) {
  const Time end = of.scenario.duration;
  const bool shrunk = is_shrunk(of, violation);
  Questions out{{.claim = violation.name, .kind = violation.kind, .node = {}, .until = end, .calm = shrunk}, {}, {}};
  if (violation.kind == "eventually" || violation.kind == "promise") return out;
  // With other random choices, the same bug may take longer to show.
  const auto later_by = [&](std::int64_t percent) { return violation.at + (violation.at - Time{}) * percent / 100; };
  out.wider = out.usual;
  out.wider->until = shrunk ? later_by(300) + 1_s : std::min(end, later_by(300) + 1_s);
  out.usual.until = shrunk ? later_by(50) : std::min(end, later_by(25));
  if (shrunk) return out;
  out.narrower = out.usual;
  out.narrower->until = std::min(end, later_by(2));
  if (violation.kind == "always") out.narrower->node = violation.node;
  return out;
}

/// Writes the curve and the decisive events of one question into `out`. False: the risk at the start is at least `too_often`
/// percent, so nothing more was measured.
bool answer(Risks risks, std::uint64_t too_often, Precision precision, Reasons& out) {
  out.sought = risks.sought();
  out.complete = out.inevitable = false;
  out.curve.clear();
  out.turns.clear();
  const std::uint64_t spent = out.events;
  const std::uint64_t at_first = (risks.dear() ? kDear : kFull).at_first;
  if (!risks.ask({0}, at_first)) return true;
  out.complete = out.inevitable = risks.at(0).percent() >= kCertain;
  if (risks.at(0).percent() >= too_often) return false;
  const std::uint64_t length = std::max<std::uint64_t>(risks.times().size(), (out.events - spent) / at_first / 2);  // of a future
  const std::vector<std::uint64_t> parts = parts_of(risks.times());
  const Samples& samples = risks.dear() ? kDear : precision == Precision::full || length <= kShortFuture ? kFull : kQuick;
  out.complete = measure(risks, parts, risks.work() / 3 / (kParts * length), samples);
  for (const std::uint64_t part : parts) {
    const std::uint64_t moment = risks.known_until(part);
    if (samples.whole_curve || out.curve.empty() || out.curve.back().event != moment) out.curve.push_back(risks.at(moment));
  }
  out.turns = turns_of(risks);
  return true;
}

}  // namespace

Result<Reasons> why(const ShrinkCase& of, const Fates& fates, std::uint64_t work, Precision precision) {
  Reasons out;
  std::vector<Time> times{Time{}};    // time of each event
  std::vector<std::uint64_t> faults;  // events at which a fault begins or ends
  Budget budget{.work = work, .dear = is_dear(of.scenario)};
  {
    Run run(of.scenario, of.seed, {.decisions = of.decisions});
    while (run.step()) {
      if (budget.dear && precision == Precision::quick) budget.price += cost_of_last_event(run);
      if (run.world().last().kind == EventKind::fault) faults.push_back(times.size());
      times.push_back(run.world().now());
    }
    const Report report = run.report();
    if (report.violation() == nullptr) return Error{"", "the run violates no claim"};
    out.violation = *report.violation();
    if (out.violation.failure->needs_whole_run) {  // so any later event may still decide it
      out.violation.at = run.world().now();
      out.violation.event = run.world().last().event;
    }
  }
  if (index(out.violation.event) < times.size()) times.resize(index(out.violation.event) + 1);
  std::erase_if(faults, [&](std::uint64_t event) { return event + 1 >= times.size(); });

  const auto risks_of = [&](const Sought& sought) { return Risks(times, sought, fates, out, budget); };
  const auto [usual, narrower, wider] = questions_about(of, out.violation);
  if (!usual.calm) {
    Sought calm = usual;
    calm.calm = true;
    out.fault = decisive_fault(risks_of(calm), faults, budget.dear ? kDear : precision == Precision::full ? kFull : kQuick);
  }
  if (!answer(risks_of(usual), narrower ? kOften : kCertain, precision, out) && narrower)
    answer(risks_of(*narrower), kCertain, precision, out);
  const bool by_start = !out.turns.empty() && out.turns.front().after.at == Time{};
  if (by_start && out.complete && wider && *wider != out.sought) answer(risks_of(*wider), kCertain, precision, out);
  return out;
}

std::optional<Reasons> glance(const ShrinkCase& of, const std::function<bool()>& goes_on) {
  const Fates fates = fates_of(of);
  std::uint64_t events = 0;
  const auto asked = [&](const Sought& sought, std::uint64_t end,
                         std::span<const Future> futures) -> std::optional<std::vector<Fate>> {
    std::vector<Fate> out;
    for (const Future& future : futures) {
      // The budget is checked only between two questions. For a long run, one question can cost many times the budget.
      if (events > 2 * kQuickWork || !goes_on()) return std::nullopt;
      out.push_back(fates(sought, end, {&future, 1})->front());
      events += out.back().events;
    }
    return out;
  };
  auto out = why(of, asked, kQuickWork, Precision::quick);
  return out.ok() ? std::optional(*std::move(out)) : std::nullopt;
}

namespace {

// The messages of a handler wait for its disk. So for a sync, this returns the event whose message left with it.
std::uint32_t handler_behind(const Timeline& timeline, std::uint32_t number) {
  const Timeline::Event& event = timeline.event(number);
  if (event.kind != RecordKind::sync) return number;
  const auto sooner = [](const Timeline::Message& message, Time at) { return message.sent < at; };
  for (auto m = std::lower_bound(timeline.messages.begin(), timeline.messages.end(), event.at, sooner);
       m != timeline.messages.end() && m->sent == event.at; ++m) {
    if (m->from == event.node && m->to != event.node && m->cause != 0) return m->cause;
  }
  return event.cause != 0 ? event.cause : number;
}

}  // namespace

void tell(const Reasons& reasons, Timeline& timeline) {
  std::map<std::uint64_t, Risk> known;  // by moment: next to a decisive event, the risk is known best
  for (const Turn& turn : reasons.turns) {
    known.emplace(turn.before.event, turn.before);
    known.emplace(turn.after.event, turn.after);
  }
  for (const Risk& risk : reasons.curve) {
    if (risk.tried > 0) known.emplace(risk.event, risk);
  }
  const ClaimReport& violation = reasons.violation;
  const std::uint64_t end = index(violation.event);
  if (known.size() < 2) known.clear();  // one moment alone tells nothing about the others
  if (!known.empty()) known.emplace(end, Risk{end, violation.at, 1, 1});
  timeline.risk.clear();
  for (const auto& [event, risk] : known)
    timeline.risk.push_back({risk.at, static_cast<std::uint32_t>(event), static_cast<std::uint32_t>(risk.percent())});
  timeline.decisive.clear();
  std::map<std::uint32_t, Timeline::Decisive> decisive;
  for (const Turn& turn : reasons.turns) {
    const std::uint32_t told = handler_behind(timeline, static_cast<std::uint32_t>(index(turn.event)));
    const auto before = static_cast<std::uint32_t>(turn.before.percent());
    const auto after = static_cast<std::uint32_t>(turn.after.percent());
    const auto [at, fresh] = decisive.try_emplace(told, Timeline::Decisive{told, before, after});
    if (!fresh) at->second = {told, std::min(at->second.before, before), std::max(at->second.after, after)};
  }
  if (const std::optional<Turn>& fault = reasons.fault) {
    const auto event = static_cast<std::uint32_t>(index(fault->event));
    decisive[event] = {.event = event,
                       .before = static_cast<std::uint32_t>(fault->before.percent()),
                       .after = static_cast<std::uint32_t>(fault->after.percent()),
                       .calm = true};
  }
  for (const auto& [number, one] : decisive) timeline.decisive.push_back(one);
}

}  // namespace sim::explore
