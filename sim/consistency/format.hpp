// The names of the formats of recorded histories, and the writer of Faultline's own. The readers are in sim/history.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "sim/consistency/history.hpp"

namespace sim::check {

/// The format of a history file.
enum class Format : std::uint8_t {
  etcd,       ///< the log of Jepsen's etcd test: "INFO  jepsen.util - 0 :invoke :write 3"
  kv,         ///< key-value operations as EDN maps with a :key, one after another (Porcupine's test data)
  edn,        ///< Jepsen, Knossos and Elle: EDN maps, in a vector, in a list or one after another
  json,       ///< elle-cli: the same as JSON, in an array
  jsonl,      ///< Faultline's own format: one JSON object per line
  fastlin,    ///< fastlin and fptlin: "# queue", then one line per operation: "enq 5 3 12", or "2 3 12 enq 5"
  awdit,      ///< AWDIT: "w 1 2" and "r 1 2", lines of dashes and of equals signs between transactions and sessions
  plume,      ///< PolySI and Plume: "r(1,2,3,4)" and "w(1,2,3,4)"
  txt,        ///< history.txt of Jepsen and Maelstrom: "0 :invoke :write 3"
  porcupine,  ///< Porcupine's operations as JSON objects with Input, Call, Output and Return
};

/// The newest number in the header of Faultline's own format that this release reads, and the one that it writes.
inline constexpr std::int64_t kHistoryFormat = 1;

/// The name that `--format` takes: "etcd", "kv", "edn", ....
std::string_view to_text(Format format);
/// All formats, in the order in which help shows them.
std::span<const Format> all_formats();
/// The format of that name, or nullopt.
std::optional<Format> format_named(std::string_view name);

/// The history in Faultline's own format, with a header line first. parse(Format::jsonl, to_jsonl(h)) returns `h`, with two
/// differences: lines are those of the new text, and positions are counted again from the start.
std::string to_jsonl(const History& history);

}  // namespace sim::check
