// Infection: the event at which a mutant acts. The word is that of mutation testing (Voas 1992): a bug is reached, it infects the
// state, and the infection spreads until a test sees it.
//
// A run with a mutant and the same run without it are equal for a while. Then one handler sends other messages, sets other timers
// or leaves another state. There the missing rule would have applied. The risk (why.hpp) tells which random choices made a failure
// likely, and needs no correct version. The infection tells what the code did wrong.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/shrink/look.hpp"
#include "sim/shrink/shrink.hpp"

namespace sim::explore {

/// A message that a handler sent, or a timer that it set or cancelled, or another request to the world.
struct ShownEffect {
  EffectKind kind{};
  std::string to;    ///< the name of Effect::to
  Duration after{};  ///< as in Effect
  std::string type;  ///< the type of Effect::what; empty if there is none
  Value value;       ///< its fields

  friend bool operator==(const ShownEffect&, const ShownEffect&) = default;
};

/// The runs that have an event.
enum class Runs : std::uint8_t { both, with_mutant, without_mutant };

/// One event that both runs handle with different results, or that only one of them has.
struct Infection {
  Runs in = Runs::both;
  bool omitted = false;           ///< it is a timer that `shrink` has left out, because with the mutant it changes too little
  Value event;                    ///< as its line of a trace
  std::vector<ShownEffect> done;  ///< only with the mutant
  std::vector<ShownEffect> left_undone;  ///< only without it
  std::vector<Difference> state;         ///< in node_state() after the event; left: with the mutant. Paths name the keys of maps
};

/// Whether a system of the scenario has a mutant, from the beginning or after an upgrade.
bool has_mutants(const Scenario& scenario);
/// The same scenario without its mutants.
Scenario correct_version(Scenario scenario);

/// The event from which on a case differs from the same case without mutants. A difference of states that is gone again before any
/// other node can see it may be skipped. If the mutant only changes how a node is made, it is that node's first event. Empty if the
/// scenario has no mutant, if it hides one, or if no mutant acts before the run ends.
std::optional<Infection> first_infection(const ShrinkCase& of);

}  // namespace sim::explore
