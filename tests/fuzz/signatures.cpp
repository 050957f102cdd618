// Any log has a bounded error, and any failure has a cause that is one short line of UTF-8.
#include <cstdint>
#include <cstdlib>

#include "sim/check/error_finder.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/utf8.hpp"
#include "sim/shrink/signature.hpp"

namespace {

void check_cause(const sim::verdicts::Failure& failure) {
  static const std::vector<std::string> names{"n1", "n2", "eu.west", "New York"};
  const std::string cause = sim::explore::signature_of(failure, names).cause;
  if (cause.empty() || cause.size() > sim::explore::kMaxCauseBytes) std::abort();
  if (cause.find_first_of("\n\r\t") != std::string::npos || cause != sim::exports::valid(cause)) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace sim::verdicts;
  const std::string text(reinterpret_cast<const char*>(data), size);
  ErrorFinder finder;
  sim::Time now{};
  Crash crash{.signal = 6};
  std::vector<std::string> lines;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = sim::scan::take_line(rest);
    if (line.ends_with('~')) now = now + sim::Duration{1'000'000'000};
    finder.add(line, line, now);
    crash.frames.push_back(frame_from(line));
    lines.emplace_back(line);
  }
  const LoggedError error = finder.reason_of_exit(now);
  if (error.lines.size() > kMaxErrorLines) std::abort();
  check_cause({.what = text});
  check_cause({.kind = FailureKind::exited, .what = text, .process = ProcessEvidence{.error = error.lines}});
  check_cause({.kind = FailureKind::crashed, .process = ProcessEvidence{.crash = crash, .error = lines}});
  return 0;
}
