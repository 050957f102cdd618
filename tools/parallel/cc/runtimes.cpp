#include "tools/parallel/cc/runtimes.hpp"

#include "tools/host/os/home.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli::cc {

std::filesystem::path runtime_folder() { return home_folder() / "lib/faultline"; }

std::filesystem::path include_folder() { return runtime_folder() / "include"; }

// A report names a call by its return address, which a tail call does not have.
Words common_flags() { return {"-g", "-fno-optimize-sibling-calls"}; }

std::filesystem::path runtime_file(const std::string& name) {
  std::filesystem::path file = runtime_folder() / ("libfaultline-" + name + ".so");
  const std::string why = provide(file, "faultline_" + name + "_runtime", "the runtime " + file.filename().string());
  if (why.empty()) return file;
  complain(why);
  return {};
}

}  // namespace sim::cli::cc
