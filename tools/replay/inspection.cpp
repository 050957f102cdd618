#include "tools/replay/inspection.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/core/words.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

std::set<std::filesystem::path> sorted_entries(const std::filesystem::path& folder) {
  std::error_code none;
  return {std::filesystem::directory_iterator(folder, none), std::filesystem::directory_iterator()};
}

std::string wrong_inspection(const Scenario& scenario, const ReplayOptions& options) {
  if (!options.core && options.exec.empty()) return options.node.empty() ? "" : "--node needs --exec or --core";
  if (!scenario.has(&check::SystemTraits::has_real_files)) return "--exec and --core are for real servers, and this run has none";
  if (options.node.empty() || scenario.find_node(options.node)) return {};
  return fmt::format("--node: unknown node \"{}\", {}", options.node, expected_one_of(options.node, scenario.node_names));
}

}  // namespace

bool ask_for_inspection(const Scenario& scenario, const ReplayOptions& options) {
  const std::string mistake = wrong_inspection(scenario, options);
  if (!mistake.empty()) complain(mistake);
  ProgramContext& context = *context_or_default(scenario.program_context);
  context.inspection = NodeInspection{.node = options.node, .command = options.exec, .dumps_cores = options.core};
  context.keeps_logs = !options.until.empty();
  context.lists_unsynced = true;
  return mistake.empty();
}

Value inspected_in(const std::string& folder) {
  Value nodes = Value::Map{};
  for (const std::filesystem::path& node : sorted_entries(folder)) {
    for (const std::filesystem::path& file : sorted_entries(node)) {
      if (file.extension() == ".exe")
        tree::append(tree::slot(nodes, node.filename().string()), "cores", (node / file.stem()).string());
      if (file.filename() != "output") continue;
      std::ostringstream output;
      output << std::ifstream(file).rdbuf();
      tree::put(tree::slot(nodes, node.filename().string()), "output", exports::valid(output.str()));
    }
  }
  return nodes;
}

std::string inspected_text(const Value& inspected, const ReplayOptions& options) {
  std::string cores;
  std::string outputs;
  for (const auto& [node, results] : tree::members(inspected)) {
    for (const Value& core : tree::items(results, "cores"))
      cores += fmt::format("core       gdb {0}.exe {0}\n", tree::text(core, ""));
    if (tree::has(results, "output")) outputs += fmt::format("\n{}$ {}\n{}", node, options.exec, tree::text(results, "output"));
  }
  if (options.core && cores.empty()) cores = "core       none: no process runs at that moment, and none has crashed\n";
  return cores + outputs;
}

}  // namespace sim::cli
