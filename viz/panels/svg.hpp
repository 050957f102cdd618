// Svg: a document that records what pens draw in the current context of Dear ImGui, as long as it exists. It has plain attributes
// and no style sheet, because drawing programs and LaTeX's converters read little CSS.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "viz/panels/theme.hpp"

namespace viz {

class Svg {
 public:
  struct Paint {
    ImU32 colour = 0;
    float stroke = 0;  ///< the width of the outline; 0: the shape is filled
    float dash = 0;    ///< 0: the outline is solid
  };

  Svg(ImVec2 size, ImU32 background, const Fonts& fonts, std::string_view title);
  Svg(const Svg&) = delete;
  Svg& operator=(const Svg&) = delete;
  ~Svg();

  /// That of the current context, or nullptr.
  static Svg* recording();

  void path(std::span<const ImVec2> points, const Paint& paint);
  void polygon(std::span<const ImVec2> points, const Paint& paint);
  void rect(ImVec2 from, ImVec2 to, float rounding, const Paint& paint);
  void circle(ImVec2 centre, float radius, const Paint& paint);
  void text(const ImFont* font, ImVec2 at, ImU32 colour, std::string_view words);
  void begin_group(std::string_view title);
  void begin_clip(ImVec2 from, ImVec2 to);
  /// Ends either.
  void end_group();

  std::string document() const { return text_ + "</svg>\n"; }

 private:
  const Fonts& fonts_;
  std::string text_;
  int clips_ = 0;
};

}  // namespace viz
