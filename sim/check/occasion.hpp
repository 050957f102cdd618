// Occasion: when a claim is checked. Most events change little, and most claims look at little. So a claim can say what it looks
// at. Then it is checked only after events that have changed something of this.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <initializer_list>
#include <optional>
#include <type_traits>
#include <vector>

#include "sim/core/compiled_once.hpp"
#include "sim/node/view.hpp"

namespace sim::check {

/// When a claim is checked. The default is after every event at a member. One with fields is also checked after each start of a
/// node.
struct Occasion {
  /// Something at a node that a claim looks at.
  struct Field {
    std::uint64_t (*value)(const Sight&) = nullptr;  ///< it as a number. The address of this function identifies the field
    const void* (*place)(const Sight&) = nullptr;    ///< where it is in the node; nullptr if its bytes do not say everything
    std::size_t size = 0;                            ///< number of its bytes; at most 8
  };

  Occasion() = default;
  Occasion(std::initializer_list<Field> changed, Duration time, bool when_told);
  SIM_DECLARE_COPIES(Occasion)

  std::vector<Field> fields{};                   ///< after an event that has changed one of these
  Duration every{};                              ///< at the first event after this time; 0: not because of the time
  bool told = false;                             ///< after an event at which the node told observers something
  std::vector<const PayloadType*> told_types{};  ///< of `told`, only values of these types count; empty: all do
  std::vector<const void*> node_types{};         ///< after every event at a node whose AnyNode::type() is one of these
  bool members_only = false;                     ///< see only_at_members()
  bool after_stops = false;                      ///< see and_after_stops()

  bool always() const { return every == Duration{} && !by_events(); }
  /// Whether nothing but the time decides. Such a claim could say something else if it looked more often.
  bool only_timed() const { return every > Duration{} && !by_events(); }

  /// On either occasion.
  friend Occasion operator|(const Occasion& a, const Occasion& b);

 private:
  bool by_events() const { return !fields.empty() || told || !node_types.empty(); }
};

namespace detail {

template <class T, class N>
N node_of(T N::*);
template <class T, class N>
N node_of(T (*)(const N&));
template <class T, class N>
T member_of(T N::*);

inline std::uint64_t number(std::uint64_t value) { return value; }
inline std::uint64_t number(Time value) { return static_cast<std::uint64_t>(value.ns); }
template <class E>
requires std::is_enum_v<E> std::uint64_t number(E value) { return static_cast<std::uint64_t>(value); }
template <class E>
std::uint64_t number(const std::optional<E>& value) {
  return value ? number(*value) + 1 : 0;
}

template <auto What>
std::uint64_t value_of(const Sight& at) {
  using N = decltype(node_of(What));
  if constexpr (std::is_same_v<N, Sight>) {
    return number(What(at));
  } else if constexpr (std::is_member_function_pointer_v<decltype(What)>) {
    return number((at.node->template as<N>()->*What)());
  } else if constexpr (std::is_member_object_pointer_v<decltype(What)>) {
    return number(at.node->template as<N>()->*What);
  } else {
    return number(What(*at.node->template as<N>()));
  }
}
template <auto Member>
const void* place_of(const Sight& at) {
  return &(at.node->template as<decltype(node_of(Member))>()->*Member);
}

template <auto What>
Occasion::Field field() {
  if constexpr (std::is_member_object_pointer_v<decltype(What)>) {
    using T = decltype(member_of(What));
    if constexpr (std::has_unique_object_representations_v<T> && sizeof(T) <= sizeof(std::uint64_t))
      return {&value_of<What>, &place_of<What>, sizeof(T)};
  }
  return {&value_of<What>};
}

inline std::uint64_t incarnation_at(const Sight& at) { return at.incarnation; }

Occasion when_told_of(std::initializer_list<const PayloadType*> types);
Occasion at_nodes_of(std::initializer_list<const void*> types);

}  // namespace detail

/// After events that have changed one of these: members of the node's type, functions of it, or functions of a Sight. Each gives a
/// number, a Time, an enum or a NodeId, or an optional one of these.
template <auto... What>
Occasion after() {
  return {{detail::field<What>()...}, {}, false};
}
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
/// After the first event of each life of a node. Every after() includes it.
Occasion when_started();
/// At the first event after each such time, whatever has changed.
inline Occasion every(Duration time) { return {{}, time, false}; }
/// After events at which the node told observers something (ctx.tell).
inline Occasion when_told() { return {{}, {}, true}; }
/// The same, if one of the values has one of these types.
template <Described First, Described... More>
Occasion when_told() {
  return detail::when_told_of({&kPayloadType<First>, &kPayloadType<More>...});
}
/// For Spec::watches_all(): after every event at a node of one of these types, in whichever system. The claim may be asked at other
/// nodes too, so it must still look at the type of the node.
template <Node First, Node... More>
Occasion at_nodes() {
  return detail::at_nodes_of({&sim::detail::kNodeType<First>, &sim::detail::kNodeType<More>...});
}
/// Exempts a claim from Spec::watches_all(), so that it keeps all of its occasion.
Occasion only_at_members(Occasion when);
/// No claim sees an event in which its node stops, as on a full disk. This adds the next event at each member to an after().
Occasion and_after_stops(Occasion when);

/// For after(): the node has written to its disk, or its disk has made something durable.
inline std::uint64_t written(const Sight& at) { return at.disk->written(); }
inline std::uint64_t synced(const Sight& at) { return at.disk->synced(); }

}  // namespace sim::check
