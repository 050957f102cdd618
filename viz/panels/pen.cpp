#include "viz/panels/pen.hpp"

#include <array>
#include <cmath>

#include "viz/panels/theme.hpp"

namespace viz {

namespace {

constexpr int kCircleSegments = 24;
constexpr float kMaxDashes = 400;  // a longer line is solid in the window

/// ImDrawList::AddLine() goes through the centres of pixels.
ImVec2 pixel_centre(ImVec2 corner) { return {corner.x + 0.5F, corner.y + 0.5F}; }

}  // namespace

void Pen::line(ImVec2 from, ImVec2 to, ImU32 colour, float width) {
  list_.AddLine(from, to, colour, width);
  if (svg_ != nullptr) svg_->path(std::array{pixel_centre(from), pixel_centre(to)}, {.colour = colour, .stroke = width});
}

void Pen::dashed_line(ImVec2 from, ImVec2 to, ImU32 colour, float width, float dash) {
  if (svg_ != nullptr)
    svg_->path(std::array{pixel_centre(from), pixel_centre(to)}, {.colour = colour, .stroke = width, .dash = dash});
  const ImVec2 way(to.x - from.x, to.y - from.y);
  const float step = dash / std::sqrt(way.x * way.x + way.y * way.y);  // as a share of the way
  if (step > 1 || 2 * step * kMaxDashes < 1) return list_.AddLine(from, to, colour, width);
  const auto point = [&](float share) { return ImVec2(from.x + way.x * share, from.y + way.y * share); };
  for (int i = 0; static_cast<float>(i) * step < 1; i += 2) {
    const float begin = static_cast<float>(i) * step;
    list_.AddLine(point(begin), point(std::fmin(begin + step, 1.0F)), colour, width);
  }
}

void Pen::polyline(std::span<const ImVec2> points, ImU32 colour, float width) {
  for (const ImVec2 point : points) list_.PathLineTo(point);
  list_.PathStroke(colour, 0, width);
  if (svg_ != nullptr) svg_->path(points, {.colour = colour, .stroke = width});
}

void Pen::rect(ImVec2 from, ImVec2 to, ImU32 colour, float rounding, float width) {
  list_.AddRect(from, to, colour, rounding, 0, width);
  if (svg_ != nullptr) svg_->rect(from, to, rounding, {.colour = colour, .stroke = width});
}

void Pen::fill_rect(ImVec2 from, ImVec2 to, ImU32 colour, float rounding) {
  list_.AddRectFilled(from, to, colour, rounding);
  if (svg_ != nullptr) svg_->rect(from, to, rounding, {.colour = colour});
}

void Pen::triangle(ImVec2 a, ImVec2 b, ImVec2 c, ImU32 colour, float width) {
  list_.AddTriangle(a, b, c, colour, width);
  if (svg_ != nullptr) svg_->polygon(std::array{a, b, c}, {.colour = colour, .stroke = width});
}

void Pen::fill_triangle(ImVec2 a, ImVec2 b, ImVec2 c, ImU32 colour) {
  list_.AddTriangleFilled(a, b, c, colour);
  if (svg_ != nullptr) svg_->polygon(std::array{a, b, c}, {.colour = colour});
}

void Pen::fill_quad(ImVec2 a, ImVec2 b, ImVec2 c, ImVec2 d, ImU32 colour) {
  list_.AddQuadFilled(a, b, c, d, colour);
  if (svg_ != nullptr) svg_->polygon(std::array{a, b, c, d}, {.colour = colour});
}

void Pen::circle(ImVec2 centre, float radius, ImU32 colour, float width) {
  list_.AddCircle(centre, radius, colour, kCircleSegments, width);
  if (svg_ != nullptr) svg_->circle(centre, radius, {.colour = colour, .stroke = width});
}

void Pen::fill_circle(ImVec2 centre, float radius, ImU32 colour) {
  list_.AddCircleFilled(centre, radius, colour, kCircleSegments);
  if (svg_ != nullptr) svg_->circle(centre, radius, {.colour = colour});
}

void Pen::text(ImFont* font, ImVec2 at, ImU32 colour, std::string_view words) {
  if (words.empty()) return;
  list_.AddText(font, size_of(font), at, colour, words.data(), words.data() + words.size());
  if (svg_ != nullptr) svg_->text(font, at, colour, words);
}

void Pen::push_clip(ImVec2 from, ImVec2 to) {
  list_.PushClipRect(from, to, true);
  if (svg_ != nullptr) svg_->begin_clip(from, to);
}

void Pen::pop_clip() {
  list_.PopClipRect();
  if (svg_ != nullptr) svg_->end_group();
}

}  // namespace viz
