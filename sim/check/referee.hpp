// How a claim about time deals with its bound. The rule is the engine's (sim/scenario/deadline.hpp), and the same for all claims.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/node/view.hpp"

namespace sim::check {

/// The time in which a system recovers with the default settings, a few nodes and a fast network. Beyond it the system is slow, and
/// it is stuck only after a far longer time without progress. In return only the impossible is excused: see Cluster::in_touch().
/// A plain Duration in its place is exact.
struct Usual {
  static constexpr std::uint32_t kNodes = 5;
  Duration bound{};
  std::uint32_t nodes = kNodes;  ///< it is enough for a system of this size

  constexpr Usual up_to(std::uint32_t most_nodes) const { return {bound, most_nodes}; }
};
constexpr Usual patiently(Duration bound) { return {bound}; }
constexpr Usual usually(Duration bound) { return {bound}; }

/// For messages about time.
constexpr Duration in_whole_ms(Duration time) { return time / 1'000'000 * 1'000'000; }

/// A time for which a setting keeps a system from recovering, on purpose. Usual bounds grow by it.
struct Pause {
  std::string_view setting;  ///< "breaker_open_for"
  Duration lasts{};          ///< 0: there is none
};

/// The engine's side of one claim. A claim reaches it through its Cluster.
class Referee {
 public:
  Referee() = default;
  virtual ~Referee() = default;
  /// See Cluster::overdue().
  virtual bool overdue(const View& view, Duration waited, Duration usual) = 0;
  /// The claim has been told that two nodes are not in touch, which may be why it holds.
  virtual void note_apart() = 0;
  /// See Cluster::at_rest().
  virtual bool at_rest() const = 0;
  /// Whether the claim has a Usual bound.
  virtual bool is_patient() const { return false; }
  /// See Cluster::report_backlog().
  virtual bool wants_backlog(Time /*now*/) const { return false; }
  virtual void note_backlog(Time /*now*/, std::uint64_t /*backlog*/) {}
  /// See Cluster::report_progress().
  virtual void note_progress(Time /*now*/) {}
  /// See Cluster::report_owed_since().
  virtual void note_owed_since(Time /*since*/) {}

 protected:
  Referee(const Referee&) = default;
  Referee& operator=(const Referee&) = default;
};

}  // namespace sim::check
