#include "sim/scenario/judges/invariants.hpp"

namespace sim::verdicts {

namespace {

/// A mark counts for the system of the node that reached it. A mark that a client reached counts for every system.
const Mark* first_mark_of(const GroupClaim& claim, const World& world) {
  const Mark* first = nullptr;
  for (const Mark& mark : world.marks()) {
    const bool counts = mark.system == claim.group || world.directory().systems[mark.system].name == "clients";
    if (!counts || mark.name != claim.info->mark) continue;
    if (first == nullptr || mark.first_event < first->first_event) first = &mark;
  }
  return first;
}

}  // namespace

std::uint32_t InvariantJudge::add(GroupClaim claim) {
  const bool is_always = claim.info->kind == check::ClaimKind::always;
  claims_.push_back({std::move(claim), is_always, false, is_always ? Finding(Holds{}) : Finding(NotReached{})});
  return static_cast<std::uint32_t>(claims_.size() - 1);
}

[[gnu::noinline]] bool InvariantJudge::decide(Invariant& claim, const Run& run, check::Violation answer, Standing& standing) {
  const NodeId node = run.world().last().node;
  if (!answer) {
    claim.finding = Holds{.first = now_at(run.world(), node)};
    claim.is_reached = true;
    return true;
  }
  claim.finding = located({.kind = FailureKind::invariant, .what = *std::move(answer)}, run, claim, node);
  standing.is_violated = true;
  return false;
}

void InvariantJudge::report(const Run& run, std::vector<ClaimReport>& claims) const {
  for (const Invariant& claim : claims_) {
    const Mark* mark = claim.info->mark.empty() ? nullptr : first_mark_of(claim, run.world());
    Finding finding = mark == nullptr ? claim.finding : Holds{.first = {.at = mark->first_at, .event = mark->first_event}};
    // A safety claim judges more than what it excuses, but a green line must not stand for a part.
    const auto excuse = claim.is_always && finding.is<Holds>() ? lasting_excuse(claim, run, false) : std::nullopt;
    if (excuse) finding = NotJudged{*excuse};
    claims[claim.place] = report_of(claim, finding);
  }
}

}  // namespace sim::verdicts
