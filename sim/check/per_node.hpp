// PerNode: memory of a claim, with one value per node.
#pragma once

#include <cstddef>
#include <cstdint>
#include <new>
#include <type_traits>

#include "sim/core/compiled_once.hpp"
#include "sim/core/describe.hpp"
#include "sim/core/ids.hpp"

namespace sim::check {

namespace detail {

/// How values of one type are made, copied and destroyed.
struct ValueType {
  std::size_t size;
  void (*make)(void* at);
  void (*copy)(void* to, const void* from);  ///< nullptr: its bytes can be copied
  void (*destroy)(void* at);                 ///< nullptr: it needs no destructor
};

template <class T>
void make_value(void* at) {
  new (at) T();
}
template <class T>
void copy_value(void* to, const void* from) {
  new (to) T(*static_cast<const T*>(from));
}
template <class T>
void end_value(void* at) {
  static_cast<T*>(at)->~T();
}
template <class T>
constexpr ValueType value_type() {
  if constexpr (std::is_trivially_copyable_v<T>) {
    return {sizeof(T), make_value<T>, nullptr, nullptr};
  } else {
    return {sizeof(T), make_value<T>, copy_value<T>, end_value<T>};
  }
}
template <class T>
inline constexpr ValueType kValueType = value_type<T>();

/// The values of a PerNode, without their static type. Nearly every claim remembers a type of its own, and the compiler would write
/// about sixty functions for a std::vector of each.
class NodeValues {
 public:
  NodeValues() = default;
  SIM_DECLARE_COPIES(NodeValues)

  /// The value of a node, which has `size` bytes. nullptr if there is no room for it yet.
  void* find(NodeId id, std::size_t size) const {
    const std::uint32_t place = index(id) - first_;  // of a node before the first one: very large
    return place < count_ ? bytes_ + place * size : nullptr;
  }
  /// Makes room for the value of a node, and returns it. `type` must always be the same.
  void* add(NodeId id, const ValueType& type);
  std::uint32_t first() const { return first_; }
  std::uint32_t count() const { return count_; }

 private:
  NodeValues(const NodeValues& other, const ValueType& type, std::uint32_t first, std::uint32_t count);

  std::byte* bytes_ = nullptr;  // by the node's number, from the first one on. A group's nodes have neighbouring numbers
  std::uint32_t first_ = 0;
  std::uint32_t count_ = 0;
  const ValueType* type_ = nullptr;
};

}  // namespace detail

/// A value that a claim keeps for each node, for example the last state that it saw there. The first access to a node gives a
/// T{}. A restart of the node changes nothing. A claim that must reset then can compare Cluster::incarnation().
///
/// References stay valid until the first access to another node.
template <class T>
class PerNode {
 public:
  T& operator[](NodeId id) {
    static_assert(alignof(T) <= alignof(std::max_align_t));
    void* value = values_.find(id, sizeof(T));
    return *static_cast<T*>(value != nullptr ? value : values_.add(id, detail::kValueType<T>));
  }
  /// For a claim's hash(): calls add(Digest&, const T&) for each value. One that hashes like a T{} does not count.
  template <class Add>
  void hash(Digest& d, const Add& add) const {
    Digest fresh = Digest::with(d.namesakes());
    add(fresh, T{});
    for (std::uint32_t i = values_.first(); i < values_.first() + values_.count(); ++i) {
      Digest one = Digest::with(d.namesakes());
      add(one, *static_cast<const T*>(values_.find(NodeId{i}, sizeof(T))));
      if (one.value() != fresh.value()) d.add(i, one.value());
    }
  }
  void hash(Digest& d) const {
    hash(d, [](Digest& into, const T& value) { hash_into(into, value); });
  }

 private:
  detail::NodeValues values_;
};

}  // namespace sim::check
