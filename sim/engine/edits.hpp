// Edits: messages and timers that are left out of a run, and messages that take longer. Shrinking uses only these.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/core/payload.hpp"
#include "sim/core/rc.hpp"
#include "sim/core/time.hpp"
#include "sim/engine/watcher.hpp"

namespace sim {

/// A message or a timer that is left out of a run. When no more can be left out of a failing run, the rest is its story.
///
/// The rest of the run is always possible by itself. An omitted message is lost. An omitted timer fires unseen: its messages
/// are lost, and claims are not told of it. This works only if its handler changes nothing else than timers. Otherwise the timer
/// is not left out. But a client may wait as long as it likes: its timer then never fires, and it asks nothing more, or not again.
struct Omission {
  enum class Kind : std::uint8_t { message, timer };
  Kind kind{};
  NodeId node{};             ///< the message's sender, the timer's owner
  std::uint64_t number = 0;  ///< index of the message (to another node) or timer that is left out,
                             ///< from 0
  friend auto operator<=>(const Omission&, const Omission&) = default;
};

/// A message that takes longer than its link would need.
struct Delay {
  NodeId node{};             ///< its sender
  std::uint64_t number = 0;  ///< as in Omission
  Duration by{};
  friend auto operator<=>(const Delay&, const Delay&) = default;
};

/// Decides during a run, for each message and timer, whether it is left out. Shrinking uses one to find out how a run continues
/// without new events.
class Censor {
 public:
  Censor() = default;
  virtual ~Censor() = default;
  /// Whether to leave out this message, which is sent at `at` to another node, or this timer, which fires then. For a timer, `to`
  /// is its owner. It is called once for each, in their order, but not for those that are left out already.
  virtual bool omits(const Omission& it, Time at, NodeId to, const Payload& what) = 0;

 protected:
  Censor(const Censor&) = default;
  Censor& operator=(const Censor&) = default;
};

/// The edits of one run. Most runs have none.
class Edits {
 public:
  void omit(const std::vector<Omission>& omissions);
  void delay(const std::vector<Delay>& delays);
  /// Sets the object that decides about further omissions; nullptr: none. A copy has none.
  void set_censor(Censor* censor) { censor_ = Watcher<Censor>(censor); }

  /// From now on none() is false, so that no message takes the short way past a Director.
  void inspect_all() { write(); }

  bool none() const { return !lists_ && censor_.who == nullptr; }
  bool omits(const Omission& it, Time at, NodeId to, const Payload& what);
  /// The time of the latest omission. Empty: there was none.
  std::optional<Time> omitted_at() const { return omitted_at_; }
  Duration delay_of(NodeId node, std::uint64_t number) const;

 private:
  struct Lists {  // in order
    std::vector<Omission> omissions;
    std::vector<Delay> delays;
  };
  Lists& write();

  Rc<Lists> lists_;
  Watcher<Censor> censor_;
  std::optional<Time> omitted_at_;
};

}  // namespace sim
