#include "sim/explore/shrink.hpp"

#include <algorithm>
#include <initializer_list>
#include <limits>
#include <utility>

#include "sim/explore/infection.hpp"
#include "sim/explore/shrink_search.hpp"

namespace sim {

namespace {

RunSize size_of(const Run& run, const Report& report) {
  RunSize out;
  for (const SystemPlan& system : run.scenario().systems) out.nodes += system.members.size();
  for (const ClientPlan& group : run.scenario().clients) out.clients += group.members.size();
  out.events = report.counters.events;
  out.delivered = report.counters.delivered;
  out.timers = report.counters.timers;
  out.faults = report.faults.size();
  out.virtual_time = report.virtual_time;
  return out;
}

/// Shrinks one run. Of its scenario, only the length may change. Ends when `until` thousandths of the budget are used.
void shrink_run(ShrinkSearch& search, std::uint64_t until) {
  shrink_duration(search);
  shrink_faults(search);
  for (std::uint64_t before = 0; before != search.size().events && search.spent() < until && !search.stopped();) {
    before = search.size().events;
    shrink_events(search, until);
    shrink_duration(search);
    shrink_faults(search);
  }
}

/// A person can read a run with this number of events. A shorter one is hardly worth the work.
constexpr std::uint64_t kShort = 100;

/// With so few events, two variants of the scenario are enough.
constexpr std::uint64_t kTiny = 60;

/// A longer run may also get other settings: longer periods and smaller counts. They make it differ more from the original.
constexpr std::uint64_t kReadable = 150;

/// A run with more events than this needs much work to shrink, so the search for a good start must come first.
constexpr std::uint64_t kLong = 400;

/// Number of other seeds to start from, for each simple scenario. It is not known in advance which one shrinks most.
constexpr std::size_t kOthers = 100;
constexpr std::size_t kScenarios = 3;

/// A case that is this many times as long as the shortest one is not worth rough work.
constexpr std::uint64_t kTimesLonger = 8;

/// A change of the scenario is never tried with more than this many times ShrinkOptions::effort.
constexpr std::uint64_t kMostEffort = 16;

/// The budget is used up to these points, in thousandths, by one stage after the other.
constexpr std::uint64_t kForEnd = 200;
constexpr std::uint64_t kForVariants = 350;
constexpr std::uint64_t kForScenario = 450;
constexpr std::uint64_t kForSeeds = 500;
constexpr std::uint64_t kForRoughWork = 620;
constexpr std::uint64_t kForEvents = 700;
constexpr std::uint64_t kForRandomChanges = 800;
constexpr std::uint64_t kForOtherScenarios = 850;
constexpr std::uint64_t kAll = 1000;
/// For a stage that must finish, even if that takes a little more than the budget.
constexpr std::uint64_t kNoEnd = std::numeric_limits<std::uint64_t>::max();

bool shorter(const FailingCase& a, const FailingCase& b) { return a.size.events < b.size.events; }
bool same_size(const RunSize& a, const RunSize& b) {
  return a.events == b.events && a.delivered == b.delivered && a.timers == b.timers && a.virtual_time == b.virtual_time;
}

/// Simpler scenarios for the current case, and then other seeds that fail in them. In both parts, the shortest run is first. An
/// early change decides which later changes can work. So it makes several variants, each from the beginning, with more and more
/// work for each change. At last it tries the best ones again with all the work.
std::vector<FailingCase> simple_cases(ShrinkSearch& search, const ShrinkOptions& options) {
  const FailingCase original = search.failing();
  std::vector<FailingCase> out;
  const auto shortest = [&] {
    return out.empty() ? original.size.events : std::min_element(out.begin(), out.end(), shorter)->size.events;
  };
  const auto is_long = [&] { return !out.empty() && shortest() > kLong; };
  const auto is_readable = [&] { return out.empty() || shortest() <= kReadable; };
  for (const std::uint64_t part : std::initializer_list<std::uint64_t>{64, 32, 16, 8}) {
    // For a long run, more work on the best case is better than another beginning.
    if (part == 8 && is_long()) break;
    if (part <= 16 && shortest() <= kTiny) break;
    search.restart(original);
    search.set_effort(options.effort / part);
    shrink_scenario(search, kForVariants, {.times_first = is_long() && part == 32, .periods = !is_readable()});
    out.push_back(search.failing());
  }
  if (shortest() > kTiny) {
    search.restart(*std::min_element(out.begin(), out.end(), shorter));
    search.set_effort(options.effort / 2);
    shrink_scenario(search, kForScenario, {.times_first = true, .periods = !is_readable()});
    out.push_back(search.failing());
  }
  search.begin_stage("seeds");
  std::stable_sort(out.begin(), out.end(), shorter);
  const std::size_t variants = out.size();
  for (std::size_t i = 0, simple = std::min(variants, kScenarios); i < simple; ++i) {
    search.restart(out[i]);
    const std::vector<FailingCase> others = search.others(kOthers, kForSeeds);
    out.insert(out.end(), others.begin(), others.end());
  }
  std::stable_sort(out.begin() + static_cast<std::ptrdiff_t>(variants), out.end(), shorter);
  // If there are few random choices, many seeds give the same run.
  std::vector<FailingCase> different;
  for (FailingCase& it : out) {
    const auto same_run = [&](const FailingCase& other) { return same_size(other.size, it.size); };
    if (std::none_of(different.begin(), different.end(), same_run)) different.push_back(std::move(it));
  }
  return different;
}

/// Leaves out the cheap parts of each case.
void shrink_roughly(ShrinkSearch& search, std::vector<FailingCase>& cases, std::uint64_t until) {
  for (FailingCase& it : cases) {
    if (search.spent() >= until || search.stopped()) break;
    search.restart(it);
    shrink_events(search, until, true);
    it = search.failing();
  }
}

/// The shortest run, and the case from which it was made by leaving out events.
struct Shortest {
  FailingCase start;
  FailingCase run;
};

/// Leaves out single events of these cases. If the shortest run is still long, it ends when `until` thousandths of the budget are
/// used, because other stages can do more for it.
Shortest shrink_each(ShrinkSearch& search, std::vector<FailingCase> starts, std::uint64_t until) {
  if (starts.size() > 1 && starts.front().size.events > kLong) {
    const std::uint64_t most = std::min_element(starts.begin(), starts.end(), shorter)->size.events * kTimesLonger;
    std::erase_if(starts, [&](const FailingCase& it) { return it.size.events > most; });
    shrink_roughly(search, starts, kForRoughWork);
  }
  std::stable_sort(starts.begin(), starts.end(), shorter);
  Shortest out{.start = starts.front(), .run = starts.front()};
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const std::uint64_t times = out.run.size.events > kShort ? 8 : 4;
    const bool hopeless = starts[i].size.events / times > out.run.size.events;
    const std::uint64_t end = i > 0 && out.run.size.events > kReadable && !search.fair() ? until : kNoEnd;
    if (i > 0 && (hopeless || search.spent() >= end || search.stopped())) continue;
    search.restart(starts[i]);
    shrink_run(search, end);
    if (i > 0 && search.size().events >= out.run.size.events) continue;
    if (search.spent() >= end) shrink_run(search, kNoEnd);  // the new best run was cut off, so it is not 1-minimal yet
    out = {.start = std::move(starts[i]), .run = search.failing()};
  }
  return out;
}

/// Spends more of the budget on the scenario of a run that is still long, with more and more work for each change.
void simplify_again(ShrinkSearch& search, const ShrinkOptions& options, Shortest& found) {
  for (std::uint64_t times = 1; times <= kMostEffort; times *= 2) {
    if (found.run.size.events <= kReadable || search.spent() >= kForOtherScenarios || search.stopped()) return;
    search.restart(found.start);
    search.set_effort(options.effort * times);
    const auto left = [&] { return kForOtherScenarios - std::min(kForOtherScenarios, search.spent()); };
    shrink_scenario(search, search.spent() + left() / 2, {.times_first = true, .periods = true});
    std::vector<FailingCase> starts{search.failing()};
    search.begin_stage("seeds");
    const std::vector<FailingCase> others = search.others(kOthers, search.spent() + left() / 4);
    starts.insert(starts.end(), others.begin(), others.end());
    Shortest again = shrink_each(search, std::move(starts), kForOtherScenarios);
    if (again.run.size.events < found.run.size.events) found = std::move(again);
  }
}

/// Scenarios that are made from this one by random changes, and then other seeds of the best one.
std::vector<FailingCase> varied_cases(ShrinkSearch& search, const ShrinkOptions& options, const FailingCase& start,
                                      std::uint64_t until) {
  const auto part = [&](std::uint64_t of) { return search.spent() + (until - std::min(until, search.spent())) / of; };
  std::vector<FailingCase> out = vary(search, start, part(2), 2 * options.effort);
  search.restart(out.front());
  search.begin_stage("seeds");
  const std::vector<FailingCase> others = search.others(kOthers, part(4));
  out.insert(out.end(), others.begin(), others.end());
  return out;
}

/// Makes random changes of the scenario of a run that is still long, as long as they help.
void vary_again(ShrinkSearch& search, const ShrinkOptions& options, Shortest& found) {
  const Value original = found.start.it.scenario.source;
  while (found.run.size.events > kReadable && search.spent() < kForRandomChanges && !search.stopped()) {
    Shortest again = shrink_each(search, varied_cases(search, options, found.start, kForRandomChanges), kForRandomChanges);
    if (again.run.size.events >= found.run.size.events) return;
    search.restart(std::move(again.run));
    take_back(search, original);
    found = {.start = std::move(again.start), .run = search.failing()};
  }
}

// See WantedClaim::of_liveness.
bool silenced(const Run& run, const WantedClaim& claim) {
  return claim.of_liveness() && run.world().omitted_at() >= run.quiet_from();
}

constexpr std::uint64_t kBuilding = 300;  // work to build a world, in events

/// Whether a liveness claim still fails if it gets its original time. Otherwise the small run shows only that something takes time.
bool fails_for_good(const ShrinkCase& it, const WantedClaim& claim, std::uint64_t& work) {
  const Duration bound = time_to_come_true(it.scenario, claim);
  if (!claim.of_liveness() || bound >= claim.bound) return true;
  Scenario patient = it.scenario;
  patient.within[claim.name] = claim.bound;
  patient.duration = patient.duration + (claim.bound - bound);
  Run run(patient, it.seed, {.claims = true, .history = false, .decisions = it.decisions, .only = claim.name});
  run.finish();
  work += kBuilding + run.world().counters().events;
  return run.violated() || (claim.of_progress() && run.report().violation() != nullptr);
}

/// The time that a liveness claim gets in every smaller run: the protocol's own bound, if the run also fails with it. A run that
/// was shrunk before has less.
Duration usual_bound(const ShrinkCase& failing, WantedClaim claim, std::uint64_t& work) {
  const Duration bound = time_to_come_true(failing.scenario, claim);
  Scenario usual = failing.scenario;
  usual.within.erase(claim.name);
  claim.bound = time_to_come_true(usual, claim);
  return claim.bound > bound && fails_for_good(failing, claim, work) ? claim.bound : bound;
}

/// Whether a first attempt hardly simplifies the scenario. It leaves the case as it was.
bool resists(ShrinkSearch& search, const ShrinkOptions& options) {
  const FailingCase before = search.failing();
  search.set_effort(options.effort / 64);
  shrink_scenario(search, kForVariants, {});
  const bool hardly = search.size().events > before.size.events / 2;
  search.restart(before);
  return hardly;
}

}  // namespace

bool fails_without_mutants(const ShrinkCase& it, const WantedClaim& claim, Time until, std::uint64_t& work) {
  const Scenario correct = explore::correct_version(it.scenario);
  Run run(correct, it.seed, {.claims = true, .history = claim.at_end(), .decisions = it.decisions, .only = claim.name});
  if (claim.kind != "always") until = Time::max();
  while (run.world().now() <= until && run.step()) {
  }
  work += kBuilding + run.world().counters().events;
  return run.violated() || (!claim.judged_by_event() && run.report().violation() != nullptr);
}

std::optional<RunSize> size_if_failing(const ShrinkCase& it, const WantedClaim& claim, std::uint64_t most, std::uint64_t& work) {
  const bool history = claim.at_end();
  // Hardly any candidate violates the claim, so first only this claim is checked...
  Run run(it.scenario, it.seed, {.claims = true, .history = history, .decisions = it.decisions, .only = claim.name});
  bool over = false;
  while (run.world().counters().events < most && !over) over = !run.step();
  work += kBuilding + run.world().counters().events;
  if (!over && run.step()) return std::nullopt;
  if (silenced(run, claim)) return std::nullopt;
  if (!run.violated() && (claim.judged_by_event() || run.report().violation() == nullptr)) return std::nullopt;
  // ... and if it is violated, the other claims must hold until then.
  Run whole(it.scenario, it.seed, {.claims = true, .history = history, .decisions = it.decisions});
  whole.finish();
  work += kBuilding + whole.world().counters().events;
  const Report report = whole.report();
  const ClaimReport* violation = report.violation();
  if (violation == nullptr || violation->name != claim.name || silenced(whole, claim)) return std::nullopt;
  if (claim.by_mutant && fails_without_mutants(it, claim, whole.world().now(), work)) return std::nullopt;
  if (!fails_for_good(it, claim, work)) return std::nullopt;
  return size_of(whole, report);
}

std::uint64_t ShrinkSearch::spent() const {
  const std::uint64_t time = options_->watcher == nullptr ? 0 : options_->watcher->used();
  return time > 0 ? time : work_ / std::max<std::uint64_t>(1, options_->work / kAll);
}

bool ShrinkSearch::go_on() {
  const bool wanted = options_->watcher == nullptr || options_->watcher->go_on(stage_, size(), runs_);
  stopped_ = stopped_ || runs_ >= options_->runs || !wanted;
  runs_ += stopped_ ? 0 : 1;
  return !stopped_;
}

bool ShrinkSearch::attempt(ShrinkCase candidate, std::uint64_t most) { return go_on() && take(std::move(candidate), most); }

bool ShrinkSearch::take(ShrinkCase candidate, std::uint64_t most) {
  const auto size = size_if_failing(candidate, claim_, most, work_);
  if (!size) return false;
  best_ = {std::move(candidate), *size};
  return true;
}

bool ShrinkSearch::attempt(Decisions decisions, std::uint64_t most) {
  return attempt(ShrinkCase{best().scenario, best().seed, std::move(decisions)}, most);
}

bool ShrinkSearch::attempt(const Value& document, std::uint64_t most) {
  if (stopped_) return false;
  const Loaded loaded = load_scenario(document, *registry_);
  if (!loaded.scenario) return false;
  if (attempt(ShrinkCase{*loaded.scenario, best().seed, best().decisions}, most)) return true;
  const std::uint64_t enough = work_ + effort_;
  for (std::uint64_t seed = 1; seed <= options_->seeds && work_ < enough && !stopped_; ++seed) {
    if (attempt(ShrinkCase{*loaded.scenario, seed, best().decisions}, most)) return true;
  }
  return false;
}

bool ShrinkSearch::attempt_same(const Value& document, std::uint64_t most) {
  if (stopped_) return false;
  const Loaded loaded = load_scenario(document, *registry_);
  return loaded.scenario && attempt(ShrinkCase{*loaded.scenario, best().seed, best().decisions}, most);
}

bool ShrinkSearch::attempt_shortest(const Value& document, std::uint64_t seeds, std::uint64_t most) {
  const Loaded loaded = load_scenario(document, *registry_);
  if (!loaded.scenario) return false;
  bool found = false;
  for (std::uint64_t seed = 1; seed <= seeds && !stopped_; ++seed)
    found = attempt(ShrinkCase{*loaded.scenario, seed, {}}, found ? size().events - 1 : most) || found;
  return found;
}

bool ShrinkSearch::attempt_seeds(const Value& document, std::uint64_t first, std::uint64_t last, std::uint64_t most) {
  const Loaded loaded = load_scenario(document, *registry_);
  for (std::uint64_t seed = first; loaded.scenario && seed < last && !stopped_; ++seed) {
    if (attempt(ShrinkCase{*loaded.scenario, seed, {}}, most)) return true;
  }
  return false;
}

bool ShrinkSearch::holds_usually(const Value& document) {
  constexpr std::uint64_t seeds = 8;
  const Loaded loaded = load_scenario(document, *registry_);
  if (!loaded.scenario) return false;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    if (!go_on() || fails_without_mutants({*loaded.scenario, seed, {}}, claim_, Time::max(), work_)) return false;
  }
  return true;
}

void ShrinkSearch::other_seeds() {
  const std::uint64_t enough = work_ + 2 * effort_;
  for (std::uint64_t seed = 1; work_ < enough && size().events > 1 && !stopped_; ++seed)
    attempt(ShrinkCase{best().scenario, seed, best().decisions}, size().events - 1);
}

std::vector<FailingCase> ShrinkSearch::others(std::size_t most, std::uint64_t until) {
  std::vector<FailingCase> out;
  const std::uint64_t enough = work_ + 2 * effort_;
  for (std::uint64_t seed = 1; work_ < enough && spent() < until && go_on(); ++seed) {
    ShrinkCase other{best().scenario, seed, best().decisions};
    const auto size = size_if_failing(other, claim_, 2 * best_.size.events, work_);
    if (size && seed != best().seed) out.push_back({std::move(other), *size});
  }
  std::stable_sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.size.events < b.size.events; });
  if (out.size() > most) out.resize(most);
  return out;
}

Result<Shrunk> shrink(ShrinkCase failing, const Registry& registry, const ShrinkOptions& options) {
  Run run(failing.scenario, failing.seed, {.decisions = failing.decisions});
  run.finish();
  const Report report = run.report();
  const ClaimReport* violation = report.violation();
  if (violation == nullptr) return Error{"", "the run violates no claim"};
  Shrunk out;
  out.claim = violation->name;
  out.before = size_of(run, report);
  WantedClaim claim{violation->name, violation->kind};
  std::uint64_t work = 0;
  out.also_without_mutants =
      explore::has_mutants(failing.scenario) && fails_without_mutants(failing, claim, run.world().now(), work);
  claim.by_mutant = explore::has_mutants(failing.scenario) && !out.also_without_mutants;
  if (claim.of_liveness()) claim.bound = usual_bound(failing, claim, work);
  ShrinkSearch search({std::move(failing), out.before}, std::move(claim), registry, options);
  // Earlier omissions refer to the nodes and the seed of the current case.
  const bool simplify = search.best().decisions.empty();
  if (simplify && !options.fair && search.size().events > kLong && is_rare(search)) {
    keep_end(search, kForEnd);
    if (search.size().events > kLong && resists(search, options)) evolve(search, kForSeeds);
  }
  std::vector<FailingCase> starts{search.failing()};
  if (simplify) starts = simple_cases(search, options);
  const FailingCase shortest = *std::min_element(starts.begin(), starts.end(), shorter);
  if (simplify && !options.fair && shortest.size.events > kLong) {
    const std::vector<FailingCase> varied = varied_cases(search, options, shortest, kForRoughWork);
    starts.insert(starts.end(), varied.begin(), varied.end());
  }
  Shortest found = shrink_each(search, std::move(starts), kForEvents);
  if (simplify && !options.fair) vary_again(search, options, found);
  if (simplify) simplify_again(search, options, found);
  if (found.run.size.events > kReadable && !search.stopped() && !options.fair) {
    search.restart(std::move(found.run));
    polish(search, kAll);
    found.run = search.failing();
  }
  out.smallest = std::move(found.run.it);
  out.after = found.run.size;
  out.runs = search.runs();
  out.complete = !search.stopped();
  return out;
}

}  // namespace sim
