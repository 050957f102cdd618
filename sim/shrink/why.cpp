#include "sim/shrink/why.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <utility>

#include "sim/check/failure.hpp"
#include "sim/scenario/build.hpp"
#include "sim/shrink/brief.hpp"
#include "sim/shrink/price.hpp"
#include "sim/shrink/risks.hpp"

namespace sim::explore {

namespace {

std::uint64_t events_of(const Run& run) { return run.world().counters().events; }

/// Run::step(), unless the search is no longer wanted.
bool step_if_wanted(Run& run, const StillWanted& wanted) {
  constexpr std::uint64_t kEventsPerPoll = 16;  // one event of a real program can take milliseconds
  if (wanted && events_of(run) % kEventsPerPoll == 0 && !wanted()) return false;
  return run.step();
}

bool fails_if_wanted(Run& run, const Sought& sought, std::uint64_t most, const StillWanted& wanted) {
  while (run.world().now() <= sought.until && events_of(run) < most && step_if_wanted(run, wanted)) {
  }
  if (wanted && !wanted()) return false;
  if (!run.violated()) {
    if (sought.kind == "history") return run.history_broken();
    const bool at_end = sought.kind == "eventually" || sought.kind == "promise";
    return at_end && run.report().violation() != nullptr;
  }
  return sought.node.empty() || run.report().violation()->node == sought.node;
}

/// The decisions that a run has followed so far. All faults that have not begun are left out.
Decisions calm_decisions(const ShrinkCase& of, const Run& run) {
  const World& world = run.world();
  Decisions all = past_decisions(of.decisions, world);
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

bool fails(Run& run, const Sought& sought, std::uint64_t most) { return fails_if_wanted(run, sought, most, {}); }

Futures::Futures(const ShrinkCase& of, Sought sought, std::uint64_t end) : Futures(of, std::move(sought), end, {}) {}

Futures::Futures(const ShrinkCase& of, Sought sought, std::uint64_t end, StillWanted wanted)
    : of_(&of),
      scenario_(std::make_unique<const Scenario>(long_enough(of.scenario, sought))),
      sought_(std::move(sought)),
      most_(most_events(end)),
      apart_(std::max(end / 64 + 1, kEventsPerCopy)),
      wanted_(std::move(wanted)) {
  known_.emplace_back(*scenario_, of.seed, Run::Options{.history = false, .decisions = of.decisions, .only = sought_.claim});
}

// Moments are requested in any order, but usually in ascending order.
const Run& Futures::after(std::uint64_t event) {
  if (here_ && events_of(*here_) == event) return *here_;
  const auto later = std::upper_bound(known_.begin(), known_.end(), event,
                                      [](std::uint64_t wanted, const Run& run) { return wanted < events_of(run); });
  const Run& nearest = *std::prev(later);
  if (!here_ || events_of(*here_) > event || events_of(*here_) < events_of(nearest)) here_.emplace(nearest);
  while (events_of(*here_) < event && step_if_wanted(*here_, wanted_)) {
    if (events_of(*here_) >= events_of(known_.back()) + apart_) known_.push_back(*here_);
  }
  return *here_;
}

// A world has its faults from the beginning. So this run is made again, with only those that have begun by then.
const Run& Futures::calm_after(std::uint64_t event) {
  constexpr std::size_t kKept = 2;  // a search goes back and forth between the moments before and after a fault
  for (const Run& kept : calm_) {
    if (events_of(kept) == event) return kept;
  }
  if (calm_.size() == kKept) calm_.erase(calm_.begin());
  const Run::Options options{.history = false, .decisions = calm_decisions(*of_, after(event)), .only = sought_.claim};
  Run& run = calm_.emplace_back(*scenario_, of_->seed, options);
  while (events_of(run) < event && step_if_wanted(run, wanted_)) {
  }
  return run;
}

Fate Futures::fate(const Future& future) {
  if (wanted_ && !wanted_()) return {};
  Run run = sought_.calm ? calm_after(future.after) : after(future.after);
  run.world().reseed(future.luck);
  const std::uint64_t before = events_of(run);
  const bool failed = fails_if_wanted(run, sought_, most_, wanted_);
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

/// A fault has begun in the last event. Calm futures have all faults of one instant or none, so its first such event stands for
/// all.
void add_onset(std::vector<std::uint64_t>& onsets, const std::vector<std::uint64_t>& faults, const std::vector<Time>& times) {
  const auto first =
      std::partition_point(faults.begin(), faults.end(), [&](std::uint64_t event) { return times[event] < times.back(); });
  if (onsets.empty() || onsets.back() != *first) onsets.push_back(*first);
}

/// Whether so many events pay for a quick search of a run with this many. It tries some thousand futures.
bool pays_for_search(std::uint64_t spare, std::uint64_t length) {
  const std::uint64_t futures = length <= kShortFuture ? 10'000 : 2'000;
  return spare / futures >= length + kEventsPerCopy;
}

}  // namespace

Result<Reasons> why(const ShrinkCase& of, const Fates& fates, std::uint64_t work, Precision precision) {
  return why(of, fates, Effort{.precision = precision, .work = work});
}

Result<Reasons> why(const ShrinkCase& of, const Fates& fates, const Effort& effort) {
  const Precision precision = effort.precision;
  Reasons out;
  std::vector<Time> times{Time{}};    // time of each event
  std::vector<std::uint64_t> faults;  // events at which a fault begins or ends
  std::vector<std::uint64_t> onsets;  // one for each instant at which a fault begins
  Risks::Budget budget{.work = effort.work, .dear = is_dear(of.scenario)};
  {
    Run run(of.scenario, of.seed, {.decisions = of.decisions});
    while (step_if_wanted(run, effort.wanted)) {
      if (budget.dear && precision == Precision::quick) budget.price += cost_of_last_event(run);
      const Step& step = run.world().last();
      if (step.kind == EventKind::fault) faults.push_back(times.size());
      times.push_back(run.world().now());
      if (step.kind == EventKind::fault && !step.fault_ends) add_onset(onsets, faults, times);
    }
    if (effort.wanted && !effort.wanted()) return out;
    const Report report = run.report();
    if (report.violation() == nullptr) return Error{"", "the run violates no claim"};
    out.violation = *report.violation();
    if (out.violation.failure->needs_whole_run) {  // so any later event may still decide it
      out.violation.at = run.world().now();
      out.violation.event = run.world().last().event;
    }
  }
  if (index(out.violation.event) < times.size()) times.resize(index(out.violation.event) + 1);
  const auto is_too_late = [&](std::uint64_t event) { return event + 1 >= times.size(); };
  std::erase_if(faults, is_too_late);
  std::erase_if(onsets, is_too_late);
  out.brief = effort.spare && !budget.dear && !pays_for_search(*effort.spare, times.size());

  const auto risks_of = [&](const Sought& sought) { return Risks(times, sought, fates, out, budget); };
  const auto ask = [&](const Sought& sought, std::uint64_t too_often) {
    if (out.brief) return answer_briefly(risks_of(sought), too_often, *effort.spare, out);
    return answer(risks_of(sought), too_often, precision, out);
  };
  const auto [usual, narrower, wider] = questions_about(of, out.violation);
  if (!usual.calm) {
    Sought calm = usual;
    calm.calm = true;
    const Samples& samples = budget.dear ? kDear : precision == Precision::full ? kFull : kQuick;
    // The fault leaves two thirds of the spare events to the other search.
    out.fault =
        out.brief ? fault_briefly(risks_of(calm), onsets, *effort.spare / 3, out) : decisive_fault(risks_of(calm), faults, samples);
  }
  if (!ask(usual, narrower ? kOften : kCertain) && narrower) ask(*narrower, kCertain);
  const bool by_start = !out.turns.empty() && out.turns.front().after.at == Time{};
  if (by_start && out.complete && wider && *wider != out.sought) ask(*wider, kCertain);
  if (by_start && out.brief && out.turns.empty()) out.complete = false;  // it has stopped at the start, and may have missed more
  // The whole search of a short run takes a moment, and is better than no answer.
  const bool has_answer = out.fault || !out.turns.empty() || out.inevitable;
  if (out.brief && !has_answer && times.size() <= kShortFuture)
    return why(of, fates, Effort{.precision = precision, .work = effort.work, .wanted = effort.wanted});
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
