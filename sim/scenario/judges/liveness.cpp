#include "sim/scenario/judges/liveness.hpp"

#include <algorithm>
#include <cassert>

#include "sim/scenario/judges/overtime.hpp"

namespace sim::verdicts {

namespace {

/// Whether several of these nodes run, and no message passes between any two of them.
bool are_isolated(const World& world, std::span<const NodeId> members) {
  std::vector<NodeId> running;
  for (const NodeId id : members) {
    if (!world.up(id)) continue;
    const auto reaches = [&](NodeId other) { return !world.network().dead(id, other) && !world.network().dead(other, id); };
    if (std::ranges::any_of(running, reaches)) return false;
    running.push_back(id);
  }
  return running.size() > 1;
}

/// A sentence about two running nodes between which no message passes, or "".
std::string dead_link_among(const World& world, std::span<const NodeId> members) {
  const std::vector<std::string>& names = world.directory().node_names;
  for (const NodeId from : members) {
    for (const NodeId to : members) {
      if (from == to || !world.up(from) || !world.up(to) || !world.network().dead(from, to)) continue;
      return names[index(from)] + " cannot reach " + names[index(to)] + ", so they need not agree";
    }
  }
  return {};
}

bool has_quiet_time(const Run& run) { return run.quiet_from() < run.scenario().duration; }

}  // namespace

TimedClaim::TimedClaim(GroupClaim claim, const Run& run)
    : GroupClaim(std::move(claim)),
      is_eventual_(info->kind == check::ClaimKind::eventually),
      sees_(memory->sees()),
      born_(run.world().now()),
      within_(run.scenario().bound_of(name, info->within)),
      deadline_(run.scenario(), info->usual ? run.scenario().stated_bound(name) : within_, info->usual_nodes),
      finding_(is_eventual_ ? Finding(NotJudged{}) : Finding(Holds{})) {}

ClaimInOvertime TimedClaim::overtime(const Run& run) const {
  const bool everywhere = run.protocols()[group]->watches_all && !info->when.members_only;
  ClaimInOvertime copy(run.world(), *memory, deadline_, group, everywhere);
  copy.set_exhaustive(run.options().asks_all);
  return copy;
}

// Takes over what a copy has found out, unless the system was stuck in it.
void TimedClaim::heed(const ClaimInOvertime& copy, const Recovery& recovery) {
  assert(!recovery.finding.is<Failure>());
  if (const auto* undecided = recovery.finding.as<Undecided>()) {
    undecided_ = *undecided;
    deadline_.excuse_until(Time::max());
    return;
  }
  deadline_.excuse_until(recovery.at);
  if (recovery.finding.is<Holds>() && copy.deadline().longest()) deadline_.note(copy.world(), *copy.deadline().longest());
}

[[gnu::noinline]] void TimedClaim::check_timely(const Run& run, Sight changed, Standing& standing) {
  changed.referee = &deadline_;
  check::Violation answer = memory->check(run.world(), members(run.world()), changed);
  if (!answer) return;
  Failure failure{.kind = FailureKind::invariant, .what = *std::move(answer)};
  if (const std::optional<Deadline::Lateness> suspicion = deadline_.take_suspicion()) {
    ClaimInOvertime copy = overtime(run);
    const Recovery recovery = copy.until_in_time(*suspicion);
    if (!recovery.finding.is<Failure>()) return heed(copy, recovery);
    failure.kind = FailureKind::stuck;
    failure.overdue = {.from = Overdue::From::claim,
                       .since = suspicion->until - suspicion->waited,
                       .bound = suspicion->usual,
                       .copy_until = recovery.at};
  }
  finding_ = located(std::move(failure), run, *this, changed.id);
  standing.is_violated = true;
}

void TimedClaim::hold(const Run& run, NodeId changed) {
  if (finding_.is<Holds>()) return;
  finding_ = Holds{.first = now_at(run.world(), changed)};
  true_at_ = run.world().now();
}

// From the time when faults stop, the claim must not be false for longer than its bound. While it is false, it is checked after
// every event, so that no short success is missed. While it is true, it is checked only sometimes.
[[gnu::noinline]] void TimedClaim::check_eventual(const Run& run, NodeId changed, Standing& standing) {
  if (!has_quiet_time(run)) return;
  const World& world = run.world();
  const Time now = world.now();
  Sight sight = sight_of(run, changed);
  sight.referee = &deadline_;
  Finding found = ask_about_time(*memory, world, members(world), sight);
  if (found.is<Holds>()) {
    hold(run, changed);
    answer_ = Answer::yes;
    false_since_.reset();
    next_look_ = now + within_ / kLooksPerBound;
    return;
  }
  if (!found.is<Failure>()) {
    finding_ = std::move(found);
    answer_ = Answer::no_evidence;
    return;
  }
  // Evidence that comes after the first bound says nothing about that bound.
  const bool is_late_evidence = answer_ == Answer::no_evidence && now > judged_from(run) + within_;
  answer_ = Answer::no;
  if (!false_since_) false_since_ = true_at_ || is_late_evidence ? now : run.quiet_from();
  false_since_ = std::max(*false_since_, judged_from(run));  // an intervention may have delayed the quiet time
  const Duration waited = now - *false_since_;
  if (waited < within_ || (waited == within_ && !run.over())) return;

  Failure failure = *found.as<Failure>();
  failure.overdue = overdue(run);
  if (deadline_.judge(world, now, waited, info->within) != Timing::missed) {
    if (deadline_.excuses(now)) return;
    ClaimInOvertime copy = overtime(run);
    const Recovery recovery = copy.until_true(false_since_, now, info->within);
    if (!recovery.finding.is<Failure>()) return heed(copy, recovery);
    failure.overdue->copy_until = recovery.at;
  }
  fail_eventual(run, changed, std::move(failure), standing);
}

Overdue TimedClaim::overdue(const Run& run) const {
  Overdue out{.from = Overdue::From::quiet_time, .since = *false_since_, .bound = within_, .true_at = true_at_.value_or(Time{})};
  if (true_at_) {
    out.from = Overdue::From::relapse;
  } else if (*false_since_ > judged_from(run)) {
    out.from = Overdue::From::evidence;
  } else if (born_ > run.quiet_from()) {
    out.from = Overdue::From::group;
  }
  return out;
}

// Time is up at whichever node has the next event. So the failure is that of the node which it names.
void TimedClaim::fail_eventual(const Run& run, NodeId changed, Failure failure, Standing& standing) {
  const NodeId node = named_member(run.world(), *this, failure).value_or(changed);
  add_ailments(failure, run.world(), run.scenario());
  finding_ = located(std::move(failure), run, *this, node);
  standing.is_violated = true;
}

// A group that began during the run is over if no process takes part in it any more.
bool TimedClaim::is_open(const Run& run) const {
  if (!is_eventual_) return false;
  const std::span<const NodeId> all = members(run.world());
  if (group < run.scenario().systems.size()) return !all.empty();
  return std::ranges::any_of(all, [&](NodeId id) { return run.world().up(id); });
}

// A system that has to become ready may never have worked. Then it has shown nothing, even if it owes nothing. Its claim says so
// when it is asked at rest.
void TimedClaim::ask_whether_started(const Run& run) {
  if (run.protocols()[group]->readiness == nullptr) return;
  Deadline at_rest = deadline_;
  at_rest.come_to_rest();
  Sight sight = sight_of(run, members(run.world()).front());
  sight.referee = &at_rest;
  if (const check::Violation answer = memory->check(run.world(), members(run.world()), sight))
    undecided_ = {.limit = Limit::nothing_owed, .reason = *answer};
}

void TimedClaim::take_last_look(const Run& run, Time last_event, Standing& standing) {
  // Without events nothing has changed. So what is false now may have been so since the last one.
  if (answer_ == Answer::yes) false_since_ = last_event;
  check_eventual(run, members(run.world()).front(), standing);
}

void TimedClaim::give_overtime(const Run& run, Standing& standing) {
  // A copy that has to start its nodes again is too expensive for a mere hope of evidence.
  const bool may_learn = answer_ == Answer::no_evidence && run.protocols()[group]->costs.start == 0;
  if (!standing.is_violated && (answer_ == Answer::no || may_learn)) decide_in_overtime(run, Clients::go_on, standing);
  if (!standing.is_violated && info->at_rest) decide_in_overtime(run, Clients::stop, standing);
  // Claims excuse nodes that are not in touch. If none are, that leaves nothing.
  if (deadline_.saw_apart() && are_isolated(run.world(), members(run.world())))
    undecided_ = {.limit = Limit::nothing_owed, .reason = "no two of its nodes can reach each other, so the system owes nothing"};
}

void TimedClaim::decide_in_overtime(const Run& run, Clients clients, Standing& standing) {
  if (undecided_ && deadline_.excuses(Time::max())) return;  // an earlier copy was spent
  const World& world = run.world();
  const NodeId first = members(world).front();
  const bool at_rest = clients == Clients::stop;
  ClaimInOvertime copy = overtime(run);
  if (at_rest) copy.come_to_rest(run.scenario());
  const std::optional<Time> since = at_rest ? world.now() : false_since_;
  const Recovery recovery = copy.until_true(since, judged_from(run) + within_, info->within, kAfterTheEnd);
  if (const auto* stuck = recovery.finding.as<Failure>()) {
    Failure failure = *stuck;
    const Overdue::From from = at_rest ? Overdue::From::rest : Overdue::From::end_of_run;
    failure.overdue = {.from = from, .since = world.now(), .bound = within_, .copy_until = recovery.at};
    return fail_eventual(run, first, std::move(failure), standing);
  }
  heed(copy, recovery);
  if (recovery.finding.is<Holds>()) {
    hold(run, first);
  } else {
    finding_ = recovery.finding;
  }
  // A core leaves nodes out on purpose. Otherwise replicas that were excused have not converged.
  if (!at_rest || !copy.deadline().saw_apart() || !run.scenario().plan.cores.empty() || undecided_) return;
  if (std::string link = dead_link_among(world, members(world)); !link.empty())
    undecided_ = {.limit = Limit::nothing_owed, .reason = std::move(link)};
}

Finding TimedClaim::finding(const Run& run, const Standing& standing) const {
  if (finding_.is<Failure>()) return finding_;
  if (undecided_) return *undecided_;
  if (is_eventual_) {
    // Another judge has ended the run before this claim had its time.
    if (standing.ends_run() && run.world().now() - judged_from(run) < within_) return NotJudged{};
    if (!has_quiet_time(run)) return NotJudged{"the run has no quiet time"};
  }
  const auto* holds = finding_.as<Holds>();
  if (holds == nullptr || !deadline_.longest()) return finding_;
  return Slow{.first = holds->first, .took = deadline_.longest()->waited, .why = deadline_.why_slow()};
}

std::uint32_t LivenessJudge::add(GroupClaim claim, const Run& run) {
  claims_.emplace_back(std::move(claim), run);
  return static_cast<std::uint32_t>(claims_.size() - 1);
}

void LivenessJudge::see_end(const Run& run, Time last_event, Standing& standing) {
  const auto for_each_open = [&](auto&& close) {
    for (TimedClaim& claim : claims_) {
      if (!claim.is_open(run)) continue;
      standing.asking = claim.name.c_str();
      close(claim);
      standing.asking = nullptr;
    }
  };
  for_each_open([&](TimedClaim& claim) { claim.ask_whether_started(run); });
  if (!has_quiet_time(run)) return;
  for_each_open([&](TimedClaim& claim) { claim.take_last_look(run, last_event, standing); });
  for_each_open([&](TimedClaim& claim) { claim.give_overtime(run, standing); });
}

void LivenessJudge::report(const Run& run, const Standing& standing, std::vector<ClaimReport>& claims) const {
  for (const TimedClaim& claim : claims_) claims[claim.place] = report_of(claim, claim.finding(run, standing));
}

}  // namespace sim::verdicts
