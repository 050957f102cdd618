// The version of this program.
#pragma once

#include <string_view>

namespace sim::cli {

inline constexpr std::string_view kVersion = "0.5.0";

/// The commit from which it was built, or an empty text if git did not know. The build writes this function.
std::string_view built_commit();
/// "faultline-stamp:" and a hash of the headers from which it was built. The build writes this function too.
std::string_view built_stamp();

}  // namespace sim::cli
