// EventQueue: the pending events of a world, ordered by time. Events at the same time keep the order in which they were added.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cassert>
#include <cstdint>
#include <limits>
#include <memory>
#include <utility>
#include <vector>

#include "sim/engine/event.hpp"

namespace sim {

/// The next few events are in a sorted array, and most events never leave it. All later ones are in a radix heap (Ahuja,
/// Mehlhorn, Orlin, Tarjan 1990) with digits of four bits. The bucket of an entry is given by the highest digit in which its time
/// differs from a time in the past, and by the value of that digit. When the array is empty, the next bucket is used. A small
/// bucket is sorted into the array. A large one is spread over lower digits.
///
/// Equal times are first in, first out without a sequence number. Such entries are either all in the array or all in one bucket,
/// and nothing changes their order.
class EventQueue {
 public:
  bool empty() const { return size_ == 0; }
  std::size_t size() const { return size_; }

  /// `at` must not be before the last time taken.
  [[gnu::always_inline]] void push(Time at, Event&& event) {
    if (free_ == kNone) [[unlikely]]
      grow();
    const std::uint32_t slot = free_;
    free_ = slab_[slot].detail.next_free;
    std::construct_at(&slab_[slot], std::move(event));  // the old event was moved away
    ++size_;
    const Key key{static_cast<std::uint64_t>(at.ns), slot};
    if (key.time >= horizon_) {
      put(key);
    } else if (front_.empty() || key.time < front_.back().time) {
      front_.push_back(key);
    } else {
      insert(key);
    }
  }

  /// Whether soon() knows no event until the next call of due().
  bool needs_refill() const { return front_.empty(); }
  /// Whether an event is due at or before `limit`. Then time() says when, and take() gives it.
  bool due(Time limit) {
    if (front_.empty() && !refill()) return false;
    return front_.back().time <= static_cast<std::uint64_t>(limit.ns);
  }
  Time time() const { return Time{static_cast<std::int64_t>(front_.back().time)}; }
  Event take() {
    const std::uint32_t slot = front_.back().slot;
    front_.pop_back();
    Event& stored = slab_[slot];
    Event event = std::move(stored);
    stored.detail.next_free = free_;  // NOLINT(bugprone-use-after-move): only the payload has moved
    free_ = slot;
    --size_;
    return event;
  }

  /// The event after the next `ahead` events, or nullptr if it is not known yet.
  const Event* soon(std::size_t ahead) const {
    return ahead < front_.size() ? &slab_[front_[front_.size() - 1 - ahead].slot] : nullptr;
  }

  /// Calls f(Time, const Event&) for every pending event, in an arbitrary order.
  template <class F>
  void for_each(F&& f) const {
    const auto all = [&](const std::vector<Key>& keys) {
      for (const Key& key : keys) f(Time{static_cast<std::int64_t>(key.time)}, slab_[key.slot]);
    };
    all(front_);
    for (const std::vector<Key>& bucket : lists_) all(bucket);
  }

  /// Takes out an event that for_each() has shown. A void one stays in its place.
  Event withdraw(const Event& pending);

 private:
  struct Key {
    std::uint64_t time;
    std::uint32_t slot;
  };
  static constexpr std::uint32_t kNone = ~std::uint32_t{0};
  static constexpr std::uint64_t kForever = std::numeric_limits<std::uint64_t>::max();
  static constexpr std::size_t kFew = 24;  // this many entries are cheap to keep sorted
  static constexpr std::size_t kMostSorted = 512;
  static constexpr unsigned kBits = 4;  // bits per digit
  static constexpr unsigned kValues = 1U << kBits;
  static constexpr unsigned kDigits = 64 / kBits;

  // Adds a free place.
  [[gnu::noinline]] void grow() {
    free_ = static_cast<std::uint32_t>(slab_.size());
    slab_.emplace_back().detail.next_free = kNone;
  }

  // ---- the sorted array ----
  // How many entries the array should have at most. While it has a small share of all, few new ones have to be inserted into it.
  std::size_t sorted_limit() const { return std::clamp(size_ / 8, kFew, kMostSorted); }
  void insert(Key key) {
    const std::size_t count = front_.size();
    front_.push_back(key);
    Key* const first = front_.data();
    Key* const far = count > kFew ? first + (count - std::min(count, sorted_limit())) : first;
    Key* place = first + count;
    for (; place != far && place[-1].time <= key.time; --place) *place = place[-1];
    *place = key;
    if (place == far && far != first) [[unlikely]]
      insert_far(static_cast<std::size_t>(place - first));
  }
  void insert_far(std::size_t place);
  bool refill();
  bool sort_into_front(const std::vector<Key>& bucket, unsigned bits);

  // ---- the buckets ----
  void put(Key key) {
    assert(key.time >= passed_);
    const unsigned digit = highest_digit(key.time ^ passed_);
    const auto value = static_cast<unsigned>(key.time >> (digit * kBits)) % kValues;
    std::uint8_t& list = lists_of_[digit * kValues + value];
    if ((values_[digit] & 1U << value) == 0) {
      list = empty_list();
      values_[digit] = static_cast<std::uint16_t>(values_[digit] | 1U << value);
      digits_ |= 1U << digit;
    }
    lists_[list].push_back(key);
  }
  // Only the lowest digit has a bucket for the value 0. So 241 buckets exist, and a byte can name their lists.
  std::uint8_t empty_list() {
    if (spare_.empty()) {
      lists_.emplace_back().reserve(kFew);
      return static_cast<std::uint8_t>(lists_.size() - 1);
    }
    const std::uint8_t list = spare_.back();
    spare_.pop_back();
    return list;
  }
  static unsigned highest_digit(std::uint64_t bits) { return static_cast<unsigned>(63 - std::countl_zero(bits | 1U)) / kBits; }
  void spread(const std::vector<Key>& bucket);

  std::vector<Key> front_;            // the next entry is the last element
  std::uint64_t horizon_ = kForever;  // entries from this time on are in buckets
  std::uint64_t passed_ = 0;          // no entry in a bucket is earlier
  // Few buckets have entries at a time. Only these have a list, so that a queue is quickly made and copied.
  std::vector<std::vector<Key>> lists_;
  std::array<std::uint8_t, std::size_t{kDigits} * kValues> lists_of_{};  // by bucket, if it has entries
  std::array<std::uint16_t, kDigits> values_{};                          // by digit: a bit for each value that has entries
  std::uint32_t digits_ = 0;                                             // a bit for each digit that has entries
  std::vector<std::uint8_t> spare_;                                      // lists that no bucket has
  std::size_t size_ = 0;
  std::vector<Event> slab_;
  std::uint32_t free_ = kNone;  // first free place; the list continues in EventDetail::next_free
};

}  // namespace sim
