// The report of a drill: as text, as JSON, as JUnit XML and as SARIF, and the words that they share.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/drill/acceptance.hpp"
#include "tools/drill/result.hpp"
#include "tools/host/report/words.hpp"

namespace sim::drill {

struct DrillReport {
  std::string name{};
  DrillResult result{};  ///< with all caveats, and without the accepted findings
  std::vector<AcceptedFinding> accepted{};
  std::vector<UnusedAcceptance> unused{};
  bool strict = false;                     ///< warnings fail too
  bool all_trials = true;                  ///< otherwise an acceptance may be for a trial that did not run
  cli::RunCall call{};                     ///< what the drill was given
  std::vector<std::string> files_notes{};  ///< what was written, and how it is used
  /// "app.yaml:12", for a field of an object. It is not set for a stored scenario, and gives nothing for an assumed object.
  std::function<std::string(std::size_t object, std::string_view pointer)> place_of{};

  bool fails(const Occurrence& occurrence) const { return strict || occurrence.is_error(); }
  bool fails() const;
  std::size_t findings() const { return result.findings.size(); }
  std::size_t errors() const;
  std::size_t warnings() const { return result.findings.size() - errors(); }

  /// Where the user finds it: the blamed field, or else the workload, or else the file of the command line.
  std::string place(const Occurrence& occurrence) const;
  /// The command that shows that run.
  std::string command(const Evidence& evidence) const;
  /// The key of its workload, or "service/web" for an object without one.
  std::string subject(const Occurrence& occurrence) const;
  /// A sentence for each rule of `unused`.
  std::vector<std::string> unused_sentences() const;
};

/// "spec.containers[0].image"
std::string field_text(std::string_view pointer);
std::string_view level_text(bool is_error);
/// "a, b and c"
std::string and_list(const std::vector<std::string>& words);
/// What it rests on, and its fix or its question, as sentences.
std::string advice_text(const Occurrence& occurrence);

std::string drill_text(const DrillReport& report, std::size_t columns = 120);
std::string drill_json(const DrillReport& report);
std::string drill_junit(const DrillReport& report);
std::string drill_sarif(const DrillReport& report);

}  // namespace sim::drill
