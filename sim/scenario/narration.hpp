// Narration: what a scenario says to an audience: its captions, and the labels of its arrows. It has no effect on a run.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/reading.hpp"

namespace sim {

struct Caption {
  std::string text;
  Time at{};                   ///< its moment; with a cue, the earliest time of that
  std::optional<Cue> cue{};    ///< it is looked for after the moment of the caption before
  std::optional<Time> from{};  ///< where its span begins; empty: at the moment of the caption before
};

/// What follows the name of a message on its arrow. "granted={granted}" is the text "granted=", and then a field.
struct ArrowLabel {
  struct Piece {
    std::string text;
    std::string field;  ///< a path with dots; empty: none follows
  };
  std::vector<Piece> pieces;
};

struct Narration {
  std::vector<Caption> captions;
  std::map<std::string, ArrowLabel, std::less<>> labels;  ///< by the name of a message
};

/// That of a scenario which was loaded without errors.
Narration narration_of(const Scenario& scenario);

namespace reading {

/// Reads the members "captions" and "labels" of a scenario whose nodes are known.
Narration read_narration(const Object& document, const Scenario& scenario);

}  // namespace reading

}  // namespace sim
