// Screenshot: draws the content of the window as a picture, without a window.
#include <algorithm>

#include "viz/app/canvas.hpp"
#include "viz/app/start.hpp"
#include "viz/panels/actions.hpp"

namespace viz {

namespace {

constexpr int kSettles = 6;  // number of frames until all sizes are known
// The search for reasons repeats a run hundreds of times. A window shows the run meanwhile, but a picture would have to wait.
constexpr std::size_t kMaxEventsToExplain = 5000;

}  // namespace

std::string screenshot(Session* session, const Door& door, const ViewOptions& options, const std::string& path) {
  if (options.width < 320 || options.height < 240 || options.width > 16384 || options.height > 16384)
    return "a picture is from 320x240 to 16384x16384 pixels";
  if (!door.write) return "there is nowhere to write " + path;
  Ui ui;
  ui.door = &door;
  ui.theme = options.light ? &light_theme() : &dark_theme();
  if (!options.why) ui.max_events_to_explain = kMaxEventsToExplain;
  // The session is borrowed, and returned below.
  open_session(ui, std::unique_ptr<Session>(session));
  std::string error = start(ui, options);
  if (error.empty()) {
    const bool unexplained = std::ranges::any_of(ui.views, &View::inquiry_skipped);
    take_reasons(ui, true);
    say(ui, unexplained ? "--why adds the risk of the failure" : "");
    Canvas canvas(ui, options.width, options.height);
    for (int i = 0; i < kSettles; ++i) canvas.frame();
    if (!door.write(path, encode_png(canvas.image()))) error = path + ": it could not be written";
  }
  static_cast<void>(ui.session.release());
  return error;
}

}  // namespace viz
