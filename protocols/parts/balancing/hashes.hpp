// The hash functions of real load balancers, so that their published tables can be compared: xxHash64 (Envoy) and MD5 (ketama).
// Neither is secure any more. Here they only spread names and keys evenly.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "sim/core/standard.hpp"

namespace protocols::balancing {

/// XXH64 of Yann Collet's specification, the same on every processor.
std::uint64_t xxhash64(std::string_view text, std::uint64_t seed = 0);

/// MD5 (RFC 1321) as four words. Each word has its bytes in little-endian order, as ketama reads them.
std::array<std::uint32_t, 4> md5(std::string_view text);

}  // namespace protocols::balancing
