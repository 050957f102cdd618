#include "tools/host/report/expected.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

bool says_what_it_expects(const std::string& path, const Scenario& scenario) {
  if (scenario.source.find("expect") != nullptr) return true;
  complain(path + R"(: --as-expected needs a scenario with "expect": "no violation" or "violation of CLAIM")");
  return false;
}

Exit exit_as_expected(const std::string& path, const Scenario& scenario, Exit usual, const std::vector<std::string>& violated) {
  if (scenario.expect && std::find(violated.begin(), violated.end(), *scenario.expect) != violated.end()) return Exit::ok;
  const std::string expected = scenario.expect ? "a violation of " + *scenario.expect : "no violation";
  if (!scenario.expect && usual == Exit::ok) return Exit::ok;
  std::string found;
  for (const std::string& claim : violated) found += (found.empty() ? "a violation of " : ", ") + claim;
  if (found.empty()) found = usual == Exit::undecided ? "an undecided end" : scenario.expect ? "none" : "a required claim missed";
  complain(fmt::format("{}: not as expected: expected {}, found {}", path, expected, found));
  return usual == Exit::undecided ? usual : Exit::violated;
}

}  // namespace sim::cli
