// The formats of recorded histories. docs/reference/history.md describes each.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/consistency/format.hpp"
#include "sim/consistency/recorded.hpp"
#include "sim/core/result.hpp"
#include "sim/history/formats/window.hpp"

namespace sim::check {

/// Detects the format of a text from its beginning. An empty text counts as an etcd log without operations. Error: no known
/// format begins like this.
Result<Format> recognize(std::string_view text);
/// The same for a text that comes in pieces. It reads until there is enough.
Result<Format> recognize(formats::Window& window);

/// Reads a history. The order of its events is the real-time order. The time is nearly linear in the length of the text (up to a
/// logarithm). Differences between the dialects are removed here. For example, a failed :cas of an etcd log is an observation, as
/// in Porcupine. It becomes an ok cas with the output false. History::initial and History::nil_reads_match_any get the values
/// that the format's own checker uses. Error: `where` is the line and the column. Examples: the text has another format, an
/// operation completes without an invocation, a process has two open operations.
Result<History> parse(Format format, std::string_view text);

/// Reads a history piece by piece. Its form depends on the model if one is given, otherwise on the operations. Memory grows with
/// the history and not with the text. Error: as for parse().
Result<Recorded> read_recorded(Format format, formats::Window& window, std::optional<ModelName> model = std::nullopt);

}  // namespace sim::check
