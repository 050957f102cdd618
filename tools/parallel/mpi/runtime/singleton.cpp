#include "tools/parallel/mpi/runtime/singleton.hpp"

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

namespace faultline::mpi {

namespace {

/// Empty: the first mpiexec in PATH is another one, or there is none.
std::string drop_in_launcher() {
  const char* path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::string launcher = folder + "/mpiexec";
    if (access(launcher.c_str(), X_OK) != 0) continue;
    std::error_code missing;
    return std::filesystem::canonical(folder, missing).string().ends_with("lib/faultline/bin") ? launcher : "";
  }
  return {};
}

}  // namespace

void restart_as_singleton() {
  // Under a real launcher, each process would become a job of its own, and all would seem to be well.
  for (const char* variable : {"OMPI_COMM_WORLD_SIZE", "PMI_RANK", "PMIX_RANK"}) {
    if (std::getenv(variable) != nullptr) return;
  }
  const std::string launcher = drop_in_launcher();
  std::error_code missing;
  const std::string program = std::filesystem::read_symlink("/proc/self/exe", missing).string();
  if (launcher.empty() || missing) return;
  std::vector<std::string> words{launcher, "-n", "1", "--", program};
  std::ifstream command_line("/proc/self/cmdline");
  std::string word;
  std::getline(command_line, word, '\0');  // its own name
  while (std::getline(command_line, word, '\0')) words.push_back(word);
  command_line.close();
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& it : words) pointers.push_back(it.data());
  pointers.push_back(nullptr);
  std::fprintf(stderr, "%s has no launcher, so it starts again under `mpiexec -n 1`\n", program.c_str());
  execv(launcher.c_str(), pointers.data());
}

}  // namespace faultline::mpi
