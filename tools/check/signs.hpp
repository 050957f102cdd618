// Signs: lines of the nemesis in which `simulate maelstrom test` notes what the operations of its history do not show.
#pragma once

#include "sim/history/examine.hpp"

namespace sim::cli {

/// Changes the verdict as the signs of the history ask. A violation among the operations comes before one that a sign notes.
void heed_signs(check::Examined& checked);

}  // namespace sim::cli
