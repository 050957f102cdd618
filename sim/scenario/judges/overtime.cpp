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
constexpr std::uint64_t kPatientEvents = kMinEvents / 2;
constexpr std::int64_t kLooksPerWait = 200;

/// Whether nodes can still work under this fault, as View::connected() sees it.
bool only_degrades(const Fault& fault) {
  if (fault.only) return true;
  if (fault.kind == FaultKind::link) return fault.loss < Ratio::one();
  if (fault.kind == FaultKind::disk) return fault.effect == DiskEffect::slow;
  return fault.kind == FaultKind::slow || fault.kind == FaultKind::clock;
}

}  // namespace

bool affords_patience(const Run& run) {
  return run.options().only.empty() && std::ranges::none_of(run.protocols(), [](const check::SystemInfo* protocol) {
           return protocol != nullptr && (protocol->programs != nullptr || protocol->costs.start > 0);
         });
}

Overtime::Overtime(const Run& run)
    : world_(run.world()),
      patient_until_(work() + (affords_patience(run) ? kPatientEvents : 0)),
      last_event_(work() + std::max(kMinEvents, world_.counters().events * kMaxEventsFactor)) {}

bool Overtime::step(Time limit) {
  if (spent()) return false;
  if (world_.step(limit)) return true;
  ++idle_steps_;
  return false;
}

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

void Overtime::end_degradations() {
  for (std::uint32_t number = 0; number < world_.faults(); ++number) {
    if (only_degrades(world_.fault(number)) && !world_.ailed_by(number).empty()) world_.end_fault(number);
  }
}

ClaimInOvertime::ClaimInOvertime(const Run& run, const check::AnyClaim& claim, Deadline deadline, std::uint32_t group,
                                 bool everywhere)
    : overtime_(run),
      claim_(claim.clone()),
      deadline_(std::move(deadline)),
      group_(group),
      everywhere_(everywhere),
      exhaustive_(run.options().asks_all) {
  deadline_.begin_patience(world().now());
}

void ClaimInOvertime::come_to_rest() {
  overtime_.stop_clients();
  deadline_.come_to_rest();
}

Sight ClaimInOvertime::sight_of(NodeId node) const {
  Sight sight = world().sight(node);
  sight.exhaustive = exhaustive_;
  return sight;
}

std::optional<Sight> ClaimInOvertime::any_member() const {
  const std::span<const NodeId> members = world().honest_members(group_);
  if (members.empty()) return std::nullopt;
  return sight_of(members.front());
}

std::optional<Sight> ClaimInOvertime::next(Duration most) {
  if (overtime_.is_out_of_patience()) deadline_.end_patience();
  const Time limit = world().now() + std::max(most, 1_ns);
  while (overtime_.step(limit)) {
    const Step& step = world().last();
    if (step.kind == EventKind::fault || world().lies(step.node)) continue;
    if (!everywhere_ && world().directory().system_of[index(step.node)] != group_) continue;
    const Sight changed = sight_of(step.node);
    if (!changed.up) continue;
    if (claim_->sees()) show_event(*claim_, deadline_, world(), world().honest_members(group_), changed);
    return changed;
  }
  return overtime_.spent() ? std::nullopt : any_member();
}

Finding ClaimInOvertime::ask(Sight changed) {
  changed.referee = &deadline_;
  return ask_about_time(*claim_, world(), world().honest_members(group_), changed);
}

Recovery ClaimInOvertime::without_answer() const {
  if (overtime_.spent()) return {overtime_.undecided(), world().now()};
  return {NotJudged{"its group has ended"}, world().now()};
}

void ClaimInOvertime::note_if_late(Time false_since, Duration usual) {
  const Time now = world().now();
  const bool is_stated = deadline_.bound(Duration{}) != Duration{};
  if (deadline_.judge(world(), now, now - false_since, usual) == Timing::in_time || is_stated) return;
  deadline_.note(world(), {.waited = now - false_since, .usual = usual, .until = now});
}

Recovery ClaimInOvertime::until_true(Wait wait) {
  const Time began = world().now();
  const Duration usual = wait.info->within;
  const Duration bound = deadline_.bound(usual);
  // An answer may cost as much as the backlog, which grows while the system is stuck. A claim that needs no call for each event is
  // asked less and less often beyond its limit.
  const bool may_skip = !wait.is_punctual && (claim_->sees() || claim_->stateless());
  Time next_look{};
  std::optional<Time> oldest_request;
  std::optional<Finding> past_limit;  // evidence that fades during a patient wait is no recovery
  std::optional<Finding> unmet;       // the answer at the last event
  for (std::optional<Sight> changed = any_member(); changed; changed = next(bound / kLooksPerBound)) {
    const Time now = world().now();
    const auto is_stuck = [&](std::int64_t factor) {
      return deadline_.is_stuck(world(), now, now - *wait.false_since, usual, factor);
    };
    if (now < next_look) continue;
    if (unmet && is_stuck(wait.factor)) return {*std::move(unmet), now};
    Finding found = ask(*changed);
    const std::optional<Time> owed_since = deadline_.take_owed_since();
    if (owed_since > oldest_request) {  // an answer is progress
      oldest_request = owed_since;
      deadline_.begin_patience(now);
    }
    if (found.is<Holds>() || owed_since > wait.false_since) {
      if (wait.false_since) note_if_late(*wait.false_since, usual);
      if (found.is<Holds>() || owed_since > began) return {Holds{}, now};
      wait.false_since = std::max(*owed_since, wait.judged_from);
    }
    if (!found.is<Failure>()) {
      const bool time_is_up = wait.false_since ? is_stuck(1) : now >= wait.judged_from + bound;
      if (time_is_up) return {std::move(past_limit).value_or(std::move(found)), now};
      continue;
    }
    if (!wait.false_since) wait.false_since = now;
    if (is_stuck(wait.factor)) return {std::move(found), now};
    if (wait.is_punctual) unmet = found;
    if (past_limit && may_skip) next_look = now + (now - began) / kLooksPerWait;
    const Duration waited = now - *wait.false_since;
    if (!past_limit && waited >= usual * wait.factor && deadline_.is_past_limit(world(), now, waited, usual, wait.factor))
      past_limit = std::move(found);
  }
  return without_answer();
}

std::optional<Time> ClaimInOvertime::until_false(Time until) {
  Time next_look{};
  while (world().now() < until) {
    const std::optional<Sight> changed = next(kBetweenLooks);
    if (!changed) break;
    if (world().now() < next_look) continue;
    next_look = world().now() + kBetweenLooks;
    if (ask(*changed).is<Failure>()) return world().now();
  }
  return std::nullopt;
}

Recovery ClaimInOvertime::until_it_stays(const check::ClaimInfo& info, Duration stays, Time true_since, bool may_relapse) {
  const Time began = world().now();
  if (may_relapse) deadline_.ask_only_for_recovery();
  const Duration between_looks = info.stay_step > Duration{} ? info.stay_step : stays / kLooksPerBound;
  std::optional<Time> unbroken_since = true_since;
  Time next_look = began + info.stay_step;
  while (const std::optional<Sight> changed = next(between_looks)) {
    const Time now = world().now();
    if (now < next_look) continue;
    next_look = now + info.stay_step;
    Finding found = ask(*changed);
    if (const auto* relapse = found.as<Failure>()) {
      unbroken_since.reset();
      if (may_relapse && !deadline_.is_stuck(world(), now, now - began, info.within)) continue;
      Failure failure = *relapse;
      failure.circumstances.push_back(may_relapse ? "it was true at times, but never for " + to_text(stays) : kDidNotStay);
      return {std::move(failure), now};
    }
    if (!unbroken_since) unbroken_since = now;
    if (now - *unbroken_since >= stays) return {Holds{}, *unbroken_since};
  }
  return without_answer();
}

// What keeps nodes from working stays as it is: its end, or the next fault, could hide a node that is stuck. A patient claim does
// not excuse the other faults. So they end, as they may before the quiet time: they could hold back a system that recovers.
Recovery ClaimInOvertime::until_in_time(const Deadline::Lateness& suspicion, bool faults_go_on) {
  suspicion_ = suspicion;
  if (faults_go_on) overtime_.end_degradations();
  overtime_.freeze_faults();
  deadline_.excuse_until(Time::max());
  deadline_.note(world(), suspicion);
  while (const std::optional<Sight> changed = next(suspicion.usual / kLooksPerBound)) {
    const Time now = world().now();
    if (Finding found = ask(*changed); found.is<Failure>()) return {std::move(found), now};
    const Time last_late = deadline_.latest()->until;
    // A wait that had lasted since the suspicion would be stuck by now. So that one has ended, and these are others.
    const bool outlasted = deadline_.is_stuck(world(), now, (now - suspicion.until) / 2, suspicion.usual);
    if (now - last_late > suspicion.usual / 2 || outlasted) return {Holds{}, last_late};
  }
  return without_answer();
}

Recovery ClaimInOvertime::until_waits_end(Time begun_by) {
  Time last_open = begun_by;
  while (const std::optional<Sight> changed = next(kBetweenLooks / 2)) {
    const Time now = world().now();
    if (Finding found = ask(*changed); found.is<Failure>()) {
      const std::optional<Deadline::Lateness> suspicion = deadline_.take_suspicion();
      return suspicion ? until_in_time(*suspicion, false) : Recovery{std::move(found), now};
    }
    const std::optional<Deadline::Lateness>& wait = deadline_.last_wait();
    if (wait && wait->until - wait->waited <= begun_by) last_open = std::max(last_open, wait->until);
    if (now - last_open > kBetweenLooks) return {Holds{}, now};
  }
  return without_answer();
}

}  // namespace sim::verdicts
