#include "sim/cli/cli.hpp"

#include "sim/cli/arguments.hpp"
#include "sim/lab/program.hpp"
#include "sim/os/terminal.hpp"
#include "sim/store/manifest_files.hpp"

namespace sim::cli {

namespace {

int run_linked(int argc, char** argv, const Registry& registry, const std::function<void()>& fill) {
  convert_manifests_with(convert_manifests);
  const auto prepare = [&](const std::vector<std::string>& modules) {
    if (!modules.empty()) {
      complain("--load: this program is linked with its protocols. Only `simulate` itself loads modules");
      return false;
    }
    fill();
    lab::warn_if_old();
    return true;
  };
  return run_arguments(argc, argv, registry, {.prepare = prepare, .prepare_completion = fill});
}

}  // namespace

int run(int argc, char** argv, const Registry& registry) {
  return run_linked(argc, argv, registry, [] {});
}

int run(int argc, char** argv, void (*add_systems)(Registry&)) {
  Registry registry;
  return run_linked(argc, argv, registry, [&] { add_systems(registry); });
}

}  // namespace sim::cli
