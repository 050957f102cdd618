// CowLog: a long sequence that is cheap to copy. Copies share blocks and copy a block only when one of them writes to it.
#pragma once

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/rc.hpp"

namespace sim {

/// Elements with indices first()..last(); the first index is 1. You can append at the end, cut off the end, and forget the
/// beginning.
template <class T>
class CowLog {
 public:
  std::uint64_t first() const { return first_; }    ///< index of the oldest element kept; last() + 1 if empty
  std::uint64_t last() const { return next_ - 1; }  ///< index of the newest element; first() - 1 if empty
  std::uint64_t size() const { return next_ - first_; }
  bool empty() const { return next_ == first_; }

  /// The element at `i`, which is in [first(), last()].
  const T& at(std::uint64_t i) const {
    assert(i >= first_);
    assert(i < next_);
    return (*blocks_[(i - base_) / kBlock])[(i - base_) % kBlock];
  }

  void append(T element) {
    if (next_ - base_ == blocks_.size() * kBlock) {
      blocks_.push_back(Rc<std::vector<T>>::make());
      blocks_.back().write().reserve(kBlock);
    }
    auto& block = blocks_.back().write();
    block.push_back(std::move(element));
    ++next_;
  }

  /// Drops the element at `i` and all later ones. `i` may be last() + 1; then nothing is dropped.
  void truncate(std::uint64_t i) {
    assert(i >= first_);
    assert(i <= next_);
    if (i == next_) return;
    if (i < hashed_.next) hashed_ = {};
    next_ = i;
    const std::uint64_t kept = next_ - base_;
    blocks_.resize((kept + kBlock - 1) / kBlock);
    if (kept % kBlock != 0) {
      auto& block = blocks_.back().write();
      block.erase(block.begin() + static_cast<std::ptrdiff_t>(kept % kBlock), block.end());
    }
  }

  /// Forgets everything before `i`. `i` may be last() + 1; then everything is forgotten.
  void compact(std::uint64_t i) {
    assert(i <= next_);
    if (i <= first_) return;
    first_ = i;
    hashed_ = {};
    const std::uint64_t whole = (first_ - base_) / kBlock;
    blocks_.erase(blocks_.begin(), blocks_.begin() + static_cast<std::ptrdiff_t>(whole));
    base_ += whole * kBlock;
  }

  /// Forgets everything. The next appended element gets the index `next`.
  void reset(std::uint64_t next) {
    blocks_.clear();
    base_ = first_ = next_ = next;
    hashed_ = {};
  }

  friend bool operator==(const CowLog& a, const CowLog& b) {
    if (a.first_ != b.first_ || a.next_ != b.next_) return false;
    for (std::uint64_t i = a.first_; i < a.next_; ++i) {
      if (!(a.at(i) == b.at(i))) return false;
    }
    return true;
  }
  /// Only new elements are read. So a run can compare its states after every event, however long its logs are.
  friend void hash_into(Digest& d, const CowLog& log) {
    if (d.namesakes() != nullptr) {  // the digest that is kept does not tell them apart
      d.add(log.first_, log.next_);
      for (std::uint64_t i = log.first_; i < log.next_; ++i) hash_into(d, log.at(i));
      return;
    }
    for (std::uint64_t i = std::max(log.first_, log.hashed_.next); i < log.next_; log.hashed_.next = ++i)
      hash_into(log.hashed_.digest, log.at(i));
    d.add(log.first_, log.hashed_.digest.value());
  }
  friend void json_into(std::string& out, const CowLog& log) {
    out += "{\"first\":" + std::to_string(log.first_) + ",\"elements\":[";
    for (std::uint64_t i = log.first_; i < log.next_; ++i) {
      if (i > log.first_) out += ',';
      json_into(out, log.at(i));
    }
    out += "]}";
  }

 private:
  static constexpr std::uint64_t kBlock = 64;
  std::vector<Rc<std::vector<T>>> blocks_;  // blocks_[k] holds the indices from base_ + k * kBlock
  std::uint64_t base_ = 1;
  std::uint64_t first_ = 1;
  std::uint64_t next_ = 1;
  struct Hashed {
    Digest digest;  // of the elements from first_ up to...
    std::uint64_t next = 0;
  };
  mutable Hashed hashed_;
};

}  // namespace sim
