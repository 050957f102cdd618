// simulate: the host. It reads the command line, and loads a protocol or a tool when that is needed.
#include <algorithm>

#include "tools/check/command.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/drop_in.hpp"
#include "tools/diff/command.hpp"
#include "tools/drill/command.hpp"
#include "tools/explore/command.hpp"
#include "tools/export/command.hpp"
#include "tools/host/files/crash_report.hpp"
#include "tools/host/files/manifest_files.hpp"
#include "tools/host/modules/loader.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/import/command.hpp"
#include "tools/lab/commands.hpp"
#include "tools/mutants/command.hpp"
#include "tools/programs/cc/command.hpp"
#include "tools/programs/maelstrom/command.hpp"
#include "tools/programs/mpi/mpirun/command.hpp"
#include "tools/programs/openmp/omp/command.hpp"
#include "tools/programs/servers/compose/command.hpp"
#include "tools/replay/command.hpp"
#include "tools/run/command.hpp"
#include "tools/shrink/command.hpp"
#include "tools/soak/command.hpp"
#include "tools/sweep/command.hpp"
#include "tools/view/command.hpp"
#include "tools/why/command.hpp"

// The commands of the tools. Each passes its call on to the function of the same name in its module.
#define IN_TOOL(tool, function) reinterpret_cast<decltype(&(function))>(tool_function(tool, #function))

namespace sim::cli {

Exit verify_run(const Scenario& scenario, std::uint64_t seed) { return IN_TOOL("search", verify_run)(scenario, seed); }
Exit sweep_seeds(const SweepOptions& options, const Registry& registry) {
  return IN_TOOL("search", sweep_seeds)(options, registry);
}
Exit compare_settings(const CompareOptions& options, const Registry& registry) {
  return IN_TOOL("search", compare_settings)(options, registry);
}
Exit hunt_mutants(const MutantsOptions& options, const Registry& registry) {
  return IN_TOOL("search", hunt_mutants)(options, registry);
}
Exit soak_scenarios(const SoakOptions& options, const Registry& registry) {
  return IN_TOOL("search", soak_scenarios)(options, registry);
}
Exit explore_states(const ExploreOptions& options, const Registry& registry) {
  return IN_TOOL("search", explore_states)(options, registry);
}
Exit replay_bundle(const ReplayOptions& options, const Registry& registry) {
  return IN_TOOL("search", replay_bundle)(options, registry);
}
Exit explain_failure(const WhyOptions& options, const Registry& registry) {
  return IN_TOOL("search", explain_failure)(options, registry);
}
Exit shrink_bundle(const ShrinkArguments& arguments, const Registry& registry) {
  return IN_TOOL("search", shrink_bundle)(arguments, registry);
}
Exit diff_runs(const DiffOptions& options, const Registry& registry) { return IN_TOOL("search", diff_runs)(options, registry); }
Exit export_run(const ExportArguments& arguments, const Registry& registry) {
  return IN_TOOL("export", export_run)(arguments, registry);
}
Exit import_files(const ImportOptions& options, const Registry& registry) {
  return IN_TOOL("import", import_files)(options, registry);
}
Exit drill_manifests(const DrillOptions& options, const Registry& registry) {
  return IN_TOOL("drill", drill_manifests)(options, registry);
}
void convert_manifests(const ManifestCall& call, const Registry& registry, Converted& out) {
  IN_TOOL("manifests", convert_manifests)(call, registry, out);
}
Exit view_run(const ViewArguments& arguments, const Registry& registry) { return IN_TOOL("view", view_run)(arguments, registry); }
Exit run_openmp(const OmpOptions& options) { return IN_TOOL("omp", run_openmp)(options); }
Exit maelstrom_test(const MaelstromOptions& options) { return IN_TOOL("maelstrom", maelstrom_test)(options); }
Exit maelstrom_serve(const std::string& program) { return IN_TOOL("maelstrom", maelstrom_serve)(program); }
Exit run_mpi_program(const MpirunOptions& options, const Registry& registry) {
  return IN_TOOL("mpirun", run_mpi_program)(options, registry);
}
int compile_program(const Wrapper& wrapper, const std::vector<std::string>& words) {
  return IN_TOOL("cc", compile_program)(wrapper, words);
}
Exit test_compose(const TestOptions& options, const Registry& registry) { return IN_TOOL("test", test_compose)(options, registry); }
Exit check_histories(const CheckOptions& options) { return IN_TOOL("check", check_histories)(options); }

namespace lab {

Exit lab_list(const Arguments& arguments) { return IN_TOOL("lab", lab_list)(arguments); }
Exit lab_start(const Arguments& arguments) { return IN_TOOL("lab", lab_start)(arguments); }
Exit lab_check(const Arguments& arguments, const Registry& registry) { return IN_TOOL("lab", lab_check)(arguments, registry); }
Exit lab_hint(const Arguments& arguments) { return IN_TOOL("lab", lab_hint)(arguments); }
Exit lab_answer(const Arguments& arguments, const Registry& registry) { return IN_TOOL("lab", lab_answer)(arguments, registry); }
Exit lab_grade(const GradeArguments& arguments, const Registry& registry) { return IN_TOOL("lab", lab_grade)(arguments, registry); }
Exit lab_hand_out(const HandOutArguments& arguments) { return IN_TOOL("lab", lab_hand_out)(arguments); }
Exit lab_judge(const Registry& registry) { return IN_TOOL("lab", lab_judge)(registry); }

}  // namespace lab

}  // namespace sim::cli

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
  return sim::cli::run_arguments(argc, argv, registry, {.prepare = prepare, .prepare_completion = prepare_completion});
}
