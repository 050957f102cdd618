// simulate: the host. It reads the command line, and loads a protocol or a tool when that is needed.
#include "sim/cli/arguments.hpp"
#include "sim/cli/check.hpp"
#include "sim/cli/diff.hpp"
#include "sim/cli/drill.hpp"
#include "sim/cli/explore.hpp"
#include "sim/cli/export.hpp"
#include "sim/cli/import.hpp"
#include "sim/cli/maelstrom.hpp"
#include "sim/cli/mutants.hpp"
#include "sim/cli/omp.hpp"
#include "sim/cli/replay.hpp"
#include "sim/cli/run.hpp"
#include "sim/cli/shrink.hpp"
#include "sim/cli/soak.hpp"
#include "sim/cli/sweep.hpp"
#include "sim/cli/view.hpp"
#include "sim/cli/why.hpp"
#include "sim/lab/commands.hpp"
#include "sim/modules/loader.hpp"
#include "sim/os/terminal.hpp"
#include "sim/programs/mpi/mpirun.hpp"
#include "sim/store/manifest_files.hpp"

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
Exit check_histories(const CheckOptions& options) { return IN_TOOL("check", check_histories)(options); }

namespace lab {

Exit lab_list(const Arguments& arguments) { return IN_TOOL("lab", lab_list)(arguments); }
Exit lab_start(const Arguments& arguments) { return IN_TOOL("lab", lab_start)(arguments); }
Exit lab_check(const Arguments& arguments, const Registry& registry) { return IN_TOOL("lab", lab_check)(arguments, registry); }
Exit lab_hint(const Arguments& arguments) { return IN_TOOL("lab", lab_hint)(arguments); }
Exit lab_answer(const Arguments& arguments, const Registry& registry) { return IN_TOOL("lab", lab_answer)(arguments, registry); }
Exit lab_grade(const GradeArguments& arguments, const Registry& registry) { return IN_TOOL("lab", lab_grade)(arguments, registry); }
Exit lab_judge(const Registry& registry) { return IN_TOOL("lab", lab_judge)(registry); }

}  // namespace lab

}  // namespace sim::cli

int main(int argc, char** argv) {
  sim::Registry registry;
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
