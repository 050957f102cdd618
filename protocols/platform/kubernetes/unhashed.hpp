// Unhashed: a field that is copied, compared and printed like any other, but is no part of a digest.
// What it changes in a run still changes the digest.
#pragma once

#include <string>

#include "sim/core/describe.hpp"

namespace protocols::kubernetes {

template <class T>
struct Unhashed {
  T value{};

  const T& operator*() const { return value; }
  T& operator*() { return value; }
  const T* operator->() const { return &value; }
  T* operator->() { return &value; }

  friend bool operator==(const Unhashed&, const Unhashed&) = default;
  friend void hash_into(sim::Digest&, const Unhashed&) {}
  friend void json_into(std::string& out, const Unhashed& field) {
    using sim::json_into;
    json_into(out, field.value);
  }
};

}  // namespace protocols::kubernetes
