// State: what the page learns of the viewer.
#pragma once

#include <map>
#include <string>

#include "sim/core/value.hpp"
#include "viz/panels/ui.hpp"

namespace playground {

/// The State of site/playground/viewer.js: the verdict, digest and decisions of each branch, and the selection.
sim::Value state_of(const viz::Ui& ui);

/// The branch must be live.
sim::Value recipe_of(const viz::Branch& branch);

using Places = std::map<std::string, ImVec4, std::less<>>;
/// By name: left, top, right and bottom, in pixels.
sim::Value value_of(const Places& places);

}  // namespace playground
