// Events: reads a recorded history one event at a time, in any format.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/consistency/history.hpp"
#include "sim/history/formats/formats.hpp"
#include "sim/history/formats/reader.hpp"
#include "sim/history/formats/window.hpp"

namespace sim::check::formats {

/// The kinds of events in a history.
enum class EventType : std::uint8_t {
  invoke,  ///< a process begins an operation
  ok,      ///< its operation took effect
  fail,    ///< its operation did not take effect
  info,    ///< unknown: its operation may have taken effect, or still may
  fault,   ///< something happened to the system (Jepsen's nemesis)
};

/// One event. Members as in Invocation and Completion.
struct Event {
  EventType type = EventType::invoke;
  std::int64_t process = 0;
  std::string f;  ///< empty on a completion without this field
  std::optional<std::string> key;
  Value value;
  std::optional<Time> time;
  std::optional<double> instant;  ///< its time in any unit, to compare with that of other events
  bool closing = false;           ///< it has :final? or :seek-to-beginning?, which mark the last reads of a test
  std::uint32_t line = 0;
  std::size_t column = 1;

  /// "line 3, column 7"
  std::string place() const { return "line " + std::to_string(line) + ", column " + std::to_string(column); }
};

/// Differences between formats that use the same words.
struct Dialect {
  Value initial;                     ///< see History::initial
  ProcessNames names{};              ///< see History::names
  bool nil_reads_match_any = false;  ///< see History::nil_reads_match_any
  bool only_completions = false;     ///< the text has no invocations; the reader adds one before each completion
  bool states_initial = false;       ///< `initial` is from a header, and no habit of the format
  bool states_nil_reads = false;     ///< the same for `nil_reads_match_any`
  ProcessNames clients{};            ///< processes that events call by a name; it grows while they are read
  std::vector<std::string> notes{};  ///< what the reader could not use; complete at the end
  std::vector<std::string> assumed{};
  bool indexed = false;  ///< events have the member index, as Jepsen writes them
};

/// Reads the events of a text in order. Its memory does not grow with the text.
class EventReader {
 public:
  virtual ~EventReader() = default;
  /// The next event, or false at the end of the text. Error: `where` is the line and the column, if there is a place.
  virtual Result<bool> next(Event& out) = 0;
  /// Known after the first event.
  virtual const Dialect& dialect() const = 0;
};

/// The reader for a format that consists of events. nullptr for formats with whole operations per line (fastlin, awdit, plume).
/// The window must outlive it.
std::unique_ptr<EventReader> events_of(Format format, Window& window, Spelling spelling = Spelling::plain);

// One function per format, for events_of().
std::unique_ptr<EventReader> etcd_events(Window& window);
std::unique_ptr<EventReader> kv_events(Window& window, Spelling spelling);
std::unique_ptr<EventReader> edn_events(Window& window, Spelling spelling);
std::unique_ptr<EventReader> txt_events(Window& window, Spelling spelling);
std::unique_ptr<EventReader> porcupine_events(Window& window);
std::unique_ptr<EventReader> json_events(Window& window);
std::unique_ptr<EventReader> jsonl_events(Window& window);

/// Skips the byte-order mark that some editors write at the beginning of a text.
void skip_mark(Window& window);
/// The same for a complete text.
std::string_view without_mark(std::string_view text);

/// Passes an event to a builder: HistoryBuilder, or one with the same members.
template <class Builder>
Result<std::size_t> add_event(Builder& builder, Event& event) {
  if (event.type == EventType::invoke) {
    return builder.invoke({.process = event.process,
                           .time = event.time,
                           .f = std::move(event.f),
                           .key = std::move(event.key),
                           .value = std::move(event.value),
                           .line = event.line});
  }
  return builder.complete({.process = event.process,
                           .time = event.time,
                           .outcome = event.type == EventType::ok     ? Outcome::ok
                                      : event.type == EventType::fail ? Outcome::fail
                                                                      : Outcome::info,
                           .value = std::move(event.value),
                           .f = event.f,
                           .line = event.line});
}

}  // namespace sim::check::formats
