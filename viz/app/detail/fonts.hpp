// Fonts: the viewer's faces. A glyph is rasterised only after a frame has asked for it, because all would take seconds.
#pragma once

#include <set>

#include "viz/model/door.hpp"
#include "viz/panels/theme.hpp"

namespace viz {

/// What the frames so far have needed beyond Latin-1 and the viewer's own signs.
struct Glyphs {
  std::set<ImWchar> requested;
  bool needs_fallback = false;  ///< the font lacks one of them
};

/// Makes fonts for the current context, between two frames. At `scale` 1, text has 16 pixels.
Fonts make_fonts(const Door& door, float scale, Glyphs& glyphs);

/// Call it after ImGui::Render(). True: the frame lacks glyphs, so make the fonts again and draw another frame.
bool request_missing(Glyphs& glyphs);

}  // namespace viz
