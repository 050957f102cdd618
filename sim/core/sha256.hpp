// SHA-256 (FIPS 180-4), for the content addresses of container images.
#pragma once

#include <string>
#include <string_view>

namespace sim {

/// "sha256:" and 64 hexadecimal digits, as OCI writes a digest.
std::string sha256_digest(std::string_view bytes);

}  // namespace sim
