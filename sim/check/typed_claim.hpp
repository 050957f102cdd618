// TypedClaim: lets an `eventually` claim return a Finding in place of a string, so that its Failure has a kind and evidence.
// Spec::eventually() takes it by itself, wherever this header is included.
#pragma once

#include <memory>
#include <span>
#include <utility>

#include "sim/check/finding.hpp"
#include "sim/check/no_evidence.hpp"

namespace sim::verdicts {

template <class N, class Claim>
class TypedClaim final : public check::AnyClaim {
 public:
  explicit TypedClaim(Claim claim) : claim_(std::move(claim)) {}
  std::unique_ptr<AnyClaim> clone() const override { return std::make_unique<TypedClaim>(*this); }

  bool find(const View& view, std::span<const NodeId> members, const Sight& changed, Finding& out) override {
    out = claim_(check::Cluster<N>(view, members, changed), changed.id);
    return true;
  }
  check::Violation check(const View& view, std::span<const NodeId> members, const Sight& changed) override {
    const Finding finding = ask_about_time(*this, view, members, changed);
    if (const auto* failure = finding.as<Failure>()) return message_of(*failure);
    if (const auto* not_judged = finding.as<NotJudged>()) return check::no_evidence(not_judged->reason);
    if (const auto* undecided = finding.as<Undecided>()) return check::no_evidence(undecided->reason);
    return {};
  }

  bool sees() const override { return kSees; }
  void see(const View& view, std::span<const NodeId> members, const Sight& changed) override {
    if constexpr (kSees) claim_.see(check::Cluster<N>(view, members, changed), changed.id);
  }

 private:
  static constexpr bool kSees = requires(Claim claim, const check::Cluster<N>& cluster, NodeId id) { claim.see(cluster, id); };

  Claim claim_;
};

}  // namespace sim::verdicts
