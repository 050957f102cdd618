// Visited: the 64-bit prints of all states that a search has found.
#pragma once

#include <array>
#include <cassert>
#include <cstdint>
#include <utility>
#include <vector>

namespace sim::states {

/// A set by open addressing, in shards. Threads may fill different shards at once, and since each shard grows by itself, memory
/// never leaps.
class Visited {
 public:
  static constexpr std::size_t kShards = 256;

  class alignas(64) Shard {  // a cache line for each, because different threads write them
   public:
    /// The bytes that the next insert() allocates.
    std::size_t growth() const { return is_full() ? 2 * slots_.size() * sizeof(std::uint64_t) : 0; }
    /// Begins to load the slot of a print. Most of a large set is in no cache. Unless it is inlined early, g++ takes the call for
    /// one without effect, and drops it.
    [[gnu::always_inline]] void prefetch(std::uint64_t print) const { __builtin_prefetch(&slots_[print & (slots_.size() - 1)]); }
    /// False: it was there.
    bool insert(std::uint64_t print) {
      assert(print != kFree);
      if (is_full()) grow();
      std::uint64_t& slot = slot_for(print);
      if (slot == print) return false;
      slot = print;
      ++size_;
      return true;
    }

   private:
    static constexpr std::uint64_t kFree = 0;

    bool is_full() const { return size_ * 4 >= slots_.size() * 3; }
    std::uint64_t& slot_for(std::uint64_t print) {
      const std::size_t mask = slots_.size() - 1;
      std::size_t at = print & mask;
      while (slots_[at] != kFree && slots_[at] != print) at = (at + 1) & mask;
      return slots_[at];
    }
    void grow() {
      const std::vector<std::uint64_t> old = std::exchange(slots_, std::vector<std::uint64_t>(slots_.size() * 2));
      for (const std::uint64_t print : old) {
        if (print != kFree) slot_for(print) = print;
      }
    }

    std::vector<std::uint64_t> slots_ = std::vector<std::uint64_t>(8);
    std::size_t size_ = 0;
  };

  /// The high bits choose the shard, and the low ones the slot.
  static std::size_t shard_number(std::uint64_t print) { return print >> 56U; }
  Shard& shard_of(std::uint64_t print) { return shards_[shard_number(print)]; }

 private:
  std::array<Shard, kShards> shards_{};
};

}  // namespace sim::states
