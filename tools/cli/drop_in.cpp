#include "tools/cli/drop_in.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "tools/host/os/home.hpp"
#include "tools/parallel/cc/command.hpp"
#include "tools/parallel/mpi/mpirun/launchers.hpp"

namespace sim::cli {

namespace {

std::string called_name(const std::vector<std::string>& words) {
  return words.empty() ? "" : std::filesystem::path(words.front()).filename().string();
}

}  // namespace

void leave_drop_in_folders() {
  const char* path = std::getenv("PATH");
  if (path == nullptr) return;
  std::vector<std::string> kept;
  std::istringstream folders(std::string(path) + ":");
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::error_code missing;
    if (!std::filesystem::canonical(folder, missing).string().ends_with(kDropInFolder)) kept.push_back(folder);
  }
  setenv("PATH", fmt::format("{}", fmt::join(kept, ":")).c_str(), 1);
}

std::optional<int> run_drop_in_compiler(const std::vector<std::string>& words) {
  const std::string name = called_name(words);
  for (const Wrapper& wrapper : kDropInWrappers) {
    if (wrapper.name != name) continue;
    leave_drop_in_folders();
    return compile_program(wrapper, {words.begin() + 1, words.end()});
  }
  return std::nullopt;
}

std::vector<std::string> with_drop_in_launcher(std::vector<std::string> words) {
  if (const std::string name = called_name(words); name != "mpiexec" && name != "mpirun") return words;
  std::vector<std::string> out{(home_folder() / "bin/simulate").string(), "mpirun", std::string(mpi::kAsLauncher)};
  // The command line belongs to a Makefile or to ctest, so Faultline's own options come from outside.
  const char* options = std::getenv("FAULTLINE_MPIRUN");
  std::istringstream stream(options == nullptr ? "" : options);
  for (std::string word; stream >> word;) out.push_back(word);
  out.insert(out.end(), words.begin() + 1, words.end());
  return out;
}

}  // namespace sim::cli
