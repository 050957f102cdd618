// What a mutant did wrong, in words.
#pragma once

#include <string>

#include "sim/shrink/infection.hpp"

namespace sim::cli {

/// "event 14 at 0.251000s: n1 gets Vote from n3; role is leader instead of candidate".
std::string infection_text(const explore::Infection& infection);

/// The same for a case, after the label "mutant", in 80 columns. Empty if no infection is known.
std::string infection_line(const ShrinkCase& of);

/// The event of that line. 0: this run has none.
EventId infection_event(const ShrinkCase& of);

}  // namespace sim::cli
