#include "tools/programs/compose/live_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/check/assertion.hpp"
#include "sim/check/finding.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/outputs.hpp"

namespace sim::servers::compose {

namespace {

bool is_about_seeds(std::string_view set) {
  constexpr std::array kMembers{"clients", "duration", "ends_when_decided", "faults", "nemesis", "promises", "quiet", "swarm"};
  if (set.starts_with('/')) set.remove_prefix(1);
  return std::ranges::count(kMembers, set.substr(0, set.find_first_of("./="))) > 0;
}

}  // namespace

std::string name_of(const PlannedRequest& planned) {
  return planned.request.method + " " + planned.system + planned.request.target();
}

Value without_test(const Plan& plan, const cli::SweepOptions& sweep) {
  Value document = plan.scenario;
  for (const std::string& set : sweep.sets) {
    if (!is_about_seeds(set)) set_member(document, set);  // the loader of the whole scenario reports a mistake
  }
  tree::erase(document, "nemesis");
  tree::erase(document, "promises");
  for (std::size_t i = 0; i < plan.services.size(); ++i) {
    if (!plan.services[i].is_test) continue;
    const std::string claim = plan.services[i].system + ".service-returns";
    tree::put(document, fmt::format("systems/{}/config/start_at", i), to_text(manifests::compose::kLongestRun));
    tree::append(document, "skip", claim);
    tree::erase(document, "within/" + claim);
  }
  Value::List& clients = tree::list_at(document, "clients");
  std::erase_if(clients, [](const Value& group) { return tree::text(group, "workload") != "http"; });
  if (clients.empty()) tree::erase(document, "clients");
  return document;
}

std::optional<Scenario> open_in_folder(const Value& document, const cli::SweepOptions& sweep, const Registry& registry) {
  if (!cli::make_folder(sweep.out)) return std::nullopt;
  return cli::open_scenario(sweep.out + "/scenario.json", document.to_json(), {}, registry);
}

std::unique_ptr<LiveRun> LiveRun::open(Value document, const cli::SweepOptions& sweep, std::uint64_t seed,
                                       const Registry& registry) {
  tree::put(document, "duration", to_text(manifests::compose::kLongestRun));
  tree::put(document, "quiet", "0s");
  std::optional<Scenario> scenario = open_in_folder(document, sweep, registry);
  return scenario ? std::make_unique<LiveRun>(*std::move(scenario), seed) : nullptr;
}

LiveRun::LiveRun(Scenario scenario, std::uint64_t seed)
    : scenario_(std::move(scenario)), run_(scenario_, seed, {.claims = false, .history = false}) {}

std::span<const NodeId> LiveRun::nodes(const PlannedService& service) const {
  return service.is_test ? std::span<const NodeId>() : world().directory().members(service.system);
}

// A run would go on to its next event, however late that is. So this steps the world.
void LiveRun::tick() {
  const Time until = now() + kTick;
  while (world().step(until)) {
    for (const Payload& told : world().told()) {
      has_failed_ = has_failed_ || told.as<Failure>() != nullptr || told.as<verdicts::GaveUp>() != nullptr;
      has_assertions_ = has_assertions_ || told.as<check::programs::Assertion>() != nullptr;
    }
  }
  read_answers();
}

void LiveRun::read_answers() {
  const CowLog<Observation>& log = world().observations();
  for (std::uint64_t i = std::max(log.first(), observations_read_ + 1); i <= log.last(); ++i) {
    const Observation& seen = log.at(i);
    if (const auto* called = seen.what.as<check::Called>())
      calls_[called->process] = {.request = called->function + " " + tree::text(*parse_json(called->input), ""), .began = seen.at};
    const auto* answered = seen.what.as<check::Answered>();
    if (answered == nullptr) continue;
    const Call call = calls_.extract(answered->process).mapped();
    const Value output = *parse_json(answered->output);
    answers_[call.request].push_back({.began = call.began,
                                      .ended = seen.at,
                                      .status = static_cast<int>(tree::integer(output, "")),
                                      .error = tree::text(output, ""),
                                      .has_timed_out = answered->outcome == check::Outcome::info});
  }
  observations_read_ = log.last();
}

}  // namespace sim::servers::compose
