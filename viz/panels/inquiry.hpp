// Inquiry: looks for the reasons of a failed run in a separate thread, while the panels continue.
#pragma once

#include <atomic>
#include <optional>
#include <thread>

#include "sim/shrink/why.hpp"
#include "viz/model/session.hpp"

namespace viz {

/// It begins at once, and takes some seconds.
class Inquiry {
 public:
  explicit Inquiry(const Wish& wish);
  Inquiry(const Inquiry&) = delete;
  Inquiry& operator=(const Inquiry&) = delete;
  /// Stops it, wherever it is.
  ~Inquiry();

  bool over() const { return over_; }
  /// Waits for the end. Empty: no claim is violated.
  const std::optional<sim::explore::Reasons>& reasons();

 private:
  sim::ShrinkCase of_;
  std::atomic<bool> stopped_ = false;
  std::atomic<bool> over_ = false;
  std::optional<sim::explore::Reasons> found_;  // belongs to the thread until it has ended
  std::thread thread_;
};

}  // namespace viz
