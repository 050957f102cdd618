// What the command has heard from all its runs and their copies. This decides what stderr says, and may override the exit code.
// No report and no run reads it: a report has the remarks of its own runs.
#pragma once

#include "sim/check/remarks.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The listener of the command line's contexts. It says on stderr, once, what the user must know at once.
void hear(const verdicts::Remark& remark);
verdicts::Remarks heard_remarks();

/// The texts of that kind.
std::vector<std::string> remark_texts(std::span<const verdicts::Remark> remarks, verdicts::Remark::Kind kind);
/// What programs have done that is not simulated, as sentences: "n1, n2 write through mmap".
std::vector<std::string> unsimulated_in(std::span<const verdicts::Remark> remarks);
/// What they have done outside of the seed's control.
std::vector<std::string> uncontrolled_in(std::span<const verdicts::Remark> remarks);
/// Why this machine has not let servers start, without a subject: "cannot be traced: ...". Empty: it has.
std::string refusal_in(std::span<const verdicts::Remark> remarks);

/// A report has given that advice, so final_exit() need not.
void note_refusal_reported();
/// At the end of a command, whose own result is `exit`.
Exit final_exit(Exit exit);

}  // namespace sim::cli
