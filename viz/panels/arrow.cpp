// Arrows: the head shows the type of a message, and the style its fate. A lost one is dashed and ends with a cross. A duplicate is
// a double line. A late one has a hollow bead behind its head.
#include <array>
#include <cmath>

#include "viz/panels/pen.hpp"
#include "viz/panels/plot.hpp"

namespace viz {

namespace {

constexpr float kHead = 8;      // length of an arrow's head, in pixels
constexpr float kCross = 3.6F;  // half a cross
constexpr float kDash = 5;      // a dash, and the gap after it

/// Places near the end of an arrow: so far back along it, and so far to its side.
struct Tip {
  ImVec2 point;
  ImVec2 along;  // of length 1
  ImVec2 at(float back, float side = 0) const {
    return {point.x - along.x * back - along.y * side, point.y - along.y * back + along.x * side};
  }
};

void draw_head(Pen& pen, const Tip& tip, float length, const ArrowStyle& style) {
  const float half = length * 0.42F;
  const float width = 1.3F * style.scale;
  const auto chevron = [&](float back, float size) {
    pen.polyline(std::array{tip.at(back + size, half), tip.at(back), tip.at(back + size, -half)}, style.colour, width);
  };
  switch (style.shape) {
    case Head::triangle: return pen.fill_triangle(tip.point, tip.at(length, half), tip.at(length, -half), style.colour);
    case Head::open: return chevron(0, length * 0.85F);
    case Head::diamond:
      return pen.fill_quad(tip.point, tip.at(length * 0.65F, half), tip.at(length * 1.3F), tip.at(length * 0.65F, -half),
                           style.colour);
    case Head::hollow: return pen.triangle(tip.point, tip.at(length, half), tip.at(length, -half), style.colour, width);
    case Head::two_open: chevron(0, length * 0.55F); return chevron(length * 0.55F, length * 0.55F);
    case Head::barb: return pen.fill_triangle(tip.point, tip.at(length * 1.2F, half * 1.4F), tip.at(length * 1.2F), style.colour);
    case Head::bar:
      pen.fill_triangle(tip.point, tip.at(length * 0.7F, half * 0.8F), tip.at(length * 0.7F, -half * 0.8F), style.colour);
      return pen.polyline(std::array{tip.at(length * 1.15F, half), tip.at(length * 1.15F, -half)}, style.colour, width);
  }
}

}  // namespace

void draw_cross(ImDrawList& list, ImVec2 centre, ImU32 colour, float scale) {
  const float r = kCross * scale;
  const float thick = 1.8F * scale;
  Pen pen(list);
  pen.line(ImVec2(centre.x - r, centre.y - r), ImVec2(centre.x + r, centre.y + r), colour, thick);
  pen.line(ImVec2(centre.x - r, centre.y + r), ImVec2(centre.x + r, centre.y - r), colour, thick);
}

void draw_arrow(ImDrawList& list, ImVec2 from, ImVec2 to, const ArrowStyle& style) {
  const float dx = to.x - from.x;
  const float dy = to.y - from.y;
  const float length = std::sqrt(dx * dx + dy * dy);
  if (length < 1) return;
  Pen pen(list);
  const Tip end{.point = to, .along = ImVec2(dx / length, dy / length)};
  const bool arrived = style.fate == sim::MessageFate::delivered;
  if (!arrived) {
    pen.dashed_line(from, to, style.colour, style.width, kDash * style.scale);
    draw_cross(list, to, style.bad, style.scale);
  } else if (style.again) {
    for (const float side : {1.7F * style.scale, -1.7F * style.scale})
      pen.line(end.at(length, side), end.at(0, side), style.colour, style.width);
  } else {
    pen.line(from, to, style.colour, style.width);
  }

  // The head stands clear of the event's dot or of the cross. Lines go through the centres of pixels.
  const float clear = std::fmin((arrived ? 2 : 6) * style.scale, length * 0.2F);
  const ImVec2 point = end.at(clear);
  const Tip tip{.point = ImVec2(point.x + 0.5F, point.y + 0.5F), .along = end.along};
  const float head = std::fmin(kHead * style.scale, length * 0.6F);
  if (style.head) draw_head(pen, tip, head, style);
  if (!arrived || !style.late) return;
  const ImVec2 bead = tip.at(std::fmin(head * 2, length * 0.7F));
  const float r = 3.2F * style.scale;
  pen.fill_circle(bead, r, style.bad);
  pen.fill_circle(bead, r - 1.4F * style.scale, style.colour);
}

}  // namespace viz
