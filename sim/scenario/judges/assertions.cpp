#include "sim/scenario/judges/assertions.hpp"

namespace sim::verdicts {

Finding& AssertionJudge::finding_for(const std::string& name, bool is_sometimes) {
  for (Known& known : known_) {
    if (known.is_sometimes == is_sometimes && known.name == name) return known.finding;
  }
  known_.push_back({name, is_sometimes, is_sometimes ? Finding(NotReached{}) : Finding(NotJudged{})});
  return known_.back().finding;
}

void AssertionJudge::hear(const Run& run, const check::programs::Assertion& assertion, Standing& standing) {
  const std::string_view prefix = assertion.is_test_case ? check::programs::kTestCasePrefix : check::programs::kAssertionPrefix;
  const std::string name = std::string(prefix) + assertion.name;
  if (!run.options().claims || !is_wanted(run, name)) return;
  Finding& finding = finding_for(name, assertion.is_sometimes);
  const bool is_final = assertion.is_sometimes ? finding.is<Holds>() : finding.is<Failure>();
  if (is_final) return;
  if (!assertion.is_evaluated) {
    const bool is_skipped_test = assertion.is_test_case && finding.is<NotJudged>();
    if (is_skipped_test) finding = NotJudged{assertion.condition ? "" : assertion.message};
    return;
  }
  const Occurrence where = now_at(run.world(), run.world().last().node);
  if (assertion.condition) {
    finding = Holds{.first = where};
  } else if (!assertion.is_sometimes) {
    const FailureKind kind = assertion.is_test_case ? FailureKind::test_case : FailureKind::assertion;
    finding = Failure{.kind = kind,
                      .where = where,
                      .what = assertion.message,
                      .process = assertion.process,
                      .circumstances = assertion.circumstances};
    standing.is_violated = true;
  }
}

void AssertionJudge::report(std::vector<ClaimReport>& claims) const {
  for (const Known& known : known_)
    claims.push_back(report_of(known.name, known.is_sometimes ? "sometimes" : "always", known.finding));
}

}  // namespace sim::verdicts
