// WaitingLine: events for a node that cannot handle them yet.
#pragma once

#include <algorithm>
#include <deque>
#include <utility>

#include "sim/engine/event.hpp"

namespace sim {

/// The node is paused, or each event keeps it busy for a time. Events that arrive meanwhile are handled later, in the order of
/// their arrival.
class WaitingLine {
 public:
  /// Changes the time that the node needs for each event.
  void change_cost(Duration by) { cost_ = cost_ + by; }
  /// The node has handled an event.
  void worked(Time now) { busy_until_ = now + cost_; }

  bool paused() const { return paused_; }
  void pause() { paused_ = true; }
  /// The node continues. Returns all waiting events.
  std::deque<Event> resume() {
    paused_ = false;
    return std::exchange(waiting_, {});
  }

  const std::deque<Event>& waiting() const { return waiting_; }
  /// The time until an event that arrives now is handled, unless the node is paused.
  Duration backlog(Time now) const { return (wakes_at(now) - now) + cost_ * static_cast<std::int64_t>(waiting_.size() + 1); }
  /// Whether a new event must wait.
  bool blocks(Time now) const { return paused_ || now < busy_until_ || !waiting_.empty(); }
  void add(Event event) { waiting_.push_back(std::move(event)); }
  Event take_first() {
    Event first = std::move(waiting_.front());
    waiting_.pop_front();
    return first;
  }

  /// True if an event waits for a free node and no wake is planned yet. The caller must then plan one.
  bool plan_to_wake() { return !paused_ && !waiting_.empty() && !std::exchange(wakes_, true); }
  Time wakes_at(Time now) const { return std::max(now, busy_until_); }
  void woken() { wakes_ = false; }

  /// If false, the node handles all events at once, and needs no waiting line.
  bool needed(Time now) const { return paused_ || wakes_ || cost_ > Duration{} || now < busy_until_ || !waiting_.empty(); }
  /// The node went down. Waiting events are deleted. A slow node stays slow.
  void clear(Time now) {
    paused_ = wakes_ = false;
    busy_until_ = now;
    waiting_.clear();
  }

 private:
  Duration cost_{};  // of each event
  Time busy_until_{};
  bool paused_ = false;
  bool wakes_ = false;  // an event that wakes the node is pending
  std::deque<Event> waiting_;
};

}  // namespace sim
