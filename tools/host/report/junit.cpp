#include "tools/host/report/junit.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/assertion.hpp"
#include "sim/core/xml.hpp"

namespace sim::cli {

namespace {

using As = JunitCase::Result;

std::string result_xml(const JunitCase& it) {
  if (it.result == As::passed) return {};
  if (it.result == As::skipped)
    return it.message.empty() ? "<skipped/>" : fmt::format(R"(<skipped message="{}"/>)", xml_escaped(it.message));
  return fmt::format(R"(<{0} message="{1}">{2}</{0}>)", it.result == As::failure ? "failure" : "error", xml_escaped(it.message),
                     xml_escaped(it.story));
}

std::string properties_xml(std::vector<JunitProperty> properties, const check::Caveats& caveats) {
  for (const check::Caveat& caveat : caveats.assumed) properties.push_back({.name = "assumed", .value = caveat.text()});
  if (properties.empty()) return {};
  std::string out = "    <properties>\n";
  for (const JunitProperty& property : properties)
    out += fmt::format("      <property name=\"{}\" value=\"{}\"/>\n", xml_escaped(property.name), xml_escaped(property.value));
  return out + "    </properties>\n";
}

std::string suite_xml(const JunitSuite& suite, const check::Caveats& caveats) {
  const auto count = [&](As result) {
    return std::count_if(suite.cases.begin(), suite.cases.end(), [&](const JunitCase& it) { return it.result == result; });
  };
  const std::string name = xml_escaped(suite.name);
  const std::string time = suite.seconds ? fmt::format(R"( time="{:.1f}")", *suite.seconds) : "";
  std::string out = fmt::format("  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\"{} skipped=\"{}\">\n", name,
                                suite.cases.size(), count(As::failure), count(As::error), time, count(As::skipped));
  out += properties_xml(suite.properties, caveats);
  for (const JunitCase& test : suite.cases)
    out += fmt::format("    <testcase classname=\"{}\" name=\"{}\">{}</testcase>\n",
                       test.classname.empty() ? name : xml_escaped(test.classname), xml_escaped(test.name), result_xml(test));
  return out + "  </testsuite>\n";
}

}  // namespace

std::string junit_xml(std::vector<JunitSuite> suites, const check::Caveats& caveats) {
  if (!caveats.not_checked.empty()) suites.push_back({.name = "not checked"});
  for (const check::Caveat& it : caveats.not_checked)
    suites.back().cases.push_back({.name = it.what, .result = it.asked_for ? As::error : As::skipped, .message = it.why});
  std::string out = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n";
  for (const JunitSuite& suite : suites) out += suite_xml(suite, caveats);
  return out + "</testsuites>\n";
}

bool is_test_case(std::string_view claim) { return claim.starts_with(check::programs::kTestCasePrefix); }

std::string claims_junit_xml(const JunitSuite& claims, check::Caveats caveats, const std::vector<JunitSuite>& others) {
  std::vector<JunitSuite> suites{claims, {.name = "test cases"}};
  suites.front().cases.clear();
  for (JunitCase test : claims.cases) {
    if (!is_test_case(test.name)) {
      suites.front().cases.push_back(std::move(test));
      continue;
    }
    if (test.result == As::skipped)
      std::erase_if(caveats.not_checked,
                    [&](const check::Caveat& caveat) { return caveat.what == test.name && !caveat.asked_for; });
    test.name.erase(0, check::programs::kTestCasePrefix.size());
    if (const std::size_t colons = test.name.find("::"); colons != std::string::npos) {
      test.classname = test.name.substr(0, colons);
      test.name.erase(0, colons + 2);
    }
    // CI servers often show only the text of a failure.
    if (test.result == As::failure) test.story = test.message + "\n\n" + test.story;
    suites.back().cases.push_back(std::move(test));
  }
  if (suites.back().cases.empty()) suites.pop_back();
  suites.insert(suites.end(), others.begin(), others.end());
  return junit_xml(std::move(suites), caveats);
}

}  // namespace sim::cli
