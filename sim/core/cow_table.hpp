// CowTable: a table that is cheap to copy. Copies share every element until one of them changes it.
#pragma once

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "sim/core/standard.hpp"

namespace sim {

/// Elements with indices from 0. A copy of the table increments one counter per element, and copies no element. The first change
/// of a shared element copies that element only. An element keeps its address while the table grows. Do not share it between
/// threads.
template <class T>
class CowTable {
 public:
  CowTable() = default;
  CowTable(const CowTable& other) : boxes_(other.boxes_) {
    for (Box* box : boxes_) ++box->owners;
  }
  CowTable(CowTable&& other) noexcept : boxes_(std::exchange(other.boxes_, {})) {}
  CowTable& operator=(CowTable other) noexcept {
    std::swap(boxes_, other.boxes_);
    return *this;
  }
  ~CowTable() {
    for (Box* box : boxes_) release(box);
  }

  std::size_t size() const { return boxes_.size(); }
  /// For reading. The reference is valid until change() is called for this element.
  const T& operator[](std::size_t place) const { return boxes_[place]->value; }
  /// Loads an element into the cache before it is needed. It must be inlined: g++ drops a call without side effects.
  [[gnu::always_inline]] void fetch(std::size_t place) const {
    const auto* at = static_cast<const std::byte*>(static_cast<const void*>(boxes_[place]));
    for (std::size_t line = 0; line < 5; ++line) __builtin_prefetch(at + line * 64);
  }
  /// For writing. The element is copied first if another table shares it.
  T& change(std::size_t place) {
    Box* box = boxes_[place];
    return box->owners == 1 ? box->value : own_copy(place);
  }
  /// The element at `place` is dropped, and is that at `model` from now on. This needs no memory.
  void share(std::size_t place, std::size_t model) {
    ++boxes_[model]->owners;
    release(std::exchange(boxes_[place], boxes_[model]));
  }
  T& push_back(T element) {
    boxes_.push_back(new Box{1, std::move(element)});
    return boxes_.back()->value;
  }

 private:
  // The counter stands next to the first fields that are read, at the beginning of a cache line.
  struct alignas(64) Box {
    std::uint32_t owners;
    T value;
  };
  // Rarely called. Not inlined, to keep change() small.
  [[gnu::noinline]] T& own_copy(std::size_t place) {
    Box* own = new Box{1, boxes_[place]->value};
    --std::exchange(boxes_[place], own)->owners;
    return own->value;
  }
  static void release(Box* box) {
    assert(box->owners > 0);
    if (--box->owners == 0) delete box;
  }

  std::vector<Box*> boxes_;
};

}  // namespace sim
