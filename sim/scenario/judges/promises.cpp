#include "sim/scenario/judges/promises.hpp"

#include <algorithm>

#include "sim/scenario/judge_promises.hpp"

namespace sim::verdicts {

std::vector<SeenRequest> PromiseJudge::requests_for(const Run& run, const Promise& promise) const {
  return requests_.to(promise.subject, promise.figure == Promise::Figure::failed_attempts, run.world(), run.scenario());
}

Finding PromiseJudge::judge(const Run& run, const Promise& promise) const {
  if (!promise.about_requests()) {
    std::vector<Value> values;
    if (promise.figure == Promise::Figure::messages) values.emplace_back(static_cast<std::int64_t>(run.world().counters().sent));
    for (MeasureReport& measure : run.measures(promise.parts)) values.push_back(std::move(measure.value));
    return judge_measure(promise, values);
  }
  const std::vector<SeenRequest> requests = requests_for(run, promise);
  Finding out = judge_requests(promise, requests);
  if (out.is<Holds>() && depends_on_overdue(promise, requests))
    return NotJudged{"it depends on requests that have waited long and are still open: lengthen the run"};
  if (auto* not_judged = std::get_if<NotJudged>(&out); not_judged != nullptr && requests.empty()) {
    const std::vector<std::string>& callees = requests_.callees();
    for (std::size_t i = 0; i < callees.size(); ++i) not_judged->reason += (i == 0 ? "; requests went to " : ", ") + callees[i];
  }
  return out;
}

std::vector<ClaimReport> PromiseJudge::reports(const Run& run, Time end) const {
  const World& world = run.world();
  std::vector<ClaimReport> out;
  for (Promise promise : run.scenario().promises) {
    if (!is_wanted(run, promise.name)) continue;
    promise.until = std::min(promise.until, world.now());  // a program may have shortened the scenario
    const bool is_early = world.now() < end || (promise.about_requests() && promise.until <= promise.from);
    Finding finding = is_early ? NotJudged{"the run ended early"} : judge(run, promise);
    if (auto* failure = std::get_if<Failure>(&finding); failure != nullptr && failure->where.event == EventId{})
      failure->where = {.at = world.now(), .event = world.last().event};
    out.push_back(report_of(promise.name, "promise", std::move(finding)));
  }
  return out;
}

void PromiseJudge::add_open_requests(const Run& run, Report& report) const {
  const std::vector<Promise>& promises = run.scenario().promises;
  for (const ClaimReport& claim : report.claims) {
    const auto promise = std::ranges::find(promises, claim.name, &Promise::name);
    if (claim.status != ClaimStatus::holds || promise == promises.end() || !promise->about_requests()) continue;
    sim::add_open_requests(*promise, requests_for(run, *promise), report.caveats);
  }
}

}  // namespace sim::verdicts
