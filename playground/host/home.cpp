// home.hpp in a browser: the installation lies in memory, and a module that is missing is fetched.
#include "tools/host/os/home.hpp"

#include <dlfcn.h>

#include <cstdlib>
#include <memory>
#include <sstream>

#include "playground/page.hpp"

namespace sim::cli {

std::filesystem::path home_folder() { return "/faultline"; }

bool home_is_build_tree() { return false; }

// The host and its modules come from one build.
Stamp stamp_of(const std::filesystem::path& file) { return std::filesystem::exists(file) ? Stamp::same : Stamp::none; }

std::string provide(const std::filesystem::path& file, const std::string& /*target*/, std::string_view what) {
  const std::unique_ptr<char, decltype(&std::free)> fetched(page_fetch_module(file.stem().c_str()), std::free);
  if (*fetched == '\0')
    return std::string(what) + " starts real programs, which a browser cannot do. Run this scenario with `simulate` on Linux";
  // These modules do not name those that they use, so they are opened here in their order.
  std::istringstream names(fetched.get());
  for (std::string name; names >> name;) {
    const std::filesystem::path module = file.parent_path() / (name + ".so");
    if (dlopen(module.c_str(), RTLD_NOW | RTLD_GLOBAL) == nullptr) return "the module " + name + " cannot be loaded: " + dlerror();
  }
  return {};
}

}  // namespace sim::cli
