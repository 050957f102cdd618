// Still: the viewer's state for a picture, in which nothing is left to wait for.
#pragma once

#include <string>

#include "viz/app/app.hpp"
#include "viz/app/canvas.hpp"

namespace viz {

class Still {
 public:
  /// The session is borrowed. nullptr: the picker is shown.
  Still(Session* session, const Door& door, const ViewOptions& options);
  Still(const Still&) = delete;
  Still& operator=(const Still&) = delete;
  ~Still() { static_cast<void>(ui_.session.release()); }

  /// A mistake in the options, or empty.
  const std::string& error() const { return error_; }
  Ui& ui() { return ui_; }

 private:
  Ui ui_;
  std::string error_;
};

/// Draws frames until all sizes are known.
void settle(Canvas& canvas);

}  // namespace viz
