// Ranges of bytes, and an index that finds those which overlap another.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <vector>

namespace faultline::mpi {

/// Addresses, or offsets in a window or a file.
struct Range {
  std::ptrdiff_t begin = 0;
  std::ptrdiff_t end = 0;

  std::ptrdiff_t bytes() const { return end - begin; }
  bool overlaps(const Range& other) const { return begin < other.end && other.begin < end; }
  Range within(const Range& other) const { return {std::max(begin, other.begin), std::min(end, other.end)}; }
  char* memory() const { return reinterpret_cast<char*>(begin); }  // NOLINT(performance-no-int-to-ptr)
  friend auto operator<=>(const Range&, const Range&) = default;
};
using Ranges = std::vector<Range>;

/// Sorted, and joined where they touch.
inline Ranges united(Ranges ranges) {
  std::sort(ranges.begin(), ranges.end());
  Ranges out;
  for (const Range& range : ranges) {
    if (out.empty() || out.back().end < range.begin) out.push_back(range);
    out.back().end = std::max(out.back().end, range.end);
  }
  return out;
}

/// `ranges` are united.
inline bool overlaps_any(const Ranges& ranges, const Range& other) {
  const auto next = std::partition_point(ranges.begin(), ranges.end(), [&](const Range& it) { return it.end <= other.begin; });
  return next != ranges.end() && next->overlaps(other);
}

/// Ranges are kept by the bit width of their length. So a search of each width begins a known distance before its range.
template <class T>
class Intervals {
  struct Entry {
    Range range;
    T value;
  };
  using Entries = std::multimap<std::pair<int, std::ptrdiff_t>, Entry>;

 public:
  using Handle = typename Entries::iterator;

  bool empty() const { return entries_.empty(); }
  Handle add(const Range& range, T value) {
    const auto width = static_cast<int>(std::bit_width(static_cast<std::uint64_t>(range.bytes())));
    widths_ |= std::uint64_t{1} << width;
    return entries_.emplace(std::pair(width, range.begin), Entry{range, std::move(value)});
  }
  void remove(Handle handle) {
    entries_.erase(handle);
    if (entries_.empty()) widths_ = 0;
  }
  /// Calls f(its range, its value) for each entry that overlaps.
  template <class F>
  void each_overlapping(const Range& range, F f) {
    for (std::uint64_t widths = widths_; widths != 0; widths &= widths - 1) {
      const int width = std::countr_zero(widths);
      auto it = entries_.lower_bound({width, range.begin - (std::ptrdiff_t{1} << std::min(width, 62))});
      for (; it != entries_.end() && it->first < std::pair(width, range.end); ++it) {
        if (it->second.range.overlaps(range)) f(it->second.range, it->second.value);
      }
    }
  }

 private:
  Entries entries_;
  std::uint64_t widths_ = 0;
};

}  // namespace faultline::mpi
