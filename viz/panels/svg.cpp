#include "viz/panels/svg.hpp"

#include <algorithm>
#include <cassert>
#include <cmath>
#include <cstdlib>

#include "sim/core/xml.hpp"

namespace viz {

namespace {

// Dear ImGui sizes a font from its ascent to its descent, and SVG by its em. DejaVu Sans has 1901, 483 and 2048 units.
constexpr float kEmPerSize = 2048.0F / (1901 + 483);
constexpr float kAscentPerSize = 1901.0F / (1901 + 483);

/// With at most two decimals, in every locale.
std::string svg_number(float value) {
  const long hundredths = std::lround(value * 100);
  std::string out = (hundredths < 0 ? "-" : "") + std::to_string(std::labs(hundredths) / 100);
  std::string decimals = std::to_string(100 + std::labs(hundredths) % 100).substr(1);
  while (decimals.ends_with('0')) decimals.pop_back();
  return decimals.empty() ? out : out + "." + decimals;
}

std::string svg_attribute(std::string_view name, std::string_view value) {
  return " " + std::string(name) + "=\"" + std::string(value) + "\"";
}
std::string svg_attribute(std::string_view name, float value) { return svg_attribute(name, svg_number(value)); }

/// `property` is "fill" or "stroke".
std::string svg_colour(const std::string& property, ImU32 colour) {
  std::string hex = "#";
  for (const int shift : {IM_COL32_R_SHIFT, IM_COL32_G_SHIFT, IM_COL32_B_SHIFT}) {
    hex += "0123456789abcdef"[colour >> (shift + 4) & 15U];
    hex += "0123456789abcdef"[colour >> shift & 15U];
  }
  const unsigned alpha = colour >> IM_COL32_A_SHIFT & 255U;
  return svg_attribute(property, hex) + (alpha == 255 ? "" : svg_attribute(property + "-opacity", static_cast<float>(alpha) / 255));
}

std::string svg_paint(const Svg::Paint& paint) {
  if (paint.stroke == 0) return svg_colour("fill", paint.colour);
  return svg_colour("stroke", paint.colour) + svg_attribute("stroke-width", paint.stroke) +
         (paint.dash == 0 ? "" : svg_attribute("stroke-dasharray", paint.dash));
}

std::string svg_points(std::span<const ImVec2> points) {
  std::string out;
  for (const ImVec2 point : points) out += (out.empty() ? "" : " ") + svg_number(point.x) + "," + svg_number(point.y);
  return svg_attribute("points", out);
}

std::string svg_box(ImVec2 from, ImVec2 to) {
  return svg_attribute("x", std::min(from.x, to.x)) + svg_attribute("y", std::min(from.y, to.y)) +
         svg_attribute("width", std::abs(to.x - from.x)) + svg_attribute("height", std::abs(to.y - from.y));
}

}  // namespace

Svg::Svg(ImVec2 size, ImU32 background, const Fonts& fonts, std::string_view title) : fonts_(fonts) {
  assert(recording() == nullptr);
  ImGui::GetIO().UserData = this;
  // The other families are no wider than the one that was measured, so a text stays within its room.
  text_ = "<svg xmlns=\"http://www.w3.org/2000/svg\"" + svg_attribute("width", size.x) + svg_attribute("height", size.y) +
          svg_attribute("viewBox", "0 0 " + svg_number(size.x) + " " + svg_number(size.y)) +
          svg_attribute("font-family", fonts.rich ? "'DejaVu Sans',Helvetica,Arial,sans-serif" : "monospace") +
          " fill=\"none\" xml:space=\"preserve\">\n<title>" + sim::xml_escaped(title) + "</title>\n";
  rect(ImVec2(0, 0), size, 0, {.colour = background});
}

Svg::~Svg() { ImGui::GetIO().UserData = nullptr; }

Svg* Svg::recording() { return ImGui::GetCurrentContext() == nullptr ? nullptr : static_cast<Svg*>(ImGui::GetIO().UserData); }

void Svg::path(std::span<const ImVec2> points, const Paint& paint) {
  text_ += "<polyline" + svg_points(points) + svg_paint(paint) + "/>\n";
}

void Svg::polygon(std::span<const ImVec2> points, const Paint& paint) {
  text_ += "<polygon" + svg_points(points) + svg_paint(paint) + "/>\n";
}

void Svg::rect(ImVec2 from, ImVec2 to, float rounding, const Paint& paint) {
  text_ += "<rect" + svg_box(from, to) + (rounding == 0 ? "" : svg_attribute("rx", rounding)) + svg_paint(paint) + "/>\n";
}

void Svg::circle(ImVec2 centre, float radius, const Paint& paint) {
  text_ += "<circle" + svg_attribute("cx", centre.x) + svg_attribute("cy", centre.y) + svg_attribute("r", radius) +
           svg_paint(paint) + "/>\n";
}

void Svg::text(const ImFont* font, ImVec2 at, ImU32 colour, std::string_view words) {
  const float size = size_of(font);
  const bool is_bold = font == fonts_.bold && font != fonts_.text;
  text_ += "<text" + svg_attribute("x", at.x) + svg_attribute("y", at.y + size * kAscentPerSize) +
           svg_attribute("font-size", size * kEmPerSize) + (is_bold ? svg_attribute("font-weight", "bold") : "") +
           svg_colour("fill", colour) + ">" + sim::xml_escaped(words) + "</text>\n";
}

void Svg::begin_group(std::string_view title) { text_ += "<g><title>" + sim::xml_escaped(title) + "</title>\n"; }

void Svg::begin_clip(ImVec2 from, ImVec2 to) {
  ++clips_;
  const std::string id = "clip" + std::to_string(clips_);
  text_ += "<clipPath" + svg_attribute("id", id) + "><rect" + svg_box(from, to) + "/></clipPath>\n";
  text_ += "<g" + svg_attribute("clip-path", "url(#" + id + ")") + ">\n";
}

void Svg::end_group() { text_ += "</g>\n"; }

}  // namespace viz
