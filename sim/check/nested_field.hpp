// An Occasion for a field that lies inside another field of a node.
#pragma once

#include <cstdint>
#include <type_traits>

#include "sim/check/occasion.hpp"

namespace sim::check {

/// after_nested<&Node::log, &Log::epoch>(): after events that have changed node.log.epoch. A function for after() can say the same,
/// but costs a call after every event.
template <auto Outer, auto... Inner>
Occasion after_nested() {
  struct Nested {
    static const auto& field(const Sight& at) {
      const auto& outer = at.node->template as<decltype(detail::node_of(Outer))>()->*Outer;
      return (outer.*....*Inner);
    }
    static std::uint64_t value(const Sight& at) { return detail::number(field(at)); }
    static const void* place(const Sight& at) { return &field(at); }
  };
  using T = std::remove_cvref_t<decltype(Nested::field(Sight{}))>;
  static_assert(std::has_unique_object_representations_v<T> && sizeof(T) <= sizeof(std::uint64_t), "its bytes are compared");
  return {{Occasion::Field{&Nested::value, &Nested::place, sizeof(T)}}, {}, false};
}

}  // namespace sim::check
