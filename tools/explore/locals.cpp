#include "tools/explore/locals.hpp"

#include <algorithm>
#include <utility>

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
  std::string_view zone_of(NodeId id) const override { return world_->zone_of(id); }
  std::string_view region_of(NodeId id) const override { return world_->region_of(id); }
  bool asked = false;

 private:
  NodeId refuse() {
    asked = true;
    return {};
  }
  const World* world_;
};

}  // namespace

/// Gives each sequence of outcomes once, over several calls of one handler.
class Locals::Odometer final : public search::Chooser {
 public:
  Odometer(std::uint64_t most, std::uint64_t luck, Notes& notes) : most_(most), luck_(luck), notes_(&notes) {}

  std::uint64_t choose(Purpose what, std::uint64_t options) override {
    if (search::is_jitter(what)) return 0;
    if (options > most_) {
      std::uint64_t& widest = notes_->wide[std::string(what.name)];
      widest = std::max(widest, options);
    }
    if (at_ >= kMostChoices) return ++at_ % options;  // a loop that waits for one outcome must end
    if (at_ == taken.size()) {
      // A choice among many is a datum, as an amount or a key. One outcome stands for all.
      taken.push_back(options > most_ ? Rng(Rng::derive(luck_, what.digest, at_)).below(options) : 0);
      options_.push_back(options > most_ ? taken.back() + 1 : options);
    }
    return taken[at_++];
  }
  void draws(Purpose what) override { notes_->drawn.emplace(what.name); }
  bool overflowed() const { return at_ > kMostChoices; }
  /// Prepares the next call. False: there is none.
  bool turn() {
    at_ = 0;
    for (; !taken.empty() && ++taken.back() == options_.back(); options_.pop_back()) taken.pop_back();
    return !taken.empty();
  }

  std::vector<std::uint64_t> taken;

 private:
  std::uint64_t most_;
  std::uint64_t luck_;
  Notes* notes_;
  std::vector<std::uint64_t> options_;
  std::size_t at_ = 0;
};

Locals::Locals(const Plan& plan, Notes& notes) : plan_(&plan), notes_(&notes), run_(*plan.scenario, plan.seed) {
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

Number Locals::intern(Local state) {
  Digest d;
  d.add(index(state.id), state.incarnation);
  d.add((state.started ? 1U : 0U) | (state.exited ? 2U : 0U), static_cast<std::uint64_t>(state.clock.ns));
  state.node->hash(d);
  state.disk.hash(d);
  if (state.synced) state.synced->hash(d);
  for (const Local::Armed& timer : state.timers) d.add(timer.what.digest(), static_cast<std::uint64_t>(timer.due.ns));
  d.add(state.timers.size());
  state.digest = d.value();
  const auto [at, fresh] = local_numbers_.try_emplace(state.digest, static_cast<Number>(locals_.size()));
  if (fresh) locals_.push_back({.state = std::move(state)});
  return at->second;
}

Number Locals::intern(NodeId from, NodeId to, const Payload& what) {
  Digest d;
  d.add(index(from), index(to));
  const std::uint64_t link = d.value();
  d.add(what.digest());
  const auto [at, fresh] = message_numbers_.try_emplace(d.value(), static_cast<Number>(messages_.size()));
  const bool ordered = from == to || run_.world().network().link(from, to).fifo;
  if (fresh) messages_.push_back({from, to, what, ordered, d.value(), ordered ? link : d.value()});
  return at->second;
}

Number Locals::crashed(Number local) {
  Known& known = locals_[local];
  const Local& was = known.state;
  if (!known.crashed) {
    known.crashed = intern({.id = was.id,
                            .node = pristine(was.id),
                            .disk = was.synced.value_or(was.disk),
                            .clock = was.clock,
                            .incarnation = was.incarnation + 1});
  }
  return *known.crashed;
}

const Outcomes& Locals::start(Number local) {
  Known& known = locals_[local];
  if (known.start == nullptr) known.start = &handle(known.state, known.state.id, {});
  return *known.start;
}

const Outcomes& Locals::deliver_first(Number local, Number message) {
  Known& known = locals_[local];
  const Message input = messages_[message];
  known.by_message.resize(std::max<std::size_t>(known.by_message.size(), message + 1));
  return *(known.by_message[message] = &handle(known.state, input.from, input.what));
}

Duration Locals::clock_at(Number local, std::size_t timer) const {
  return std::max((*this)[local].clock, (*this)[local].timers[timer].due);
}

const Outcomes& Locals::fire(Number local, std::size_t timer) {
  Known& known = locals_[local];
  known.by_timer.resize(known.state.timers.size());
  if (known.by_timer[timer] != nullptr) return *known.by_timer[timer];
  Local before = known.state;
  before.clock = clock_at(local, timer);
  before.timers.erase(before.timers.begin() + static_cast<std::ptrdiff_t>(timer));
  return *(known.by_timer[timer] = &handle(before, before.id, known.state.timers[timer].what));
}

// An empty `what` is the start.
const Outcomes& Locals::handle(const Local& before, NodeId from, const Payload& what) {
  Outcomes& out = outcomes_.emplace_back();
  Odometer choices(plan_->bounds.choices, Rng::derive(plan_->seed, index(before.id), before.incarnation), *notes_);
  do {
    Local after = before;
    std::vector<Effect> effects = call(after, from, what, choices);
    if (choices.overflowed() || out.size() > kMostOutcomes) {
      refuse(before.id, "makes too many choices in one handler");
      break;
    }
    const bool wrote = after.disk.written() > after.disk.synced();
    Local doomed = after;
    after.disk.sync(after.disk.written());
    out.push_back(apply(std::move(after), effects));
    out.back().choices = choices.taken;
    out.back().wrote = wrote;
    // A crash before the sync differs from one before the handler only if something has left the node by then.
    const auto leaves = [&](const Effect& e) {
      return (e.kind == EffectKind::send_at_once && e.to != before.id) || e.kind == EffectKind::observe;
    };
    if (!what || !wrote || plan_->bounds.crashes == 0 || std::none_of(effects.begin(), effects.end(), leaves)) continue;
    doomed.synced = before.disk;
    std::erase_if(effects, [](const Effect& e) { return e.kind == EffectKind::send; });
    out.push_back(apply(std::move(doomed), effects));
    out.back().choices = choices.taken;
    out.back().wrote = out.back().unsynced = true;
  } while (choices.turn());
  return out;
}

std::vector<Effect> Locals::call(Local& local, NodeId from, const Payload& what, Odometer& choices) {
  const Directory& directory = run_.world().directory();
  Streams streams = search::streams_in(plan_->seed, local.id, *local.node);
  std::vector<Effect> effects;
  NoBirths births(run_.world());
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
  if (births.asked) refuse(local.id, "starts other nodes");
  return effects;
}

Outcome Locals::apply(Local local, std::span<const Effect> effects) {
  Outcome out;
  const bool clocked = plan_->lessons.clocked.contains(local.id);
  for (const Effect& effect : effects) {
    const Payload& what = effect.what;
    const auto is_it = [&](const Local::Armed& timer) { return timer.what == what; };
    switch (effect.kind) {
      case EffectKind::send:
      case EffectKind::send_at_once:
        if (what.as<tcp::SocketCall>() != nullptr || what.as<detail::Forwarded>() != nullptr)
          refuse(local.id, "uses connections or forwards");
        if (what.as<ExitNow>() != nullptr) local.exited = true;
        if (what.as<ExitNow>() == nullptr) out.sent.push_back(intern(local.id, effect.to, what));
        break;
      case EffectKind::set_timer:
        std::erase_if(local.timers, is_it);
        local.timers.push_back({what, clocked ? local.clock + effect.after : Duration{}});
        break;
      case EffectKind::cancel_timer: std::erase_if(local.timers, is_it); break;
      case EffectKind::observe: out.observed.push_back(what); break;
      case EffectKind::tell: out.told.push_back(what); break;
      case EffectKind::mark: out.marks.push_back(what.as<Text>()->text); break;
      case EffectKind::stop: refuse(local.id, "stops other nodes"); break;
      case EffectKind::note:
      case EffectKind::work:
      case EffectKind::use_memory: break;
    }
  }
  if (local.exited) local.timers.clear();
  std::sort(local.timers.begin(), local.timers.end(),
            [](const auto& a, const auto& b) { return a.what.digest() < b.what.digest(); });
  out.next = intern(std::move(local));
  return out;
}

void Locals::refuse(NodeId id, std::string_view what) {
  notes_->refused.insert(run_.world().directory().node_names[index(id)] + " " + std::string(what));
}

}  // namespace sim::states
