// simulate view, in a program without the libraries of the window.
#include <fmt/format.h>

#include "tools/host/files/window_svg.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/view/command.hpp"

namespace sim::cli {

Exit view_run(const ViewArguments& arguments, const Registry&) {
  complain(fmt::format(
      "view: this program was built without the viewer, because Dear ImGui, GLFW, OpenGL or libpng was missing then; install "
      "pkg-config, libimgui-dev, libglfw3-dev, libgl-dev, libpng-dev and libstb-dev, then run CMake and build again. "
      "Everything else is here: `simulate export {} --to html` draws a run as a page",
      arguments.path.empty() ? "FILE" : arguments.path));
  return Exit::usage;
}

void faultline_draw_svg(RunSource&, const WantedSvg&, DrawnSvg& out) { out.status = DrawnSvg::Status::no_viewer; }

}  // namespace sim::cli
