#include "sim/scenario/judges/overtime.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "sim/scenario/scenario.hpp"

namespace sim::verdicts {

namespace {

// A copy may have ten times the events of its run so far, and in any case about a second of CPU time.
constexpr std::uint64_t kMaxEventsFactor = 10;
constexpr std::uint64_t kMinEvents = 2'000'000;

}  // namespace

// Pending events count too: where messages multiply, they would fill the memory first.
Overtime::Overtime(const World& world)
    : world_(world),
      last_event_(world.counters().events + world.pending() + std::max(kMinEvents, world.counters().events * kMaxEventsFactor)) {}

// As in a run, a node that gives up for a reason that is not the protocol's leaves the claim undecided.
std::optional<GaveUp> Overtime::gave_up() const {
  for (const Payload& told : world_.told()) {
    if (auto found = gave_up_in(told)) return found;
  }
  return std::nullopt;
}

Undecided Overtime::undecided() const {
  if (const auto node = gave_up()) return {.limit = node->limit, .reason = "in a copy of the run, " + node->reason};
  return {.limit = Limit::overtime,
          .reason = "a copy of the run went on until " + to_text(check::in_whole_ms(world_.now() - Time{})) +
                    R"(, its limit of events, without a decision; "within" states a shorter bound)"};
}

void Overtime::stop_clients() {
  const std::span<const NodeId> clients = world_.directory().members("clients");
  if (clients.empty()) return;
  Fault pause;
  pause.kind = FaultKind::pause;
  pause.target.nodes.assign(clients.begin(), clients.end());
  world_.schedule(world_.now(), std::move(pause));
}

void Overtime::stop_random_loss(const Scenario& scenario) {
  const auto set_lossless = [&](Link link, auto... where) {
    if (link.loss < Ratio::one()) link.loss = {};
    world_.network().set_link(where..., link);
  };
  if (world_.network().greatest_loss() == Ratio{}) return;
  for (const Distance distance : {Distance::zone, Distance::region, Distance::world}) set_lossless(scenario.network, distance);
  for (const DistancePlan& plan : scenario.distances) set_lossless(plan.link, plan.distance);
  for (const LinkPlan& plan : scenario.links) {
    if (index(plan.from) < world_.size() && index(plan.to) < world_.size()) set_lossless(plan.link, plan.from, plan.to);
  }
}

ClaimInOvertime::ClaimInOvertime(const World& world, const check::AnyClaim& claim, Deadline deadline, std::uint32_t group,
                                 bool everywhere)
    : overtime_(world), claim_(claim.clone()), deadline_(std::move(deadline)), group_(group), everywhere_(everywhere) {}

void ClaimInOvertime::come_to_rest(const Scenario& scenario) {
  overtime_.stop_clients();
  overtime_.stop_random_loss(scenario);
  deadline_.come_to_rest();
}

Sight ClaimInOvertime::sight_of(NodeId node) const {
  Sight sight = world().sight(node);
  sight.exhaustive = exhaustive_;
  return sight;
}

std::optional<Sight> ClaimInOvertime::any_member() const {
  const std::vector<NodeId>& members = world().directory().systems[group_].members;
  if (members.empty()) return std::nullopt;
  return sight_of(members.front());
}

std::optional<Sight> ClaimInOvertime::next(Duration most) {
  const Time limit = world().now() + std::max(most, 1_ns);
  while (overtime_.step(limit)) {
    const Step& step = world().last();
    if (step.kind == EventKind::fault) continue;
    if (!everywhere_ && world().directory().system_of[index(step.node)] != group_) continue;
    const Sight changed = sight_of(step.node);
    if (!changed.up) continue;
    if (claim_->sees()) claim_->see(world(), world().directory().systems[group_].members, changed);
    return changed;
  }
  return overtime_.spent() ? std::nullopt : any_member();
}

Finding ClaimInOvertime::ask(Sight changed) {
  changed.referee = &deadline_;
  return ask_about_time(*claim_, world(), world().directory().systems[group_].members, changed);
}

Recovery ClaimInOvertime::without_answer() const {
  if (overtime_.spent()) return {overtime_.undecided(), world().now()};
  return {NotJudged{"its group has ended"}, world().now()};
}

Recovery ClaimInOvertime::until_true(std::optional<Time> false_since, Time evidence_by, Duration usual, std::int64_t factor) {
  const Duration between_looks = deadline_.bound(usual) / kLooksPerBound;
  const bool stated = deadline_.bound(Duration{}) != Duration{};
  for (std::optional<Sight> changed = any_member(); changed; changed = next(between_looks)) {
    const Time now = world().now();
    Finding found = ask(*changed);
    const auto timing = [&](Duration bound) { return deadline_.judge(world(), now, now - *false_since, bound); };
    if (found.is<Holds>()) {
      const bool late = false_since && !stated && timing(usual) != Timing::in_time;
      if (late) deadline_.note(world(), {.waited = now - *false_since, .usual = usual, .until = now});
      return {Holds{}, now};
    }
    if (!found.is<Failure>()) {
      const bool time_is_up = false_since ? timing(usual) == Timing::missed : now >= evidence_by;
      if (time_is_up) return {std::move(found), now};
      continue;
    }
    if (!false_since) false_since = now;
    // Settings stretch a longer bound less, so neither limit is always the later one.
    if (timing(usual) == Timing::missed && timing(usual * factor) == Timing::missed) return {std::move(found), now};
  }
  return without_answer();
}

// The faults stay as they are: their end, or the next one, could hide a node that is stuck.
Recovery ClaimInOvertime::until_in_time(const Deadline::Lateness& suspicion) {
  overtime_.freeze_faults();
  deadline_.excuse_until(Time::max());
  deadline_.note(world(), suspicion);
  while (const std::optional<Sight> changed = next(suspicion.usual / kLooksPerBound)) {
    const Time now = world().now();
    if (Finding found = ask(*changed); found.is<Failure>()) return {std::move(found), now};
    const Time last_late = deadline_.latest()->until;
    // A wait that had lasted since the suspicion would be over its limit by now. So that one has ended, and these are others.
    const bool outlasted = deadline_.judge(world(), now, (now - suspicion.until) / 2, suspicion.usual) == Timing::missed;
    if (now - last_late > suspicion.usual / 2 || outlasted) return {Holds{}, last_late};
  }
  return without_answer();
}

}  // namespace sim::verdicts
