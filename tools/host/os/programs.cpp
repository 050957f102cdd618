#include "tools/host/os/programs.hpp"

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "tools/host/os/heard.hpp"
#include "tools/host/os/program_context.hpp"

namespace sim {

bool ProgramContext::allows(const std::string& program) const {
  const auto is_it = [&](const std::string& known) {
    std::error_code none;
    return known == program || std::filesystem::equivalent(known, program, none);
  };
  return allows_all || std::ranges::any_of(allowed, is_it);
}

void ProgramContext::announce(const verdicts::Remark& remark) const {
  if (listener) listener(remark);
}

}  // namespace sim

namespace sim::cli {

namespace {

const std::shared_ptr<ProgramContext>& command_line() {
  static const auto context = std::make_shared<ProgramContext>(
      ProgramContext{.folder_for_nodes = std::string(), .inspection = NodeInspection{}, .listener = hear});
  return context;
}

}  // namespace

std::shared_ptr<ProgramContext> context_from_command_line() {
  const ProgramContext& given = *command_line();
  return std::make_shared<ProgramContext>(ProgramContext{.allowed = given.allowed,
                                                         .allows_all = given.allows_all,
                                                         .remembers_steps = given.remembers_steps,
                                                         .listener = given.listener});
}

std::string admit_programs(const Value& /*config*/, std::shared_ptr<ProgramContext>& context) {
  if (!context) context = context_from_command_line();
  return {};
}

std::shared_ptr<ProgramContext> context_or_default(const std::shared_ptr<ProgramContext>& given) {
  return given ? given : command_line();
}

std::string folder_for_nodes(const ProgramContext& context) { return context.folder_for_nodes.value_or(folder_for_nodes()); }

NodeInspection inspection_of_nodes(const ProgramContext& context) { return context.inspection.value_or(inspection_of_nodes()); }

void allow_program(const std::string& path) { command_line()->allowed.push_back(path); }

void allow_all_programs() { command_line()->allows_all = true; }

bool program_allowed(const std::string& path) { return command_line()->allows(path); }

std::string first_allowed_program() { return command_line()->first_allowed(); }

std::vector<std::string> all_allowed_programs() { return command_line()->allowed; }

void remember_steps_of_programs() { command_line()->remembers_steps = true; }

bool steps_are_remembered() { return command_line()->remembers_steps; }

void set_folder_for_nodes(const std::string& folder) { command_line()->folder_for_nodes = folder; }

std::string folder_for_nodes() { return *command_line()->folder_for_nodes; }

NodeInspection& inspection_of_nodes() { return *command_line()->inspection; }

}  // namespace sim::cli
