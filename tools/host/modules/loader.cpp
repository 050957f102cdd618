#include "tools/host/modules/loader.hpp"

#include <dlfcn.h>

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <fstream>
#include <mutex>
#include <sstream>
#include <vector>

#include "protocols/compute/mpi/launcher.hpp"
#include "sim/check/catalog.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

namespace fs = std::filesystem;
using AddProtocols = void (*)(check::Catalog&);

// At once, so that a missing function is an error now and not in the middle of a run. Global, because a message type is known by
// one address in all modules.
constexpr int kBinding = RTLD_NOW | RTLD_GLOBAL;

[[noreturn]] void give_up(const std::string& why) {
  complain(why);
  std::exit(static_cast<int>(Exit::usage));
}

fs::path module_folder() { return home_folder() / "lib/faultline"; }

void* open_stock(const std::string& module, std::string_view what) {
  const fs::path file = module_folder() / (module + ".so");
  if (const std::string why = provide(file, "module_" + module, what); !why.empty()) give_up(why);
  void* handle = dlopen(file.c_str(), kBinding);
  if (handle != nullptr) return handle;
  const std::string why = dlerror();
  // The viewer links OpenGL, but a screenshot calls none of it. The package has a copy for systems without one.
  if (dlopen((module_folder() / "opengl/libGL.so.1").c_str(), kBinding) != nullptr) handle = dlopen(file.c_str(), kBinding);
  if (handle == nullptr) give_up(fmt::format("{} cannot be loaded: {}", what, why));
  return handle;
}

const protocols::mpi::Launcher* load_mpi_launcher() {
  static const auto find = reinterpret_cast<protocols::mpi::FindLauncher>(tool_function("mpirun", "faultline_mpi_launcher"));
  return find();
}

class StockShelf final : public Shelf {
 public:
  // The index has a line for each protocol: its module, family, name and summary. A part has only the first.
  StockShelf() {
    protocols::mpi::find_launcher = load_mpi_launcher;
    std::ifstream index(module_folder() / "index.tsv");
    if (!index) give_up(fmt::format("the modules of this program are missing: there is no {}", module_folder().string()));
    for (std::string line; std::getline(index, line);) {
      std::istringstream cells(line);
      std::string name;
      Listing listed;
      for (std::string* cell : {&name, &listed.family, &listed.name, &listed.summary}) std::getline(cells, *cell, '\t');
      if (modules_.empty() || modules_.back().name != name) modules_.emplace_back().name = name;
      if (!listed.name.empty()) modules_.back().listed.push_back(std::move(listed));
    }
  }

  bool allows(const std::string& program) const override { return program_allowed(program); }

  std::vector<Listing> listing() const override {
    std::vector<Listing> out;
    for (const Module& module : modules_) out.insert(out.end(), module.listed.begin(), module.listed.end());
    return out;
  }

  const check::SystemInfo* find(std::string_view name) const override {
    const std::lock_guard lock(mutex_);
    for (Module& module : modules_) {
      if (std::none_of(module.listed.begin(), module.listed.end(), [&](const Listing& it) { return it.name == name; })) continue;
      if (!module.added) {
        if (!may_build_ && stamp_of(module_folder() / (module.name + ".so")) != Stamp::same) return nullptr;
        open(module);
        add(module);
      }
      return module.protocols.find(name);
    }
    return nullptr;
  }

  const check::SystemInfo* system_of(const AnyNode& node) const override {
    const std::lock_guard lock(mutex_);
    for (Module& module : modules_) {
      if (opened_more_) add(module);  // a module brings those that it uses
      if (const check::SystemInfo* system = module.protocols.system_of(node); system != nullptr) return system;
    }
    opened_more_ = false;
    return nullptr;
  }

  /// Opens all parts, or all systems, so that a user's module finds their functions.
  void open_all(bool parts) {
    const std::lock_guard lock(mutex_);
    for (const Module& module : modules_) {
      if (module.listed.empty() == parts) open(module);
    }
  }

  void never_build() { may_build_ = false; }

 private:
  struct Module {
    std::string name;
    std::vector<Listing> listed;
    bool added = false;
    Registry protocols;
  };

  void open(const Module& module) const {
    open_stock(module.name, "the module " + module.name);
    opened_more_ = true;
  }

  /// Takes the protocols of a module, if it is in memory.
  static void add(Module& module) {
    if (module.added || module.listed.empty()) return;
    const auto entry = reinterpret_cast<AddProtocols>(dlsym(RTLD_DEFAULT, ("faultline_add_" + module.name).c_str()));
    if (entry == nullptr) return;
    check::Catalog catalog;
    entry(catalog);
    for (check::SystemInfo& system : catalog.systems) module.protocols.add(std::move(system), module.listed.front().family);
    for (const std::string& mistake : module.protocols.mistakes()) give_up(mistake);
    module.added = true;
  }

  mutable std::mutex mutex_;
  mutable std::deque<Module> modules_;
  mutable bool opened_more_ = true;
  bool may_build_ = true;
};

// It is never destroyed: threads may still run when the program gives up.
StockShelf& the_shelf() {
  static auto* const shelf = new StockShelf;
  return *shelf;
}

/// Opens a user's module. It is not linked with the checkers, parts and systems that it uses, so they are loaded if it needs them.
void* open_own(const fs::path& file, std::string& error) {
  const auto tried = [&] {
    void* const handle = dlopen(file.c_str(), kBinding);
    error = handle == nullptr ? dlerror() : "";
    return handle;
  };
  void* handle = tried();
  for (const std::string tool : {"checkers", "arrivals"}) {  // the host's own parts (deferred.cpp)
    if (handle != nullptr || error.find("undefined symbol") == std::string::npos) break;
    open_stock("tool_" + tool, "the tool " + tool);
    handle = tried();
  }
  for (const bool parts : {true, false}) {
    if (handle != nullptr || error.find("9protocols") == std::string::npos) break;  // the namespace, in a mangled name
    the_shelf().open_all(parts);
    handle = tried();
  }
  return handle;
}

}  // namespace

const Shelf& stock_shelf() { return the_shelf(); }

void never_build_modules() { the_shelf().never_build(); }

void* tool_function(std::string_view tool, const char* name) {
  const std::string what = fmt::format("the tool {}", tool);
  void* const function = dlsym(open_stock(fmt::format("tool_{}", tool), what), name);
  if (function == nullptr) give_up(fmt::format("{} has no function {}", what, name));
  return function;
}

std::string load_own_module(const std::string& path, Registry& registry) {
  std::error_code none;
  if (!fs::is_regular_file(path, none)) return "there is no such file";
  const Stamp stamp = stamp_of(path);
  if (stamp == Stamp::none)
    return "this is no module of Faultline: one of its sources needs FAULTLINE_MODULE (sim/modules/module.hpp)";
  if (stamp == Stamp::other) return "this module is stale: it was built with the headers of another Faultline. Build it again";
  std::string error;
  void* const handle = open_own(fs::absolute(path, none), error);
  if (handle == nullptr) return "this module cannot be loaded: " + error;
  const auto probe = reinterpret_cast<const void* (*)()>(dlsym(handle, "faultline_module_probe"));
  const auto entry = reinterpret_cast<AddProtocols>(dlsym(handle, "faultline_module"));
  if (probe == nullptr || entry == nullptr || probe() != &kPayloadType<Text>) {
    return "this module is linked wrongly: it has its own copy of each message type, so it would ignore the messages of others. "
           "Build it without -fvisibility=hidden, -Bsymbolic and version scripts";
  }
  check::Catalog catalog;
  entry(catalog);
  if (catalog.systems.empty()) return "this module adds no protocol";
  for (check::SystemInfo& system : catalog.systems) {
    const auto same = [&](const check::SystemInfo& known) { return known.name == system.name; };
    if (std::any_of(registry.systems().begin(), registry.systems().end(), same))
      return fmt::format("a protocol \"{}\" is loaded already", system.name);
    registry.add(std::move(system), "loaded");
  }
  return {};
}

}  // namespace sim::cli
