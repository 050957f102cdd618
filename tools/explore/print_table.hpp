// PrintTable: a value for each 64-bit print, by open addressing.
#pragma once

#include <cassert>
#include <cstdint>
#include <utility>
#include <vector>

namespace sim::states {

/// No print is 0, and their low bits are random.
template <class Value>
class PrintMap {
 public:
  std::size_t size() const { return size_; }
  /// The bytes that it allocates if it gets so many more prints.
  std::size_t growth(std::size_t more = 1) const { return lacks_room(more) ? 2 * slots_.size() * sizeof(Slot) : 0; }
  /// The value of a print, or nullptr.
  const Value* find(std::uint64_t print) const {
    const Slot& slot = slots_[place_of(print)];
    return slot.print == 0 ? nullptr : &slot.value;
  }
  /// Begins to load the slot of a print. For `always_inline`, see Visited.
  [[gnu::always_inline]] void prefetch(std::uint64_t print) const { __builtin_prefetch(&slots_[print & mask_]); }
  /// Adds a print with this value unless it is there. Returns its value, and whether it is new.
  std::pair<Value&, bool> add(std::uint64_t print, Value value) {
    assert(print != 0);
    if (lacks_room(1)) grow();
    Slot& slot = slots_[place_of(print)];
    const bool fresh = slot.print == 0;
    if (fresh) {
      slot = {print, value};
      ++size_;
    }
    return {slot.value, fresh};
  }

 private:
  struct Slot {
    std::uint64_t print = 0;
    Value value{};
  };
  bool lacks_room(std::size_t more) const { return (size_ + more) * 4 > slots_.size() * 3; }
  std::size_t place_of(std::uint64_t print) const {
    std::size_t at = print & mask_;
    while (slots_[at].print != print && slots_[at].print != 0) at = (at + 1) & mask_;
    return at;
  }
  void grow() {
    const std::vector<Slot> old = std::exchange(slots_, std::vector<Slot>(slots_.size() * 2));
    mask_ = slots_.size() - 1;
    for (const Slot& slot : old) {
      if (slot.print != 0) slots_[place_of(slot.print)] = slot;
    }
  }

  std::vector<Slot> slots_ = std::vector<Slot>(64);
  std::size_t mask_ = slots_.size() - 1;
  std::size_t size_ = 0;
};

using PrintTable = PrintMap<std::uint64_t>;

/// The bytes that a vector allocates if it gets so many more elements.
template <class T>
std::size_t growth_of(const std::vector<T>& list, std::size_t more) {
  const std::size_t size = list.size() + more;
  return size <= list.capacity() ? 0 : 2 * size * sizeof(T);
}

}  // namespace sim::states
