#include "tools/explore/locals.hpp"

#include <algorithm>
#include <cassert>
#include <set>
#include <utility>

#include "sim/check/finding.hpp"

namespace sim::states {

namespace {

constexpr std::size_t kMostChoices = 32;  // in one handler
constexpr std::size_t kMostOutcomes = 1U << 16U;

/// Starts nothing, and remembers that it was asked.
class NoBirths final : public Starter {
 public:
  explicit NoBirths(const World& world) : world_(&world) {}
  NodeId spawn(NodeBox, Launch) override { return refuse(); }
  NodeId spawn(std::string_view, std::string_view, Launch) override { return refuse(); }
  NodeId join(std::string_view, std::span<const NodeId>, NodeBox) override { return refuse(); }
  NodeId join(std::string_view, std::span<const NodeId>, std::string_view, std::string_view) override { return refuse(); }
  std::vector<NodeId> declare(std::string_view, std::size_t count, const Launch::Program&, const NodeBox*) override {
    return std::vector<NodeId>(count, refuse());
  }
  void retire(NodeId) override { refuse(); }
  void replace_sidecar(NodeId, NodeId) override { refuse(); }
  host::Usage usage(NodeId) const override {
    read_usage = true;
    return {};
  }
  CpuUse cpu_use(NodeId) const override {
    read_usage = true;
    return {};
  }
  std::string_view zone_of(NodeId id) const override { return world_->zone_of(id); }
  std::string_view region_of(NodeId id) const override { return world_->region_of(id); }
  bool asked = false;
  mutable bool read_usage = false;  ///< core time is a clock too

 private:
  NodeId refuse() {
    asked = true;
    return {};
  }
  const World* world_;
};

/// Counts on to the next sequence of outcomes. False: there is none.
bool next_sequence(std::vector<std::uint64_t>& taken, std::vector<std::uint64_t>& options) {
  for (; !taken.empty() && ++taken.back() == options.back(); options.pop_back()) taken.pop_back();
  return !taken.empty();
}

/// The print of a state is a sum of such terms. So they are scrambled once more: the digests of similar values must not add up to
/// the same. No term is 0.
std::uint64_t term_of(const Digest& d) { return std::max<std::uint64_t>(Rng(d.value()).next(), 1); }

bool is_message(const Effect& effect) { return effect.kind == EffectKind::send || effect.kind == EffectKind::send_at_once; }

/// A node that cannot go on, as a sim::Replayed that does not repeat, ends a run undecided. That is no violation.
std::optional<std::string> why_given_up(std::span<const Effect> effects) {
  for (const Effect& effect : effects) {
    if (const auto gave_up = verdicts::gave_up_in(effect.what)) return gave_up->reason;
  }
  return std::nullopt;
}

/// `longest` are the effects of the same handler with the longest jitter. `drawn`: a duration may be any.
std::vector<TimerChange> timer_changes(std::span<const Effect> effects, std::span<const Effect> longest, bool drawn) {
  std::vector<TimerChange> out;
  for (std::size_t i = 0; i < effects.size(); ++i) {
    const Effect& effect = effects[i];
    if (effect.kind == EffectKind::cancel_timer) out.push_back({.what = effect.what, .cancels = true});
    if (effect.kind != EffectKind::set_timer) continue;
    if (drawn || i >= longest.size() || longest[i].kind != effect.kind || longest[i].what != effect.what) {
      out.push_back({.what = effect.what});
    } else {
      const Duration other = longest[i].after;
      out.push_back({.what = effect.what, .least = std::min(effect.after, other), .most = std::max(effect.after, other)});
    }
  }
  return out;
}

}  // namespace

/// Gives each sequence of outcomes once, over several calls of one handler.
class Locals::Odometer final : public search::Chooser {
 public:
  Odometer(std::uint64_t most, std::uint64_t luck, Notes& notes, std::vector<std::uint64_t>& taken)
      : most_(most), luck_(luck), notes_(&notes), taken_(&taken) {}

  std::uint64_t choose(Purpose what, std::uint64_t options) override {
    if (search::is_jitter(what)) {
      jittered = jittered || options > 1;
      return longest_ ? options - 1 : 0;
    }
    if (options > most_) {
      std::uint64_t& widest = notes_->wide[std::string(what.name)];
      widest = std::max(widest, options);
      drew = true;
    }
    if (at_ >= kMostChoices) return ++at_ % options;  // a loop that waits for one outcome must end
    if (at_ == taken_->size()) {
      // A choice among many is a datum, as an amount or a key. One outcome stands for all.
      taken_->push_back(options > most_ ? Rng(Rng::derive(luck_, what.digest, at_)).below(options) : 0);
      options_.push_back(options > most_ ? taken_->back() + 1 : options);
    }
    return std::min((*taken_)[at_++], options - 1);
  }
  void draws(Purpose what) override {
    notes_->drawn.emplace(what.name);
    if (of_server) notes_->drawn_by_servers.emplace(what.name);
    drew = true;
  }
  bool overflowed() const { return at_ > kMostChoices; }
  /// Prepares the next call. False: there is none.
  bool turn() {
    at_ = 0;
    jittered = false;
    drew = false;
    return next_sequence(*taken_, options_);
  }
  /// For another call with the outcomes of the last one. It keeps them in `taken`.
  Odometer again(std::vector<std::uint64_t>& taken) const {
    taken = *taken_;
    Odometer out = *this;
    out.taken_ = &taken;
    out.at_ = 0;
    return out;
  }
  /// The same with the longest jitter.
  Odometer longest(std::vector<std::uint64_t>& taken) const {
    Odometer out = again(taken);
    out.longest_ = true;
    return out;
  }

  bool of_server = false;
  bool jittered = false;  ///< in this call
  bool drew = false;

 private:
  std::uint64_t most_;
  std::uint64_t luck_;
  Notes* notes_;
  std::vector<std::uint64_t>* taken_;
  std::vector<std::uint64_t> options_;
  std::size_t at_ = 0;
  bool longest_ = false;
};

Locals::Locals(const Plan& plan, Notes& notes)
    : plan_(&plan), notes_(&notes), run_(*plan.scenario, plan.seed), rosters_(run_.scenario(), run_.world()), types_(plan, notes) {
  const Scenario& scenario = run_.scenario();
  if (scenario.maybe_on > Ratio{}) rarities_ = Rarities(plan.seed, scenario.maybe_on, scenario.maybe_fires);
  std::vector<Error> none;
  for (const SystemPlan& system : scenario.systems) {
    if (system.members.empty()) continue;
    pristine_.insert(pristine_.end(), system.members.size(),
                     *system.protocol->make_node(system.config, system.mutant, system.members.size(), "", none));
  }
  for (const ClientPlan& group : scenario.clients)
    pristine_.insert(pristine_.end(), group.members.size(), group.kind->make(group.workload));
}

// A server that a change adds is like the others of its system.
const NodeBox& Locals::pristine(NodeId id, Number roster) const {
  if (index(id) < pristine_.size()) return pristine_[index(id)];
  return pristine_[index(run_.scenario().systems[system_of(id, roster)].members.front())];
}

Number Locals::intern(Local state) {
  Digest d = Digest::with(&types_);
  d.add(index(state.id), state.incarnation);
  d.add((state.started ? 1U : 0U) | (state.exited ? 2U : 0U) | (state.stalled ? 4U : 0U) | (state.down ? 8U : 0U),
        static_cast<std::uint64_t>(state.clock.ns));
  if (state.roster != 0) d.add(rosters_.digest(state.roster));
  state.node->hash(d);
  state.disk.hash(d);
  for (const Local::Armed& timer : state.timers) d.add(timer.digest, static_cast<std::uint64_t>(timer.due.ns));
  d.add(state.timers.size());
  state.digest = term_of(d);
  // The numbers of writes are no part of a state, but claims compare them along a path. So they must be those of that path, and not
  // of the first one that this worker has met.
  d.add(state.disk.written());
  const auto [number, fresh] = local_numbers_.add(term_of(d), static_cast<Number>(locals_.size()));
  if (!fresh) return number;
  briefs_.push_back({.digest = state.digest,
                     .timers = static_cast<std::uint32_t>(state.timers.size()),
                     .started = state.started,
                     .exited = state.exited,
                     .down = state.down});
  locals_.push_back({.state = std::move(state)});
  return number;
}

Number Locals::intern(const Local& sender, NodeId to, const Payload& what) {
  const NodeId from = sender.id;
  Digest d;
  d.add(index(from), index(to));
  const std::uint64_t link = d.value();
  d.add(what.digest(&types_));
  const std::uint64_t digest = term_of(d);
  const auto [number, fresh] = message_numbers_.add(digest, static_cast<Number>(messages_.size()));
  if (!fresh) return number;
  assert(number < kStart);
  const bool ordered = rosters_.keeps_order(sender.roster, from, to);
  messages_.push_back({from, to, what, ordered, digest, ordered ? link : digest});
  return number;
}

// What the tables take at once if one outcome makes them grow.
std::size_t Locals::growth() const {
  constexpr std::size_t kMore = 64;  // a handler seldom sends more
  return by_input_.growth(kMore) + local_numbers_.growth(kMore) + message_numbers_.growth(kMore) + growth_of(briefs_, kMore) +
         growth_of(messages_, kMore);
}

const std::vector<Wreck>& Locals::wrecks(Number local) {
  Known& known = locals_[local];
  if (!known.wrecks.empty()) return known.wrecks;
  Local down = known.state;
  down.timers.clear();
  down.stalled = false;
  down.down = true;
  ++down.incarnation;
  std::set<Number> seen;
  CrashDraws::Given draws;
  std::size_t tried = 0;
  do {
    if (++tried > kMostOutcomes) {
      refuse(down, "has so many unsynced writes that a crash has more than " + std::to_string(kMostOutcomes) + " outcomes");
      break;
    }
    if (!may_store(growth())) break;
    draws.options.clear();
    down.disk = known.state.disk;
    down.disk.crash(CrashDraws(draws));
    const Number number = intern(down);
    if (seen.insert(number).second) known.wrecks.push_back({.down = number, .draws = draws.outcomes});
  } while (next_sequence(draws.outcomes, draws.options));
  return known.wrecks;
}

Number Locals::restarted(Number local) {
  Known& known = locals_[local];
  const Local& was = known.state;
  assert(was.down);
  if (!known.restarted) {
    known.restarted = intern({.id = was.id,
                              .node = pristine(was.id, was.roster),
                              .disk = was.disk,
                              .clock = was.clock,
                              .incarnation = was.incarnation,
                              .roster = was.roster});
  }
  return *known.restarted;
}

Number Locals::with_roster(Number local, Number roster) {
  const auto [known, fresh] = with_roster_.try_emplace(std::uint64_t{local} << 32U | roster, 0);
  if (!fresh) return known->second;
  Local state = locals_[local].state;
  state.roster = roster;
  known->second = intern(std::move(state));
  return known->second;
}

Duration Locals::clock_at(Number local, std::size_t timer) const {
  return std::max((*this)[local].clock, (*this)[local].timers[timer].due);
}

Outcomes Locals::first_outcomes(Number local, Number input) {
  const Local& state = (*this)[local];
  Outcomes out;
  if (input == kStart) {
    out = handle(state, state.id, {});
  } else if (input < kStart) {
    const Message message = messages_[input];  // a copy, because the handler adds others
    out = handle(state, message.from, message.what);
  } else {
    const std::size_t timer = input - kFirstTimer;
    Local before = state;
    before.clock = clock_at(local, timer);
    before.timers.erase(before.timers.begin() + static_cast<std::ptrdiff_t>(timer));
    out = handle(before, state.id, state.timers[timer].what);
  }
  if (!out.empty()) by_input_.add(print_of(local, input), out);
  return out;
}

// An empty `what` is the start.
Outcomes Locals::handle(const Local& before, NodeId from, const Payload& what) {
  std::vector<Outcome> out;
  choices_.clear();
  Odometer choices(plan_->bounds.choices, Rng::derive(plan_->seed, index(before.id), before.incarnation), *notes_, choices_);
  choices.of_server = is_server(before);
  do {
    Local after = before;
    const std::vector<Effect> effects = call(after, from, what, choices);
    if (choices.overflowed() || out.size() > kMostOutcomes) {
      refuse(before, "makes too many choices in one handler");
      break;
    }
    if (out.empty() && !repeats(before, from, what, choices, timeless_digest(after, effects))) {
      refuse(before,
             "does something else when a step is repeated: it keeps state behind an address, a handle or a static (see "
             "sim::Replayed)");
      break;
    }
    if (!may_store(growth())) break;
    const bool wrote = after.disk.written() > before.disk.written();
    if (wrote) notes_->writers.insert(before.id);
    note_links(before, effects);
    const std::vector<TimerChange> timers = timer_changes(
        effects, choices.jittered ? call_with_longest(before, from, what, choices, timeless_digest(after, effects)) : effects,
        choices.drew);
    const auto add = [&](Local local, bool stalled) {
      local.stalled = stalled;
      if (!stalled) local.disk.sync(local.disk.written());
      Outcome& outcome = out.emplace_back(apply(std::move(local), effects));
      outcome.details->choices = choices_;
      outcome.wrote = wrote;
      outcome.unsynced = stalled && !before.stalled;
      outcome.details->timers = timers;
    };
    const bool may_stall = wrote && !before.stalled && plan_->bounds.crashes > 0 && choices.of_server;
    if (may_stall) add(after, false);
    add(std::move(after), may_stall || before.stalled);
  } while (choices.turn());
  return outcomes_.keep(std::move(out));
}

// A handler runs once for each described state. If it reads any other, the search would take different states for one.
bool Locals::repeats(const Local& before, NodeId from, const Payload& what, const Odometer& choices, std::uint64_t first) {
  std::vector<std::uint64_t> taken;
  Odometer again = choices.again(taken);
  Local after = before;
  const std::vector<Effect> effects = call(after, from, what, again);
  return timeless_digest(after, effects) == first;
}

// Only the shortest jitter is searched. That is enough if it does nothing but set timers, because these fire in any order.
std::vector<Effect> Locals::call_with_longest(const Local& before, NodeId from, const Payload& what, const Odometer& choices,
                                              std::uint64_t shortest) {
  std::vector<std::uint64_t> taken;
  Odometer again = choices.longest(taken);
  Local after = before;
  std::vector<Effect> effects = call(after, from, what, again);
  if (timeless_digest(after, effects) != shortest) notes_->timed.insert(before.id);
  return effects;
}

// What a handler has done to its node and to others, without the lengths of timers.
std::uint64_t Locals::timeless_digest(const Local& local, std::span<const Effect> effects) const {
  Digest d = Digest::with(&types_);
  local.node->hash(d);
  local.disk.hash(d);
  for (const Effect& effect : effects) {
    // Nodes tell claims how long they will wait. Only a check that fails is more than that.
    const bool fails = effect.what.as<Unmet>() != nullptr || effect.what.as<verdicts::Failure>() != nullptr ||
                       effect.what.as<verdicts::GaveUp>() != nullptr;
    const bool is_news = effect.kind == EffectKind::tell && !fails;
    if (is_news || effect.kind == EffectKind::note || effect.kind == EffectKind::mark) continue;
    d.add(static_cast<std::uint64_t>(effect.kind), index(effect.to));
    hash_into(d, effect.what);
  }
  return d.value();
}

void Locals::note_links(const Local& local, std::span<const Effect> effects) {
  bool worked = false;
  for (const Effect& effect : effects) {
    worked = worked || effect.kind == EffectKind::work;
    if (!is_message(effect) || !rosters_.keeps_order(local.roster, local.id, effect.to)) continue;
    Notes::Links& unworked = effect.kind == EffectKind::send ? notes_->after_sync : notes_->at_once;
    (worked ? notes_->after_work : unworked).emplace(local.id, effect.to);
  }
}

std::vector<Effect> Locals::call(Local& local, NodeId from, const Payload& what, Odometer& choices) {
  const Directory& directory = world(local.roster).directory();
  Streams streams = search::streams_in(plan_->seed, local.id, *local.node);
  std::vector<Effect> effects;
  NoBirths births(world(local.roster));
  Environment environment{.self = local.id,
                          .process = local.id,
                          .now = Time{} + local.clock,
                          .steady = Time{} + local.clock,
                          .peers = directory.systems[directory.system_of[index(local.id)]].members,
                          .directory = &directory,
                          .pool = &*pool_,
                          .disk = &local.disk,
                          .streams = &streams,
                          .effects = &effects,
                          .rarities = &rarities_,
                          .starter = &births,
                          .chooser = &choices};
  Ctx ctx(environment);
  local.started = true;
  if (what) {
    local.node->deliver(ctx, from, what);
  } else {
    local.node->start(ctx);
  }
  if (environment.read_clock) notes_->lessons.clocked.insert(local.id);
  if (environment.read_clock || births.read_usage) notes_->timed.insert(local.id);
  if (births.asked) refuse(local, "starts other nodes");
  if (auto why = why_given_up(effects)) notes_->refused.insert(*std::move(why));
  return effects;
}

Outcome Locals::apply(Local local, std::span<const Effect> effects) {
  Outcome out;
  std::vector<Number> sent;
  const bool clocked = plan_->lessons.clocked.contains(local.id);
  for (const Effect& effect : effects) {
    const Payload& what = effect.what;
    const auto is_it = [&](const Local::Armed& timer) { return timer.what == what; };
    switch (effect.kind) {
      case EffectKind::send:
      case EffectKind::send_at_once:
        if (what.as<tcp::SocketCall>() != nullptr || what.as<detail::Forwarded>() != nullptr)
          refuse(local, "uses connections or forwards");
        if (local.stalled && effect.kind == EffectKind::send) break;  // it waits for the disk until the crash
        if (what.as<ExitNow>() != nullptr) local.exited = true;
        if (what.as<ExitNow>() == nullptr) sent.push_back(intern(local, effect.to, what));
        break;
      case EffectKind::set_timer:
        std::erase_if(local.timers, is_it);
        local.timers.push_back({what, clocked ? local.clock + effect.after : Duration{}, what.digest(&types_)});
        break;
      case EffectKind::cancel_timer: std::erase_if(local.timers, is_it); break;
      case EffectKind::observe: out.details->observed.push_back(what); break;
      case EffectKind::tell: out.details->told.push_back(what); break;
      case EffectKind::mark: out.details->marks.push_back(what.as<Text>()->text); break;
      case EffectKind::stop: refuse(local, "stops other nodes"); break;
      case EffectKind::note:
      case EffectKind::work:
      case EffectKind::use_memory: break;
    }
  }
  out.observes = !out.details->observed.empty();
  out.is_silent = sent.empty() && !out.observes && out.details->told.empty() && out.details->marks.empty();
  out.sent = sent_.keep(std::move(sent));
  if (local.exited) local.timers.clear();
  std::sort(local.timers.begin(), local.timers.end(), [](const auto& a, const auto& b) { return a.digest < b.digest; });
  out.next = intern(std::move(local));
  return out;
}

void Locals::refuse(const Local& local, std::string_view what) {
  notes_->refused.insert(world(local.roster).directory().node_names[index(local.id)] + " " + std::string(what));
}

}  // namespace sim::states
