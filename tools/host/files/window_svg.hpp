// The viewer's diagram as an SVG document, for tools that do not need the viewer otherwise.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/host/files/source.hpp"

namespace sim::cli {

/// The part of a run to draw.
struct WantedSvg {
  std::optional<Time> from;  ///< empty: from where the run has all its events
  Time until = Time::max();
  std::vector<std::string> nodes;  ///< empty: all
  std::uint64_t max_events = 0;    ///< 0: no limit
};

struct DrawnSvg {
  enum class Status : std::uint8_t {
    no_viewer,  ///< this program was built without it, and the source is untouched
    refused,    ///< reported on stderr
    drawn,
  };
  Status status = Status::no_viewer;
  std::string document;
  std::string notice;  ///< a sentence about what was left out, or empty
};

extern "C" void faultline_draw_svg(RunSource& source, const WantedSvg& wanted, DrawnSvg& out);

}  // namespace sim::cli
