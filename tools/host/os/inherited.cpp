#include "tools/host/os/inherited.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace sim::cli {

namespace {

bool is_for_runtimes(std::string_view name) {
  constexpr std::array<std::string_view, 10> names{"PATH",   "HOME",   "USER",    "TMPDIR",  "LD_LIBRARY_PATH",
                                                   "GOPATH", "GOROOT", "GOCACHE", "GODEBUG", "CLASSPATH"};
  constexpr std::array<std::string_view, 15> prefixes{"PYTHON", "PYENV_", "VIRTUAL_ENV", "CONDA_PREFIX", "NODE_",
                                                      "NVM_",   "JAVA_",  "RUBY",        "RBENV_",       "GEM_",
                                                      "RUST",   "CARGO_", "DOTNET_",     "ASDF_",        "ERL_"};
  return std::find(names.begin(), names.end(), name) != names.end() ||
         std::any_of(prefixes.begin(), prefixes.end(), [&](std::string_view prefix) { return name.starts_with(prefix); });
}

}  // namespace

std::map<std::string, std::string> inherited_variables(const std::vector<std::string>& asked) {
  std::map<std::string, std::string> out;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::string name(text.substr(0, text.find('=')));
    const bool is_asked = std::find(asked.begin(), asked.end(), name) != asked.end();
    if (name.size() < text.size() && (is_asked || is_for_runtimes(name))) out[name] = text.substr(name.size() + 1);
  }
  return out;
}

}  // namespace sim::cli
