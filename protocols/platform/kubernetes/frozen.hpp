// Frozen: an immutable value that its copies share, with a digest that is computed once. All pods of a template share one spec, and
// the log, the store, the watches and the kubelets share one version of an object. Unlike a Payload, it needs no running world.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "sim/core/describe.hpp"
#include "sim/core/rc.hpp"

namespace protocols::kubernetes {

template <class T>
class Frozen {
 public:
  /// Holds nothing, and must not be read.
  Frozen() = default;
  Frozen(T value) : held_(sim::Rc<Held>::make(Held{std::move(value)})) {}  // NOLINT(google-explicit-constructor)

  explicit operator bool() const { return static_cast<bool>(held_); }
  const T& operator*() const { return held_->value; }
  const T* operator->() const { return &held_->value; }
  std::uint64_t digest() const {
    if (!held_) return 0;
    if (held_->digest == 0) held_->digest = sim::digest_of(held_->value);
    return held_->digest;
  }

  friend bool operator==(const Frozen& a, const Frozen& b) {
    if (!a || !b) return !a && !b;
    return &*a == &*b || (a.digest() == b.digest() && *a == *b);
  }
  friend void hash_into(sim::Digest& d, const Frozen& f) { d.add(f.digest()); }
  friend void json_into(std::string& out, const Frozen& f) {
    using sim::json_into;
    f ? json_into(out, *f) : json_into(out, std::monostate{});
  }

 private:
  struct Held {
    T value;
    mutable std::uint64_t digest = 0;  // 0: not yet computed
  };
  sim::Rc<Held> held_;
};

}  // namespace protocols::kubernetes
