// The programs that the user has allowed on this command line. A scenario or a bundle runs no other.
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

/// From now on, a program is not asked again for a step that it has made after the same inputs. For commands that repeat much of
/// a run, and do not have to prove that it repeats.
void remember_steps_of_programs();
bool steps_are_remembered();
/// While it exists, each step is made by its program all the same. For the runs that show whether a seed repeats.
class FreshSteps {
 public:
  FreshSteps();
  FreshSteps(const FreshSteps&) = delete;
  FreshSteps& operator=(const FreshSteps&) = delete;
  ~FreshSteps();

 private:
  bool were_remembered_;
};

/// What the programs of a node have done that is not simulated, in any run of this process. A sweep keeps no reports of its runs.
void add_remark_of_node(const std::string& node, const std::string& remark);
/// As sentences: "n1, n2 write through mmap".
std::vector<std::string> remarks_of_nodes();
/// The same for what a program has done outside of the seed's control. Each of the first few is said on stderr, once.
void add_remark_of_program(const std::string& sentence);
std::vector<std::string> remarks_of_programs();
void note_run_in_real_time();
bool programs_ran_in_real_time();
/// What traced programs were assumed not to do, because a trap does not work on their machine.
void note_missing_trap(const std::string& assumption);
std::vector<std::string> noted_missing_traps();
/// This machine has not let a node start. The advice has no subject: "cannot be traced: ...". Empty: none was refused.
void note_refusal_of_tracer(const std::string& advice);
std::string refusal_of_tracer();

/// A worker says none of all this itself. It exports it, and rank 0 imports it.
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
