// Entries: all that the user's system has done in a run, and what faults have done to it. Faultline's own messages are none.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/trace/timeline.hpp"

namespace sim::story {

/// In the order in which they follow each other within one event.
enum class EntryKind : std::uint8_t {
  message,     ///< `item` is an index into Timeline::messages
  timer,       ///< no `item`
  start,       ///< no `item`
  fault,       ///< of Timeline::fault_events
  disk_loss,   ///< the first of Timeline::losses in that event
  log,         ///< of Timeline::asides: a note, a line of a log, or the end of a node
  role,        ///< of Timeline::roles
  response,    ///< of Timeline::operations
  invocation,  ///< the same
  lost,        ///< of Timeline::messages
};

struct Entry {
  Time at{};
  std::uint32_t event = 0;
  std::uint32_t node = Timeline::kNone;  ///< none for a fault. Of a lost message, its sender
  std::uint32_t item = 0;
  EntryKind kind{};

  bool is_operation() const { return kind == EntryKind::response || kind == EntryKind::invocation; }
};

/// In the order of time.
std::vector<Entry> entries_of(const Timeline& timeline);

/// nullptr: it is no message, delivered or lost.
const Timeline::Message* message_of(const Timeline& timeline, const Entry& entry);

/// The JSON of its message or timer, as far as the timeline has it. A packet has none: its label says all.
std::string_view fields_of(const Timeline& timeline, const Entry& entry);

Timeline::Story::Line::Kind line_kind_of(EntryKind kind);

}  // namespace sim::story
