// The third answer of an `eventually` claim: the run has shown too little to call it true or false.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/check/cluster.hpp"

namespace sim::check {

inline constexpr std::string_view kNoEvidence = "no evidence: ";

/// If this is the claim's last answer, it is not judged, for that reason. A bound that is running goes on.
inline Violation no_evidence(std::string_view why) { return std::string(kNoEvidence).append(why); }

/// The reason, if that is the answer.
inline std::optional<std::string_view> why_no_evidence(const Violation& answer) {
  if (!answer || !answer->starts_with(kNoEvidence)) return std::nullopt;
  return std::string_view(*answer).substr(kNoEvidence.size());
}

}  // namespace sim::check
