// JUnit XML, as CI servers read it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <optional>
#include "sim/check/caveats.hpp"

namespace sim::cli {

struct JunitCase {
  enum class Result : std::uint8_t { passed, failure, error, skipped };
  std::string name{};
  Result result{};
  std::string message{};
  std::string story{};      ///< the text of a failure
  std::string classname{};  ///< empty: the name of the suite
};

struct JunitProperty {
  std::string name{};
  std::string value{};
};

struct JunitSuite {
  std::string name{};
  std::vector<JunitCase> cases{};
  std::vector<JunitProperty> properties{};
  std::optional<double> seconds{};
};

/// Whether a claim is a case of a user's test.
bool is_test_case(std::string_view claim);
/// As junit_xml(), for cases that are named after claims. Those of a user's test get a suite of their own, and their own names.
std::string claims_junit_xml(const JunitSuite& claims, check::Caveats caveats, const std::vector<JunitSuite>& others = {});

/// What was assumed becomes properties of each suite. What was not checked becomes a last suite, "not checked", whose cases are
/// skipped, or errors if they were asked for. So no server shows an undecided verdict as green.
std::string junit_xml(std::vector<JunitSuite> suites, const check::Caveats& caveats);

}  // namespace sim::cli
