// What the user has stated and a run has broken: the claims of images that are systems, and the promises of the scenario.
#include <algorithm>

#include "tools/drill/causes.hpp"
#include "tools/drill/remedies.hpp"

namespace sim::drill {

namespace {

/// The first one whose image is a system.
std::size_t workload_with_claims(const Examination& exam) {
  for (std::size_t i = 0; i < exam.app.workloads.size(); ++i) {
    for (const kubernetes::ImageRule& rule : exam.images) {
      if (!rule.values.protocol.empty() && manifests::applies(rule, exam.app.workloads[i])) return i;
    }
  }
  return 0;
}

/// The workload behind the Service that a promise is about. Else the one with the most failed requests.
std::size_t workload_of_promise(const Value& promise, const manifests::App& app, const Outcome& run) {
  const std::string measure = tree::text(promise, "measure");
  for (const manifests::Service& service : app.services) {
    if (measure.starts_with(service.key + ".") && !service.workloads.empty()) return service.workloads.front();
  }
  const auto fewer_failed = [&](const auto& a, const auto& b) { return run.of(a.key).failed < run.of(b.key).failed; };
  return static_cast<std::size_t>(std::max_element(app.workloads.begin(), app.workloads.end(), fewer_failed) -
                                  app.workloads.begin());
}

Cause shown_by(Cause cause, const Examination& exam, std::size_t run, const std::string& detail) {
  const WorkloadOutcome& seen = exam.outcomes[run].of(exam.app.workloads[cause.workload].key);
  cause.run = run;
  cause.detail = detail;
  cause.harm = {.down_ms = seen.outage_ms(), .failed = seen.failed, .restarts = seen.all_restarts()};
  return cause;
}

}  // namespace

std::vector<Cause> stated_causes(const Examination& exam, const Value& scenario) {
  std::vector<Cause> out;
  for (std::size_t run = 0; run < exam.outcomes.size(); ++run) {
    const Outcome& outcome = exam.outcomes[run];
    if (!outcome.violation.empty()) {
      const std::size_t workload = workload_with_claims(exam);
      Cause cause = cause_in(exam, workload, Rule::claim_violated, server_pointer(exam.app.workloads[workload]) + "/image");
      cause.what = "A claim is violated.";
      cause.question = "What does the run show?";
      out.push_back(shown_by(std::move(cause), exam, run, outcome.violation));
    }
    for (const ClaimReport& promise : outcome.promises) {
      if (promise.status != ClaimStatus::violated) continue;
      const Value* stated = tree::at(scenario, "promises").find(promise.name.substr(promise.name.find('.') + 1));
      assert(stated != nullptr);
      Cause cause = cause_in(exam, workload_of_promise(*stated, exam.app, outcome), Rule::promise_violated, "/spec");
      cause.what = promise.name + " is violated.";
      cause.question = "Do the other findings explain it, or is the promise not meant for this trial?";
      if (exam.trial == manifests::Trial::burst || exam.trial == manifests::Trial::peak) {
        exam.rest_on_requests(cause);
        exam.rest_on(cause, manifests::Assumed::cost, exam.app.workloads[cause.workload].key);
      }
      out.push_back(shown_by(std::move(cause), exam, run, promise.message));
    }
  }
  return out;
}

}  // namespace sim::drill
