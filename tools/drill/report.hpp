// The report of a drill: as text, as JSON, and as JUnit XML.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tools/drill/drill.hpp"
#include "tools/host/report/words.hpp"

namespace sim::drill {

struct DrillReport {
  std::string name;
  check::Caveats caveats;
  const manifests::App& app;
  std::vector<TrialResult> trials;
  cli::RunCall call;  ///< what the drill was given
  /// "app.yaml:12", for a field of an object.
  std::function<std::string(std::size_t object, std::string_view pointer)> place_of;

  std::size_t findings() const;
};

std::string drill_text(const DrillReport& report);
std::string drill_json(const DrillReport& report);
std::string drill_junit(const DrillReport& report);

}  // namespace sim::drill
