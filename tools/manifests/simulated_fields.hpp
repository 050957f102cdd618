// Simulated fields: the allow-list of what a scenario keeps of a Kubernetes object.
#pragma once

#include <string_view>

#include "sim/core/value.hpp"

namespace sim::manifests {

/// The object with only the fields that the system `kubernetes` and `drill` read. It must have been admitted as that simulated
/// kind, and the result is admitted too: a field that must be there, but whose text is not read, has the text "removed".
Value simulated_fields(const Value& object, std::string_view kind);

}  // namespace sim::manifests
