// The files of a project, as Compose finds them (compose-go, cli/options.go).
#pragma once

#include "tools/programs/compose/command.hpp"

namespace sim::servers::compose {

/// Fills `files` and `env_files`, where the command line has left them to Compose's search and variables. Those of the shell count
/// without --shell-env: they only choose files, so no run depends on them later.
cli::TestOptions with_project_files(cli::TestOptions options);

}  // namespace sim::servers::compose
