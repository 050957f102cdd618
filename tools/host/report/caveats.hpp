// What a verdict did not check and what it assumed, for people and as an exit code.
#pragma once

#include <string>

#include "sim/check/caveats.hpp"
#include "tools/host/os/exit.hpp"

namespace sim::cli {

/// The lines `not checked` and `assumed` of a report. They stand right above its verdict. Empty if there is nothing to say.
std::string caveats_text(const check::Caveats& caveats);

/// `exit`, but Exit::undecided in place of Exit::ok if something that was asked for was not checked.
Exit exit_with(const check::Caveats& caveats, Exit exit);

}  // namespace sim::cli
