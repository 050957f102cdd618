// By hand: each action of a user is an edit of the scenario, which then runs again with the same seed. So the edited document
// gives the same run as the viewer shows. The new run replaces the old one only if both have the same past. A shrunk run or a
// fork also keeps its decisions (kept_decisions.hpp).
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "viz/model/hand_actions.hpp"
#include "viz/model/session.hpp"

namespace viz {

/// Why nothing can be done by hand in a finished branch, or "".
std::string why_not_by_hand(const Branch& branch);

/// The event after which an action at `selected` comes: the last of the same instant, because a scenario knows only times.
std::uint32_t acting_event(const sim::Timeline& timeline, std::uint32_t selected);
/// The last event of the instant before that of `event`. 0: there is none.
std::uint32_t instant_before(const sim::Timeline& timeline, std::uint32_t event);

/// The earliest of the times with the fewest digits between the two. If none is between them, the one directly after `after`.
sim::Time roundest_between(sim::Time after, sim::Time before);

/// The run of an edited scenario, until it takes its place in the session.
struct Rerun {
  std::size_t of = 0;              ///< the branch that it was made from
  std::unique_ptr<Branch> branch;  ///< to be advanced until it is finished
  bool undoes = false;
};

/// Error: why_not_by_hand(), the run is over there, or the loader refuses the edit.
sim::Result<Rerun> rerun_with(Session& session, std::size_t of, std::uint32_t selected, const HandAction& action);
/// Without the last of the branch's edits, of which it must have two or more.
Rerun rerun_without_last(const Session& session, std::size_t of);

/// Where the user goes on.
struct Landing {
  std::size_t branch = 0;
  std::uint32_t event = 0;
};
/// A finished run replaces the branch that it was made from if that is by hand too, and is otherwise added as its fork.
/// Error: the past has changed, or the action did not happen. Then the session stays as it is.
sim::Result<Landing> adopt(Session& session, Rerun rerun);

}  // namespace viz
