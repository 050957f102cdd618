// LogLine: one line of a program's log, whether it is plain, JSON or logfmt, and what it says about a failure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace sim::verdicts {

/// The rest of a longer line is not read. A line of JSON may hold a whole stack.
inline constexpr std::size_t kMaxLogLineBytes = 16'384;

struct LogLine {
  /// Warnings are `info`.
  enum class Level : std::uint8_t { unknown, info, error, fatal };
  Level level{};
  /// Without the time, level, thread and logger. Of JSON and logfmt: only the message and the fields that describe an error.
  std::string message{};
  std::string stack{};  ///< from a field, with line breaks
};

/// Any text is a line. JSON that is cut off is read as far as it goes.
LogLine read_log_line(std::string_view text);

/// By its level, or else by its words. A line such as "fatal: exiting" names no error, so it is none.
bool tells_of_error(const LogLine& line);
/// Whether it says no more than that the program ends or cleans up: "closing the database".
bool only_announces_end(const LogLine& line);
/// Whether a program that exits right after this line may have given its reason in it, as Go's log.Fatal does without a level.
bool may_tell_reason(const LogLine& line);
/// Whether it is an error that programs meet and survive while the network or a peer has a fault.
bool is_transient_error(std::string_view message);
/// Whether it begins as "java.io.IOException: ..." or "TypeError: ..." do.
bool names_exception(std::string_view text);

/// What a runtime writes when it has found a bug.
enum class CrashReport : std::uint8_t {
  none,
  sanitizer,
  rust_panic,
  go_panic,  ///< only if the trace of a goroutine follows: other programs write such lines too
  c_assertion,
  python_traceback,
};
CrashReport report_begun_by(std::string_view text);

}  // namespace sim::verdicts
