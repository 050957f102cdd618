// Host: a machine among which keys or requests are shared out, and the bugs that can be planted in the methods of this folder.
#pragma once

#include <cstdint>
#include <string>

#include "protocols/parts/balancing/mutant.hpp"
#include "sim/core/describe.hpp"

namespace protocols::balancing {

/// A host. Methods return its `id`, which is the caller's own number. They hash its `name`, so that it has the same place on every
/// machine. A host with twice the weight of another one gets twice as much, on average.
struct Host {
  std::uint32_t id = 0;
  std::string name;
  std::uint32_t weight = 1;
  SIM_DESCRIBE(Host, id, name, weight)
};

/// The owner of a key if there is no host.
inline constexpr std::uint32_t kNobody = ~std::uint32_t{0};

}  // namespace protocols::balancing
