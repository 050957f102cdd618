#include "sim/scenario/judges/liveness.hpp"

#include <algorithm>
#include <cassert>
#include <span>
#include <utility>

namespace sim::verdicts {

namespace {

/// Settings stretch the time for which a claim must stay true, but by no more than this.
constexpr std::int64_t kMaxStretch = 10;

bool has_quiet_time(const Run& run) { return run.quiet_from() < run.scenario().duration; }

}  // namespace

TimedClaim::TimedClaim(GroupClaim claim, const Run& run)
    : GroupClaim(std::move(claim)),
      is_eventual_(info->kind == check::ClaimKind::eventually),
      is_exact_(!info->usual || run.scenario().stated_bound(name) || run.scenario().liveness == LivenessRule::strict),
      sees_(memory->sees()),
      born_(run.world().now()),
      within_(run.scenario().bound_of(name, info->within)),
      deadline_(run.scenario(), info->usual ? run.scenario().stated_bound(name) : within_, info->usual_nodes),
      finding_(is_eventual_ ? Finding(NotJudged{}) : Finding(Holds{})) {
  if (info->usual) deadline_.be_patient();
}

// Both the programs of a run and the traffic between its systems show only while it goes on.
void TimedClaim::update_deadline(const Scene& scene) {
  deadline_.restrict_to(scene.traffic.around(scene.run.scenario(), std::span(&group, 1)));
  if (!affords_patience(scene.run)) deadline_.end_patience();
}

ClaimInOvertime TimedClaim::overtime(const Run& run) const {
  const bool everywhere = run.protocols()[group]->watches_all && !info->when.members_only;
  return {run, *memory, deadline_, group, everywhere};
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

// ---- claims that count their own time -------------------------------------------------------------------------------------

[[gnu::noinline]] void TimedClaim::check_timely(const Scene& scene, Sight changed) {
  const Run& run = scene.run;
  const Time now = run.world().now();
  asked_at_ = now;
  changed.referee = &deadline_;
  changed.excuses = &excuses;
  check::Violation answer = memory->check(run.world(), members(run.world()), changed);
  if (!answer) return;
  const std::optional<Deadline::Lateness> suspicion = deadline_.take_suspicion();
  Recovery recovery;
  if (suspicion) {
    update_deadline(scene);
    ClaimInOvertime copy = overtime(run);
    const bool faults_go_on = now < run.quiet_from();
    recovery = copy.until_in_time(*suspicion, faults_go_on);
    if (!recovery.finding.is<Failure>()) {
      // That copy had fewer faults than the run, and says little about it. The next one comes when the wait has doubled.
      if (faults_go_on) recovery.at = std::min(std::max(recovery.at, now + suspicion->waited), run.quiet_from());
      return heed(copy, recovery);
    }
  }
  fail_timely(run, {.what = *std::move(answer)}, suspicion, recovery.at, changed.id);
  scene.standing.is_violated = true;
}

// `wait`: the one that a copy of the run has followed, if the bound is not exact.
void TimedClaim::fail_timely(const Run& run, Failure failure, const std::optional<Deadline::Lateness>& wait, Time copy_until,
                             NodeId node) {
  add_strictness(failure, run.scenario(), name);
  failure.kind = wait ? FailureKind::stuck : FailureKind::invariant;
  if (wait)
    failure.overdue = {
        .from = Overdue::From::claim, .since = wait->until - wait->waited, .bound = wait->usual, .copy_until = copy_until};
  finding_ = located(std::move(failure), run, *this, node);
}

// ---- `eventually` claims --------------------------------------------------------------------------------------------------

void TimedClaim::hold(const Run& run, NodeId changed) {
  if (finding_.is<Holds>()) return;
  finding_ = Holds{.first = now_at(run.world(), changed)};
  true_at_ = run.world().now();
}

Duration TimedClaim::stays(const Scene& scene) {
  if (!info->usual || info->stays == Duration{}) return info->stays;
  // A system may have a thousand inner groups, and each would need its own copy. The claims of their system show if one flaps.
  if (group >= scene.run.scenario().systems.size() && !info->at_rest) return {};
  if (info->stay_step > Duration{}) return info->stays;  // it is expensive
  if (!stays_) {
    update_deadline(scene);
    stays_ = std::min(deadline_.stretched(info->stays), info->stays * kMaxStretch);
  }
  return *stays_;
}

// A claim that stays_for() less than its bound expects relapses, as a leader does on a lossy network.
bool TimedClaim::is_watched_throughout() const {
  return info->stays > Duration{} && !info->at_rest && (!info->usual || info->stays == info->within);
}

// Such a claim has taken until its last relapse was over.
void TimedClaim::note_settling(const World& world, Time judged_from, Time settled) {
  if (is_exact_ || !is_watched_throughout() || settled - judged_from <= within_) return;
  deadline_.note(world, {.waited = settled - judged_from, .usual = within_, .until = settled});
}

// While a claim is true, it is checked only sometimes, unless a short relapse matters.
void TimedClaim::note_true(const Scene& scene, NodeId changed) {
  const Run& run = scene.run;
  const Time now = run.world().now();
  hold(run, changed);
  if (answer_ != Answer::yes) true_since_ = answer_ == Answer::none ? judged_from(run) : now;
  if (answer_ == Answer::no) note_settling(run.world(), judged_from(run), now);
  answer_ = Answer::yes;
  false_since_.reset();
  next_look_ = info->per_request ? now : now + within_ / kLooksPerBound;
  if (info->at_rest || stays(scene) == Duration{}) return;
  const Time watched_from = is_watched_throughout() ? now : run.scenario().duration - stays(scene);
  next_look_ = std::min(next_look_, std::max(now + info->stay_step, watched_from));
}

// From the time when faults stop, the claim must not be false for longer than its bound. While it is false, it is checked after
// every event, so that no short success is missed.
[[gnu::noinline]] void TimedClaim::check_eventual(const Scene& scene, NodeId changed) {
  const Run& run = scene.run;
  if (!has_quiet_time(run)) return;
  const World& world = run.world();
  const Time now = world.now();
  if (unmet_) judge_wait(scene, changed, *unmet_);
  unmet_.reset();
  if (finding_.is<Failure>()) return;

  Sight sight = sight_of(run, changed);
  sight.referee = &deadline_;
  sight.excuses = &excuses;
  Finding found = ask_about_time(*memory, world, members(world), sight);
  if (found.is<Holds>()) return note_true(scene, changed);
  if (!found.is<Failure>()) {
    finding_ = std::move(found);
    answer_ = Answer::no_evidence;
    return;
  }
  // Evidence that comes after the first bound says nothing about that bound.
  const bool is_late_evidence = answer_ == Answer::no_evidence && now > judged_from(run) + within_;
  answer_ = Answer::no;
  if (!false_since_) false_since_ = true_at_ || is_late_evidence ? now : run.quiet_from();
  if (stays_exactly()) false_since_ = judged_from(run);
  if (const std::optional<Time> owed_since = deadline_.take_owed_since()) false_since_ = owed_since;
  false_since_ = std::max(*false_since_, judged_from(run));  // an intervention may have delayed the quiet time
  if (is_punctual()) unmet_ = *found.as<Failure>();
  if (now - *false_since_ >= within_) judge_wait(scene, changed, *found.as<Failure>());
}

void TimedClaim::judge_wait(const Scene& scene, NodeId changed, Failure failure) {
  const Run& run = scene.run;
  const Time now = run.world().now();
  const Duration waited = now - *false_since_;
  if (waited < within_ || (waited == within_ && !run.over())) return;
  failure.overdue = overdue(run);
  if (!deadline_.excuses(now)) update_deadline(scene);
  if (!deadline_.is_stuck(run.world(), now, waited, info->within)) {
    if (deadline_.excuses(now)) return;
    ClaimInOvertime copy = overtime(run);
    const Recovery recovery =
        copy.until_true({.info = info, .false_since = false_since_, .judged_from = judged_from(run), .is_punctual = is_punctual()});
    if (!recovery.finding.is<Failure>()) return heed(copy, recovery);
    failure.overdue->copy_until = recovery.at;
    if (info->per_request) failure.what = recovery.finding.as<Failure>()->what;  // older requests may have got their answers
  }
  if (stays_exactly() && true_at_) failure.circumstances.emplace_back(kDidNotStay);
  fail_eventual(scene, changed, std::move(failure));
}

Overdue TimedClaim::overdue(const Run& run) const {
  Overdue out{.from = Overdue::From::quiet_time, .since = *false_since_, .bound = within_, .true_at = true_at_.value_or(Time{})};
  if (true_at_ && !stays_exactly() && !info->per_request) {
    out.from = Overdue::From::relapse;
  } else if (*false_since_ > judged_from(run)) {
    out.from = Overdue::From::evidence;
  } else if (born_ > run.quiet_from()) {
    out.from = Overdue::From::group;
  }
  return out;
}

// Time is up at whichever node has the next event. So the failure is that of the node which it names.
void TimedClaim::fail_eventual(const Scene& scene, NodeId changed, Failure failure) {
  const Run& run = scene.run;
  const NodeId node = named_member(run.world(), *this, failure).value_or(changed);
  if (info->usual) add_strictness(failure, run.scenario(), name);
  add_ailments(failure, run.world(), run.scenario());
  finding_ = located(std::move(failure), run, *this, node);
  scene.standing.is_violated = true;
}

// ---- results ------------------------------------------------------------------------------------------------------------------

Finding TimedClaim::finding(const Run& run, const Standing& standing) const {
  if (finding_.is<Failure>()) return finding_;
  if (undecided_) return *undecided_;
  if (is_eventual_) {
    // Another judge has ended the run before this claim had its time.
    if (standing.ends_run() && run.world().now() - judged_from(run) < within_) return NotJudged{};
    if (!has_quiet_time(run)) return NotJudged{"the run has no quiet time"};
  }
  const auto* holds = finding_.as<Holds>();
  if (holds == nullptr) return finding_;
  if (auto excuse = lasting_excuse(*this, run, deadline_.is_patient())) return NotJudged{*std::move(excuse)};
  if (!deadline_.longest()) return finding_;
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
  const Scene scene{.run = run, .traffic = traffic_, .standing = standing};
  for_each_open([&](TimedClaim& claim) { claim.ask_whether_started(run); });
  if (run.world().loops_fairly()) for_each_open([&](TimedClaim& claim) { claim.judge_loop(scene); });
  if (!has_quiet_time(run)) return;
  for_each_open([&](TimedClaim& claim) { claim.take_last_look(scene, last_event); });
  for_each_open([&](TimedClaim& claim) { claim.give_overtime(scene); });
}

void LivenessJudge::report(const Run& run, const Standing& standing, std::vector<ClaimReport>& claims) const {
  for (const TimedClaim& claim : claims_) claims[claim.place] = report_of(claim, claim.finding(run, standing));
}

}  // namespace sim::verdicts
