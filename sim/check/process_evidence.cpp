#include "sim/check/process_evidence.hpp"

#include <algorithm>
#include <charconv>

#include "sim/core/scan.hpp"

namespace sim::verdicts {

namespace {

std::string frame_text(const Frame& frame) {
  if (frame.file.empty()) return frame.function;
  if (frame.line == 0) return frame.function + " in " + frame.file;
  return frame.function + " at " + frame.file + ":" + std::to_string(frame.line);
}

std::string indented_lines(std::span<const std::string> lines) {
  std::string out;
  for (const std::string& line : lines) out += "\n  " + line;
  return out;
}

}  // namespace

Frame frame_from(std::string_view text) {
  const std::size_t at = text.rfind(" at ");
  const std::size_t colon = text.rfind(':');
  std::uint32_t line = 0;
  if (at != scan::kNowhere && colon != scan::kNowhere && colon > at)
    std::from_chars(text.data() + colon + 1, text.data() + text.size(), line);
  if (line != 0)
    return {.function = std::string(text.substr(0, at)), .file = std::string(text.substr(at + 4, colon - at - 4)), .line = line};
  const std::size_t in = text.rfind(" in ");
  if (in == scan::kNowhere) return {.function = std::string(text)};
  return {.function = std::string(text.substr(0, in)), .file = std::string(text.substr(in + 4))};
}

// A static program has these functions in its own binary.
bool is_of_runtime(const Frame& frame) {
  return scan::contains_any(frame.file, {"libc.so", "ld-musl", "libstdc++", "libc++", "libgcc_s", "libpthread", "libasan",
                                         "libtsan", "libsanitizer", "/rustc/"}) ||
         scan::starts_with_any(frame.function, {"__", "_start", "_int_", "std::", "core::", "alloc::", "<core::", "<alloc::",
                                                "<std::", "rust_", "operator new", "operator delete"}) ||
         scan::is_one_of(frame.function,
                         {"abort", "raise", "gsignal", "kill", "pthread_kill", "start_thread", "clone", "clone3", "malloc",
                          "calloc", "realloc", "free", "malloc_printerr", "memcpy", "memmove", "memset", "strlen"});
}

std::string culprit_in(std::span<const Frame> frames) {
  const auto frame = std::find_if_not(frames.begin(), frames.end(), is_of_runtime);
  return frame == frames.end() || frame->function == "?" ? "" : " in " + frame_text(*frame);
}

std::string quotation_of(const ProcessEvidence& evidence) {
  std::string out;
  if (evidence.crash && !evidence.crash->frames.empty()) {
    out += "; the stack of " + evidence.crash->program + ": [";
    for (const Frame& frame : evidence.crash->frames) out += "\n  " + frame_text(frame);
    out += evidence.crash->has_more_frames ? "\n  ...\n  ]" : "\n  ]";
  }
  for (const std::string& remark : evidence.remarks) out += "\n" + remark;
  if (evidence.log.empty()) return out;
  const std::string lines = indented_lines(evidence.log);
  switch (evidence.log_part) {
    case LogPart::last_lines: return out + "; the last lines of its log: [" + lines + "\n  ]";
    case LogPart::from_first_error: return out + "; its log from the first error on: [" + lines + "\n  ]";
    case LogPart::last_of_stderr: return out + "\nIts last lines on stderr:" + lines;
  }
  return out;
}

}  // namespace sim::verdicts
