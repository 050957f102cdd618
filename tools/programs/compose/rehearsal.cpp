#include "tools/programs/compose/rehearsal.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/check/failure.hpp"
#include "sim/check/limit.hpp"
#include "sim/core/tree.hpp"
#include "tools/explain/telling.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/report.hpp"
#include "tools/host/report/running.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/compose/sets.hpp"
#include "tools/programs/compose/start_order.hpp"
#include "tools/sweep/failure_bundle.hpp"

namespace sim::servers::compose {

namespace {

/// The service that has ended or is not ready, or nullptr for any other violation.
const PlannedService* failed_service(const Plan& plan, const ClaimReport& violation) {
  for (const PlannedService& service : plan.services) {
    const std::string system = plan.services.size() == 1 ? "servers" : service.system;
    const char* exit_claim = service.is_job ? ".test-passes" : ".keeps-running";
    if (violation.name == system + exit_claim || violation.name == system + ".service-returns") return &service;
  }
  return nullptr;
}

/// Why the failure may not happen under Compose. Empty: it is the user's.
std::string doubt_about(const PlannedService& service, const ClaimReport& violation) {
  // A stand-in lacks the files, variables and rights of its image. That shows as an exit code, of it or of its health check.
  const verdicts::Failure& failure = *violation.failure;
  const bool has_exit_code = failure.kind == verdicts::FailureKind::unhealthy ||
                             (failure.kind == verdicts::FailureKind::exited && failure.process->signal == 0);
  const bool may_lack_image = service.is_test ? service.needs_own_image : has_exit_code;
  if (service.is_stand_in && (service.gaps.contains("Dockerfile") || may_lack_image)) {
    return fmt::format(
        "{0} ran as a local program, without the files, ENTRYPOINT and user of its image. Give --pull or --image {0}=FILE",
        service.name);
  }
  // A program that lacks its terminal ends.
  std::set<std::string> gaps = service.gaps;
  if (!has_exit_code) std::erase_if(gaps, [](const std::string& gap) { return gap == "tty" || gap == "stdin_open"; });
  return gaps.empty() ? "" : fmt::format("{} may need what is not simulated: {}", service.name, fmt::join(gaps, ", "));
}

void leave_undecided(Report& report, check::Caveat doubt) {
  cli::complain(report.violation()->message);  // a summary has only the messages of violations
  doubt.asked_for = true;
  report.caveats.add_not_checked(std::move(doubt));
  for (ClaimReport& claim : report.claims) {
    if (claim.status == ClaimStatus::violated) claim.status = ClaimStatus::undecided;
  }
}

/// Returns advice, which may be empty. A violation that may not be the user's becomes undecided.
std::string diagnose(Report& report, const Plan& plan, const Rehearsal& rehearsal, const cli::RunCall& call,
                     const Registry& registry) {
  if (const std::optional<OutsideName> outside = suspected_name(plan, rehearsal)) {
    leave_undecided(report, {.what = outside->name, .why = outside->predicate()});
    return {};
  }
  const ClaimReport& violation = *report.violation();
  const PlannedService* service = failed_service(plan, violation);
  if (service == nullptr || !report.faults.empty()) return {};  // a test may cause some
  if (const auto needed = started_too_late_for(plan, *service, violation, call, registry); !needed.empty()) {
    return fmt::format(
        "{0} starts before {1} is ready, and runs if it starts later. Compose does not wait either. Let {0} retry, "
        "or give it `restart: on-failure`, or `depends_on` with a condition such as `service_healthy`",
        service->name, fmt::join(needed, " or "));
  }
  if (service->inherits_healthcheck && violation.failure->kind == verdicts::FailureKind::unhealthy)
    return service->name +
           " has the HEALTHCHECK of its image. If that is for another command, give it `healthcheck: {disable: true}`";
  std::string doubt = doubt_about(*service, violation);
  if (!doubt.empty()) leave_undecided(report, {.what = "the sweep", .why = doubt});
  return doubt;
}

bool has_met_limit(const Report& report) {
  return std::ranges::any_of(report.claims, [](const ClaimReport& claim) {
    return claim.status == ClaimStatus::undecided && claim.limit == verdicts::Limit::not_simulated;
  });
}

struct KeptViolation {
  std::string path;
  cli::CheckedBundle bundle;

  KeptViolation(const Scenario& scenario, const Report& report, const std::string& folder)
      : path(cli::failure_bundle_path(folder, report.violation()->name + "-without-faults", report.seed)),
        bundle(cli::checked_bundle_at(path, scenario, report, std::nullopt)) {}

  /// False: it cannot be written, which is reported.
  bool write() const {
    if (!cli::write_output(path, bundle.text)) return false;
    cli::complain("the run is kept in " + path);
    if (!bundle.repeats()) cli::complain(bundle.warning());
    return true;
  }
};

/// Lets the sweep follow a failure that is known, or that `--write-baseline` is about to list.
cli::Exit accept_violation(const Rehearsal& rehearsal, const cli::SweepOptions& sweep, cli::Baseline& baseline) {
  const std::vector<explore::ClaimName> claims = explore::claims_of(rehearsal.scenario);
  baseline.of_rehearsal = explore::group_of_one(rehearsal.outcome, claims);
  if (baseline.known().has(rehearsal.outcome, claims)) return cli::Exit::ok;
  return KeptViolation(rehearsal.scenario, rehearsal.report, sweep.out).write() ? cli::Exit::ok : cli::Exit::usage;
}

}  // namespace

std::optional<Rehearsal> rehearse(const Plan& plan, const cli::SweepOptions& sweep, std::uint64_t seed, const Registry& registry) {
  if (!cli::make_folder(sweep.out)) return std::nullopt;
  std::vector<std::string> sets = without_faults(plan, sweep.sets);
  std::ranges::copy(fresh_disks(plan), std::back_inserter(sets));
  auto scenario = cli::open_scenario(sweep.out + "/scenario.json", plan.scenario.to_json(), sets, registry);
  if (!scenario) return std::nullopt;
  const double begun = cli::wall_seconds();
  Report report;
  explore::Outcome outcome;
  std::vector<OutsideName> outside_names;
  {
    Run run(*scenario, seed);  // it refers to the scenario, which moves below
    cli::finish(run);
    report = run.report();
    if (report.violation() != nullptr) outcome = explore::outcome_of(run, explore::claims_of(*scenario));
    if (tree::text(plan.scenario, "systems/0/config/behaviour") == "docker") outside_names = outside_names_in(run.world());
  }
  return Rehearsal{.sets = std::move(sets),
                   .scenario = *std::move(scenario),
                   .report = std::move(report),
                   .wall_seconds = cli::wall_seconds() - begun,
                   .outcome = std::move(outcome),
                   .outside_names = std::move(outside_names)};
}

const PlannedService* failed_without_faults(const Plan& plan, const Rehearsal& rehearsal) {
  const ClaimReport* violation = rehearsal.report.violation();
  return violation == nullptr || !rehearsal.report.faults.empty() ? nullptr : failed_service(plan, *violation);
}

std::optional<OutsideName> suspected_name(const Plan& plan, const Rehearsal& rehearsal) {
  const std::vector<OutsideName>& names = rehearsal.outside_names;
  const PlannedService* const service = failed_without_faults(plan, rehearsal);
  if (names.empty() || (service == nullptr && !has_failed_test(plan, rehearsal))) return std::nullopt;
  if (service == nullptr) return names.front();
  if (const auto own = std::ranges::find(names, service->system, &OutsideName::system); own != names.end()) return *own;
  // It may have failed at another service, which lacks something.
  const auto of_other = std::ranges::find_if(
      names, [&](const OutsideName& name) { return service->is_test || service->habits.contacted.contains(name.system); });
  return of_other == names.end() ? std::nullopt : std::optional(*of_other);
}

bool has_failed_test(const Plan& plan, const Rehearsal& rehearsal) {
  const ClaimReport* violation = rehearsal.report.violation();
  if (violation == nullptr || !rehearsal.report.faults.empty()) return false;
  const PlannedService* service = failed_service(plan, *violation);
  return violation->failure->kind == verdicts::FailureKind::test_case || (service != nullptr && service->is_job);
}

cli::Exit judge_rehearsal(const Plan& plan, const Rehearsal& rehearsal, cli::SweepOptions& sweep, cli::Baseline& baseline,
                          const Registry& registry) {
  const auto& [sets, scenario, first_report, wall, outcome, outside_names] = rehearsal;
  const cli::RunCall call{.program = sweep.program, .path = sweep.path, .seed = first_report.seed, .sets = sets};
  Report report = first_report;
  const bool has_nemesis = tree::has(plan.scenario, "nemesis");
  const bool is_violated = report.violation() != nullptr;
  if (!is_violated && !has_met_limit(report)) return cli::Exit::ok;
  const bool is_accepted = !sweep.write_baseline.empty() || baseline.known().has(outcome, explore::claims_of(scenario));
  if (is_violated && !is_accepted && has_nemesis && !report.faults.empty()) {
    cli::complain("it fails under the test's own faults, so the seeds are swept without the nemesis");
    sweep.sets = call.sets;
    return cli::Exit::ok;
  }
  const std::string advice = is_violated ? diagnose(report, plan, rehearsal, call, registry) : "";
  if (!has_nemesis && report.violation() != nullptr) {  // it is the first seed of the sweep
    std::ranges::copy(fresh_disks(plan), std::back_inserter(sweep.sets));
    if (!advice.empty()) cli::complain(advice);
    return cli::Exit::ok;
  }
  if (is_accepted && report.violation() != nullptr) {
    if (!advice.empty()) cli::complain(advice);
    return accept_violation(rehearsal, sweep, baseline);
  }
  const std::string command = cli::run_command(call);
  if (cli::refusal_in(report.remarks).empty())
    cli::complain(std::string(is_violated ? "it fails without any fault" : "it cannot be simulated") + ", so no seeds are swept");
  std::optional<KeptViolation> kept;
  if (is_violated) kept.emplace(scenario, first_report, sweep.out);
  const std::optional<cli::StoredStory> told = kept ? cli::story_in_bundle(kept->bundle.text) : std::nullopt;
  const std::string last_lines = (told ? cli::story_rows(told->story) : "") + "reproduce  " + command + "\n";
  if (!cli::prints_baseline(sweep))
    cli::print(sweep.json ? cli::report_json(scenario, report, wall) + "\n"
                          : cli::summary_text(scenario, report, wall, last_lines));
  if (!advice.empty()) cli::complain(advice);
  const bool has_junit = sweep.junit.empty() || cli::write_output(sweep.junit, cli::report_junit(scenario, report, command));
  const bool has_bundle = !kept || kept->write();
  return has_junit && has_bundle ? cli::exit_of(report) : cli::Exit::usage;
}

}  // namespace sim::servers::compose
