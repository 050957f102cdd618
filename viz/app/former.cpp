// Declarations of earlier releases that only older programs call.
#include "viz/app/canvas.hpp"

namespace viz {

Fonts make_fonts(const Door& door, float scale) {
  // Its callers request no glyphs, so they get these at once: Latin, Greek, punctuation, arrows, mathematics and shapes.
  constexpr std::pair<ImWchar, ImWchar> kBlocks[] = {
      {0x0100, 0x024F}, {0x0370, 0x03FF}, {0x2000, 0x206F}, {0x2190, 0x22FF}, {0x25A0, 0x25FF}};
  Glyphs glyphs{.requested = {}, .needs_fallback = true};
  for (const auto& [first, last] : kBlocks) {
    for (ImWchar c = first; c <= last; ++c) glyphs.requested.insert(c);
  }
  return make_fonts(door, scale, glyphs);
}

}  // namespace viz
