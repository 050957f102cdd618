#include "tools/host/os/launcher.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <initializer_list>
#include <map>

#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

/// How the variables of Open MPI's and MPICH's launchers begin.
constexpr std::array<std::string_view, 11> kLauncherPrefixes{"OMPI_",
                                                             "ORTE_",
                                                             "PRTE_",
                                                             "PMIX_",
                                                             "PMI_",
                                                             "HYDRA_",
                                                             "HYDI_",
                                                             "MPI_LOCAL",
                                                             "MPIR_CVAR_",
                                                             "HFI_NO_BACKTRACE=",
                                                             "IPATH_NO_BACKTRACE="};

using Variables = std::map<std::string, std::string>;

Variables& hidden_variables() {
  static Variables hidden;
  return hidden;
}

std::string variable_name(const std::string& entry) { return entry.substr(0, entry.find('=')); }
std::string variable_value(const std::string& entry) { return entry.substr(entry.find('=') + 1); }

void replace_environment(const std::vector<std::string>& entries) {
  for (const std::string& entry : whole_environment()) unsetenv(variable_name(entry).c_str());
  for (const std::string& entry : entries) setenv(variable_name(entry).c_str(), variable_value(entry).c_str(), 1);
}

/// The first of these variables that is set, as a number of at least 1. 0 if none is set.
int number_from(std::initializer_list<const char*> variables) {
  for (const char* variable : variables) {
    const auto hidden = hidden_variables().find(variable);
    const char* text = hidden == hidden_variables().end() ? std::getenv(variable) : hidden->second.c_str();
    if (text != nullptr) return std::max(1, std::atoi(text));
  }
  return 0;
}

}  // namespace

// The variables of Open MPI, and of MPICH and similar libraries.
int mpi_processes() { return number_from({"OMPI_COMM_WORLD_SIZE", "PMI_SIZE"}); }

int mpi_processes_here() { return std::max(1, number_from({"OMPI_COMM_WORLD_LOCAL_SIZE", "MPI_LOCALNRANKS"})); }

LaunchedCall& launched_call() {
  static LaunchedCall call;
  return call;
}

void warn_of_unshared_work(std::string_view why) {
  if (mpi_processes() > 1)
    complain(fmt::format("{}: each of the {} processes of mpirun works and reports by itself", why, mpi_processes()));
}

void hide_launcher_variables() {
  if (mpi_processes() == 0) return;
  for (const std::string& entry : whole_environment()) {
    const auto begins_it = [&](std::string_view prefix) { return entry.starts_with(prefix); };
    if (std::none_of(kLauncherPrefixes.begin(), kLauncherPrefixes.end(), begins_it)) continue;
    hidden_variables()[variable_name(entry)] = variable_value(entry);
    unsetenv(variable_name(entry).c_str());
  }
}

LauncherVariables::LauncherVariables() : before_(whole_environment()) {
  for (const auto& [name, value] : hidden_variables()) setenv(name.c_str(), value.c_str(), 1);
}

LauncherVariables::~LauncherVariables() { replace_environment(before_); }

std::vector<std::string> whole_environment() {
  std::vector<std::string> out;
  for (char** entry = environ; *entry != nullptr; ++entry) out.emplace_back(*entry);
  return out;
}

void adopt_environment(const std::vector<std::string>& variables) {
  const char* folder = std::getenv("TMPDIR");
  const std::string own_folder = folder == nullptr ? "" : folder;
  replace_environment(variables);
  if (own_folder.empty()) {
    unsetenv("TMPDIR");
  } else {
    setenv("TMPDIR", own_folder.c_str(), 1);
  }
}

std::string host_name() {
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "an unknown host";
}

}  // namespace sim::cli
