// Canvas: Dear ImGui without a window. It draws frames into memory.
#pragma once

#include "viz/app/detail/fonts.hpp"
#include "viz/app/raster.hpp"
#include "viz/panels/ui.hpp"

namespace viz {

/// One context, which is current while this object exists. `ui` must outlive it, and gets its fonts.
class Canvas {
 public:
  Canvas(Ui& ui, int width, int height);
  Canvas(const Canvas&) = delete;
  Canvas& operator=(const Canvas&) = delete;
  ~Canvas();

  /// Makes a frame with the input that is in ImGui::GetIO(). It has all its glyphs.
  void frame();
  /// The newest frame.
  Image image() const;

 private:
  Ui& ui_;
  Glyphs glyphs_;
};

}  // namespace viz
