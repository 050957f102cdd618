#include "sim/check/failure.hpp"

#include "sim/check/referee.hpp"

namespace sim::verdicts {

namespace {

std::string whole_ms(Time time) { return to_text(check::in_whole_ms(time - Time{})); }

std::string quoted_doc(const Failure& failure) { return '"' + failure.claim_doc + '"'; }

/// What is wrong, with its evidence. Empty if the claim has not said.
std::string statement_of(const Failure& failure) {
  if (!failure.process) return failure.what;
  const ProcessEvidence& process = *failure.process;
  if (failure.kind == FailureKind::crashed && process.crash) return failure.what + culprit_in(process.crash->frames);
  if (process.headline.empty()) return failure.what;
  return failure.what + (failure.kind == FailureKind::exited ? " after: " : ": ") + process.headline;
}

/// The statement, within the times of a claim that was false for too long.
std::string overdue_text(const Failure& failure, const Overdue& overdue) {
  const std::string found = statement_of(failure);
  const std::string still = found.empty() ? "this is still not true: " + quoted_doc(failure) : found;
  const std::string too_long = "since " + to_text(overdue.since) + " it has been false for more than " + to_text(overdue.bound);
  const std::string began = " began at " + whole_ms(overdue.since) + ", but " + to_text(overdue.bound) + " later " + still;
  const std::string copy_until = whole_ms(overdue.copy_until.value_or(Time{}));
  const std::string copy = overdue.copy_until ? "; a copy of the run had not recovered at " + copy_until : "";
  const auto after_end = [&](const std::string& without) {
    return "the run ended at " + whole_ms(overdue.since) + ", and a copy of it went on without " + without + ". At " + copy_until +
           ", " + still;
  };
  switch (overdue.from) {
    case Overdue::From::quiet_time: return "quiet time" + began + copy;
    case Overdue::From::group: return "the group" + began + copy;
    case Overdue::From::relapse: {
      const std::string relapse = " was true at " + to_text(overdue.true_at) + ", but " + too_long;
      return (found.empty() ? quoted_doc(failure) + relapse : "it" + relapse + ": " + found) + copy;
    }
    case Overdue::From::evidence: return too_long + ": " + found + copy;
    case Overdue::From::end_of_run: return after_end("further faults");
    case Overdue::From::rest: return after_end("clients or further faults");
    case Overdue::From::request: return "quiet time began at " + to_text(overdue.since) + ", but " + found;
    case Overdue::From::claim: break;
  }
  return still + copy;
}

}  // namespace

std::string message_of(const Failure& failure) {
  std::string out = failure.overdue ? overdue_text(failure, *failure.overdue) : statement_of(failure);
  if (out.empty()) out = "not true any more: " + quoted_doc(failure);
  if (!failure.group.empty()) out.insert(0, "in " + failure.group + ": ");
  for (const std::string& clause : failure.circumstances) out.append("; ").append(clause);
  if (failure.process) out += quotation_of(*failure.process);
  return out;
}

}  // namespace sim::verdicts
