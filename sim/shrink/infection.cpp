#include "sim/shrink/infection.hpp"

#include <algorithm>
#include <utility>

#include "sim/shrink/document.hpp"

namespace sim::explore {

namespace {

/// A world keeps the effects of its last handler only while somebody watches.
class Nobody final : public Sink {
 public:
  void write(const Record&) override {}
};

/// Notes and marks only describe what happens.
bool counts(const Effect& effect) { return effect.kind != EffectKind::note && effect.kind != EffectKind::mark; }

std::vector<ShownEffect> effects_of(const World& world) {
  std::vector<ShownEffect> out;
  for (const Effect& effect : world.effects()) {
    if (!counts(effect)) continue;
    out.push_back({.kind = effect.kind,
                   .to = world.directory().node_names[index(effect.to)],
                   .after = effect.after,
                   .type = effect.what ? std::string(effect.what.name()) : "",
                   .value = without_mutants(payload_value(world, effect.what))});
  }
  return out;
}

/// A map is described as a list of pairs. This puts the key where a path has the number of its pair: "/state/open/0/1/sent" becomes
/// "/state/open/c1/sent". Keys that have parts keep their number.
std::string with_keys(std::string_view path, const Value& root) {
  std::string out;
  for (const Value* here = &root; here != nullptr && !path.empty();) {
    std::string step(path.substr(1, path.find('/', 1) - 1));
    path.remove_prefix(step.size() + 1);
    const Value::List* list = here->list();
    here = at(*here, step);
    const bool into_pair = path == "/1" || path.starts_with("/1/");
    if (list != nullptr && here != nullptr && here->list() != nullptr && here->list()->size() == 2 && into_pair) {
      const Value& key = here->list()->front();
      if (key.text() != nullptr) step = *key.text();
      if (key.integer() != nullptr) step = std::to_string(*key.integer());
      here = &here->list()->back();
      path.remove_prefix(2);
    }
    out += "/" + step;
  }
  return out + std::string(path);
}

/// A run with its mutants and the same run without them. Neither ends at a violation.
class Twins {
 public:
  /// Both scenarios must outlive this object and its copies.
  Twins(const ShrinkCase& of, const Scenario& correct)
      : wrong_(of.scenario, of.seed, unjudged(of)), right_(correct, of.seed, unjudged(of)) {
    for (std::uint32_t i = 0; i < wrong_.world().size(); ++i) given_.push_back(state_differences(NodeId{i}));
  }

  std::uint64_t events() const { return wrong_.world().counters().events; }

  /// What the next event does.
  enum class Next : std::uint8_t {
    same_effects,
    other_effects,
    other_event,  ///< or only one run has an event
  };
  Next step() {
    Nobody nobody;
    for (Run* run : {&wrong_, &right_}) run->world().watch(&nobody);
    const bool both = wrong_.step() && right_.step();
    for (Run* run : {&wrong_, &right_}) run->world().watch(nullptr);
    const World& a = wrong_.world();
    const World& b = right_.world();
    if (!both || a.now() != b.now() || a.last().kind != b.last().kind || a.last().node != b.last().node) return Next::other_event;
    const auto same = [](const Effect& x, const Effect& y) {
      return x.kind == y.kind && x.to == y.to && x.after == y.after && x.what == y.what;
    };
    const bool equal = std::equal(a.effects().begin(), a.effects().end(), b.effects().begin(), b.effects().end(), same);
    return equal || effects_of(a) == effects_of(b) ? Next::same_effects : Next::other_effects;
  }
  /// Both runs must have the same events until then.
  void advance(std::uint64_t event) {
    while (events() < event && wrong_.step()) right_.step();
  }

  /// The differences of all nodes, without those that they had from the beginning.
  std::vector<Difference> strayed() const {
    std::vector<Difference> out;
    for (std::uint32_t i = 0; i < std::min(wrong_.world().size(), right_.world().size()); ++i) {
      for (Difference& d : state_differences(NodeId{i})) {
        const auto same_place = [&](const Difference& given) { return given.path == d.path; };
        if (i >= given_.size() || std::none_of(given_[i].begin(), given_[i].end(), same_place)) out.push_back(std::move(d));
      }
    }
    return out;
  }

  Infection look_at_next() {
    Infection out{.event = sim::look_at_next(wrong_, {}).event, .done = effects_of(wrong_.world()), .left_undone = {}, .state = {}};
    sim::look_at_next(right_, {});
    for (ShownEffect& effect : effects_of(right_.world())) {
      const auto both = std::find(out.done.begin(), out.done.end(), effect);
      if (both == out.done.end()) {
        out.left_undone.push_back(std::move(effect));
      } else {
        out.done.erase(both);
      }
    }
    out.state = strayed();
    return out;
  }

  /// An event that only one run has.
  struct Lone {
    Infection infection;
    std::optional<Omission> omission;  ///< for a timer: the decision that would leave it out
  };
  /// The earlier one of the next events, if they are not the same. Empty if neither run has one.
  std::optional<Lone> lone_event() {
    const auto due = [](Run run) { return run.step() ? run.world().now() : Time::max(); };
    const Time wrong = due(wrong_);
    const Time right = due(right_);
    if (std::min(wrong, right) == Time::max()) return std::nullopt;
    Run& run = wrong <= right ? wrong_ : right_;
    Lone out;
    out.infection.in = wrong <= right ? Runs::with_mutant : Runs::without_mutant;
    out.infection.event = sim::look_at_next(run, {}).event;
    const Step& step = run.world().last();
    if (step.kind == EventKind::timer) out.omission = {Omission::Kind::timer, step.node, run.world().timers_fired(step.node) - 1};
    return out;
  }

  /// The first event of a node that the mutant has made in another way. Both runs must be new, and alike for `events` events.
  std::optional<Infection> first_of_misshapen(std::uint64_t events) {
    while (this->events() < events) {
      Value event = sim::look_at_next(wrong_, {}).event;
      const Step& step = wrong_.world().last();
      if (step.kind == EventKind::fault || index(step.node) >= given_.size() || given_[index(step.node)].empty()) continue;
      return Infection{.event = std::move(event), .done = {}, .left_undone = {}, .state = given_[index(step.node)]};
    }
    return std::nullopt;
  }

 private:
  static Run::Options unjudged(const ShrinkCase& of) { return {.claims = false, .history = false, .decisions = of.decisions}; }

  std::vector<Difference> state_differences(NodeId node) const {
    if (wrong_.world().node_digest(node) == right_.world().node_digest(node)) return {};
    const Value wrong = without_mutants(node_state(wrong_, node));
    const Value right = without_mutants(node_state(right_, node));
    std::vector<Difference> out = differences(wrong, right);
    for (Difference& d : out) d.path = with_keys(d.path, d.left ? wrong : right);
    return out;
  }

  Run wrong_;
  Run right_;
  std::vector<std::vector<Difference>> given_;  // by node: a mutant may change a setting when the node is made
};

/// A timer that `shrink` has left out still fires if its handler changes the node (see Omission). If it does so in only one of the
/// runs, the mutant acts in this handler. So both runs are repeated with the timer.
std::optional<Infection> infection_in(const Twins::Lone& lone, const ShrinkCase& of) {
  ShrinkCase with_timer = of;
  if (!lone.omission || std::erase(with_timer.decisions.omissions, *lone.omission) == 0) return lone.infection;
  std::optional<Infection> out = first_infection(with_timer);
  if (out) out->omitted = lone.infection.in == Runs::without_mutant;
  return out;
}

}  // namespace

bool has_mutants(const Scenario& scenario) {
  return std::any_of(scenario.systems.begin(), scenario.systems.end(), [](const SystemPlan& s) { return !s.mutant.empty(); }) ||
         std::any_of(scenario.versions.begin(), scenario.versions.end(), [](const VersionPlan& v) { return v.mutant.has_value(); });
}

Scenario correct_version(Scenario scenario) {
  for (SystemPlan& system : scenario.systems) system.mutant.clear();
  for (VersionPlan& version : scenario.versions) version.mutant.reset();
  return scenario;
}

// To compare all states takes much longer than an event. So it finds the first event that others can see, and then bisects the
// events before it.
std::optional<Infection> first_infection(const ShrinkCase& of) {
  if (!has_mutants(of.scenario) || of.scenario.hides_mutant()) return std::nullopt;
  Run judged(of.scenario, of.seed, {.decisions = of.decisions});
  judged.finish();
  const Scenario correct = correct_version(of.scenario);
  Twins equal(of, correct);

  Twins ahead = equal;
  Twins::Next next = Twins::Next::same_effects;
  std::uint64_t alike = 0;  // number of events with the same effects
  while (alike < judged.world().counters().events && (next = ahead.step()) == Twins::Next::same_effects) ++alike;

  ahead = equal;
  ahead.advance(alike);
  if (ahead.strayed().empty()) {
    if (next == Twins::Next::other_effects) return ahead.look_at_next();
    if (next == Twins::Next::same_effects) return equal.first_of_misshapen(alike);
    const std::optional<Twins::Lone> lone = ahead.lone_event();
    return lone ? infection_in(*lone, of) : std::nullopt;
  }
  for (std::uint64_t differs = alike; differs - equal.events() > 1;) {
    Twins middle = equal;
    middle.advance((equal.events() + differs) / 2);
    if (middle.strayed().empty()) {
      equal = std::move(middle);
    } else {
      differs = middle.events();
    }
  }
  return equal.look_at_next();
}

}  // namespace sim::explore
