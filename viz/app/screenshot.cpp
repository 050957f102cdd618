// Screenshot: draws the content of the window as a picture, without a window.
#include "viz/app/still.hpp"

namespace viz {

std::string screenshot(Session* session, const Door& door, const ViewOptions& options, const std::string& path) {
  if (options.width < 320 || options.height < 240 || options.width > 16384 || options.height > 16384)
    return "a picture is from 320x240 to 16384x16384 pixels";
  if (!door.write) return "there is nowhere to write " + path;
  Still still(session, door, options, kMaxEventsToExplain);
  if (!still.error().empty()) return still.error();
  Canvas canvas(still.ui(), options.width, options.height);
  settle(canvas);
  return door.write(path, encode_png(canvas.image())) ? "" : path + ": it could not be written";
}

}  // namespace viz
