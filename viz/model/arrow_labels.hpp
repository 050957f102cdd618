// Arrow labels: the fields that a scenario's "labels" name, for each message of a run.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/narration.hpp"
#include "viz/model/contents.hpp"

namespace viz {

/// By message; empty for a type without a label. A field that is empty reads "none", and one that no such message has "?". A name
/// loses a long number after its dot ("n1.2715805678:2" becomes "n1:2") unless two names would become the same.
std::vector<std::string> labels_of(const sim::Timeline& timeline, const Contents& contents, const sim::Narration& narration);

}  // namespace viz
