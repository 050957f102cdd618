// What a claim about time gets when the run is over: a last look, and overtime for what is still open.
#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/judges/liveness.hpp"

namespace sim::verdicts {

namespace {

/// In a shorter quiet time, a claim may not even notice what the last faults have caused. A copy makes up for the rest.
constexpr Duration kMinQuiet = 2_s;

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

}  // namespace

// A group that began during the run is over if no process takes part in it any more.
bool TimedClaim::is_open(const Run& run) const {
  const std::span<const NodeId> all = members(run.world());
  if (group < run.scenario().systems.size()) return !all.empty();
  return std::ranges::any_of(all, [&](NodeId id) { return run.world().up(id); });
}

// A system that has to become ready may never have worked. Then it has shown nothing, even if it owes nothing. Its claim says so
// when it is asked at rest.
void TimedClaim::ask_whether_started(const Run& run) {
  if (!is_eventual_ || run.protocols()[group]->readiness == nullptr) return;
  Deadline at_rest = deadline_;
  at_rest.come_to_rest();
  Sight sight = sight_of(run, members(run.world()).front());
  sight.referee = &at_rest;
  if (const check::Violation answer = memory->check(run.world(), members(run.world()), sight))
    undecided_ = {.limit = Limit::nothing_owed, .reason = *answer};
}

void TimedClaim::take_last_look(const Scene& scene, Time last_event) {
  if (!is_eventual_) return;
  // Without events nothing has changed. So what is false now may have been so since the last one.
  if (answer_ == Answer::yes) false_since_ = last_event;
  check_eventual(scene, members(scene.run.world()).front());
}

bool TimedClaim::is_too_early(const Run& run) const {
  const bool is_planned = group < run.scenario().systems.size();
  return is_planned && deadline_.is_patient() && !run.scenario().stated_bound(name) &&
         run.world().now() < run.quiet_from() + kMinQuiet;
}

// A wait that has not reached its bound when the run ends may be one for good.
void TimedClaim::finish_waits(const Scene& scene) {
  const Run& run = scene.run;
  const World& world = run.world();
  const bool waits = deadline_.last_wait() && asked_at_ - deadline_.last_wait()->until <= kBetweenLooks;
  const Time begun_by = is_too_early(run) ? run.quiet_from() + kMinQuiet : world.now();
  if ((!waits && begun_by == world.now()) || deadline_.excuses(world.now())) return;
  update_deadline(scene);
  ClaimInOvertime copy = overtime(run);
  const Recovery recovery = copy.until_waits_end(begun_by);
  const auto* stuck = recovery.finding.as<Failure>();
  if (stuck == nullptr) return heed(copy, recovery);
  Failure failure = *stuck;
  failure.needs_whole_run = true;
  failure.circumstances.push_back("the run ended at " + to_text(world.now()));
  const NodeId node = named_member(world, *this, failure).value_or(members(world).front());
  fail_timely(run, std::move(failure), copy.suspicion(), recovery.at, node);
  scene.standing.is_violated = true;
}

void TimedClaim::give_overtime(const Scene& scene) {
  const Run& run = scene.run;
  if (!is_eventual_) {
    if (!scene.standing.is_violated) finish_waits(scene);
    return;
  }
  // A copy that has to start its nodes again is too expensive for a mere hope of evidence.
  const bool may_learn = answer_ == Answer::no_evidence && run.protocols()[group]->costs.start == 0;
  const bool must_stay_on = answer_ == Answer::yes && !info->at_rest && run.world().now() - true_since_ < stays(scene);
  const bool may_relapse = answer_ == Answer::yes && is_too_early(run);
  if (!scene.standing.is_violated && (answer_ == Answer::no || may_learn || must_stay_on || may_relapse))
    decide_in_overtime(scene, Clients::go_on);
  if (!scene.standing.is_violated && info->at_rest) decide_in_overtime(scene, Clients::stop);
  // Claims excuse nodes that are not in touch. If none are, that leaves nothing.
  if (deadline_.saw_apart() && are_isolated(run.world(), members(run.world())))
    undecided_ = {.limit = Limit::nothing_owed, .reason = "no two of its nodes can reach each other, so the system owes nothing"};
}

void TimedClaim::decide_in_overtime(const Scene& scene, Clients clients) {
  if (undecided_ && deadline_.excuses(Time::max())) return;  // an earlier copy was spent
  const Run& run = scene.run;
  const World& world = run.world();
  const NodeId first = members(world).front();
  const bool at_rest = clients == Clients::stop;
  update_deadline(scene);
  ClaimInOvertime copy = overtime(run);
  if (at_rest) copy.come_to_rest();
  std::optional<Time> since = at_rest ? world.now() : false_since_;
  if (!at_rest && answer_ == Answer::yes && is_too_early(run)) since = copy.until_false(run.quiet_from() + kMinQuiet);
  Recovery recovery{.finding = Holds{}, .at = true_since_};
  if (since || answer_ != Answer::yes)
    recovery = copy.until_true({.info = info,
                                .false_since = since,
                                .judged_from = judged_from(run),
                                .factor = kAfterTheEnd,
                                .is_punctual = is_punctual()});
  // Replicas need not stay equal while clients write.
  if (recovery.finding.is<Holds>() && at_rest == info->at_rest && stays(scene) > Duration{}) {
    recovery = copy.until_it_stays(*info, stays(scene), recovery.at, !stays_exactly());
    if (recovery.finding.is<Holds>()) note_settling(copy.world(), judged_from(run), recovery.at);
  }
  if (const auto* stuck = recovery.finding.as<Failure>()) {
    Failure failure = *stuck;
    const Overdue::From from = at_rest ? Overdue::From::rest : Overdue::From::end_of_run;
    failure.overdue = {.from = from, .since = world.now(), .bound = within_, .copy_until = recovery.at};
    return fail_eventual(scene, first, std::move(failure));
  }
  heed(copy, recovery);
  if (recovery.finding.is<Holds>()) {
    hold(run, first);
  } else {
    finding_ = recovery.finding;
  }
  if (at_rest && copy.deadline().saw_apart() && !undecided_) note_excused_replicas(run);
}

// A core leaves nodes out on purpose. Otherwise replicas that were excused have not converged.
void TimedClaim::note_excused_replicas(const Run& run) {
  const World& world = run.world();
  std::string link = dead_link_among(world, members(world));
  if (run.scenario().plan.has_core(world.seed()) || link.empty()) return;
  if (!are_isolated(world, members(world))) {
    finding_ = NotJudged{link + ". Those that reach each other do"};
  } else {
    undecided_ = {.limit = Limit::nothing_owed, .reason = std::move(link)};
  }
}

}  // namespace sim::verdicts
