#include "sim/cli/cli.hpp"

#include "tools/cli/arguments.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/files/manifest_files.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/lab/program.hpp"
#include "tools/parallel/mpi/process.hpp"

namespace sim::cli {

namespace {

int run_linked(int argc, char** argv, Registry& registry, const std::function<void()>& fill) {
  convert_manifests_with(convert_manifests);
#ifdef FAULTLINE_LINKS_MPIRUN
  protocols::mpi::find_launcher = faultline_mpi_launcher;
#endif
  const auto prepare = [&](const std::vector<std::string>& modules) {
    if (!modules.empty()) {
      complain("--load: this program is linked with its protocols. Only `simulate` itself loads modules");
      return false;
    }
    fill();
    report_crashes(registry, argc, argv);  // after fill(), which may assign a whole registry
#ifdef FAULTLINE_LINKS_LAB
    lab::warn_if_old();
#endif
    return true;
  };
  return run_arguments(argc, argv, registry, {.prepare = prepare, .prepare_completion = fill});
}

}  // namespace

int run(int argc, char** argv, const Registry& registry) {
  Registry supervised = registry;
  return run_linked(argc, argv, supervised, [] {});
}

int run(int argc, char** argv, void (*add_systems)(Registry&)) {
  Registry registry;
  return run_linked(argc, argv, registry, [&] { add_systems(registry); });
}

}  // namespace sim::cli
