// Assertion: a claim that a real program makes itself. No spec knows it, so a run learns of it from a node.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/process_evidence.hpp"
#include "sim/core/describe.hpp"

namespace sim::check::programs {

/// The full names of such claims begin with this.
inline constexpr std::string_view kAssertionPrefix = "assert.";
/// The same for the cases of a user's test. One that was skipped is not judged.
inline constexpr std::string_view kTestCasePrefix = "case.";

/// For Ctx::tell.
struct Assertion {
  std::string name{};         ///< without the prefix
  bool is_sometimes = false;  ///< otherwise it is an `always` claim
  bool is_evaluated = false;  ///< otherwise it is only declared
  bool condition = false;
  std::string message{};  ///< for a violation, or why a test case was skipped
  bool is_test_case = false;
  // Of a violation, as in a verdicts::Failure:
  std::optional<verdicts::ProcessEvidence> process{};
  std::vector<std::string> circumstances{};
  SIM_DESCRIBE(Assertion, name, is_sometimes, is_evaluated, condition, message, is_test_case, process, circumstances)
};

}  // namespace sim::check::programs
