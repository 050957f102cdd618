// Bundle: a run as a file. It holds what repeats the run, and its events, which outlive a change of the protocol.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "sim/scenario/frequency.hpp"
#include "sim/scenario/run.hpp"
#include "tools/host/files/stored_run.hpp"

namespace sim::cli {

/// The content of a bundle file.
struct Bundle {
  Value scenario;   ///< the document
  Value decisions;  ///< the changes of the run (Decisions), as JSON
  std::uint64_t seed = 0;
  std::string digest;                             ///< digest of the trace: 16 hexadecimal digits; empty: it is not compared
  std::string claim;                              ///< full name of the violated claim; empty: none
  std::string version;                            ///< version of the program that wrote it
  std::optional<explore::Frequency> frequency{};  ///< frequency of the violation in the sweep that found it
  std::string commit{};                           ///< of the program that wrote it; empty: not known
  std::optional<std::uint64_t> events{};          ///< number of events in its run; empty: not stated
  std::optional<StoredRun> run{};                 ///< empty: it holds no events
  Value host{};                                   ///< this_host() of the run, if it has real programs; nil: not stated
  Value inputs{};                                 ///< see bundle_inputs.hpp; nil: not stated
  std::string first_difference{};                 ///< a message, if its seed did not repeat when it was stored
  std::string cause{};                            ///< of its violation, as a baseline lists it; empty: not stated

  /// "version 0.2.0 (commit 5d909112)".
  std::string written_by() const;
  /// Whether a finished run of today's code had the same events, as far as the bundle can tell.
  bool same_events(const World& today) const;
};

/// The same words for this program.
std::string this_version();

/// Reads the text of a bundle file. Error: it is not a bundle; `where` is a JSON path.
Result<Bundle> parse_bundle(std::string_view text);
Result<Bundle> read_bundle(const Value& document);

/// A bundle whose scenario this program understands.
struct OpenedBundle {
  std::string path;  ///< of its file
  Bundle bundle;
  Scenario scenario;
  Decisions decisions;
  std::vector<std::string> changed_files{};  ///< of real servers, as sentences: "app.py has changed"

  /// Its run, before the first event.
  Run run(Run::Options options = {}) const {
    options.decisions = decisions;
    return Run(scenario, bundle.seed, std::move(options));
  }
};

/// Loads the scenario and the decisions of a bundle. Returns nothing if they have mistakes, and adds these to `errors`.
std::optional<OpenedBundle> load_bundle(const std::string& path, const Bundle& bundle, const Registry& registry,
                                        std::vector<Error>& errors);
/// Reads and loads a bundle file. Reports every mistake on stderr.
std::optional<OpenedBundle> open_bundle(const std::string& path, const Registry& registry);
/// The same for a text that was read before. `path` is for error messages.
std::optional<OpenedBundle> open_bundle(const std::string& path, std::string_view text, const Registry& registry);

/// Whether a command may take this finished run for the bundle's. If the run has changed, stderr says so and names both versions.
/// Only a bundle with a digest insists on its run.
bool confirmed(const OpenedBundle& opened, const World& today);

/// The text of a bundle file for a run of that scenario. It repeats the run to store its events. Without its digest, `replay`
/// accepts another run.
std::string bundle_of(const Scenario& scenario, const Report& report, const Decisions& decisions = {},
                      const std::optional<explore::Frequency>& frequency = {}, bool with_digest = true);
/// The same for a bundle that is written to `path`. It finds the files of real servers from there.
std::string bundle_at(const std::string& path, const Scenario& scenario, const Report& report, const Decisions& decisions = {},
                      const std::optional<explore::Frequency>& frequency = {}, bool with_digest = true);

}  // namespace sim::cli
