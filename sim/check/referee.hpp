// How a claim about time deals with its bound. The rule is the engine's (sim/scenario/deadline.hpp), and the same for all claims.
#pragma once

#include <cstdint>
#include <string_view>

#include "sim/node/view.hpp"

namespace sim::check {

/// The bound of a claim for the default settings, a few nodes and a fast network. The engine gives other runs the time that they
/// need. A plain Duration in its place is exact.
struct Usual {
  static constexpr std::uint32_t kNodes = 5;
  Duration bound{};
  std::uint32_t nodes = kNodes;  ///< it is enough for a system of this size

  constexpr Usual up_to(std::uint32_t most_nodes) const { return {bound, most_nodes}; }
};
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

 protected:
  Referee(const Referee&) = default;
  Referee& operator=(const Referee&) = default;
};

}  // namespace sim::check
