// ErrorFinder: reads the log of one life of a program, and keeps the error that explains a failure, with its stack trace.
//
// A program has survived what it logged before a pause, and a crash or an exception makes the errors before it irrelevant. The
// first error that remains is the reason. But it may be harmless, and no rule can tell. So all that follows it is kept too: to
// split one bug is better than to hide a second. Transient errors, which faults cause in correct programs, count only as a
// program's last words. The finder's memory is bounded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/log_line.hpp"
#include "sim/core/time.hpp"

namespace sim::verdicts {

/// Of a longer stack trace, the middle is left out.
inline constexpr std::size_t kMaxErrorLines = 300;

struct LoggedError {
  std::string headline{};                          ///< the line that names it, for people. Empty: no line is marked as an error
  std::vector<std::string> lines{};                ///< its message (see LogLine), and the lines that follow
  std::vector<std::vector<std::string>> others{};  ///< the lines of each further error that may be the reason as well
};

class ErrorFinder {
 public:
  /// It judges `text`, and keeps `shown`, in which a mask may cover a telling word.
  void add(std::string_view text, std::string_view shown, Time now);

  /// Why the program has ended now.
  LoggedError reason_of_exit(Time now) const;
  /// The error that is not transient, if it was logged at `since` or later.
  LoggedError error_since(Time since) const;
  /// The same, if it was logged a moment ago.
  LoggedError reason_of_abort(Time now) const;

 private:
  enum class Rank : std::uint8_t { error, exception, crash };
  /// What a traceback of Python goes on with.
  enum class Awaits : std::uint8_t { nothing, exception_line, chain, chained_traceback };

  /// An error, and the lines that follow it.
  struct Passage {
    LoggedError error{};
    Rank rank{};
    bool is_fatal = false;  ///< by its level
    bool is_transient = false;
    Time at{};
    std::uint64_t ordinary_lines_before = 0;
  };

  bool continues_trace(std::string_view text, std::string_view shown);
  void begin(std::string_view text, std::string_view shown, Time now);
  void append(std::string_view shown);
  void close();
  ErrorFinder closed() const;
  static bool supersedes(const Passage& later, const Passage& earlier);

  std::optional<Passage> open_;
  std::vector<Passage> errors_;            // that no later one has superseded, the oldest first
  std::optional<Passage> last_transient_;  // after them
  std::optional<Passage> last_phrase_;     // the last line, if it is no error but may tell a reason
  Awaits awaits_{};
  std::string previous_;              // the last line. A stack that follows shows that it was an error
  std::uint64_t ordinary_lines_ = 0;  // that are neither errors nor parts of one
  std::size_t unindented_lines_ = 0;  // at the end of `open_`
};

/// The error in the message of a failed test case, or else its first line.
LoggedError error_in(std::string_view message);

}  // namespace sim::verdicts
