#include "sim/check/finding.hpp"

#include <utility>

#include "sim/check/no_evidence.hpp"

namespace sim::verdicts {

Finding finding_of(check::Violation answer, FailureKind kind) {
  if (!answer) return Holds{};
  if (const auto why = check::why_no_evidence(answer)) return NotJudged{std::string(*why)};
  return Failure{.kind = kind, .what = *std::move(answer)};
}

Finding ask_about_time(check::AnyClaim& claim, const View& view, std::span<const NodeId> members, const Sight& changed) {
  if (Finding typed; claim.find(view, members, changed, typed)) return typed;
  return finding_of(claim.check(view, members, changed), FailureKind::stuck);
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
