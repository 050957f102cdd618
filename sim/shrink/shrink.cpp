#include "sim/shrink/shrink.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/core/tree.hpp"
#include "sim/scenario/tolerances.hpp"
#include "sim/shrink/document.hpp"
#include "sim/shrink/infection.hpp"
#include "sim/shrink/price.hpp"
#include "sim/shrink/shrink_search.hpp"
#include "sim/shrink/signature.hpp"

namespace sim {

namespace {

RunSize size_of(const Run& run, const Report& report) {
  RunSize out;
  for (const SystemPlan& system : run.scenario().systems) out.nodes += system.members.size();
  for (const ClientPlan& group : run.scenario().clients) out.clients += group.members.size();
  out.events = report.counters.events;
  out.delivered = report.counters.delivered;
  out.timers = report.counters.timers;
  // What a disk has lost stands among the faults, and is none.
  out.faults = static_cast<std::size_t>(std::ranges::count(report.faults, false, &FaultReport::names_files));
  for (std::uint32_t number = 0; number < run.world().faults(); ++number) {
    if (run.world().fault(number).halts_at_call() && run.world().fault_has_struck(number)) ++out.faults;
  }
  out.virtual_time = report.virtual_time;
  return out;
}

std::string cause_in(const ClaimReport& violation, const Scenario& scenario) {
  return explore::signature_of(*violation.failure, scenario.node_names).cause;
}

bool all_tolerate(const Scenario& scenario, check::FaultClass kind) {
  return std::ranges::all_of(reading::tolerances_of(scenario),
                             [&](const check::FaultTolerance& tolerance) { return tolerance.faults.contains({kind}); });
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

/// Number of other seeds to start from, for each simple scenario. It is not known in advance which one shrinks most.
constexpr std::size_t kOthers = 100;

/// In the first round, a change of the scenario is tried with at most so many seeds.
constexpr std::uint64_t kFirstSeeds = 8;

/// The budget is used up to these points, in thousandths.
constexpr std::uint64_t kForRounds = 850;
constexpr std::uint64_t kForPolish = 980;
constexpr std::uint64_t kAll = 1000;
/// For a stage that must finish, even if that takes a little more than the budget.
constexpr std::uint64_t kNoEnd = std::numeric_limits<std::uint64_t>::max();

bool shorter(const FailingCase& a, const FailingCase& b) { return a.size.events < b.size.events; }

/// Leaves out the cheap parts of each case.
void shrink_roughly(ShrinkSearch& search, std::vector<FailingCase>& cases, std::uint64_t until) {
  for (FailingCase& it : cases) {
    if (search.spent() >= until || search.stopped()) break;
    search.restart(it);
    shrink_events(search, until, true);
    it = search.failing();
  }
}

/// Leaves out single events of these cases, and returns the shortest run. The first case is always finished; the others only until
/// `until` thousandths of the budget are used.
FailingCase shrink_each(ShrinkSearch& search, std::vector<FailingCase> starts, std::uint64_t until) {
  if (starts.size() > 1 && starts.front().size.events > kLong) shrink_roughly(search, starts, (search.spent() + until) / 2);
  std::stable_sort(starts.begin(), starts.end(), shorter);
  FailingCase out = starts.front();
  for (std::size_t i = 0; i < starts.size(); ++i) {
    const std::uint64_t end = i == 0 ? kNoEnd : until;
    if (search.spent() >= end || search.stopped()) break;
    search.restart(std::move(starts[i]));
    shrink_run(search, end);
    if (i > 0 && search.size().events >= out.size.events) continue;
    if (search.spent() >= end) shrink_run(search, kNoEnd);  // the new best run was cut off, so it is not 1-minimal yet
    out = search.failing();
  }
  return out;
}

/// Another lease or timeout can make a correct system unsafe. So settings change only if a run without the bug can show that.
Freedom greatest_freedom(const ShrinkSearch& search) {
  if (search.fair()) return Freedom::parts;
  return search.claim().by_mutant || search.claim().of_liveness() ? Freedom::settings : Freedom::times;
}

/// Leaves out events of the current case, and of other seeds of its scenario. It ends when `until` thousandths of the budget are
/// used.
FailingCase shrink_seeds(ShrinkSearch& search, std::uint64_t seeds, std::uint64_t until) {
  search.begin_stage("seeds");
  std::vector<FailingCase> starts = search.others(seeds, (search.spent() + until) / 2);
  starts.insert(starts.begin(), search.failing());
  return shrink_each(search, std::move(starts), until);
}

/// Each round simplifies the scenario, and then leaves out events. It has twice the seeds of the round before. An early change
/// decides which later ones can work. So every other round begins with the original again.
FailingCase shrink_in_rounds(ShrinkSearch& search, Freedom greatest, std::uint64_t most_seeds) {
  constexpr std::uint64_t kPatience = 2;  // rounds without a shorter run, if that is readable
  const FailingCase original = search.failing();
  FailingCase simplest = original;
  FailingCase out = original;
  // Settings stay as long as the run can become readable with them. But nothing else shortens the quiet time of a liveness claim.
  Descending how{.freedom = search.claim().of_liveness() ? greatest : std::min(greatest, Freedom::times),
                 .most_seeds = std::min(kFirstSeeds, most_seeds)};
  for (std::uint64_t round = 0, in_vain = 0; search.spent() < kForRounds && !search.stopped(); ++round) {
    const std::uint64_t begun = search.spent();
    const bool anew = round % 2 == 0;
    search.restart(anew ? original : simplest);
    how.least_seeds = anew ? 1 : std::max<std::uint64_t>(1, how.most_seeds / 8);
    how.until = begun + (kForRounds - begun + 1) * 2 / 3;
    shrink_scenario(search, how);
    if (round == 0 && search.size().events > kLong && std::exchange(how.freedom, greatest) < greatest) shrink_scenario(search, how);
    const bool promising = round == 0 || search.size().events <= simplest.size.events * 3 / 2;
    if (search.size().events <= simplest.size.events) simplest = search.failing();
    ++in_vain;
    if (promising) {
      FailingCase found = shrink_seeds(search, 16 * how.most_seeds, std::min(kForRounds, 2 * search.spent() - begun + 2));
      if (found.size.events < out.size.events) in_vain = 0;
      if (in_vain == 0 || (round == 0 && found.size.events == out.size.events)) out = std::move(found);
    }
    if (out.size.events > kReadable) how.freedom = greatest;
    if ((in_vain >= kPatience && out.size.events <= kReadable) || how.most_seeds >= most_seeds) break;
    how.most_seeds = std::min(2 * how.most_seeds, most_seeds);
  }
  return out;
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
  patient.within.erase(claim.name);
  // A usual bound follows the settings, which shrinking may have made slower.
  if (time_to_come_true(patient, claim) != claim.bound) patient.within[claim.name] = claim.bound;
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

bool fails_without_faults(const ShrinkCase& it, const WantedClaim& claim, std::uint64_t& work) {
  Scenario calm = it.scenario;
  calm.plan = {};
  Run run(calm, it.seed, {.claims = true, .history = false, .only = claim.name});
  run.finish();
  work += kBuilding + run.world().counters().events;
  return run.report().violation() != nullptr;
}

/// Ends the run as early as the promise allows. A lower bound on the whole run would fail in any short one, and so might a window
/// that is cut.
void shrink_duration_of_promise(ShrinkSearch& search) {
  const Scenario scenario = search.current().scenario;
  const auto is_wanted = [&](const Promise& it) { return it.name == search.claim().name; };
  const Promise& promise = *std::find_if(scenario.promises.begin(), scenario.promises.end(), is_wanted);
  if (!promise.is_upper_bound() && !promise.window) return;
  Duration holds = promise.from - Time{} + promise.window.value_or(Duration{});
  Duration fails = scenario.duration - Time{};
  while (fails - holds > 1_ms && !search.stopped()) {
    const Duration middle = (holds + (fails - holds) / 2) / 1'000'000 * 1'000'000;
    if (middle <= holds) return;
    const Duration quiet = std::max(Duration{}, Time{} + middle - scenario.faults_stop);
    (search.attempt_same(lasting(scenario.source, middle, quiet), search.size().events) ? fails : holds) = middle;
  }
}

/// Ends the run just after the step whose expectation is not met.
void shrink_duration_of_steps(ShrinkSearch& search) {
  const ShrinkCase failing = search.current();
  Run run(failing.scenario, failing.seed, {.claims = false, .history = false, .decisions = failing.decisions});
  run.finish();
  const Time end = judge_steps(run).at + 1_ns;
  const Duration quiet = std::max(Duration{}, end - failing.scenario.faults_stop);
  search.attempt_same(lasting(failing.scenario.source, end - Time{}, quiet), search.size().events);
}

/// Fewer servers, other settings or lost messages break a promise by themselves. So only faults go, and the end of the run.
void shrink_promise(ShrinkSearch& search) {
  shrink_faults(search);
  if (search.claim().name == kStepsClaim) {
    shrink_duration_of_steps(search);
  } else {
    shrink_duration_of_promise(search);
  }
  shrink_faults(search);
}

void shrink_everything(ShrinkSearch& search, const ShrinkOptions& options) {
  const Value original = search.current().scenario.source;
  const Freedom freedom = greatest_freedom(search);
  // Earlier omissions refer to the nodes and the seed of the current case, so its scenario must stay much as it is.
  if (search.current().decisions.empty()) search.restart(shrink_in_rounds(search, freedom, options.seeds));
  shrink_run(search, kNoEnd);
  if (search.size().events > kReadable && !options.fair) polish(search, freedom, kForPolish);
  tidy(search, original);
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
  if (!claim.cause.empty() && cause_in(*violation, it.scenario) != claim.cause) return std::nullopt;
  if (claim.by_mutant && fails_without_mutants(it, claim, whole.world().now(), work)) return std::nullopt;
  if (claim.by_faults && fails_without_faults(it, claim, work)) return std::nullopt;
  if (!fails_for_good(it, claim, work)) return std::nullopt;
  return size_of(whole, report);
}

std::uint64_t ShrinkSearch::spent() const {
  const std::uint64_t time = options_->watcher == nullptr ? 0 : options_->watcher->used();
  const check::Costs costs = explore::costs_of(current().scenario);
  const std::uint64_t work = (work_ * costs.event + runs_ * costs.start) / std::max<std::uint64_t>(1, options_->work / kAll);
  return std::max(time > 0 ? time : work, runs_ * kAll / std::max<std::uint64_t>(1, options_->runs));
}

bool ShrinkSearch::go_on() {
  const bool wanted = options_->watcher == nullptr || options_->watcher->go_on(stage_, size(), runs_);
  const bool too_dear = explore::is_dear(current().scenario) && spent() > kAll;  // even to finish a stage
  stopped_ = stopped_ || runs_ >= options_->runs || !wanted || too_dear;
  runs_ += stopped_ ? 0 : 1;
  return !stopped_;
}

std::optional<Scenario> ShrinkSearch::load(const Value& document) const {
  std::optional<Scenario> scenario = load_scenario(document, *registry_).scenario;
  if (!scenario) return scenario;
  const Scenario& before = current().scenario;
  const auto count_of = [](const SystemPlan& system) { return system.members.size(); };
  const bool has_lost_nodes = !std::ranges::equal(scenario->systems, before.systems, {}, count_of, count_of);
  // What a scenario says that a system tolerates, it says of that many nodes.
  if (has_lost_nodes && (options_->keeps_nodes || reading::states_tolerance(document))) return std::nullopt;
  // Beyond its fault model, a correct system fails too.
  if (!reading::tolerates_lasting_faults(*scenario) && reading::tolerates_lasting_faults(before)) return std::nullopt;
  return scenario;
}

bool ShrinkSearch::attempt(ShrinkCase candidate, std::uint64_t most) { return go_on() && take(std::move(candidate), most); }

bool ShrinkSearch::take(ShrinkCase candidate, std::uint64_t most) {
  const auto size = size_if_failing(candidate, claim_, most, work_);
  if (!size) return false;
  current_ = {std::move(candidate), *size};
  return true;
}

bool ShrinkSearch::attempt(Decisions decisions, std::uint64_t most) {
  return attempt(ShrinkCase{current().scenario, current().seed, std::move(decisions)}, most);
}

std::optional<FailingCase> ShrinkSearch::if_failing(const ShrinkCase& candidate, std::uint64_t most) {
  if (!claim_.at_end()) {
    const auto size = size_if_failing(candidate, claim_, most, work_);
    return size ? std::optional(FailingCase{candidate, *size}) : std::nullopt;
  }
  Run run(candidate.scenario, candidate.seed, {.only = claim_.name});
  while (run.world().counters().events <= most && run.step()) {
  }
  work_ += kBuilding + run.world().counters().events;
  if (!run.violated() && !run.history_broken()) return std::nullopt;
  const bool cut = run.world().counters().events > most;
  Loaded ended = load_scenario(lasting(candidate.scenario.source, run.world().now() - Time{} - (cut ? 1_ns : 0_ns)), *registry_);
  if (!ended.scenario) return std::nullopt;
  ShrinkCase it{*std::move(ended.scenario), candidate.seed, {}};
  const auto size = size_if_failing(it, claim_, most, work_);
  return size ? std::optional(FailingCase{std::move(it), *size}) : std::nullopt;
}

Trial ShrinkSearch::attempt_changed(const Value& document, std::uint64_t most) {
  std::optional<Scenario> scenario = load(document);
  work_ += kBuilding;
  if (!scenario || !go_on()) return Trial::invalid;
  std::optional<FailingCase> found = if_failing({*std::move(scenario), current().seed, {}}, std::max(most, size().events));
  if (!found) return Trial::holds;
  if (found->size.events > most) return found->size == size() ? Trial::no_effect : Trial::holds;
  current_ = *std::move(found);
  return Trial::fails;
}

bool ShrinkSearch::attempt_seeds(const Value& document, std::uint64_t first, std::uint64_t runs, std::uint64_t most) {
  if (keeps_seed()) return false;
  std::optional<Scenario> scenario = load(document);
  if (!scenario) return false;
  const std::uint64_t enough = work_ + runs * (kBuilding + size().events) - kBuilding;
  for (ShrinkCase it{*std::move(scenario), first, {}}; work_ < enough && go_on(); ++it.seed) {
    if (std::optional<FailingCase> found = if_failing(it, most)) {
      current_ = *std::move(found);
      return true;
    }
  }
  return false;
}

bool ShrinkSearch::attempt_same(const Value& document, std::uint64_t most) {
  if (stopped_) return false;
  const std::optional<Scenario> scenario = load(document);
  return scenario && attempt(ShrinkCase{*scenario, current().seed, current().decisions}, most);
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

std::vector<FailingCase> ShrinkSearch::others(std::uint64_t seeds, std::uint64_t until) {
  std::vector<FailingCase> out;
  if (keeps_seed()) return out;
  for (ShrinkCase it{current().scenario, 1, {}}; it.seed <= seeds && spent() < until && go_on(); ++it.seed) {
    const auto size = size_if_failing(it, claim_, 2 * current_.size.events, work_);
    // If there are few random choices, many seeds give the same run.
    const auto same_run = [&](const FailingCase& other) { return other.size == *size; };
    if (!size || same_run(current_) || std::any_of(out.begin(), out.end(), same_run)) continue;
    const auto longer = [&](const FailingCase& other) { return other.size.events > size->events; };
    out.insert(std::find_if(out.begin(), out.end(), longer), {it, *size});
    if (out.size() > kOthers) out.pop_back();
  }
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
  if (!options.any_cause) claim.cause = cause_in(*violation, failing.scenario);
  claim.violated_at = violation->at;
  claim.may_lose_messages = report.counters.lost > 0 || all_tolerate(failing.scenario, check::FaultClass::loss);
  claim.may_stall_timers = all_tolerate(failing.scenario, check::FaultClass::pause);
  std::uint64_t work = 0;
  out.also_without_mutants =
      explore::has_mutants(failing.scenario) && fails_without_mutants(failing, claim, run.world().now(), work);
  claim.by_mutant = explore::has_mutants(failing.scenario) && !out.also_without_mutants;
  if (claim.of_liveness()) claim.bound = usual_bound(failing, claim, work);
  claim.by_faults = claim.of_promise() && !fails_without_faults(failing, claim, work);
  // They tell the story of the original run, and would keep the nodes and systems that they name from being removed.
  for (const char* member : {"captions", "labels"}) tree::erase(failing.scenario.source, member);
  ShrinkSearch search({std::move(failing), out.before}, std::move(claim), registry, options);
  if (search.claim().of_promise()) {
    shrink_promise(search);
  } else if (explore::is_opaque(search.current().scenario)) {
    shrink_opaque(search);
  } else {
    shrink_everything(search, options);
  }
  out.smallest = search.current();
  out.after = search.size();
  out.runs = search.runs();
  // A stage that ends with the budget asks for no further run, and so is not stopped.
  out.complete = !search.stopped() && search.runs() < options.runs;
  return out;
}

}  // namespace sim
