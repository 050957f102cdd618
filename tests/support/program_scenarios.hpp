// Small scenarios of real programs, each with a context of its own.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "sim/check/catalog.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/unit/catch.hpp"
#include "tools/host/os/program_context.hpp"

namespace sim::testing {

/// A temporary one.
class Folder {
 public:
  Folder() { REQUIRE(mkdtemp(path_.data()) != nullptr); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  ~Folder() {
    std::error_code none;
    std::filesystem::remove_all(path_, none);
  }

  /// Returns the file's path.
  std::string write(const std::string& name, const std::string& text) const {
    std::string file = path_ + "/" + name;
    std::ofstream(file) << text;
    return file;
  }

 private:
  std::string path_ = std::filesystem::temp_directory_path() / "faultline-XXXXXX";
};

/// Its scenarios may run these programs, whatever the command line allows.
inline Registry registry_of(void (*add_protocols)(check::Catalog&), const std::vector<std::string>& allowed) {
  check::Catalog catalog;
  add_protocols(catalog);
  Registry registry;
  for (check::SystemInfo& system : catalog.systems) registry.add(std::move(system));
  registry.make_program_contexts_with([allowed] { return std::make_shared<ProgramContext>(ProgramContext{.allowed = allowed}); });
  return registry;
}

/// With one node, n1.
inline Scenario one_system(const std::string& protocol, const Value& config, const std::string& duration,
                           const Registry& registry) {
  const Value system = Value::Map{{"protocol", protocol}, {"nodes", std::int64_t{1}}, {"config", config}};
  Loaded loaded = load_scenario(Value::Map{{"name", "one"}, {"systems", Value::List{system}}, {"duration", duration}}, registry);
  for (const Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
  return *std::move(loaded.scenario);
}

}  // namespace sim::testing
