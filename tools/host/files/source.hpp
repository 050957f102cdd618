// Source: any file that contains a run: a scenario, a bundle or a trace.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/timeline_recorder.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/os/files.hpp"

namespace sim::cli {

/// Which run of a bundle is wanted.
enum class WhichRun : std::uint8_t {
  fitting,  ///< today's if it is still the stored one, because that can be inspected; otherwise the stored one, if there is one
  stored,
  today,
};

constexpr WhichRun which_run(bool stored, bool today) {
  return stored ? WhichRun::stored : today ? WhichRun::today : WhichRun::fitting;
}

/// The opened file. Exactly one of trace, bundle and scenario is set. The stored run of a bundle is a trace.
struct RunSource {
  std::string path;
  std::string header;  ///< of a trace: its first line, which was read
  std::optional<InputFile> trace;
  std::optional<OpenedBundle> bundle;
  std::optional<Scenario> scenario;
  std::uint64_t seed = 1;  ///< of a bundle or a scenario
  std::string label{};     ///< for a bundle: "stored run" or "today's run"; empty for other files
  std::string notice{};    ///< for a bundle whose two runs may differ: a sentence that says which one this is
};

/// Opens such a file. `seed` and `sets` are only for scenarios. Returns nothing if it cannot be opened. This is reported on stderr,
/// and so is the notice.
std::optional<RunSource> open_source(const std::string& path, std::optional<std::uint64_t> seed,
                                     const std::vector<std::string>& sets, const Registry& registry,
                                     WhichRun which = WhichRun::fitting);

/// Reads the rest of a trace, and passes each line to `line`. Returns nothing if the trace has a mistake (reported on stderr).
std::optional<Timeline> read_trace(RunSource& source, const std::function<void(std::string_view)>& line,
                                   TimelineBuilder::Options options = {.values = true});

}  // namespace sim::cli
