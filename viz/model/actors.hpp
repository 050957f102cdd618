// Actors: a run whose nodes have actors in them, as a timeline with a lane for each actor.
//
// It is made of notes that begin with "actor NAME: ", so a trace gives it too. These go on as follows, and others stay notes:
//   starts as TYPE, starts again as TYPE, becomes TYPE, stops: WHY, spawns NAME,
//   sends TYPE (letter N), gets TYPE from NAME (letter N), gets TYPE
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "viz/model/lanes.hpp"

namespace viz {

/// The names of all actors, in the order in which they appear.
std::vector<std::string> actors_of(const sim::Timeline& run);
/// The first actor that acts at an event of the run. Empty: none.
std::string actor_at(const sim::Timeline& run, std::uint32_t event);

/// Each step of an actor is an event, and each letter a message. An actor is one node for each node of the run that it lived on.
/// Node::system is its name, and its role is its behaviour.
sim::Timeline actor_timeline(const sim::Timeline& run);

inline constexpr std::size_t kMostPartners = 8;
/// The lanes of one actor in such a timeline, and of the actors with which it has most messages.
Lanes lanes_around(const sim::Timeline& actors, std::string_view name);

}  // namespace viz
