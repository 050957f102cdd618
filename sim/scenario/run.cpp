#include "sim/scenario/run.hpp"

#include <algorithm>
#include <utility>

#include "sim/engine/requested.hpp"
#include "sim/scenario/build.hpp"
#include "sim/scenario/judges/judges.hpp"
#include "sim/scenario/observed.hpp"
#include "sim/scenario/report.hpp"
#include "sim/scenario/step_results.hpp"

namespace sim {

namespace {

/// Whether a fault that a node has asked for has an effect now, or was the last event. Such faults have numbers from `first` on.
[[gnu::noinline]] bool has_requested_fault(const World& world, std::size_t first) {
  for (auto number = static_cast<std::uint32_t>(first); number < world.faults(); ++number) {
    if (world.fault(number).entry != requested::kEntry) continue;
    const bool was_last = world.last().kind == EventKind::fault && world.last().fault == number;
    if (was_last || !world.ailed_by(number).empty()) return true;
  }
  return false;
}

}  // namespace

Run::OwnJudges::OwnJudges(const Scenario& scenario, const Options& options)
    : held_(std::make_unique<verdicts::Judges>(scenario, options)) {}
Run::OwnJudges::OwnJudges(const OwnJudges& other) : held_(std::make_unique<verdicts::Judges>(*other.held_)) {}
Run::OwnJudges::OwnJudges(OwnJudges&&) noexcept = default;
Run::OwnJudges& Run::OwnJudges::operator=(const OwnJudges& other) { return *this = OwnJudges(other); }
Run::OwnJudges& Run::OwnJudges::operator=(OwnJudges&&) noexcept = default;
Run::OwnJudges::~OwnJudges() = default;

Run::Run(const Scenario& scenario, std::uint64_t seed, Options options)
    : scenario_(&scenario), options_(std::move(options)), world_(seed), judges_(scenario, options_) {
  if (scenario.registry != nullptr) supervisor_ = scenario.registry->supervisor();
  supervised(supervisor_, *this, Supervisor::Task::setup, [this] { set_up(); });
}

SIM_DEFINE_COPIES(Run)

void Run::set_up() {
  if (scenario_->swarm.operations || !scenario_->swarm.settings.empty()) {
    instance_ = std::make_shared<const Scenario>(instantiate(*scenario_, world_.seed(), choices_));
    scenario_ = instance_.get();
  }
  // Nothing says that the last state of given moves has had time to come to rest.
  const bool follows_moves = !options_.decisions.moves.empty();
  quiet_from_ = follows_moves ? scenario_->duration : scenario_->faults_stop;
  next_pause_ = scenario_->ends_when_decided && !follows_moves ? scenario_->faults_stop : Time::max();
  planned_faults_ = build_world(*scenario_, options_.decisions, world_, choices_);
  own_faults_ = world_.faults();
  note_new_groups();
}

[[gnu::noinline]] void Run::note_new_groups() {
  for (auto group = static_cast<std::uint32_t>(protocols_.size()); group < world_.directory().systems.size(); ++group) {
    const check::SystemInfo* protocol = group < scenario_->systems.size() ? scenario_->systems[group].protocol : nullptr;
    const std::vector<NodeId>& members = world_.directory().systems[group].members;
    if (protocol == nullptr && !members.empty() && scenario_->registry != nullptr)
      protocol = scenario_->registry->system_of(world_.node(members.front()));
    protocols_.push_back(protocol);
    judges_->add_group(*this, group);
  }
}

bool Run::step() {
  bool handled = false;
  supervised(supervisor_, *this, Supervisor::Task::event, [&] { handled = handle_event(); });
  return handled;
}

// False: the run has had its time, or all is decided.
[[gnu::always_inline]] inline bool Run::step_world() {
  while (!world_.step(std::min(next_pause_, scenario_->duration))) {
    if (next_pause_ >= scenario_->duration || judges_->is_decided(*this)) return false;
    next_pause_ = world_.now() + EarlyEnd::kLookEvery;
  }
  return true;
}

[[gnu::always_inline]] inline bool Run::handle_event() {
  if (over_) return false;
  const Time before = world_.now();
  over_ = !step_world();
  // The quiet time begins only after the last fault that a node has asked for.
  if (world_.faults() > own_faults_ && has_requested_fault(world_, own_faults_))
    quiet_from_ = over_ ? scenario_->duration : std::max(quiet_from_, world_.now() + Duration{1});
  if (over_) {
    judges_->see_end(*this, before);
    return false;
  }
  if (protocols_.size() < world_.directory().systems.size()) note_new_groups();
  judges_->see(*this);
  if (world_.watched() && world_.last().kind != EventKind::fault) see_role(world_.last().node);
  if (next_intervention_ < options_.decisions.interventions.size()) intervene();
  over_ = judges_->standing().ends_run();
  return true;
}

// Called only if a sink is attached. It records each node's role, so that readers of the trace do not need the protocol's code.
void Run::see_role(NodeId node) {
  if (playing_.size() < world_.size()) playing_.resize(world_.size());
  const check::SystemInfo* protocol = protocols_[world_.directory().system_of[index(node)]];
  if (protocol == nullptr || protocol->role == nullptr) return;
  const Playing now{protocol->role(world_.node(node)), protocol->epoch == nullptr ? 0 : protocol->epoch(world_.node(node))};
  Playing& before = playing_[index(node)];
  if (world_.last().kind == EventKind::start) before = {};  // its role from before the crash is over
  if (now.role == before.role && now.epoch == before.epoch) return;
  before = now;
  world_.tell_role(node, now.role, now.epoch);
}

void Run::intervene() {
  const std::vector<Intervention>& all = options_.decisions.interventions;
  for (; next_intervention_ < all.size() && all[next_intervention_].after == world_.last().event; ++next_intervention_)
    quiet_from_ = std::max(quiet_from_, intervene_in(world_, all[next_intervention_], scenario_->duration));
}

void Run::interrupt(std::string reason) {
  if (over_) return;
  const verdicts::Occurrence where{.at = world_.now(), .event = world_.last().event};
  judges_->stop({.limit = verdicts::Limit::interrupted, .reason = std::move(reason), .where = where});
  over_ = true;
}

void Run::forget_claims() {
  options_.claims = options_.history = false;
  judges_->forget_claims();
  over_ = judges_->standing().ends_run();
}

bool Run::violated() const { return judges_->standing().is_violated; }

const char* Run::asking() const { return judges_->standing().asking; }

check::History Run::history(std::string_view system, std::string_view workload, EventId until) const {
  const CowLog<Observation>& seen = world_.observations();
  std::uint64_t last = seen.last();
  while (until != EventId{} && last >= seen.first() && seen.at(last).event > until) --last;
  return history_until(*this, last, system, workload, judges_->faults().lines());
}

bool Run::history_broken() const { return judges_->histories().is_broken(*this); }

std::vector<MeasureReport> Run::measures() const {
  std::vector<MeasureReport> out;
  supervised(supervisor_, *this, Supervisor::Task::report, [&] { out = measures(std::nullopt); });
  if (has_steps(*scenario_)) out.push_back({kStepsClaim, "the result of each step", step_results(*this)});
  return out;
}

std::vector<MeasureReport> Run::measures(const std::optional<std::vector<std::string>>& names) const {
  return judges_->measures().values(*this, names);
}

std::vector<ClaimReport> Run::promises() const { return judges_->promises(*this); }

Report Run::report() const {
  Report out;
  supervised(supervisor_, *this, Supervisor::Task::report, [&] {
    out = figures_of(world_, choices_);
    judges_->complete(*this, out);
  });
  return out;
}

}  // namespace sim
