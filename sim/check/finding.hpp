// Finding: what a judge has found out about one claim, and what nodes tell judges.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <variant>

#include "sim/check/failure.hpp"
#include "sim/check/limit.hpp"
#include "sim/check/system_info.hpp"

namespace sim::verdicts {

/// An `always` or `eventually` claim is true, or a `sometimes` claim is reached.
struct Holds {
  Occurrence first{};    ///< when it became true, if it was not from the start
  std::string remark{};  ///< such as the figure of a promise
};
/// It holds, but only after its usual bound.
struct Slow {
  Occurrence first{};
  Duration took{};
  std::string why{};
};
/// A `sometimes` claim is not reached.
struct NotReached {};
/// The run has shown too little to call it true or false.
struct NotJudged {
  std::string reason{};
};
/// A limit of Faultline has kept it from being judged.
struct Undecided {
  Limit limit{};
  std::string reason{};
  Occurrence where{};  ///< if an event has met the limit
};

struct Finding : std::variant<Holds, Slow, NotReached, NotJudged, Undecided, Failure> {
  using variant::variant;

  template <class T>
  bool is() const {
    return std::holds_alternative<T>(*this);
  }
  /// nullptr if it is no T.
  template <class T>
  const T* as() const {
    return std::get_if<T>(this);
  }
};

/// The border: the string that an author's claim has returned, as Holds, NotJudged (no_evidence.hpp) or a Failure of that kind.
Finding finding_of(check::Violation answer, FailureKind kind);
/// Asks a claim about time, whether it returns a Finding or a string.
Finding ask_about_time(check::AnyClaim& claim, const View& view, std::span<const NodeId> members, const Sight& changed);

/// For Ctx::tell: the node cannot go on, for a reason that is not its own. The run ends, and this claim is undecided.
/// A node that has failed tells a Failure instead, of which it fills `claim`, `kind`, `what` and the evidence.
struct GaveUp {
  std::string claim{};  ///< as its spec declares it
  Limit limit{};
  std::string reason{};
  SIM_DESCRIBE(GaveUp, claim, limit, reason)
};

/// What a node has told, if that is a GaveUp, or a failed Ctx::expect whose detail is no_evidence().
std::optional<GaveUp> gave_up_in(const Payload& told);

}  // namespace sim::verdicts
