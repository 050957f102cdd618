// Parting: where today's run leaves the one that a bundle has stored.
#pragma once

#include <string>

#include "tools/host/files/bundle.hpp"

namespace sim::cli {

/// Runs the bundle once more. Returns a sentence with the node and its step, or an empty text if the stored events do not tell.
std::string first_difference(const OpenedBundle& opened);

}  // namespace sim::cli
