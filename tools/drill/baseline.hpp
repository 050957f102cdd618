// Baseline: a file of the findings that are known, so that only new ones fail a drill. It has no lines and no figures, so it stays
// valid while the manifests change.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"
#include "tools/drill/rules.hpp"

namespace sim::drill {

inline constexpr std::size_t kMostBaselineBytes = std::size_t{16} << 20U;
inline constexpr std::size_t kMostBaselineEntries = 100'000;

struct BaselineEntry {
  Rule rule{};
  std::string object{};       ///< "Deployment web", "StatefulSet shop/db"
  bool only_warning = false;  ///< it does not accept the finding as an error
  std::string reason{};
  friend bool operator==(const BaselineEntry&, const BaselineEntry&) = default;
};

/// The first mistake is the error. Its `where` is a line, or a path such as "/accepted/2/rule".
Result<std::vector<BaselineEntry>> read_baseline(std::string_view text);

/// One line for each rule and object, sorted, so that a change makes a small diff.
std::string baseline_text(std::vector<BaselineEntry> entries);

/// The end of a message about a word that is no rule: 'did you mean "no-pre-stop"?'
std::string expected_rule(std::string_view found);

}  // namespace sim::drill
