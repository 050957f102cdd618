// In place of the loader of modules, for a program that is linked with only some tools.
#include <fmt/format.h>

#include <cstdlib>

#include "tools/host/files/image_files.hpp"
#include "tools/host/files/window_svg.hpp"
#include "tools/host/modules/loader.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"

void* sim::cli::tool_function(std::string_view tool, const char* /*name*/) {
  complain(fmt::format("this program is built without the tool {0}: add {0} to FAULTLINE_TOOLS in its CMakeLists.txt", tool));
  std::exit(static_cast<int>(Exit::usage));
}

#ifndef FAULTLINE_LINKS_IMAGES
void sim::cli::faultline_provide_image(const WantedImage& /*wanted*/, Result<std::string>& /*id*/) {
  tool_function("images", __func__);
}
#endif

#ifndef FAULTLINE_LINKS_VIEW
void sim::cli::faultline_draw_svg(RunSource& /*source*/, const WantedSvg& /*wanted*/, DrawnSvg& out) {
  out.status = DrawnSvg::Status::no_viewer;
}
#endif
