// simulate: the host. It reads the command line, and loads a protocol or a tool when that is needed.
#include <algorithm>

#include "tools/cli/arguments.hpp"
#include "tools/cli/drop_in.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/files/manifest_files.hpp"
#include "tools/host/modules/loader.hpp"
#include "tools/host/os/crash.hpp"
#include "tools/host/os/terminal.hpp"

int main(int argc, char** argv) {
  std::vector<std::string> words(argv, argv + argc);
  if (const std::optional<int> code = sim::cli::run_drop_in_compiler(words)) return *code;
  words = sim::cli::with_drop_in_launcher(std::move(words));
  std::vector<char*> pointers(words.size() + 1);
  std::transform(words.begin(), words.end(), pointers.begin(), [](std::string& word) { return word.data(); });
  argc = static_cast<int>(words.size());
  argv = pointers.data();

  sim::Registry registry;
  sim::cli::report_crashes(registry, argc, argv);
  sim::cli::convert_manifests_with(sim::cli::convert_manifests);
  const auto prepare = [&](const std::vector<std::string>& modules) {
    registry.fall_back_on(sim::cli::stock_shelf());
    for (const std::string& path : modules) {
      const std::string why = sim::cli::load_own_module(path, registry);
      if (why.empty()) continue;
      sim::cli::complain(std::string("--load ").append(path).append(": ").append(why));
      return false;
    }
    return true;
  };
  const auto prepare_completion = [&] {
    sim::cli::never_build_modules();
    registry.fall_back_on(sim::cli::stock_shelf());
  };
  const int code = sim::cli::run_arguments(argc, argv, registry, {.prepare = prepare, .prepare_completion = prepare_completion});
  if (code != 0) sim::cli::forbid_success();
  return code;
}
