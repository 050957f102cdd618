// Rc: shared ownership within one thread. std::shared_ptr uses atomic counters, which a world with one thread does not need.
#pragma once

#include <atomic>
#include <cassert>
#include <cstdint>
#include <type_traits>
#include <utility>

#include "sim/core/standard.hpp"

namespace sim {

/// A part of a scenario is in the runs of all threads. Its type says so: `static constexpr bool kSharedByThreads = true`.
template <class T>
concept SharedByThreads = T::kSharedByThreads;

/// A counted pointer to a T. Several owners share the T until one of them changes it (copy on write). Its owners must be in one
/// thread, unless T is SharedByThreads.
template <class T>
class Rc {
 public:
  Rc() = default;
  template <class... Args>
  static Rc make(Args&&... args) {
    Rc out;
    out.box_ = new Box{T(std::forward<Args>(args)...)};
    return out;
  }
  Rc(const Rc& other) : box_(other.box_) {
    if (box_ != nullptr) ++box_->owners;
  }
  Rc(Rc&& other) noexcept : box_(std::exchange(other.box_, nullptr)) {}
  Rc& operator=(Rc other) noexcept {
    std::swap(box_, other.box_);
    return *this;
  }
  ~Rc() {
    if (box_ != nullptr && --box_->owners == 0) delete box_;
  }

  explicit operator bool() const { return box_ != nullptr; }
  const T& operator*() const { return box_->value; }
  const T* operator->() const { return &box_->value; }

  /// The value for writing. It is copied first if it has other owners.
  T& write() {
    assert(box_ != nullptr);
    if (box_->owners > 1) {
      Box* own = new Box{box_->value};
      --box_->owners;
      box_ = own;
    }
    return box_->value;
  }

 private:
  struct Box {
    T value;
    std::conditional_t<SharedByThreads<T>, std::atomic<std::uint32_t>, std::uint32_t> owners = 1;
  };
  Box* box_ = nullptr;
};

}  // namespace sim
