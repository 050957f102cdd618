// What a mutant did wrong, in words. Internal to sim/cli.
#pragma once

#include <string>

#include "sim/explore/misstep.hpp"

namespace sim::cli {

/// "event 14 at 0.251000s: n1 gets Vote from n3; role is leader instead of candidate".
std::string misstep_text(const explore::Misstep& misstep);

/// The same for a case, after the label "mutant", in 80 columns. Empty if no misstep is known.
std::string misstep_line(const ShrinkCase& of);

}  // namespace sim::cli
