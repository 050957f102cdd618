// Contents: what the messages of a run carry: their fields, and the rumours, edits or orders that they belong to. A timeline has
// neither, because they can be a hundred times its size. ContentsReader takes them in a second pass.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/sketch.hpp"
#include "sim/trace/timeline.hpp"

namespace viz {

/// Identifies a lost message, which has no event.
struct MessageKey {
  std::uint32_t from = 0;
  std::uint32_t number = 0;  ///< Timeline::Message::number
  friend auto operator<=>(const MessageKey&, const MessageKey&) = default;
};

/// One rumour, edit or order (sim/check/tracker.hpp).
struct Subject {
  /// Its state at a node, until that node's next phase.
  struct Phase {
    std::uint32_t event = 0;
    std::uint32_t node = 0;
    std::string name;
    sim::check::Sketch::Health health{};
  };
  std::string name;
  std::string detail;
  sim::Time begin{};
  std::vector<std::uint32_t> events{};  ///< ascending
  std::vector<MessageKey> lost{};       ///< ascending
  std::vector<Phase> phases{};          ///< in the order of events

  bool has(std::uint32_t event) const;
  bool has(const sim::Timeline::Message& message) const;
  /// Whether the operation's request or answer belongs to it.
  bool has(const sim::Timeline& timeline, const sim::Timeline::Operation& operation) const;
  /// The phase at a node directly after an event. nullptr: the node has not seen it yet.
  const Phase* phase_at(std::uint32_t node, std::uint32_t event) const;
};

/// A node's replicated log after an event that has changed it.
struct LogChange {
  static constexpr std::size_t kMaxEntries = 5;
  std::uint32_t event = 0;
  std::vector<std::uint64_t> terms;  ///< of its last entries
  std::uint64_t last_index = 0;
};

struct Contents {
  static constexpr std::size_t kMaxFieldBytes = std::size_t{256} << 20U;

  std::vector<std::string> event_fields;  ///< JSON of the message or timer of event n at n - 1, until kMaxFieldBytes are used up
  std::map<MessageKey, std::string> lost_fields;
  std::vector<Subject> subjects;                         ///< in the order of their beginnings
  std::map<std::uint32_t, std::vector<LogChange>> logs;  ///< by node; only of a short run

  /// Empty if they are not known.
  std::string_view fields_of(std::uint32_t event) const;
  std::string_view fields_of(const sim::Timeline::Message& message) const;
  /// By its name, with or without the noun: "order c1.3" or "c1.3". nullptr: there is none.
  const Subject* subject_named(std::string_view name) const;
};

/// For each message, the first short field that tells it from others of its type: "round=2". Only for short runs.
std::vector<std::string> captions_of(const sim::Timeline& timeline, const Contents& contents);

}  // namespace viz
