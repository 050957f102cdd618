// Redacted objects: the reader of manifests removes the fields that are not simulated. Two annotations take their place, so that
// the object has the same remarks and the same run as with them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/value.hpp"

namespace protocols::admission {

/// Of an object: the pointers of Admitted::unsimulated before the removal, with spaces between them.
inline constexpr std::string_view kNotSimulatedAnnotation = "faultline/not-simulated";
/// Of a pod or a pod template: 16 hexadecimal digits, by which the removal has changed its digest.
inline constexpr std::string_view kDigestAnnotation = "faultline/digest";

/// The pointers that the first annotation has.
std::vector<std::string> removed_fields(const sim::Value& object);

/// The digest of an admitted pod or pod template, as it was before the removal. A later change still gives another digest.
std::uint64_t template_digest(const sim::Value& pod);

}  // namespace protocols::admission
