// Slides: the captions of a scenario, each with the span that it has in one run.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "viz/model/contents.hpp"

namespace sim {
struct Caption;
}

namespace viz {

struct Slide {
  std::string text;
  sim::Time from{};
  sim::Time until{};
  std::string missed{};  ///< why the run does not reach the caption's moment: "its cue (becomes leader) does not come". Or empty
};

/// One for each caption. `contents` is needed if a cue names fields.
std::vector<Slide> slides_of(std::span<const sim::Caption> captions, const sim::Timeline& timeline, const Contents& contents);

}  // namespace viz
