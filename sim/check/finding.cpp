#include "sim/check/finding.hpp"

#include <utility>

#include "sim/check/no_evidence.hpp"
#include "sim/check/system_info.hpp"

namespace sim::check {

verdicts::Finding AnyClaim::judge(const View& view, std::span<const NodeId> members, const Sight& changed) {
  return verdicts::finding_of(check(view, members, changed), verdicts::FailureKind::stuck);
}

}  // namespace sim::check

namespace sim::verdicts {

Finding finding_of(check::Violation answer, FailureKind kind) {
  if (!answer) return Holds{};
  if (const auto why = check::why_no_evidence(answer)) return NotJudged{std::string(*why)};
  return Failure{.kind = kind, .what = *std::move(answer)};
}

std::optional<GaveUp> gave_up_in(const Payload& told) {
  if (const auto* gave_up = told.as<GaveUp>()) return *gave_up;
  const auto* unmet = told.as<Unmet>();
  if (unmet == nullptr) return std::nullopt;
  const Finding finding = finding_of(unmet->detail, FailureKind::invariant);
  if (!finding.is<NotJudged>()) return std::nullopt;
  return GaveUp{.claim = unmet->name, .limit = Limit::not_simulated, .reason = finding.as<NotJudged>()->reason};
}

}  // namespace sim::verdicts
