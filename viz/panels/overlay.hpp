// Overlay: a window in the middle of the screen, over a veil that takes all other clicks.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// It is the current window while this object exists.
class Overlay {
 public:
  Overlay(const Ui& ui, const char* name);
  Overlay(const Overlay&) = delete;
  Overlay& operator=(const Overlay&) = delete;
  ~Overlay();

  bool veil_clicked() const { return veil_clicked_; }

 private:
  bool veil_clicked_ = false;
};

}  // namespace viz
