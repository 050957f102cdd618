// Pen: the shapes of a diagram. It draws them with Dear ImGui, and also into an SVG document while one is being recorded. So a
// picture for a paper has the layout of the window, and no layout of its own.
#pragma once

#include <span>
#include <string_view>

#include "imgui.h"
#include "viz/panels/svg.hpp"

namespace viz {

class Pen {
 public:
  /// Draws into the current window.
  Pen() : Pen(*ImGui::GetWindowDrawList()) {}
  explicit Pen(ImDrawList& list) : list_(list), svg_(Svg::recording()) {}

  ImDrawList& list() { return list_; }

  void line(ImVec2 from, ImVec2 to, ImU32 colour, float width = 1);
  /// Dashes and gaps have the same length.
  void dashed_line(ImVec2 from, ImVec2 to, ImU32 colour, float width, float dash);
  void polyline(std::span<const ImVec2> points, ImU32 colour, float width);
  void rect(ImVec2 from, ImVec2 to, ImU32 colour, float rounding = 0, float width = 1);
  void fill_rect(ImVec2 from, ImVec2 to, ImU32 colour, float rounding = 0);
  void triangle(ImVec2 a, ImVec2 b, ImVec2 c, ImU32 colour, float width = 1);
  void fill_triangle(ImVec2 a, ImVec2 b, ImVec2 c, ImU32 colour);
  void fill_quad(ImVec2 a, ImVec2 b, ImVec2 c, ImVec2 d, ImU32 colour);
  void circle(ImVec2 centre, float radius, ImU32 colour, float width = 1);
  void fill_circle(ImVec2 centre, float radius, ImU32 colour);
  /// `at` is its upper left corner.
  void text(ImFont* font, ImVec2 at, ImU32 colour, std::string_view words);

  /// Until pop_clip(), it draws only what is within this rectangle and the earlier ones.
  void push_clip(ImVec2 from, ImVec2 to);
  void pop_clip();

  /// What is drawn while it exists is one object of the SVG document, with a tooltip. `title` is called only for that.
  class Group {
   public:
    template <class Title>
    Group(const Pen& pen, const Title& title) : svg_(pen.svg_) {
      if (svg_ != nullptr) svg_->begin_group(title());
    }
    Group(const Group&) = delete;
    Group& operator=(const Group&) = delete;
    ~Group() {
      if (svg_ != nullptr) svg_->end_group();
    }

   private:
    Svg* svg_;
  };

 private:
  ImDrawList& list_;
  Svg* svg_;  // nullptr: none is being recorded
};

}  // namespace viz
