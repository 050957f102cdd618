// What a verdict did not check and what it assumed, for people and as an exit code.
#pragma once

#include <span>
#include <string>

#include "sim/check/caveats.hpp"
#include "sim/check/remark.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The lines `not checked` and `assumed` of a report. They stand right above its verdict. Empty if there is nothing to say.
std::string caveats_text(const check::Caveats& caveats);

/// What this machine has kept from the runs of real programs: a trap of the processor, or the whole tracer.
void add_limits_of_tracer(check::Caveats& caveats, std::span<const verdicts::Remark> remarks);
/// What their programs have done that is not simulated. The report of one run has that among its measures.
void add_unsimulated(check::Caveats& caveats, std::span<const verdicts::Remark> remarks);

/// The whole report, if this machine has not let real servers start: the verdict with its advice. Otherwise empty.
std::string refusal_text(std::span<const verdicts::Remark> remarks);

/// `exit`, but Exit::undecided in place of Exit::ok if something that was asked for was not checked.
Exit exit_with(const check::Caveats& caveats, Exit exit);

}  // namespace sim::cli
