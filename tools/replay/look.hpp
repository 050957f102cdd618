// Looking into the run of a bundle.
#pragma once

#include "sim/shrink/look.hpp"
#include "tools/explain/survey.hpp"
#include "tools/host/files/bundle.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/replay/command.hpp"

namespace sim::cli {

/// `replay --until --show`: the nodes at one moment.
Exit show_nodes(const OpenedBundle& opened, const ReplayOptions& options);
/// `replay --follow`: the causes of one event.
Exit follow_event(const OpenedBundle& opened, const ReplayOptions& options);

/// One event and its changes, as `replay --follow` prints it.
std::string step_text(const Survey& survey, const Look& look);

}  // namespace sim::cli
