#include "sim/fault/plan.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/fault/left_out.hpp"
#include "sim/fault/shuffle.hpp"
#include "sim/fault/tolerated_core.hpp"
#include "sim/fault/twin_partitions.hpp"

namespace sim {

namespace {

using faults::shuffle;

std::size_t size_of(const Pick& pick, Rng& rng) {
  const std::size_t n = pick.nodes.size();
  switch (pick.share) {
    case Pick::Share::number: return pick.random;
    case Pick::Share::minority: return n > 2 ? 1 + rng.below((n - 1) / 2) : 1;
    case Pick::Share::half: return std::max<std::size_t>(1, n / 2);
    case Pick::Share::majority: return n / 2 + 1;
  }
  return 0;
}

Target choose(const Pick& pick, Rng& rng) {
  if (!pick.zones.empty()) return {pick.zones[rng.below(pick.zones.size())], {}, {}};
  Target target{pick.nodes, pick.system, pick.role};
  const std::size_t count = size_of(pick, rng);
  if (count == 0 || count >= target.nodes.size()) return target;
  shuffle(target.nodes, count, rng);
  target.nodes.resize(count);
  std::sort(target.nodes.begin(), target.nodes.end());
  return target;
}

bool has_end(const Fault& fault) {
  switch (fault.kind) {
    case FaultKind::spawn:
    case FaultKind::retire:
    case FaultKind::replace:
    case FaultKind::transfer:
    case FaultKind::restart:
    case FaultKind::resume:
    case FaultKind::fire:
    case FaultKind::deliver:
    case FaultKind::drop:
    case FaultKind::heal:
    case FaultKind::core: return false;
    case FaultKind::disk: return !destroys(fault.effect);
    case FaultKind::crash:
    case FaultKind::kill:
    case FaultKind::pause:
    case FaultKind::slow:
    case FaultKind::partition:
    case FaultKind::clog:
    case FaultKind::link:
    case FaultKind::clock:
    case FaultKind::stop:
    case FaultKind::upgrade:
    case FaultKind::preempt:
    case FaultKind::reset:
    case FaultKind::twin:
    case FaultKind::segment: break;
  }
  return true;
}

bool destructive(const Fault& fault) { return fault.wipe || (fault.kind == FaultKind::disk && destroys(fault.effect)); }

constexpr const char* kLastingFaults = "lasting faults";
constexpr const char* kLateFaults = "late faults";

std::string name_of_chain(const PlannedFault& head) {
  const std::string first = family(head.fault);
  const auto other = std::ranges::find_if(head.links, [&](const PlannedFault& link) { return family(link.fault) != first; });
  return other == head.links.end() ? first + " chain" : first + " then " + family(other->fault);
}

/// The swarm of a nemesis keeps or leaves out all entries of one name.
std::string name_in_swarm(const FaultPlan& plan, const PlannedFault& planned) {
  if (planned.forever && !plan.tolerated.empty()) return kLastingFaults;
  if (!planned.links.empty()) return name_of_chain(planned);
  const bool comes_once = planned.has_own_times && planned.every == Duration{};
  return family(planned.fault) + (comes_once ? " from " + to_text(planned.at) : "");
}

bool swarm_has(std::uint64_t seed, const std::string& name) { return Rng(seed, "swarm", digest_of_text(name)).below(2) != 0; }

std::string swarm_text(std::uint64_t seed, const std::vector<std::string>& names) {
  std::string kept;
  std::string dropped;
  for (const std::string& name : names) {
    std::string& list = swarm_has(seed, name) ? kept : dropped;
    list.append(list.empty() ? "" : ", ").append(name);
  }
  return "swarm: " + (kept.empty() ? "no faults" : kept) + (dropped.empty() ? "" : "; not " + dropped);
}

/// Collects the decisions of one seed.
class Expander {
 public:
  Expander(const FaultPlan& plan, std::uint64_t seed, Time stop, std::span<const std::string> names,
           std::vector<Drawn>* drawn = nullptr, std::vector<LeftOut>* left_out = nullptr)
      : plan_(plan), seed_(seed), stop_(stop), names_(names), drawn_(drawn), left_out_(left_out) {}

  Expansion take() {
    draw_atlas();
    if (!plan_.tolerated.empty() && plan_.has_core(seed_)) core_ = {plan_.tolerated, spared_, seed_};
    note_swarm();
    for (std::size_t i = 0; i < plan_.faults.size(); ++i) add_entry(plan_.faults[i], i);
    add_nemesis();
    draw_core();
    note_tolerated_core();
    return std::move(out_);
  }

 private:
  std::string listed(const std::vector<NodeId>& nodes) const {
    std::string out;
    for (const NodeId id : nodes) {
      out += ' ';
      out += name_of(id);
    }
    return out;
  }

  std::string name_of(NodeId id) const {
    if (index(id) < names_.size()) return names_[index(id)];
    if (const std::optional<NodeId> original = original_of(id)) return twin_name(name_of(*original));
    const std::optional<AddedNode> added = AddedNode::of(id);
    if (added && added->system < plan_.systems.size()) return added->name(plan_.systems[added->system]);
    return "#" + std::to_string(index(id));
  }

  /// Notes that a fault does not hit `target`, which is empty if no nodes were chosen.
  void leave_out(const Fault& fault, const Target& target, Time at, std::string_view reason) {
    if (left_out_ == nullptr) return;
    std::string text = family(fault) + (fault.wipe ? " with wipe" : "");
    if (!target.empty()) text += " of" + (target.role.empty() ? listed(target.nodes) : " the " + target.role);
    left_out_->push_back({at, std::move(text), std::string(reason)});
  }

  void draw_atlas() {
    const auto destroys_data = [](const PlannedFault* planned) { return destructive(planned->fault); };
    if (plan_.atlas.empty() || std::ranges::none_of(plan_.entries(), destroys_data)) return;
    Rng rng(seed_, "atlas", 0);
    for (std::vector<NodeId> members : plan_.atlas) {
      shuffle(members, members.size(), rng);
      spared_.insert(spared_.end(), members.begin(), members.begin() + static_cast<std::ptrdiff_t>(members.size() / 2 + 1));
    }
    std::sort(spared_.begin(), spared_.end());
    out_.choices.push_back("atlas: no fault destroys durable data at" + listed(spared_));
  }

  // Swarm testing (Groce et al. 2012): some features can hide the bugs of others, so each seed leaves some out.
  bool is_in_swarm(const PlannedFault& planned) const {
    return !planned.in_every_seed && (plan_.swarm || (plan_.nemesis.swarm && is_of_nemesis(planned)));
  }

  bool is_off(const PlannedFault& planned, std::uint64_t seed) const {
    return is_in_swarm(planned) && !swarm_has(seed, name_in_swarm(plan_, planned));
  }

  // The next fault often ends the livelock that a lasting one has begun. So some seeds with a core have a calm last third.
  bool may_lack_late_faults() const { return plan_.nemesis.swarm && !core_.outside().empty(); }

  Time end_of_weighted_faults() const {
    const Nemesis& nemesis = plan_.nemesis;
    const Time end = std::min(stop_, nemesis.until.value_or(stop_));
    return may_lack_late_faults() && !swarm_has(seed_, kLateFaults) ? end - (end - nemesis.from) / 3 : end;
  }

  void note_swarm() {
    std::vector<std::string> names;
    for (const std::vector<PlannedFault>* entries : {&plan_.faults, &plan_.nemesis.mix}) {
      for (const PlannedFault& planned : *entries) {
        if (!is_in_swarm(planned)) continue;
        if (std::string name = name_in_swarm(plan_, planned); std::ranges::count(names, name) == 0)
          names.push_back(std::move(name));
      }
    }
    if (may_lack_late_faults()) names.emplace_back(kLateFaults);
    if (!names.empty()) out_.choices.push_back(swarm_text(seed_, names));
  }

  void draw_core() {
    if (plan_.cores.empty()) return;
    Rng rng(seed_, "core", 0);
    for (std::vector<NodeId> members : plan_.cores) {
      shuffle(members, members.size(), rng);
      // Nodes with safe data come first, because the others may have to wait for a leader among them.
      std::stable_partition(members.begin(), members.end(),
                            [&](NodeId id) { return std::binary_search(spared_.begin(), spared_.end(), id); });
      out_.core.insert(out_.core.end(), members.begin(), members.begin() + static_cast<std::ptrdiff_t>(members.size() / 2 + 1));
    }
    std::sort(out_.core.begin(), out_.core.end());
    out_.choices.push_back("core: only" + listed(out_.core) + " are healed when faults stop");
    out_.core.insert(out_.core.end(), plan_.beside_core.begin(), plan_.beside_core.end());
  }

  void note_tolerated_core() {
    const std::set<NodeId>& outside = core_.outside();
    if (outside.empty()) return;
    for (const LastingTolerance& system : plan_.tolerated)
      std::ranges::copy_if(system.members, std::back_inserter(out_.core), [&](NodeId id) { return !outside.contains(id); });
    out_.core.insert(out_.core.end(), plan_.beside_core.begin(), plan_.beside_core.end());
    out_.choices.push_back("core: tolerated faults may stay at" + listed({outside.begin(), outside.end()}));
  }

  bool is_of_nemesis(const PlannedFault& planned) const {
    const std::vector<PlannedFault>& mix = plan_.nemesis.mix;
    return !mix.empty() && &planned >= mix.data() && &planned <= &mix.back();
  }

  /// The seeds that have this entry count up from 0, so that they take the places in turn although none knows of another's run.
  /// The count begins again now and then, because a crash at one place has many outcomes.
  std::uint64_t turn_of_seed(const PlannedFault& planned) const {
    constexpr std::uint64_t kRound = 256;
    std::uint64_t turn = 0;
    for (std::uint64_t back = (seed_ - 1) % kRound; back > 0; --back) turn += is_off(planned, seed_ - back) ? 0 : 1;
    return turn;
  }

  /// The further occurrences of an entry have no counterparts in other seeds, so they draw their places.
  void aim_trap(const PlannedFault& planned, Fault::Trap& trap, Duration lasts, Rng& rng) {
    constexpr std::uint64_t kNearPlaces = 12;  // a link is to strike in what the fault before it has set off
    if (planned.is_link) {
      trap.turn = rng.below(kNearPlaces);
    } else {
      const bool is_first = aimed_.insert(&planned).second;
      trap.turn = is_first ? turn_of_seed(planned) : rng.next();
    }
    trap.lasts = lasts;
    trap.until = stop_;
    trap.is_expected = !planned.is_link && !is_of_nemesis(planned) && planned.every == Duration{};
  }

  void add_entry(const PlannedFault& planned, std::size_t i) {
    if (is_off(planned, seed_)) return leave_out(planned.fault, {}, planned.at, "the swarm of this seed lacks that kind");
    Rng rng(seed_, "fault", i);
    if (planned.every == Duration{}) {
      if (planned.at >= stop_) return leave_out(planned.fault, {}, planned.at, kTooLate);
      return add_one(planned, planned.at, rng);
    }
    if (!at_random(planned.at, planned.every, planned.until, rng, [&](Time at, Rng& own) { add_one(planned, at, own); }))
      leave_out(planned.fault, {}, planned.at, kNoTime);
  }

  void add_with_own_times(const PlannedFault& planned, std::size_t i) {
    const Time end = std::min({stop_, plan_.nemesis.until.value_or(stop_), planned.until.value_or(stop_)});
    Rng rng(seed_, "nemesis", i + 1);
    if (planned.every > Duration{}) {
      at_random(planned.at, planned.every, end, rng, [&](Time at, Rng& own) { add_one(planned, at, own); });
    } else if (planned.at < end) {
      add_one(planned, planned.at, rng);
    }
  }

  void add_nemesis() {
    const Nemesis& nemesis = plan_.nemesis;
    std::vector<const PlannedFault*> mix;
    std::uint64_t weights = 0;
    for (const PlannedFault& p : nemesis.mix) {
      if (is_off(p, seed_)) continue;
      if (p.has_own_times) {
        add_with_own_times(p, static_cast<std::size_t>(&p - nemesis.mix.data()));
        continue;
      }
      mix.push_back(&p);
      weights += p.weight;
    }
    if (nemesis.every == Duration{} || weights == 0) return;
    Rng rng(seed_, "nemesis", 0);
    Time room_ends{};
    const bool any = at_random(nemesis.from, nemesis.every, end_of_weighted_faults(), rng, [&](Time at, Rng& own) {
      if (at < room_ends) return;
      std::uint64_t draw = own.below(weights);
      std::size_t i = 0;
      while (draw >= mix[i]->weight) draw -= mix[i++]->weight;
      add_one(*mix[i], at, own);
      room_ends = at + mix[i]->room.sample(own);
    });
    if (!any && left_out_ != nullptr) left_out_->push_back({nemesis.from, "the nemesis", std::string(kNoTime)});
  }

  // A Poisson process. Each occurrence has its own random stream. So if one uses more random numbers, later ones do not change.
  // False: there was none.
  template <class Add>
  bool at_random(Time at, Duration every, const std::optional<Time>& until, Rng& rng, Add&& add) {
    const Time end = until ? std::min(*until, stop_) : stop_;
    for (bool any = false;; any = true) {
      at = at + std::max(exponential(rng, every), 1_ns);
      if (at >= end) return any;
      Rng own(rng.next());
      add(at, own);
    }
  }

  /// Takes the nodes that the atlas protects out of a fault that destroys data. False: it hits nobody.
  bool passes_atlas(Fault& fault, Time at) {
    if (spared_.empty()) return true;
    if (!fault.target.role.empty()) {
      leave_out(fault, fault.target, at, R"(the atlas cannot protect data by role ("atlas": false allows it))");
      return false;
    }
    std::vector<NodeId>& nodes = fault.target.nodes;
    const auto safe = std::stable_partition(nodes.begin(), nodes.end(),
                                            [&](NodeId id) { return !std::binary_search(spared_.begin(), spared_.end(), id); });
    if (safe != nodes.end())
      leave_out(fault, {{safe, nodes.end()}, {}, {}}, at, R"(the atlas protects that data ("atlas": false allows it))");
    nodes.erase(safe, nodes.end());
    return !nodes.empty();
  }

  /// An occurrence before its shape divides it.
  struct Placed {
    Fault fault;
    Time at{};
    Duration lasts{};
  };

  bool needs_tolerance(const PlannedFault& planned) const { return planned.forever && !plan_.tolerated.empty(); }

  Fault with_targets(const PlannedFault& planned, Rng& rng) const {
    Fault fault = planned.fault;
    fault.target = needs_tolerance(planned) ? choose(core_.narrowed(planned.target, fault.kind), rng) : choose(planned.target, rng);
    fault.others = choose(planned.others, rng);
    if (planned.after_cue && fault.cue) fault.cue->after = planned.after_cue->sample(rng);
    return fault;
  }

  void add_one(const PlannedFault& planned, Time at, Rng& rng) {
    Fault fault = with_targets(planned, rng);
    if (!planned.links.empty()) fault.chain = ++chains_;
    std::optional<Placed> previous = place(planned, std::move(fault), at, rng);
    for (const PlannedFault& link : planned.links) {
      if (previous) previous = add_link(link, *previous, rng);
    }
  }

  // After a fault with a cue, times are known only in the run. So the link waits for the same cue, or for its own one after that.
  std::optional<Placed> add_link(const PlannedFault& link, const Placed& previous, Rng& rng) {
    Fault fault = with_targets(link, rng);
    if (link.hits_same) fault.target = previous.fault.target;
    fault.chain = previous.fault.chain;
    fault.link = previous.fault.link;
    const Duration gap = link.gap.sample(rng) + (link.follows_end ? previous.lasts : Duration{});
    if (!previous.fault.cue) return place(link, std::move(fault), previous.at + gap, rng);
    if (fault.cue) {
      ++fault.link;
    } else {
      fault.cue = previous.fault.cue;
      fault.cue->after = fault.cue->after + gap;
      fault.cue->hits_actor = fault.cue->hits_actor && link.hits_same;
    }
    return place(link, std::move(fault), previous.at, rng);
  }

  /// Empty: it is left out.
  std::optional<Placed> place(const PlannedFault& planned, Fault fault, Time at, Rng& rng) {
    if (destructive(fault) && !passes_atlas(fault, at)) return std::nullopt;
    if (needs_tolerance(planned) && !core_.tolerates(fault)) {
      leave_out(fault, fault.target, at, R"(it would last, and "core": "tolerated" does not allow that in this seed)");
      return std::nullopt;
    }
    const Duration lasts = planned.lasts ? planned.lasts->sample(rng) : Duration::longest();
    if (drawn_ != nullptr && !planned.is_link) note(planned, fault, at, lasts);
    if (planned.delay) fault.delay = planned.delay->sample(rng);
    if (fault.cue && fault.cue->actors.empty()) fault.cue->actors = fault.target;  // before a shape divides it
    const std::size_t first = out_.occurrences.size();
    add_shaped(planned, fault, at, lasts, rng);
    for (Occurrence& part : std::span(out_.occurrences).subspan(first)) count_from_cue(part, at);
    return Placed{.fault = std::move(fault), .at = at, .lasts = lasts};
  }

  /// All parts of a fault wait for its cue from `at` on, and keep their distances.
  void count_from_cue(Occurrence& part, Time at) const {
    std::optional<Cue>& cue = part.fault.cue;
    if (!cue) return;
    cue->after = cue->after + (part.at - at);
    cue->until = stop_;
    if (part.ends) cue->lasts = *part.ends - part.at;
    part.at = at;
    part.ends.reset();
  }

  void add_shaped(const PlannedFault& planned, Fault fault, Time at, Duration lasts, Rng& rng) {
    if (fault.trap) {
      aim_trap(planned, *fault.trap, lasts, rng);
      return add_span(planned, std::move(fault), at, stop_);
    }
    if (fault.kind == FaultKind::twin) return add_twins(planned, std::move(fault), at, at + lasts, rng);
    switch (planned.shape) {
      case Shape::together: add_span(planned, std::move(fault), at, at + lasts); return;
      case Shape::rolling:
      case Shape::swizzle: one_by_one(planned, fault, at, lasts, rng); return;
      case Shape::ring:
        fault.ring = true;
        shuffle(fault.target.nodes, fault.target.nodes.size(), rng);
        add_span(planned, std::move(fault), at, at + lasts);
        return;
      case Shape::bridge: {
        std::vector<NodeId> nodes = fault.target.nodes;
        shuffle(nodes, nodes.size(), rng);
        const auto half = static_cast<std::ptrdiff_t>((nodes.size() - 1) / 2);
        fault.target.nodes.assign(nodes.begin() + 1, nodes.begin() + 1 + half);
        fault.others.nodes.assign(nodes.begin() + 1 + half, nodes.end());
        add_span(planned, std::move(fault), at, at + lasts);
        return;
      }
    }
  }

  void add_twins(const PlannedFault& planned, Fault fault, Time at, Time ends, Rng& rng) {
    const std::vector<NodeId> originals = fault.target.nodes;
    const Target system = std::exchange(fault.others, {});
    Fault partition;
    partition.kind = FaultKind::partition;
    partition.entry = fault.entry;
    add_span(planned, std::move(fault), at, ends);
    if (planned.step == Duration{}) return;
    for (auto& [side, begins, heals] :
         faults::twin_partitions(originals, system.nodes, at, std::min(ends, stop_), planned.step, rng)) {
      for (faults::Cut& cut : faults::cuts_of(std::move(side), originals, system.nodes, planned.shape)) {
        partition.target.nodes = std::move(cut.nodes);
        partition.others.nodes = std::move(cut.against);
        add(planned, partition, begins, heals);
      }
    }
  }

  void note(const PlannedFault& planned, const Fault& fault, Time at, Duration lasts) {
    const std::vector<PlannedFault>& mix = plan_.nemesis.mix;
    const bool of_nemesis = is_of_nemesis(planned);
    const std::vector<PlannedFault>& entries = of_nemesis ? mix : plan_.faults;
    const bool has_target = !fault.cue || !fault.cue->hits_actor;
    drawn_->push_back({of_nemesis, static_cast<std::size_t>(&planned - entries.data()), at,
                       planned.lasts ? std::optional(lasts) : std::nullopt, has_target ? fault.target : Target{}, fault.others});
  }

  void one_by_one(const PlannedFault& planned, const Fault& fault, Time at, Duration lasts, Rng& rng) {
    std::vector<NodeId> order = fault.target.nodes;
    std::vector<NodeId> mended = order;
    const bool random = planned.shape == Shape::swizzle;
    if (random) {
      shuffle(order, order.size(), rng);
      shuffle(mended, mended.size(), rng);
    }
    const auto parts = static_cast<std::int64_t>(std::max<std::size_t>(1, order.size()));
    const Duration step = random ? planned.step / parts : planned.step;
    const auto after = [&](std::ptrdiff_t n) { return Duration{step.ns * static_cast<std::int64_t>(n)}; };
    for (std::size_t i = 0; i < order.size(); ++i) {
      Fault one = fault;
      one.target.nodes = {order[i]};
      const Time begins = at + after(static_cast<std::ptrdiff_t>(i));
      const auto place = std::find(mended.begin(), mended.end(), order[i]) - mended.begin();
      const Time ends = random ? at + planned.step + lasts + after(place) : begins + lasts;
      add_span(planned, std::move(one), begins, ends);
    }
  }

  void add_span(const PlannedFault& planned, Fault fault, Time at, Time ends) {
    if (at >= stop_) return leave_out(fault, fault.target, at, kTooLate);
    if (fault.target.empty() && fault.kind != FaultKind::heal && fault.kind != FaultKind::spawn)
      return leave_out(fault, {}, at, "its target has no nodes");
    if (planned.flap == Duration{}) {
      add(planned, std::move(fault), at, ends);
      return;
    }
    for (Time on = at; on < std::min(ends, stop_); on = on + planned.flap + planned.flap)
      add(planned, fault, on, std::min(ends, on + planned.flap));
  }

  void add(const PlannedFault& planned, Fault fault, Time at, Time ends) {
    std::optional<Time> end;
    const bool outlasts_stop = ends > stop_ && (planned.forever || !plan_.cores.empty() || core_.tolerates(fault));
    if (has_end(fault) && !outlasts_stop) end = std::min(ends, stop_);
    if (planned.grace)
      fault.delay = (std::min(ends, stop_) - at) / 1000 * static_cast<std::int64_t>(planned.grace->billionths / 1'000'000);
    out_.occurrences.push_back({std::move(fault), at, end, planned.version, planned.before_start && at == Time{}});
  }

  static constexpr std::string_view kTooLate = "its turn comes after faults stop";
  static constexpr std::string_view kNoTime = "this seed draws no time for it before faults stop";

  const FaultPlan& plan_;
  std::uint64_t seed_;
  Time stop_;
  std::span<const std::string> names_;
  std::vector<NodeId> spared_;           // in order
  std::set<const PlannedFault*> aimed_;  // the entries with a trap that have had an occurrence
  std::vector<Drawn>* drawn_;            // or nullptr
  std::vector<LeftOut>* left_out_;       // or nullptr
  faults::ToleratedCore core_;
  std::uint32_t chains_ = 0;  // so far
  Expansion out_;
};

}  // namespace

bool FaultPlan::heals_all() const {
  return cores.empty() && tolerated.empty() && std::ranges::none_of(faults, &PlannedFault::forever) &&
         std::ranges::none_of(nemesis.mix, &PlannedFault::forever);
}

bool FaultPlan::heals_all(std::uint64_t seed) const { return tolerated.empty() ? heals_all() : !has_core(seed); }

bool FaultPlan::has_core(std::uint64_t seed) const {
  if (tolerated.empty()) return !cores.empty();
  const auto has_any = [](const LastingTolerance& system) { return system.max_stopped > 0 || system.has_partitions; };
  const bool is_up_to_swarm = (swarm || nemesis.swarm) && std::ranges::any_of(nemesis.mix, &PlannedFault::forever);
  return std::ranges::any_of(tolerated, has_any) && (!is_up_to_swarm || swarm_has(seed, kLastingFaults));
}

std::vector<const PlannedFault*> FaultPlan::entries() const {
  std::vector<const PlannedFault*> out;
  for (const std::vector<PlannedFault>* list : {&faults, &nemesis.mix}) {
    for (const PlannedFault& entry : *list) {
      out.push_back(&entry);
      for (const PlannedFault& link : entry.links) out.push_back(&link);
    }
  }
  return out;
}

std::string family(const Fault& fault) {
  if (fault.kind == FaultKind::disk) return "disk " + enum_name(fault.effect);
  if (fault.halts_at_call()) return enum_name(fault.kind) + " at a call";
  return enum_name(fault.kind);
}

Expansion expand(const FaultPlan& plan, std::uint64_t seed, Time stop, std::span<const std::string> names) {
  return Expander(plan, seed, stop, names).take();
}

std::vector<Drawn> drawn(const FaultPlan& plan, std::uint64_t seed, Time stop, std::span<const std::string> names) {
  std::vector<Drawn> out;
  Expander(plan, seed, stop, names, &out).take();
  return out;
}

std::vector<LeftOut> left_out(const FaultPlan& plan, std::uint64_t seed, Time stop, std::span<const std::string> names) {
  std::vector<LeftOut> out;
  Expander(plan, seed, stop, names, nullptr, &out).take();
  std::stable_sort(out.begin(), out.end(), [](const LeftOut& a, const LeftOut& b) { return a.at < b.at; });
  return out;
}

void schedule(World& world, const Expansion& expansion, Time stop, std::span<const Rc<Version>> versions) {
  for (const Occurrence& o : expansion.occurrences) {
    const bool upgrades = o.fault.kind == FaultKind::upgrade;
    const std::uint32_t number = world.schedule(o.at, o.fault, upgrades ? versions[o.version] : Rc<Version>());
    if (o.ends) world.schedule_end(*o.ends, number);
  }
  if (expansion.core.empty()) return;
  Fault core;
  core.kind = FaultKind::core;
  core.target.nodes = expansion.core;
  world.schedule(stop, std::move(core));
}

}  // namespace sim
