#include "sim/scenario/run.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/assertion.hpp"
#include "sim/check/no_evidence.hpp"
#include "sim/engine/delegated.hpp"
#include "sim/engine/requested.hpp"
#include "sim/scenario/default_nemesis.hpp"
#include "sim/scenario/early_timers.hpp"

namespace sim {

namespace {

bool is_promised(const Scenario& scenario, const std::string& measure) {
  return std::any_of(scenario.promises.begin(), scenario.promises.end(),
                     [&](const Promise& it) { return std::find(it.parts.begin(), it.parts.end(), measure) != it.parts.end(); });
}

/// Whether a fault that begins now would have hit one of the messages that are already on their way.
bool has_spared_messages(const World& world, const Step& step) {
  const auto number = static_cast<std::uint32_t>(step.fault);
  const bool of_links = hits_links(world.fault(number).kind);
  const std::span<const NodeId> hit = world.fault_hit(number);
  return std::ranges::any_of(world.in_flight(), [&](const auto& message) {
    const auto [from, to] = message;
    if (of_links) return world.network().disturbed(from, to);
    return std::ranges::count(hit, from) > 0 && (!world.up(from) || world.paused(from));
  });
}

/// Whether a fault that a node has asked for has an effect now, or was the last event.
[[gnu::noinline]] bool has_requested_fault(const World& world) {
  for (std::uint32_t number = 0; number < world.faults(); ++number) {
    if (world.fault(number).entry != requested::kEntry) continue;
    const bool was_last = world.last().kind == EventKind::fault && world.last().fault == number;
    if (was_last || !world.ailed_by(number).empty()) return true;
  }
  return false;
}

}  // namespace

Run::Watched::Watched(std::uint32_t g, const check::ClaimInfo& i, std::string full_name, const Scenario& scenario)
    : claim(i.claim.get()),
      group(g),
      kind(i.kind),
      sees(claim && claim->sees()),
      timed(i.kind == check::ClaimKind::eventually || i.usual),
      info(&i),
      within(scenario.bound_of(full_name, i.within)),
      deadline(scenario, i.usual ? scenario.stated_bound(full_name) : within, i.usual_nodes) {
  report.name = std::move(full_name);
  report.kind = enum_name(i.kind);
  report.status = i.kind == check::ClaimKind::always      ? ClaimStatus::holds
                  : i.kind == check::ClaimKind::sometimes ? ClaimStatus::not_reached
                                                          : ClaimStatus::not_judged;
}

Run::Run(const Scenario& scenario, std::uint64_t seed, Options options)
    : scenario_(&scenario), options_(std::move(options)), world_(seed), requests_(!scenario.promises.empty()) {
  if (scenario.registry != nullptr) supervisor_ = scenario.registry->supervisor();
  supervised(supervisor_, *this, Supervisor::Task::setup, [this] { set_up(); });
}

void Run::set_up() {
  if (scenario_->swarm.operations || !scenario_->swarm.settings.empty()) {
    instance_ = std::make_shared<const Scenario>(instantiate(*scenario_, world_.seed(), choices_));
    scenario_ = instance_.get();
  }
  end_ = scenario_->duration;
  const bool may_end_early = scenario_->ends_when_decided && options_.decisions.moves.empty();
  next_decision_ = may_end_early ? scenario_->faults_stop : Time::max();
  build();
  has_real_servers_ = reading::has_real_servers(*scenario_);
  for (std::uint32_t group = 0; group < world_.directory().systems.size(); ++group) watch_group(group);
}

SIM_DEFINE_COPIES(Run)

bool Run::wanted(const std::string& claim) const {
  if (!options_.only.empty() && claim != options_.only) return false;
  return scenario_->looks_at(claim);
}

// Groups of the scenario come first, in its order. Groups that begin during the run follow.
void Run::watch_group(std::uint32_t group) {
  const Directory& directory = world_.directory();
  const SystemPlan* plan = group < scenario_->systems.size() ? &scenario_->systems[group] : nullptr;
  const check::SystemInfo* protocol = plan == nullptr ? nullptr : plan->protocol;
  const std::vector<NodeId>& members = directory.systems[group].members;
  if (protocol == nullptr && !members.empty() && scenario_->registry != nullptr)
    protocol = scenario_->registry->system_of(world_.node(members.front()));
  protocols_.push_back(protocol);
  const auto ask = [&](std::vector<Asked>& of_group, std::uint32_t claim, const check::Occasion& when) {
    if (of_group.empty() || of_group.back().attention.full()) of_group.emplace_back();
    Asked& asked = of_group.back();
    asked.claims.push_back(claim);
    const check::Attention::Claims bit = asked.attention.add(options_.asks_all && !when.only_timed() ? check::Occasion() : when);
    const Watched& watched = watched_[claim];
    if (watched.kind == check::ClaimKind::eventually && !watched.sees) asked.in_quiet |= bit;
  };
  // Nodes of other systems have other fields, and the time of a claim is kept for each group. But each node has a type, and can
  // tell something.
  const auto ask_everywhere = [&](std::vector<Asked>& of_group, std::uint32_t claim) {
    const check::Occasion& when = watched_[claim].info->when;
    ask(of_group, claim, when.fields.empty() && when.every == Duration{} ? when : check::Occasion());
  };
  asked_.emplace_back();
  for (const std::uint32_t claim : everywhere_) ask_everywhere(asked_.back(), claim);
  if (plan != nullptr && (options_.measures || !scenario_->promises.empty())) {
    for (const check::MeasureInfo& measure : protocol->measures) {
      const bool needed = options_.measures || is_promised(*scenario_, scenario_->claim_name(*plan, measure.name));
      if (measure.looks && needed) observing_.push_back({group, &measure, Cloned<check::AnyObserver>(measure.observer.get())});
    }
  }
  if (!options_.claims || protocol == nullptr) return;
  for (const check::ClaimInfo& claim : protocol->claims) {
    if (!options_.only.empty() && !options_.only.ends_with(claim.name)) continue;  // a search makes thousands of such runs
    const std::string name = plan == nullptr ? protocol->name + "." + claim.name : scenario_->claim_name(*plan, claim.name);
    if (!wanted(name) || is_waived(*scenario_, *protocol, claim, name)) continue;
    const auto number = static_cast<std::uint32_t>(watched_.size());
    watched_.emplace_back(group, claim, name, *scenario_).born = world_.now();
    if (claim.claim && protocol->watches_all && !claim.when.members_only) {
      everywhere_.push_back(number);
      for (std::vector<Asked>& of_group : asked_) ask_everywhere(of_group, number);
    } else if (claim.claim) {
      ask(asked_.back(), number, claim.when);
    }
  }
}

void Run::forget_claims() {
  options_.claims = options_.history = false;
  watched_.clear();
  everywhere_.clear();
  for (std::vector<Asked>& of_group : asked_) of_group.clear();
  violated_ = over_ = false;
}

bool Run::step() {
  bool handled = false;
  supervised(supervisor_, *this, Supervisor::Task::event, [&] { handled = handle_event(); });
  return handled;
}

[[gnu::always_inline]] inline bool Run::handle_event() {
  if (over_) return false;
  const Time before = world_.now();
  while (!world_.step(std::min(next_decision_, scenario_->duration))) {
    if (next_decision_ < scenario_->duration && !is_decided()) continue;
    over_ = true;
    if (has_real_servers_ && has_requested_fault(world_)) quiet_from_ = scenario_->duration;
    close_eventual(before);
    return false;
  }
  const Step& step = world_.last();
  if (has_real_servers_ && has_requested_fault(world_)) quiet_from_ = std::max(quiet_from_, world_.now() + Duration{1});
  while (protocols_.size() < world_.directory().systems.size()) watch_group(static_cast<std::uint32_t>(protocols_.size()));
  for (Observing& one : observing_) {
    if (step.kind == EventKind::fault) break;
    const bool sees =
        world_.directory().system_of[index(step.node)] == one.group || (one.info->hears_all && !world_.told().empty());
    if (!sees || !world_.up(step.node)) continue;
    asking_ = one.info->name.c_str();
    one.observer->look(world_, world_.directory().systems[one.group].members, step.node);
    asking_ = nullptr;
  }
  if (step.kind == EventKind::fault) {
    note_fault(step);
  } else if (options_.claims) {
    check_claims(step);
    if (options_.history && world_.observations().last() >= next_look_) follow_histories();
  }
  if (step.kind != EventKind::fault && !world_.told().empty()) {
    requests_.see(world_);
    if (has_real_servers_) hear_programs(step);
  }
  if (step.kind != EventKind::fault && world_.watched()) see_role(step.node);
  if (next_intervention_ < options_.decisions.interventions.size()) intervene();
  if (violated_) over_ = true;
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

void Run::note_fault(const Step& step) {
  std::string text = fault_text(world_, step);
  const bool names_files = step.fault_strikes && world_.fault(static_cast<std::uint32_t>(step.fault)).halts_at_call();
  if (!text.empty()) faults_.push_back({world_.now(), std::move(text), names_files});
  if (world_.now() == Time{} && !step.fault_ends) spared_ = spared_ || has_spared_messages(world_, step);
}

Sight Run::sight_of(NodeId node) const {
  Sight sight = world_.sight(node);
  sight.exhaustive = options_.asks_all;
  return sight;
}

[[gnu::flatten]] void Run::check_claims(const Step& step) {
  // A node that stopped in this event because of a full disk has sent nothing. Its disk has lost some of its writes, so its state
  // is not checked.
  const Sight changed = sight_of(step.node);
  const std::uint32_t group = world_.directory().system_of[index(step.node)];
  if (!changed.up) {
    for (Asked& asked : asked_[group]) asked.attention.note_stop();
    return;
  }
  for (Asked& asked : asked_[group]) check_claims(asked, step, changed);
  asking_ = nullptr;
  for (const Unmet& unmet : check::Told<Unmet>(world_.told())) note_unmet(step, unmet);
}

void Run::check_claims(Asked& asked, const Step& step, const Sight& changed) {
  const bool quiet_now = quiet();
  check::Attention::Claims now = asked.attention.after(changed, world_.now(), world_.told());
  if (!quiet_now) now &= ~asked.in_quiet;
  // Several systems together have a hundred claims for each event. So this loop has only what happens when they all hold.
  const Directory::System* groups = world_.directory().systems.data();
  Watched* all = watched_.data();
  const std::uint32_t* numbers = asked.claims.data();
  const auto ask = [&](std::size_t n) __attribute__((always_inline)) {
    Watched& watched = all[numbers[n]];
    asking_ = watched.report.name.c_str();
    if (watched.timed) {
      if (watched.kind == check::ClaimKind::always) return check_timely(watched, step, changed);
      if (watched.sees) watched.claim->see(world_, groups[watched.group].members, changed);
      if (quiet_now && world_.now() >= watched.next_look) check_eventual(watched, step);
    } else if (!watched.reached) {
      const check::Violation found = watched.claim->check(world_, groups[watched.group].members, changed);
      if (found.has_value() == (watched.kind == check::ClaimKind::always)) [[unlikely]]
        decide(asked, n, step, found);
    }
  };
  asked.attention.for_each(now, ask);
}

// A conformance check of a node has failed. The claim is that of its own group. A client has none, and uses that of its servers.
// With check::no_evidence() as its detail, the node cannot go on for a reason that is not its own: the run ends undecided.
[[gnu::noinline]] void Run::note_unmet(const Step& step, const Unmet& unmet) {
  const std::uint32_t group = world_.directory().system_of[index(step.node)];
  const check::SystemInfo* protocol = protocols_[group];
  const auto is_named = [&](const check::ClaimInfo& claim) { return claim.name == unmet.name; };
  const auto declares = [&](const check::SystemInfo* it) {
    return it != nullptr && std::any_of(it->claims.begin(), it->claims.end(), is_named);
  };
  const bool own = declares(protocol);
  auto watched = std::find_if(watched_.begin(), watched_.end(),
                              [&](const Watched& it) { return is_named(*it.info) && (!own || it.group == group); });
  const check::Violation answer = unmet.detail;
  const std::optional<std::string_view> cannot_go_on = check::why_no_evidence(answer);
  if (watched == watched_.end()) {
    // A claim that is declared, and not watched, is left out by the scenario or by the options.
    if (!cannot_go_on && std::any_of(protocols_.begin(), protocols_.end(), declares)) return;
    static const check::ClaimInfo undeclared{"", check::ClaimKind::always, "no spec declares this check", {}, "", nullptr};
    const std::string name = (protocol == nullptr ? "clients" : protocol->name) + "." + unmet.name;
    watched = watched_.emplace(watched_.end(), group, undeclared, name, *scenario_);
  }
  if (watched->report.status == ClaimStatus::violated) return;
  if (cannot_go_on) {
    reach(*watched, step, ClaimStatus::undecided);
    watched->report.message = *cannot_go_on;
    over_ = true;
    return;
  }
  const std::string& node = world_.directory().node_names[index(step.node)];
  violate(*watched, step, unmet.detail.empty() ? "not true at " + node + ": \"" + watched->info->doc + '"' : unmet.detail);
}

[[gnu::noinline]] void Run::hear_programs(const Step& step) {
  using check::programs::Assertion;
  static const check::ClaimInfo always{"", check::ClaimKind::always, "an assertion of a program", {}, "", nullptr};
  static const check::ClaimInfo sometimes{"", check::ClaimKind::sometimes, "an assertion of a program", {}, "", nullptr};
  for (const auto& consequence : check::Told<delegated::Consequence>(world_.told()))
    faults_.push_back({world_.now(), consequence.text, true});
  for (const Assertion& assertion : check::Told<Assertion>(world_.told())) {
    const std::string_view prefix = assertion.is_test_case ? check::programs::kTestCasePrefix : check::programs::kAssertionPrefix;
    const std::string name = std::string(prefix) + assertion.name;
    if (!options_.claims || !wanted(name)) continue;
    const check::ClaimInfo& info = assertion.is_sometimes ? sometimes : always;
    auto watched =
        std::ranges::find_if(watched_, [&](const Watched& claim) { return claim.info == &info && claim.report.name == name; });
    if (watched == watched_.end()) {
      watched = watched_.emplace(watched_.end(), 0, info, name, *scenario_);
      watched->report.status = assertion.is_sometimes ? ClaimStatus::not_reached : ClaimStatus::not_judged;
    }
    const ClaimStatus status = watched->report.status;
    if (assertion.is_test_case && status == ClaimStatus::not_judged)
      watched->report.message = assertion.condition ? "" : assertion.message;
    if (!assertion.is_evaluated || status == ClaimStatus::violated || status == ClaimStatus::reached) continue;
    if (assertion.condition) {
      reach(*watched, step, assertion.is_sometimes ? ClaimStatus::reached : ClaimStatus::holds);
    } else if (!assertion.is_sometimes) {
      violate(*watched, step, assertion.message);
    }
  }
}

// The n-th claim of `asked` is violated, or reached.
[[gnu::noinline]] void Run::decide(Asked& asked, std::size_t n, const Step& step, const check::Violation& found) {
  Watched& watched = watched_[asked.claims[n]];
  if (found) return violate(watched, step, found->empty() ? "not true any more: \"" + watched.info->doc + '"' : *found);
  reach(watched, step, ClaimStatus::reached);
  watched.reached = true;
  asked.attention.drop(n);
}

void Run::reach(Watched& watched, const Step& step, ClaimStatus status) {
  watched.report.status = status;
  watched.report.at = world_.now();
  watched.report.event = step.event;
  watched.report.node = world_.directory().node_names[index(step.node)];
}

void Run::violate(Watched& watched, const Step& step, const std::string& message) {
  reach(watched, step, ClaimStatus::violated);
  const bool of_scenario = watched.group < scenario_->systems.size();
  watched.report.message = (of_scenario ? "" : "in " + world_.directory().systems[watched.group].name + ": ") + message;
  for (const NodeId id : members_of(watched)) {
    const std::string& name = world_.directory().node_names[index(id)];
    if (!world_.version(id).empty() && (id == step.node || message.find(name) != std::string::npos))
      watched.report.message.append("; ").append(name).append(" runs ").append(world_.version(id));
  }
  violated_ = true;
}

}  // namespace sim
