#include "sim/scenario/blind_spots.hpp"

#include <algorithm>

#include "sim/core/numerals.hpp"
#include "sim/engine/added.hpp"
#include "sim/fault/left_out.hpp"
#include "sim/scenario/early_timers.hpp"
#include "sim/scenario/judges/progress.hpp"
#include "sim/scenario/step_results.hpp"
#include "sim/scenario/unmatched.hpp"

namespace sim {

namespace {

bool plants_mutant(const Scenario& scenario) {
  return std::any_of(scenario.systems.begin(), scenario.systems.end(), [](const SystemPlan& s) { return !s.mutant.empty(); }) ||
         std::any_of(scenario.versions.begin(), scenario.versions.end(),
                     [](const VersionPlan& v) { return v.mutant && !v.mutant->empty(); });
}

bool wants_liveness(const Scenario& scenario, const std::string& claim) {
  if (!scenario.looks_at(claim)) return false;
  if (scenario.expect == claim) return true;
  if (scenario.expect && plants_mutant(scenario)) return false;
  return scenario.faults_stop < scenario.duration || !scenario.checks.empty() || scenario.within.contains(claim);
}

bool has_dead_link(const Scenario& scenario) {
  const auto dead = [](const auto& plan) { return plan.link.loss >= Ratio::one(); };
  return scenario.network.loss >= Ratio::one() || std::any_of(scenario.links.begin(), scenario.links.end(), dead) ||
         std::any_of(scenario.distances.begin(), scenario.distances.end(), dead);
}

/// How many of the claims that a run could violate are not in "checks".
std::size_t claims_left_out(const Scenario& scenario) {
  if (scenario.checks.empty()) return 0;
  std::vector<std::string> names;
  for (const auto& [name, claim] : scenario.claims()) {
    if (claim->kind != check::ClaimKind::sometimes) names.push_back(name);
  }
  if (!scenario.clients.empty()) names.emplace_back("clients.progress");
  if (has_steps(scenario)) names.emplace_back(kStepsClaim);
  for (const SystemPlan& system : scenario.systems) {
    for (const check::HistoryInfo& history : system.protocol->histories) {
      if (!scenario.clients.empty() && scenario.has_clients_for(system, history))
        names.push_back(scenario.claim_name(system, history.model));
    }
  }
  std::erase_if(names,
                [&](const std::string& name) { return scenario.looks_at(name) || std::ranges::count(scenario.skipped, name) > 0; });
  return names.size();
}

/// The faults that would outlast the end of all faults, even from their earliest beginning.
void add_faults_cut_short(const Scenario& scenario, check::Caveats& caveats) {
  if (scenario.faults_stop >= scenario.duration || !scenario.plan.cores.empty()) return;
  const auto add = [&](const PlannedFault& planned, Time begins) {
    if (!planned.lasts || planned.forever || planned.lasts->usual() <= scenario.faults_stop - begins) return;
    caveats.add_not_checked(
        {.what = "the rest of a " + family(planned.fault) + " for " + to_text(planned.lasts->usual()),
         .why = "it ends at " + to_text(scenario.faults_stop) + R"(, when faults stop; "for": "forever" does not)"});
  };
  for (const PlannedFault& planned : scenario.plan.faults) add(planned, planned.at);
  for (const PlannedFault& planned : scenario.plan.nemesis.mix)
    add(planned, planned.has_own_times ? planned.at : scenario.plan.nemesis.from);
}

}  // namespace

check::Caveat spared_messages() {
  return {.what = "the messages that nodes send when they start",
          .why = R"(a fault at 0s spares them; "at": "before-start" does not)"};
}

check::Caveats caveats_of(const Scenario& scenario) {
  check::Caveats out;
  for (const std::string& remark : scenario.remarks) {
    if (std::find(scenario.not_simulated.begin(), scenario.not_simulated.end(), remark) == scenario.not_simulated.end()) {
      out.add_assumed({.what = remark});
    } else {
      out.add_not_checked({.what = remark});
    }
  }
  if (const std::size_t count = claims_left_out(scenario); count > 0)
    out.add_not_checked({.what = plural(count, "claim", Digits::plain), .why = std::string(kNotInChecks)});
  for (const std::string& claim : scenario.skipped) out.add_not_checked({.what = claim, .why = R"(in the scenario's "skip")"});
  add_faults_cut_short(scenario, out);
  add_early_timers(scenario, out);
  add_clients_behind_proxies(scenario, out);
  // A scenario without clients has no claims about them, but it may name them.
  if (scenario.clients.empty() && scenario.asks_for("clients.progress"))
    out.add_not_checked({.what = "clients.progress", .why = "the scenario has no clients", .asked_for = true});
  return out;
}

bool asks_for_progress(const Scenario& scenario, const std::string& claim) {
  return claim == "clients.progress" && !progress_cannot_fail(scenario, scenario.faults_stop, scenario.duration);
}

check::Caveats caveats_of(const Scenario& scenario, const Report& report) {
  check::Caveats out = caveats_of(scenario);
  const bool violated = report.violation() != nullptr;
  const auto has_ended_run = [](const ClaimReport& claim) {
    return claim.status == ClaimStatus::undecided && claim.event != EventId{};
  };
  std::string usual = std::ranges::any_of(report.claims, has_ended_run) ? "the run ended early" : "there was nothing to judge";
  if (violated) usual = "the run ended at the violation";
  for (const ClaimReport& claim : report.claims) {
    if (claim.status == ClaimStatus::undecided) out.add_not_checked({claim.name, claim.message, true});
    if (claim.status != ClaimStatus::not_judged) continue;
    const bool asked_for = scenario.asks_for(claim.name) || (starved(scenario, report) && asks_for_progress(scenario, claim.name));
    out.add_not_checked({claim.name, claim.message.empty() ? usual : claim.message, !violated && asked_for});
  }
  if (!report.judged()) out.add_not_checked({.what = "everything", .why = "no claim was judged", .asked_for = true});
  const std::size_t faults = left_out(scenario.plan, report.seed, scenario.faults_stop, scenario.node_names).size();
  if (report.spared) out.add_not_checked(spared_messages());
  if (faults > 0) out.add_not_checked(faults_left_out(faults));
  const auto runs_with = [&](const std::string& mark) { return std::ranges::count(report.marks, mark, &Mark::name) > 0 ? 1U : 0U; };
  // A fault that missed may be the cause of a violation too, such as an unmet expectation.
  out.add(unmatched_faults(scenario.plan, Time{} + report.virtual_time, 1, runs_with));
  return out;
}

check::Caveat faults_left_out(std::size_t count) {
  return {.what = plural(count, "fault", Digits::plain), .why = "planned, but left out of this run"};
}

void add_faults_without_target(const World& world, check::Caveats& caveats) {
  for (std::uint32_t number = 0; number < world.faults(); ++number) {
    const Fault& fault = world.fault(number);
    if (fault.trap && fault.trap->is_expected && !world.fault_has_struck(number)) {
      const std::string place = fault.trap->call.empty() ? "the place of this seed" : "a call with \"" + fault.trap->call + '"';
      caveats.add_not_checked({.what = "a " + family(fault), .why = "no program has reached " + place});
    }
    if (!world.fault_hit(number).empty()) continue;
    for (const Target* side : {&fault.target, &fault.others}) {
      for (const NodeId id : side->nodes) {
        if (!AddedNode::of(id)) continue;
        const std::string what = "the fault \"" + enum_name(fault.kind) + "\" with " + name_for(world.directory(), id);
        caveats.add_not_checked({.what = what, .why = "it hit nobody"});
      }
    }
  }
}

std::optional<std::string> cannot_fail(Duration /*bound*/, Duration quiet) {
  if (quiet > Duration{}) return std::nullopt;
  return "the run has no quiet time";
}

std::vector<std::string> claims_that_cannot_fail(const Scenario& scenario) {
  std::vector<std::string> out;
  const auto add = [&](const std::string& claim, const std::optional<std::string>& why) {
    if (why && wants_liveness(scenario, claim)) out.push_back(claim + " cannot fail: " + *why);
  };
  for (const auto& [name, claim] : scenario.claims()) {
    if (claim->kind == check::ClaimKind::eventually)
      add(name, cannot_fail(scenario.bound_of(name, claim->within), scenario.duration - scenario.faults_stop));
  }
  const auto stays = [&](const ClientPlan& group) {
    return group.workload.until == Duration{} || Time{} + group.workload.until > scenario.faults_stop;
  };
  if (!has_only_steps(scenario) && std::any_of(scenario.clients.begin(), scenario.clients.end(), stays))
    add("clients.progress", progress_cannot_fail(scenario, scenario.faults_stop, scenario.duration));
  return out;
}

bool starved(const Scenario& scenario, const Report& report) {
  constexpr Duration enough = 1_s;  // for an election and an answer
  const Time end = Time{} + report.virtual_time;
  if (report.clients.invoked == 0 || report.clients.ok > 0 || end < scenario.duration || has_dead_link(scenario)) return false;
  if (has_only_steps(scenario)) return false;  // they may be meant to fail
  if (report.faults.empty()) return true;
  const auto asks = [&](Time from, Time until) {
    return std::any_of(scenario.clients.begin(), scenario.clients.end(), [&](const ClientPlan& group) {
      const check::Workload& w = group.workload;
      return (w.until > Duration{} ? std::min(until, Time{} + w.until) : until) - std::max(from, Time{} + w.from) >= enough;
    });
  };
  const bool healed = scenario.plan.heals_all(report.seed);
  return asks(Time{}, report.faults.front().at) || (healed && asks(std::max(scenario.faults_stop, report.faults.back().at), end));
}

}  // namespace sim
