// Tracker: tells a viewer which events concern one rumour, edit or order, so that a user can follow it through a long run.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sim/check/cluster.hpp"
#include "sim/check/sketch.hpp"

namespace sim::check {

/// A subject is what can be followed: one rumour, edit or order.
enum class SubjectId : std::uint32_t {};

/// Takes what a Tracker finds.
class SubjectSink {
 public:
  virtual ~SubjectSink() = default;
  /// A new subject. `name` is short and unique, as "rumour n2.1"; `detail` says what it is, as "key 3 = x".
  virtual SubjectId add(std::string name, std::string detail) = 0;
  /// The message or event that the tracker is looking at belongs to the subject.
  virtual void concerns(SubjectId subject) = 0;
  /// The subject's state at a node from this event on, as "infective". Saying it again changes nothing.
  virtual void set_phase(SubjectId subject, NodeId node, std::string_view phase, Sketch::Health health) = 0;
};

/// One tracker sees a whole run, with the nodes of all systems. It only reads, and exists only while a user follows something.
class Tracker {
 public:
  virtual ~Tracker() = default;
  /// A delivered message comes before the see_event() of its receiver, and a lost one after that of its sender.
  virtual void see_message(const View& view, NodeId from, NodeId to, const Payload& message, SubjectSink& out) = 0;
  /// After each event of a node.
  virtual void see_event(const View& view, NodeId node, SubjectSink& out) = 0;
};

/// What Sketch::tracking points to.
struct Tracking {
  std::string_view noun;  ///< "rumour"
  std::unique_ptr<Tracker> (*make)() = nullptr;
};

template <class T>
std::unique_ptr<Tracker> make_tracker() {
  return std::make_unique<T>();
}

}  // namespace sim::check
