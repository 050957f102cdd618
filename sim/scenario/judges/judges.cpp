#include "sim/scenario/judges/judges.hpp"

#include <algorithm>
#include <map>

#include "sim/check/remarks.hpp"
#include "sim/engine/delegated.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/judges/progress.hpp"
#include "sim/scenario/step_results.hpp"

namespace sim::verdicts {

namespace {

/// The worst result counts first, then the best.
int weight_of(ClaimStatus status) {
  switch (status) {
    case ClaimStatus::violated: return 4;
    case ClaimStatus::undecided: return 3;
    case ClaimStatus::reached: return 2;
    case ClaimStatus::holds: return 1;
    default: return 0;
  }
}

/// Leaves one report for each name. Several groups may run one protocol, and a node may speak of a claim that has a judge.
void merge_namesakes(std::vector<ClaimReport>& claims) {
  std::map<std::string, std::size_t> places;
  std::vector<ClaimReport> merged;
  for (ClaimReport& claim : claims) {
    const auto [place, is_new] = places.emplace(claim.name, merged.size());
    if (is_new) {
      merged.push_back(std::move(claim));
      continue;
    }
    ClaimReport& known = merged[place->second];
    if (std::pair(weight_of(claim.status), claim.took) > std::pair(weight_of(known.status), known.took)) known = std::move(claim);
  }
  claims = std::move(merged);
}

/// Most claims hold in a system that does nothing. Steps may be meant to fail.
bool lacks_any_success(const Run& run, const Report& report) {
  const Scenario& scenario = run.scenario();
  if (report.clients.invoked == 0 || report.clients.ok > 0 || report.violation() != nullptr || report.gave_up()) return false;
  const bool is_waived = std::ranges::count(scenario.skipped, kProgressClaim) > 0;
  return run.options().claims && run.options().only.empty() && !is_waived && !has_only_steps(scenario);
}

}  // namespace

void Judges::add_group(const Run& run, std::uint32_t group) {
  agenda_.add_group();
  if (group < run.scenario().systems.size()) measures_.add_system(run, group);
  const check::SystemInfo* protocol = run.protocols()[group];
  if (!run.options().claims || protocol == nullptr) return;
  for (const check::ClaimInfo& info : protocol->claims) {
    std::optional<GroupClaim> claim = claim_of_group(run, group, info);
    if (!claim) continue;
    claim->place = declared_claims_++;
    Agenda::Item item{.is_timed = info.claim && (info.kind == check::ClaimKind::eventually || info.usual)};
    item.number = item.is_timed ? liveness_.add(*std::move(claim), run) : invariants_.add(*std::move(claim));
    item.only_in_quiet = item.is_timed && liveness_.claim(item.number).only_in_quiet();
    if (!info.claim) continue;
    if (protocol->watches_all && !info.when.members_only) {
      agenda_.add_everywhere(item, info.when);
    } else {
      agenda_.add(item, info.when);
    }
  }
}

[[gnu::flatten]] void Judges::see(const Run& run) {
  const World& world = run.world();
  if (world.last().kind == EventKind::fault) {
    faults_.see(world);
  } else if (!world.lies(world.last().node)) {
    measures_.see(world, standing_);
    if (run.options().claims) ask_claims(run);
    if (run.options().claims && run.options().history) histories_.see(run, standing_);
    if (!world.told().empty()) hear(run);
  }
  if (!run.options().decisions.moves.empty()) [[unlikely]]
    liveness_.see_move(run);
  if (storms_.wants(world)) look_for_storm(run);
}

[[gnu::noinline]] void Judges::look_for_storm(const Run& run) {
  if (std::optional<Undecided> storm = storms_.see(run.world(), run.scenario().storm_limit)) stop(*std::move(storm));
}

void Judges::ask_claims(const Run& run) {
  const World& world = run.world();
  Sight changed = sight_of(run, world.last().node);
  liveness_.traffic().see(world);
  const std::uint32_t group = world.directory().system_of[index(changed.id)];
  // A node that stopped in this event because of a full disk has sent nothing. Its disk has lost some of its writes, so its state
  // is not checked.
  if (!changed.up) return agenda_.note_stop(group);
  agenda_.for_each_due(group, world, changed, world.now() >= run.quiet_from(), [&](Agenda::Item item) {
    if (!item.is_timed) return invariants_.see(item.number, run, changed, standing_);
    changed.excuses = nullptr;
    liveness_.claim(item.number).see({.run = run, .traffic = liveness_.traffic(), .standing = standing_}, changed);
    return false;
  });
  standing_.asking = nullptr;
}

[[gnu::noinline]] void Judges::hear(const Run& run) {
  const World& world = run.world();
  promises_.see(world);
  for (const Payload& told : world.told()) {
    if (const auto* consequence = told.as<delegated::Consequence>()) {
      faults_.add_consequence(world.now(), consequence->text);
    } else if (const auto* assertion = told.as<check::programs::Assertion>()) {
      assertions_.hear(run, *assertion, standing_);
    } else if (const auto* remark = told.as<Remark>()) {
      add_remark(remarks_, *remark);
    } else if (ConformanceJudge::is_for_it(told)) {
      conformance_.hear(run, told, standing_);
    }
  }
}

void Judges::stop(Undecided why) {
  stopped_ = std::move(why);
  standing_.has_met_limit = true;
}

void Judges::forget_claims() {
  agenda_.forget_claims();
  invariants_ = {};
  liveness_.forget_claims();
  declared_claims_ = 0;
  conformance_ = {};
  assertions_ = {};
  standing_ = {.has_met_limit = stopped_.has_value()};
}

std::vector<ClaimReport> Judges::claims(const Run& run) const {
  const Scenario& scenario = run.scenario();
  std::vector<ClaimReport> out(declared_claims_);
  invariants_.report(run, out);
  liveness_.report(run, standing_, out);
  conformance_.report(out);
  const bool has_new_groups = run.protocols().size() > scenario.systems.size() + 1;
  if (has_new_groups || out.size() > declared_claims_) merge_namesakes(out);
  assertions_.report(out);
  if (stopped_) out.push_back(report_of(kRunEndsClaim, "always", *stopped_));
  if (!run.options().claims) return out;

  if (!scenario.clients.empty() && is_wanted(run, kProgressClaim) && !standing_.ends_run())
    out.push_back(report_of(kProgressClaim, "eventually", judge_progress(run, liveness_.traffic())));
  if (!scenario.clients.empty() && run.options().history) histories_.report(run, out);
  for (ClaimReport& promise : promises(run)) out.push_back(std::move(promise));
  if (has_steps(scenario) && is_wanted(run, kStepsClaim)) out.push_back(judge_steps(run));
  return out;
}

void Judges::complete(const Run& run, Report& report) const {
  const Scenario& scenario = run.scenario();
  report.claims = claims(run);
  if (lacks_any_success(run, report)) {
    const Undecided nothing{.limit = Limit::nothing_owed, .reason = "no operation of any client succeeded"};
    report.claims.push_back(report_of(kSuccessClaim, "sometimes", nothing));
  }
  report.faults = faults_.lines();
  report.spared = faults_.has_spared();
  report.remarks = remarks_;
  report.unpromised = promises_.unpromised(run);
  report.caveats = caveats_of(scenario, report);
  const Time end = early_end_.end(scenario);
  if (scenario.ends_when_decided && !standing_.is_violated && run.world().now() == end)
    add_early_end(scenario, end, report.caveats);
  if (report.violation() != nullptr) return;
  add_faults_without_target(run.world(), report.caveats);
  promises_.add_open_requests(run, report);
}

}  // namespace sim::verdicts
