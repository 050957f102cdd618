// The stages of shrink() for real servers. Only some dozen runs can be afforded, so the seed stays, and each change gets one run.
// All servers stay too: their command lines name each other.
#include <algorithm>

#include <span>

#include "sim/fault/plan.hpp"
#include "sim/shrink/document.hpp"
#include "sim/shrink/shrink_search.hpp"

namespace sim {

namespace {

constexpr Duration kExact = 1_s;

/// The faults stop sooner. The quiet time keeps its length, because servers recover in it, and last reads are made in it.
void sooner_end(ShrinkSearch& search) {
  search.begin_stage("duration");
  const Scenario scenario = search.current().scenario;
  const Duration quiet = scenario.duration - scenario.faults_stop;
  const auto fails_if = [&](Duration faults, Duration rest) {
    return search.attempt_same(lasting(scenario.source, faults + rest, rest), search.most_events());
  };
  if (search.claim().kind == "always") return;  // it ends the run by itself
  Duration holds{};
  Duration fails = scenario.faults_stop - Time{};
  while (fails - holds > kExact && !search.stopped()) {
    const Duration middle = (holds + (fails - holds) / 2) / 100'000'000 * 100'000'000;
    (fails_if(middle, quiet) ? fails : holds) = middle;
  }
  if (search.claim().at_end() && !fails_if(fails, {})) fails_if(fails, quiet / 4);
}

/// The numbers of the faults that begin before the violation and are not left out yet, the latest first.
std::vector<std::uint32_t> latest_faults(const Run& run, const Decisions& decisions, Time violation) {
  const Scenario& scenario = run.scenario();
  const std::vector<Occurrence> planned =
      expand(scenario.plan, run.world().seed(), scenario.faults_stop, scenario.node_names).occurrences;
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t number = 0; number < planned.size(); ++number) {
    if (planned[number].at <= violation && !std::ranges::binary_search(decisions.faults, number)) numbers.push_back(number);
  }
  std::ranges::stable_sort(numbers, std::greater(), [&](std::uint32_t number) { return planned[number].at; });
  return numbers;
}

/// Most bugs need only the last fault, or the last few. To halve the faults would take more runs to find that out.
void only_last_faults(ShrinkSearch& search) {
  constexpr std::size_t kMaxKept = 4;
  search.begin_stage("last faults");
  const ShrinkCase failing = search.current();
  const Run run(failing.scenario, failing.seed, {.claims = false, .history = false});
  const std::vector<std::uint32_t> latest = latest_faults(run, failing.decisions, search.claim().violated_at);
  for (std::size_t kept = 1; kept <= kMaxKept && kept < latest.size(); kept *= 2) {
    Decisions fewer = failing.decisions;
    fewer.faults.clear();
    for (std::uint32_t number = 0; number < run.planned_faults(); ++number) {
      if (std::ranges::count(std::span(latest).first(kept), number) == 0) fewer.faults.push_back(number);
    }
    if (search.attempt(std::move(fewer), search.most_events())) return;
  }
}

void fewer_operations(ShrinkSearch& search) {
  search.begin_stage("operations");
  const auto shortens = [&](const std::string& path, const Value& value) {
    return search.attempt_same(with(search.current().scenario.source, path, value), search.size().events - 1);
  };
  for (std::size_t i = 0; i < search.current().scenario.clients.size(); ++i) {
    const std::string group = "clients." + std::to_string(i) + ".";
    const auto clients = [&] { return search.current().scenario.clients[i]; };
    for (std::int64_t count = 1; count < std::ssize(clients().members); count *= 2) shortens(group + "count", count);
    const bool open_loop = clients().workload.interval > Duration{};
    for (bool shorter = true; shorter;) {
      const Duration pause = open_loop ? clients().workload.interval : clients().workload.think;
      const Value longer = to_text(std::max(pause * 3, Duration{10_ms}));
      shorter = Time{} + pause < search.current().scenario.duration && shortens(group + (open_loop ? "interval" : "think"), longer);
    }
  }
}

}  // namespace

void shrink_opaque(ShrinkSearch& search) {
  only_last_faults(search);
  sooner_end(search);
  shrink_faults(search);
  fewer_operations(search);
}

}  // namespace sim
