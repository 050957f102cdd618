// Arena: short lists that lie side by side, and never move.
#pragma once

#include <algorithm>
#include <iterator>
#include <span>
#include <vector>

namespace sim::states {

template <class T>
class Arena {
 public:
  std::span<const T> keep(std::vector<T> list) {
    constexpr std::size_t kChunk = std::size_t{64} * 1024 / sizeof(T);
    if (chunks_.empty() || chunks_.back().capacity() - chunks_.back().size() < list.size())
      chunks_.emplace_back().reserve(std::max(kChunk, list.size()));
    std::vector<T>& chunk = chunks_.back();
    std::move(list.begin(), list.end(), std::back_inserter(chunk));
    return std::span(chunk).last(list.size());
  }

 private:
  std::vector<std::vector<T>> chunks_;
};

}  // namespace sim::states
