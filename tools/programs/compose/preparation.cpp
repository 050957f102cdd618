#include "tools/programs/compose/preparation.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/programs/compose/image_finder.hpp"
#include "tools/programs/compose/survey.hpp"

namespace sim::servers::compose {

namespace {

bool has_test(const Plan& plan) {
  const auto runs_commands = [](const Value& group) { return tree::text(group, "workload") == "test-commands"; };
  return std::ranges::any_of(plan.services, &PlannedService::is_test) ||
         std::ranges::any_of(tree::items(plan.scenario, "clients"), runs_commands);
}

/// A service may end, fall silent or answer otherwise because a test has told it to. Then none of that is a sign of harm.
Plan without_habits_of(const PlannedService& service, Plan plan) {
  const auto is_its = [&](const Value& system) { return tree::text(system, "name") == service.system; };
  Value& system = *std::ranges::find_if(tree::list_at(plan.scenario, "systems"), is_its);
  tree::erase(system, "config/talks_to");
  if (service.must_run_on) tree::put(system, "config/may_finish", true);
  for (PlannedRequest& planned : plan.traffic.requests) {
    if (planned.service != service.name || planned.request.accepts(399)) continue;
    planned.request.statuses.emplace_back("3xx");
    if (!planned.is_named) planned.request.statuses.emplace_back("4xx");
  }
  return plan;
}

class Preparer {
 public:
  Preparer(const std::vector<cli::TextFile>& files, const cli::TestOptions& options, std::uint64_t seed, const Registry& registry)
      : files_(&files),
        options_(&options),
        seed_(seed),
        registry_(&registry),
        finder_({.pull = options.pull ? images::Pull::missing : images::Pull::never,
                 .builds = !options.dry_run,
                 .results_folder = options.sweep.out}) {}

  std::optional<Preparation> prepare() && {
    out_.plan = plan_of(*files_, *options_, &finder_);
    for (const std::string& warning : out_.plan.warnings) cli::complain(warning);
    if (!is_valid()) return std::nullopt;
    if (options_->dry_run) {
      fit_without_runs();
    } else if (!fit_by_survey()) {
      return std::nullopt;
    }
    return std::move(out_);
  }

 private:
  bool is_valid() const {
    cli::complain_of_files(out_.plan.errors);
    return out_.plan.errors.empty();
  }

  bool plan_again(const Observed& observed) {
    out_.plan = plan_of(*files_, *options_, &finder_, observed);
    return is_valid();
  }

  void drop_unwanted_nemesis() {
    if (options_->no_nemesis) tree::erase(out_.plan.scenario, "nemesis");
  }

  static Plan with_requests(Plan plan) {
    plan.scenario = with_traffic(std::move(plan.scenario), plan.traffic);
    return plan;
  }

  bool rehearse_plan() {
    out_.rehearsal = rehearse(out_.plan, options_->sweep, seed_, *registry_);
    return out_.rehearsal.has_value();
  }

  bool fit_by_survey() {
    std::optional<Survey> found = survey(out_.plan, *options_, seed_, *registry_);
    if (!found || !plan_again(found->observed)) return false;
    drop_unwanted_nemesis();
    out_.plan.traffic = std::move(found->traffic);
    out_.live = std::move(found->live);
    Plan bare = out_.plan;
    out_.plan = with_requests(bare);
    const bool has_more_claims = has_test(bare) || !bare.traffic.promises.is_nil() || (out_.live && out_.live->has_assertions());
    // Without the nemesis the survey is short, and the rehearsal is just the first seed.
    if (out_.live && !has_more_claims && !options_->no_nemesis) return true;
    return rehearse_plan() && (!has_test(bare) || spare_what_the_test_changes(bare)) && spare_the_test(bare);
  }

  void fit_without_runs() {
    drop_unwanted_nemesis();
    Plan& plan = out_.plan;
    const std::optional<Value> named = with_named_traffic(plan.scenario, plan.traffic, "--dry-run probes no port");
    plan.scenario = named ? *named : with_traffic(plan.scenario, plan.traffic);
  }

  /// `bare` has no requests yet.
  bool spare_what_the_test_changes(Plan& bare) {
    for (;;) {
      const PlannedService* const service = failed_without_faults(bare, *out_.rehearsal);
      if (service == nullptr || service->is_job) return true;
      const Plan lenient = without_habits_of(*service, bare);
      if (with_requests(lenient).scenario == out_.plan.scenario) return true;
      const std::string name = service->name;
      bare = lenient;
      bare.traffic.not_checked.push_back("whether " + name + " goes on as without faults: the test alone changes what it does");
      out_.plan = with_requests(bare);
      if (!rehearse_plan()) return false;
    }
  }

  /// Probes may make a test fail, as one that counts visits.
  bool spare_the_test(const Plan& bare) {
    const auto unprobed = with_named_traffic(bare.scenario, bare.traffic, "the test passes only without them");
    const bool has_probes = unprobed && requests_text(*unprobed) != requests_text(out_.plan.scenario);
    if (!has_probes || !has_failed_test(out_.plan, *out_.rehearsal)) return true;
    Plan quiet_plan = out_.plan;
    quiet_plan.scenario = *unprobed;
    // They may have been what the services talked about.
    for (Value& system : tree::list_at(quiet_plan.scenario, "systems")) tree::erase(system, "config/talks_to");
    std::optional<Rehearsal> quiet = rehearse(quiet_plan, options_->sweep, seed_, *registry_);
    if (!quiet || quiet->report.verdict() != "ok") return quiet.has_value();
    cli::complain(
        "the test fails beside Faultline's own `GET /` requests and passes without them, so they are left out. If the service "
        "should bear them, it has a bug: --request SERVICE=/ keeps them");
    std::erase_if(quiet_plan.traffic.requests, std::not_fn(&PlannedRequest::is_named));
    for (PlannedService& service : quiet_plan.services) service.habits = {};
    out_ = {.plan = std::move(quiet_plan), .rehearsal = std::move(quiet)};
    return true;
  }

  const std::vector<cli::TextFile>* files_;
  const cli::TestOptions* options_;
  std::uint64_t seed_;
  const Registry* registry_;
  ImageFinder finder_;
  Preparation out_;
};

}  // namespace

std::optional<Preparation> prepare(const std::vector<cli::TextFile>& files, const cli::TestOptions& options, std::uint64_t seed,
                                   const Registry& registry) {
  return Preparer(files, options, seed, registry).prepare();
}

}  // namespace sim::servers::compose
