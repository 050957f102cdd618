#include "sim/shrink/signature.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "sim/core/digest.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/utf8.hpp"
#include "sim/shrink/masking.hpp"
#include "sim/shrink/stack_trace.hpp"

namespace sim::explore {

namespace {

using verdicts::FailureKind;

/// As Linux numbers them, whichever system reads the failure.
constexpr std::int32_t kAbortSignal = 6;
/// A shell exits with this plus the signal that has ended its child.
constexpr std::int32_t kExitCodeOfSignals = 128;
constexpr std::size_t kMaxErrorMessageBytes = 200;

/// Errors are wrapped, so the end of a long message says as much as its beginning.
std::string without_middle(std::string text, std::size_t max_bytes, std::string_view gap = " ... ") {
  if (text.size() <= max_bytes) return text;
  const std::size_t half = (max_bytes - gap.size()) / 2;
  const std::size_t from = scan::beginning(text, half).size();
  std::size_t to = text.size() - half;
  while (to < text.size() && scan::continues_letter(text[to])) ++to;
  return text.replace(from, to - from, gap);
}

/// What is left out of a long cause may be all that tells it from another.
std::string gap_with_hash(std::string_view cause) {
  Digest digest;
  digest.add(cause);
  return " ...#" + std::to_string(digest.value() % 1'000'000) + "... ";
}

std::string error_text(const TracedError& error, const NodeNames& names) {
  // The rest of the message depends on where the stack has run out.
  if (error.is_stack_overflow) return "stack overflow" + place_of(error);
  std::string text = mask_log_text(error.message, names);
  if (!error.source.empty()) text += ": `" + error.source + "`";
  return without_middle(std::move(text), kMaxErrorMessageBytes) + place_of(error);
}

/// Otherwise it is that of another process, or one that the program has survived.
bool has_ended_by_crash(const verdicts::Failure& failure) {
  const verdicts::ProcessEvidence& process = *failure.process;
  if (!process.crash) return false;
  const std::int32_t signal = process.crash->signal;
  return failure.kind == FailureKind::crashed || process.signal == signal || process.exit_code == kExitCodeOfSignals + signal;
}

std::string cause_of_process(const verdicts::Failure& failure, const NodeNames& names) {
  const verdicts::ProcessEvidence& process = *failure.process;
  std::string cause =
      failure.kind == FailureKind::test_case
          ? "the test case fails"
          : mask_log_text(failure.what, names, failure.kind == FailureKind::not_served ? Folders::kept : Folders::dropped);
  std::vector<TracedError> errors = read_errors(process.error);
  if (has_ended_by_crash(failure)) {
    const verdicts::Crash& crash = *process.crash;
    const TracedError place{.frames = frames_of(crash), .is_stack_overflow = crash.has_more_frames && crash.signal != kAbortSignal};
    // A program says why it aborts. Any other signal takes it by surprise, so its log is about something else.
    if (crash.signal != kAbortSignal || errors.empty()) return cause + place_of(place);
    const bool has_own_stack = errors.front().frames.size() > 1;
    if (!has_own_stack && !place_of(place).empty()) errors.front().frames = place.frames;
  }
  std::set<std::string> named;
  for (const TracedError& error : errors) {
    const std::string text = error_text(error, names);
    if (named.insert(text).second) cause += (named.size() == 1 ? ": " : "; caused by ") + text;
  }
  // Threads log in any order.
  std::set<std::string> others;
  for (const std::vector<std::string>& lines : process.other_errors) {
    for (const TracedError& error : read_errors(lines)) others.insert(error_text(error, names));
  }
  for (const std::string& text : others) {
    if (!named.contains(text)) cause += "; also " + text;
  }
  // Whoever accepts this cause in a baseline should see that it stands for every such exit.
  if (failure.kind == FailureKind::exited && errors.empty()) cause += " for an unknown reason";
  return cause;
}

std::string cause_by_kind(const verdicts::Failure& failure, const NodeNames& names) {
  if (!failure.anomaly.empty()) return failure.anomaly;
  switch (failure.kind) {
    // A checker's explanation changes with each operation.
    case FailureKind::history: return "the history fits no model";
    // Each of these is a claim of its own.
    case FailureKind::promise: return "the promise is broken";
    case FailureKind::assertion: return "the assertion is false";
    default: break;
  }
  if (failure.process) return cause_of_process(failure, names);
  if (failure.what.empty()) return failure.claim_doc;
  return with_lists_as_one(mask_claim_text(std::string_view(failure.what).substr(0, kMaxMaskedBytes), names));
}

}  // namespace

Signature signature_of(const verdicts::Failure& failure, std::span<const std::string> node_names) {
  std::string cause = exports::valid(cause_by_kind(failure, NodeNames(node_names)));
  std::ranges::replace_if(
      cause, [](unsigned char c) { return c < ' ' || c == '\x7f'; }, ' ');
  if (scan::trimmed(cause).empty()) cause = "the claim is false";
  return {.claim = failure.claim, .cause = without_middle(std::string(scan::trimmed(cause)), kMaxCauseBytes, gap_with_hash(cause))};
}

}  // namespace sim::explore
