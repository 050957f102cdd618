#include "tools/host/report/junit.hpp"

#include <fmt/format.h>

#include <algorithm>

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

std::string properties_xml(const check::Caveats& caveats) {
  if (caveats.assumed.empty()) return {};
  std::string out = "    <properties>\n";
  for (const check::Caveat& it : caveats.assumed)
    out += fmt::format("      <property name=\"assumed\" value=\"{}\"/>\n", xml_escaped(it.text()));
  return out + "    </properties>\n";
}

std::string suite_xml(const JunitSuite& suite, const check::Caveats& caveats) {
  const auto count = [&](As result) {
    return std::count_if(suite.cases.begin(), suite.cases.end(), [&](const JunitCase& it) { return it.result == result; });
  };
  const std::string name = xml_escaped(suite.name);
  std::string out = fmt::format("  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\">\n", name,
                                suite.cases.size(), count(As::failure), count(As::error), count(As::skipped));
  out += properties_xml(caveats);
  for (const JunitCase& it : suite.cases)
    out += fmt::format("    <testcase classname=\"{}\" name=\"{}\">{}</testcase>\n", name, xml_escaped(it.name), result_xml(it));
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

}  // namespace sim::cli
