// ProcessEvidence: what a real program has left when it failed. All its strings have their secrets masked.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/describe.hpp"

namespace sim::verdicts {

/// A frame of machine code.
struct Frame {
  std::string function{};  ///< "?": unknown
  std::string file{};      ///< of the source. If the line is unknown, the binary and an offset: "libc.so.6+0x8aeec"
  std::uint32_t line = 0;  ///< 0: unknown
  SIM_DESCRIBE(Frame, function, file, line)
};

/// From "withdraw at bank.c:11" or "abort in libc.so.6+0x2647f". Machines report frames in this form, and it is part of digests.
Frame frame_from(std::string_view text);
/// Whether it belongs to the library of C, C++ or Rust, or to a sanitizer. These are the same for many bugs.
bool is_of_runtime(const Frame& frame);
/// The innermost frame of the program's own: " in withdraw at bank.c:11". Empty: unknown.
std::string culprit_in(std::span<const Frame> frames);

/// A process that a signal has ended.
struct Crash {
  std::string program{};
  std::int32_t signal = 0;
  std::vector<Frame> frames{};  ///< innermost first
  bool has_more_frames = false;
  SIM_DESCRIBE(Crash, program, signal, frames, has_more_frames)
};

/// Which lines of a log an excerpt has.
enum class LogPart : std::uint8_t { last_lines, from_first_error, last_of_stderr };
SIM_DESCRIBE_ENUM(LogPart, last_lines, from_first_error, last_of_stderr)

struct ProcessEvidence {
  // What tells one failure from another:
  std::int32_t exit_code = 0;        ///< of `exited`
  std::int32_t signal = 0;           ///< that has ended it; 0: none
  std::optional<Crash> crash{};      ///< the last in this life, which may be that of another process
  std::vector<std::string> error{};  ///< the message and the stack trace that an ErrorFinder has found in its log
  std::vector<std::vector<std::string>> other_errors{};  ///< that may be the reason as well

  // For people:
  std::string headline{};              ///< the line of `error` that the message quotes at once. Empty: none
  std::vector<std::string> remarks{};  ///< whole sentences, each on a line of its own
  std::vector<std::string> log{};      ///< an excerpt
  LogPart log_part{};
  SIM_DESCRIBE(ProcessEvidence, exit_code, signal, crash, error, other_errors, headline, remarks, log, log_part)
};

/// The end of a failure's message: the stack, the remarks and the log.
std::string quotation_of(const ProcessEvidence& evidence);

}  // namespace sim::verdicts
