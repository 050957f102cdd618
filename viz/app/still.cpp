#include "viz/app/still.hpp"

#include <algorithm>

#include "viz/app/start.hpp"
#include "viz/panels/actions.hpp"

namespace viz {

Still::Still(Session* session, const Door& door, const ViewOptions& options, std::size_t max_events_to_explain) {
  ui_.door = &door;
  ui_.theme = options.light ? &light_theme() : &dark_theme();
  if (!options.why) ui_.max_events_to_explain = max_events_to_explain;
  if (!options.caption.empty()) ui_.max_events_to_explain = 0;  // the risk would tell what lies ahead
  open_session(ui_, std::unique_ptr<Session>(session));
  error_ = start(ui_, options);
  if (!error_.empty()) return;
  const bool unexplained = options.caption.empty() && std::ranges::any_of(ui_.views, &View::inquiry_skipped);
  take_reasons(ui_, true);
  say(ui_, unexplained ? "--why adds the risk of the failure" : "");
}

void settle(Canvas& canvas) {
  constexpr int kFrames = 6;
  for (int i = 0; i < kFrames; ++i) canvas.frame();
}

}  // namespace viz
