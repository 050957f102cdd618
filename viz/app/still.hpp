// Still: the viewer's state for a picture, in which nothing is left to wait for.
#pragma once

#include <cstddef>
#include <string>

#include "viz/app/app.hpp"
#include "viz/app/canvas.hpp"

namespace viz {

/// The search for reasons repeats a run hundreds of times. A window shows the run meanwhile, but a picture would have to wait.
inline constexpr std::size_t kMaxEventsToExplain = 5000;

class Still {
 public:
  /// The session is borrowed. nullptr: the picker is shown. A longer run than `max_events_to_explain` lacks its risk of failure.
  Still(Session* session, const Door& door, const ViewOptions& options, std::size_t max_events_to_explain);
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
