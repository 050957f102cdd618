// Watcher: a pointer to an observer of one world. Copies of the world have no observer.
#pragma once

#include "sim/core/standard.hpp"

namespace sim {

/// Copying gives a null pointer; moving keeps it.
template <class T>
struct Watcher {
  T* who = nullptr;
  Watcher() = default;
  explicit Watcher(T* w) : who(w) {}
  Watcher(const Watcher&) {}
  Watcher& operator=(const Watcher& other) {
    if (&other != this) who = nullptr;
    return *this;
  }
  Watcher(Watcher&&) = default;
  Watcher& operator=(Watcher&&) = default;
  ~Watcher() = default;
};

}  // namespace sim
