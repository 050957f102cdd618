// Diagram: pictures of the diagram alone, for slides and papers.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "viz/app/app.hpp"

namespace viz {

struct DiagramOptions {
  enum class Format : std::uint8_t { png, svg };
  /// A span of time that is drawn as it is, with every node in a lane of its own, and nothing selected. It has the
  /// risk of a failure, unless real programs would have to run for that.
  struct Part {
    sim::Time from{};
    sim::Time until{};
    std::vector<std::uint32_t> nodes{};  ///< empty: all
  };
  Format format{};
  std::optional<int> letters{};  ///< the height of labels in pixels; empty: it grows with the picture
  std::optional<Part> part{};    ///< the picture is as large as this needs, whatever ViewOptions says
};

struct Picture {
  std::size_t caption = 0;  ///< its number, from 1; 0: it has none
  std::string contents;     ///< of its file; empty: the run does not reach the caption
  std::string remark{};     ///< a sentence about what it lacks, or empty
};

/// Draws one picture, or one for each caption if ViewOptions::caption is "all". Returns the error, or an empty text.
std::string draw_diagrams(Session& session, const Door& door, const ViewOptions& view, const DiagramOptions& options,
                          const std::function<void(const Picture&)>& take);

}  // namespace viz
