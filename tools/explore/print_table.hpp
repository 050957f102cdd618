// PrintTable: a value for each 64-bit print of a state, by open addressing.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

namespace sim::states {

/// No print is 0.
class PrintTable {
 public:
  std::size_t size() const { return size_; }
  /// The bytes that the next add() allocates.
  std::size_t growth() const { return is_full() ? 2 * slots_.size() * sizeof(Slot) : 0; }
  /// The value of a print, or nullptr.
  const std::uint64_t* find(std::uint64_t print) const {
    const Slot& slot = slots_[place_of(print)];
    return slot.print == 0 ? nullptr : &slot.value;
  }
  /// Adds a print with this value unless it is there. Returns its value, and whether it is new.
  std::pair<std::uint64_t&, bool> add(std::uint64_t print, std::uint64_t value) {
    if (is_full()) grow();
    Slot& slot = slots_[place_of(print)];
    const bool fresh = slot.print == 0;
    if (fresh) slot = {print, value};
    size_ += fresh ? 1 : 0;
    return {slot.value, fresh};
  }

 private:
  struct Slot {
    std::uint64_t print = 0;
    std::uint64_t value = 0;
  };
  bool is_full() const { return size_ * 4 >= slots_.size() * 3; }
  std::size_t place_of(std::uint64_t print) const {
    const std::size_t mask = slots_.size() - 1;
    std::size_t at = print & mask;
    while (slots_[at].print != 0 && slots_[at].print != print) at = (at + 1) & mask;
    return at;
  }
  void grow() {
    const std::vector<Slot> old = std::exchange(slots_, std::vector<Slot>(slots_.size() * 2));
    for (const Slot& slot : old) {
      if (slot.print != 0) slots_[place_of(slot.print)] = slot;
    }
  }

  std::vector<Slot> slots_ = std::vector<Slot>(64);
  std::size_t size_ = 0;
};

}  // namespace sim::states
