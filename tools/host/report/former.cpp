// Functions that release 0.2.0 offered, in terms of the present ones. Faultline itself calls none of them.
#include <algorithm>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/pieces.hpp"
#include "tools/host/report/report.hpp"

namespace sim::cli {

namespace {

std::string remark_item(const std::string& remark) { return "- " + wrapped(remark, 78, 2) + "\n"; }

}  // namespace

std::string remarks_text(const Scenario& scenario) {
  std::string out;
  for (const std::string& remark : scenario.remarks) out += remark_item(remark);
  return out;
}

std::string run_remarks_text(const Scenario& scenario, const Report& report) {
  std::string out;
  for (const MeasureReport& measure : report.measures) {
    if (!is_remarks(measure) || measure.value.list() == nullptr) continue;
    for (const Value& remark : *measure.value.list()) {
      const std::string text = measure_text(remark);
      if (std::count(scenario.remarks.begin(), scenario.remarks.end(), text) == 0) out += remark_item(text);
    }
  }
  return out;
}

}  // namespace sim::cli
