// Baseline: `--baseline` and `--write-baseline` of a sweep. A known failure is counted, and only a new one fails the command.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/host/os/exit.hpp"
#include "tools/sweep/baseline/file.hpp"
#include "tools/sweep/options.hpp"
#include "tools/sweep/sweep.hpp"

namespace sim::cli {

struct Baseline {
  KnownFile file{};  ///< as `--baseline` has read it
  /// The accepted failure of the run without faults that `test` makes first. It may occur in no seed of the sweep.
  std::optional<explore::Group> of_rehearsal{};
  std::vector<explore::Group> of_round{};  ///< the same for its round of plain faults
  bool is_written = false;
  std::map<explore::GroupKey, std::string> bundles{};  ///< of the causes that `--write-baseline` has accepted

  explore::KnownFailures known() const;
  bool is_of_another(const Scenario& scenario) const;
  /// The entries whose cause has not occurred.
  std::vector<explore::GroupKey> unseen(const explore::Tally& tally) const;
  /// Whether the sweep could have found them: it is complete, and of the file's scenario.
  bool shows_absence(const Scenario& scenario, const Swept& swept) const;
};

/// The text of the file that `--write-baseline` replaces, unless there is none or `--baseline` reads it. `drill` uses it too.
std::optional<std::string> unread_baseline_text(const std::string& written, const std::string& read);

/// Reads `--baseline`, and checks that `--write-baseline` can be written. Empty: a mistake, which is reported.
std::optional<Baseline> open_baseline(const SweepOptions& options);

/// Whether standard output is for the baseline, and so not for a report.
inline bool prints_baseline(const SweepOptions& options) { return options.write_baseline == "-"; }

/// Writes `--write-baseline` and sets Baseline::is_written, or says on stderr why not. Exit::usage: the write has failed.
Exit write_baseline(Baseline& baseline, const SweepOptions& options, const Scenario& scenario, const Swept& swept);

}  // namespace sim::cli
