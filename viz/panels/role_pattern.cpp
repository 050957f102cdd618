// The patterns of ribbons, by which roles differ without colour.
#include <array>

#include "sim/trace/palette.hpp"
#include "viz/panels/pen.hpp"
#include "viz/panels/plot.hpp"

namespace viz {

void draw_role_pattern(Pen& pen, ImVec2 from, ImVec2 to, std::size_t role_colour, ImU32 ground, float scale) {
  /// A notch that repeats along the ribbon. Its top and bottom are shares of the ribbon's height.
  struct Notch {
    float length = 0;
    float every = 0;
    float top = 0;
    float bottom = 1;
  };
  constexpr Notch none{};
  constexpr std::array<Notch, sim::kRoleColours> notches{none,
                                                         Notch{.length = 1.5F, .every = 4},
                                                         Notch{.length = 3, .every = 6, .bottom = 0.4F},
                                                         Notch{.length = 3, .every = 6, .top = 0.6F},
                                                         none,
                                                         Notch{.length = 6, .every = 9, .top = 0.35F, .bottom = 0.65F},
                                                         Notch{.length = 2, .every = 12},
                                                         Notch{.length = 2, .every = 5, .top = 0.3F, .bottom = 0.7F}};
  const Notch& notch = notches[role_colour];
  if (notch.length == 0) return;
  const float height = to.y - from.y;
  const auto count = static_cast<int>((to.x - from.x) / (notch.every * scale));
  for (int i = 1; i <= count; ++i) {
    const float end = from.x + static_cast<float>(i) * notch.every * scale;
    pen.fill_rect(ImVec2(end - notch.length * scale, from.y + height * notch.top), ImVec2(end, from.y + height * notch.bottom),
                  faded(ground, 0.6F));
  }
}

}  // namespace viz
