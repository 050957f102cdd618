// Moves entries between the sorted array and the buckets.
#include "sim/engine/event_queue.hpp"

#include <numeric>

namespace sim {

Event EventQueue::withdraw(const Event& pending) {
  const auto slot = static_cast<std::size_t>(&pending - slab_.data());
  assert(slot < slab_.size());
  return std::exchange(slab_[slot], Event{.to = pending.to, .incarnation = kNone, .kind = EventKind::wake});
}

// Many entries come before the one at `place`. So it moves to a bucket, with all entries from its time on.
void EventQueue::insert_far(std::size_t place) {
  const Key key = front_[place];
  front_.erase(front_.begin() + static_cast<std::ptrdiff_t>(place));
  // In two cases this would break the order, and the entry stays in the array. Both need an earlier limit that was not reached.
  const bool stays = key.time < passed_ || front_.front().time >= horizon_;
  std::size_t later = 0;
  while (later < front_.size() && (front_[later].time > key.time || (!stays && front_[later].time == key.time))) ++later;
  if (stays) {
    front_.insert(front_.begin() + static_cast<std::ptrdiff_t>(later), key);
    return;
  }
  for (std::size_t i = later; i-- > 0;) put(front_[i]);
  front_.erase(front_.begin(), front_.begin() + static_cast<std::ptrdiff_t>(later));
  horizon_ = key.time;
  put(key);
}

// Takes the next entries from the buckets. False: there are none.
bool EventQueue::refill() {
  horizon_ = kForever;
  while (front_.empty() && digits_ != 0) {
    const auto digit = static_cast<unsigned>(std::countr_zero(digits_));
    const auto value = static_cast<unsigned>(std::countr_zero(values_[digit]));
    values_[digit] = static_cast<std::uint16_t>(values_[digit] & ~(1U << value));
    if (values_[digit] == 0) digits_ &= ~(1U << digit);
    const std::uint8_t list = lists_of_[digit * kValues + value];
    std::vector<Key> bucket = std::move(lists_[list]);
    horizon_ = digits_ == 0 ? kForever : (bucket.front().time | ((std::uint64_t{1} << (digit * kBits)) - 1)) + 1;
    if (bucket.size() <= kFew) {
      for (const Key& key : bucket) {
        __builtin_prefetch(&slab_[key.slot]);
        insert(key);
      }
    } else if (digit == 0) {  // all have the same time; later entries for that time go to a bucket and follow them
      front_.assign(bucket.rbegin(), bucket.rend());
      horizon_ = bucket.front().time;
    } else if (bucket.size() > sorted_limit() || !sort_into_front(bucket, digit * kBits)) {
      spread(bucket);
    }
    bucket.clear();
    lists_[list] = std::move(bucket);
    spare_.push_back(list);
  }
  return !front_.empty();
}

// Sorts a bucket whose times differ only in so many low bits. A counting sort by the highest of these bits leaves about one entry
// in a cell, so the insertion sort after it has few branches that the processor cannot predict. False: the times lie in clusters,
// so this would be slow, and nothing was done.
bool EventQueue::sort_into_front(const std::vector<Key>& bucket, unsigned bits) {
  assert(front_.empty());
  assert(bucket.size() <= kMostSorted);
  const unsigned cell_bits = std::min(bits, static_cast<unsigned>(std::bit_width(bucket.size())));
  const std::size_t cells = std::size_t{1} << cell_bits;
  const auto cell_of = [&](const Key& key) { return (key.time >> (bits - cell_bits)) & (cells - 1); };

  std::array<std::uint16_t, 2 * kMostSorted> ends;  // NOLINT(cppcoreguidelines-pro-type-member-init): mostly a small part is used
  std::fill_n(ends.begin(), cells, 0);
  const bool cells_are_times = cell_bits == bits;
  for (const Key& key : bucket) {
    const std::size_t entries = ++ends[cell_of(key)];
    if (entries > kFew && !cells_are_times) return false;
  }
  // The array begins with the latest cell. Each cell is filled from its end, so that its oldest entry is taken first.
  const auto latest = ends.rend() - static_cast<std::ptrdiff_t>(cells);
  std::partial_sum(latest, ends.rend(), latest);
  front_.resize(bucket.size());
  for (const Key& key : bucket) {
    const std::size_t place = --ends[cell_of(key)];
    front_[place] = key;
  }

  for (std::size_t i = 1; i < front_.size(); ++i) {
    const Key key = front_[i];
    std::size_t place = i;
    for (; place > 0 && front_[place - 1].time < key.time; --place) front_[place] = front_[place - 1];
    front_[place] = key;
  }
  return true;
}

// Distributes the entries over buckets of lower digits.
void EventQueue::spread(const std::vector<Key>& bucket) {
  std::uint64_t differs = 0;
  for (const Key& key : bucket) differs |= key.time ^ bucket.front().time;
  const std::uint64_t below = (std::uint64_t{kValues} << (highest_digit(differs) * kBits)) - 1;
  passed_ = bucket.front().time & ~below;
  for (const Key& key : bucket) put(key);
}

}  // namespace sim
