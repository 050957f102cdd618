// PlotLabels: finds room for the texts of a plot. They are drawn last, so that no arrow covers them.
#pragma once

#include <string>
#include <vector>

#include "viz/panels/plot_layer.hpp"

namespace viz {

/// Places are those of the scene. `ground` is the colour behind a label.
class PlotLabels : private PlotLayer {
 public:
  explicit PlotLabels(const PlotInput& in) : PlotLayer(in) {}

  /// As much of it as has room between `x0` and `x1`.
  void add(float x0, float x1, float y, ImU32 colour, ImU32 ground, const std::string& words);
  /// Puts the whole label into the first free line between two heights. False: there is none.
  bool add_where_free(float x, float top, float bottom, ImU32 colour, ImU32 ground, const std::string& words);
  void add_logs();
  /// These keep clear of all that were added before.
  void add_arrows();
  /// Whether a label of this width would cover another. `from` is on the screen.
  bool taken(ImVec2 from, float width) const;

  void draw(Pen& pen) const;

 private:
  struct Label {
    ImVec2 from;
    float room = 0;
    ImU32 colour = 0;
    ImU32 ground = 0;
    std::string words;
  };

  bool add_beside(const ArrowLine& line, const std::string& words, bool has_fields);
  bool on_arrow_with_other_fields(const ArrowLine& line, float x, float y, float width) const;
  bool share_an_end(const ArrowLine& a, const ArrowLine& b) const;
  bool on_cross(float x, float y, float width) const;
  bool on_ribbon(float x, float y) const;

  std::vector<Label> labels_;
};

}  // namespace viz
