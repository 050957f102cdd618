// The occasion of a claim that must see each start of a node.
#pragma once

#include <cstdint>

#include "sim/check/occasion.hpp"

namespace sim::check {

namespace detail {
inline std::uint64_t incarnation_at(const Sight& at) { return at.incarnation; }
}  // namespace detail

/// After the first event of each life of a node. Every after<...>() includes it.
inline Occasion when_started() { return after<detail::incarnation_at>(); }

}  // namespace sim::check
