#include "sim/scenario/judges/conformance.hpp"

#include <algorithm>

namespace sim::verdicts {

namespace {

const check::ClaimInfo* declaration_in(const check::SystemInfo* protocol, const std::string& claim) {
  if (protocol == nullptr) return nullptr;
  const auto found = std::ranges::find(protocol->claims, claim, &check::ClaimInfo::name);
  return found == protocol->claims.end() ? nullptr : &*found;
}

std::uint32_t group_of_last_event(const World& world) { return world.directory().system_of[index(world.last().node)]; }

/// The claim of the node's own group. A client has none, and uses that of its servers. Empty: the run checks no such claim.
std::optional<GroupClaim> declared_claim(const Run& run, const std::string& claim) {
  const std::uint32_t own = group_of_last_event(run.world());
  if (const check::ClaimInfo* info = declaration_in(run.protocols()[own], claim)) return claim_of_group(run, own, *info);
  for (std::uint32_t group = 0; group < run.protocols().size(); ++group) {
    const check::ClaimInfo* info = declaration_in(run.protocols()[group], claim);
    if (info == nullptr) continue;
    if (auto found = claim_of_group(run, group, *info)) return found;
  }
  return std::nullopt;
}

GroupClaim undeclared_claim(const Run& run, const std::string& claim) {
  static const check::ClaimInfo info{"", check::ClaimKind::always, "no spec declares this check", {}, "", nullptr};
  const std::uint32_t group = group_of_last_event(run.world());
  const check::SystemInfo* protocol = run.protocols()[group];
  const std::string owner = protocol == nullptr ? "clients" : protocol->name;
  return {.memory = Cloned<check::AnyClaim>(nullptr), .group = group, .info = &info, .name = owner + "." + claim};
}

}  // namespace

void ConformanceJudge::hear(const Run& run, const Payload& told, Standing& standing) {
  if (const auto gave_up = gave_up_in(told)) return give_up(run, *gave_up, standing);
  // A node that stopped in this event because of a full disk has sent nothing, and has lost some of its writes.
  if (!run.options().claims || !run.world().up(run.world().last().node)) return;
  if (const auto* failure = told.as<Failure>()) return fail(run, *failure, standing);
  const Unmet& unmet = *told.as<Unmet>();
  fail(run, {.claim = unmet.name, .kind = FailureKind::invariant, .what = unmet.detail}, standing);
}

void ConformanceJudge::fail(const Run& run, Failure failure, Standing& standing) {
  std::optional<GroupClaim> claim = declared_claim(run, failure.claim);
  const auto declares = [&](const check::SystemInfo* protocol) { return declaration_in(protocol, failure.claim) != nullptr; };
  if (!claim && std::ranges::any_of(run.protocols(), declares)) return;  // the scenario or the options leave it out
  if (!claim) claim = undeclared_claim(run, failure.claim);
  failure = located(std::move(failure), run, *claim, run.world().last().node);
  if (failure.what.empty()) failure.what = "not true at " + failure.where.node + ": \"" + failure.claim_doc + '"';
  reports_.push_back(report_of(*claim, std::move(failure)));
  standing.is_violated = true;
}

// No scenario can leave this out. A run without claims is a look into a known run, and goes on unless it has left that run.
void ConformanceJudge::give_up(const Run& run, const GaveUp& gave_up, Standing& standing) {
  if (!run.options().claims && gave_up.limit != Limit::diverged) return;
  std::optional<GroupClaim> claim = declared_claim(run, gave_up.claim);
  if (!claim) claim = undeclared_claim(run, gave_up.claim);
  const Occurrence where = now_at(run.world(), run.world().last().node);
  reports_.push_back(report_of(*claim, Undecided{.limit = gave_up.limit, .reason = gave_up.reason, .where = where}));
  standing.has_met_limit = true;
}

}  // namespace sim::verdicts
