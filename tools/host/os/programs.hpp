// The programs that the user has allowed on this command line. A scenario that is loaded takes them into a context of its own
// (program_context.hpp), and runs no other.
#pragma once

#include <string>
#include <vector>

#include "sim/core/value.hpp"

namespace sim::cli {

/// Call these before a scenario is opened, and before there are threads.
void allow_program(const std::string& path);
/// For a command that runs nothing.
void allow_all_programs();
/// Whether this is one of them: by the same path, or by another path of the same file.
bool program_allowed(const std::string& path);
/// The one that was allowed first. Empty: none was.
std::string first_allowed_program();
std::vector<std::string> all_allowed_programs();

/// As ProgramContext::remembers_steps, for the scenarios that are loaded from now on. For commands that repeat much of a run, and
/// do not have to prove that it repeats.
void remember_steps_of_programs();
bool steps_are_remembered();

/// A worker says nothing of what it hears on stderr. It exports that, and rank 0 imports it.
void keep_remarks_quiet();
Value export_remarks();
void import_remarks(const Value& remarks);

/// A system whose nodes have real files offers a text of this name (Spec::show). To make it, it saves them into that folder, and
/// the text names the nodes for which it could not.
inline constexpr const char* kNodeFiles = "node-files";
void set_folder_for_nodes(const std::string& folder);
std::string folder_for_nodes();
/// What else is done in the nodes then. It leaves the files `core.PID` and `output` in a node's folder.
struct NodeInspection {
  std::string node{};     ///< empty: each server
  std::string command{};  ///< for the shell; empty: none
  bool dumps_cores = false;
};
NodeInspection& inspection_of_nodes();

}  // namespace sim::cli
