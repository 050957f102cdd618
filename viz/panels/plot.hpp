// Plot: draws a composed scene. It decides only colours and lines.
#pragma once

#include <map>
#include <string>

#include "viz/panels/ui.hpp"

namespace viz {

class Pen;

/// All inputs for drawing a scene except the scene.
struct PlotInput {
  const Scene* scene = nullptr;
  const sim::Timeline* timeline = nullptr;
  const Theme* theme = nullptr;
  const Fonts* fonts = nullptr;
  const Colours* colours = nullptr;
  Metrics metrics{};
  ImVec2 origin;                                             ///< the upper left corner on the screen
  ImVec2 size;                                               ///< everything outside is cut off
  bool focused = false;                                      ///< an event is selected: unrelated parts are pale
  Hit hover{};                                               ///< the object under the pointer
  const std::map<std::uint32_t, OperationNote>* notes = {};  ///< by operation
  const std::vector<std::string>* captions = {};             ///< by message, or empty
};

void draw_scene(ImDrawList& list, const PlotInput& input);

/// An arrow in the style of messages, also for the legend. From (x0, y0) to (x1, y1) on the screen.
struct ArrowStyle {
  ImU32 colour = 0;
  ImU32 bad = 0;  ///< of the cross of a lost one
  float width = 1;
  float scale = 1;
  sim::MessageFate fate{};
  bool again = false;
  bool late = false;
  bool head = true;
  Head shape{};
};
void draw_arrow(ImDrawList& list, ImVec2 from, ImVec2 to, const ArrowStyle& style);
/// The sign of a lost message.
void draw_cross(ImDrawList& list, ImVec2 centre, ImU32 colour, float scale);
/// Notches that tell the colour of a role (sim::colour_of_role) where its name has no room. Leaders and usual roles have none.
void draw_role_pattern(Pen& pen, ImVec2 from, ImVec2 to, std::size_t role_colour, ImU32 ground, float scale);

}  // namespace viz
