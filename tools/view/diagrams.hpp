// The files of `view --diagram`, and the picture of `export --to svg`.
#pragma once

#include "tools/host/files/window_svg.hpp"
#include "tools/view/command.hpp"
#include "viz/app/app.hpp"

namespace sim::cli {

/// Whether --diagram names a file that can be drawn and written. If not, this is reported on stderr.
bool can_write_diagram(const ViewArguments& arguments);
Exit write_diagrams(const ViewArguments& arguments, viz::Session& session, const viz::Door& door, const viz::ViewOptions& options);

DrawnSvg draw_part_as_svg(viz::Session& session, const viz::Door& door, const WantedSvg& wanted);

}  // namespace sim::cli
