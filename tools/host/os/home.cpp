#include "tools/host/os/home.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "tools/host/os/spawn.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"

namespace sim::cli {

namespace {

constexpr std::string_view kWanted = "not-yet-built:";

std::filesystem::path build_script() { return home_folder() / "build-on-demand.sh"; }

/// Runs the script of the build tree, which shows progress and errors on stderr. True if it succeeded.
bool build_target(const std::string& target) {
  const Spawned shell = spawn({.arguments = {"/bin/sh", build_script().string(), target}});
  if (!shell) {
    complain("cannot start /bin/sh: " + shell.why());
    return false;
  }
  return wait_for_end(shell.pid) == 0;
}

/// While it exists, no other process builds in the tree. A shared lock allows others to read.
class BuildLock {
 public:
  explicit BuildLock(int kind) : file_(open(home_folder().c_str(), O_RDONLY | O_CLOEXEC)) {
    while (file_ >= 0 && flock(file_, kind) != 0 && errno == EINTR) {
    }
  }
  BuildLock(const BuildLock&) = delete;
  BuildLock& operator=(const BuildLock&) = delete;
  ~BuildLock() {
    if (file_ >= 0) close(file_);
  }

 private:
  int file_;
};

}  // namespace

std::filesystem::path home_folder() {
  std::error_code none;
  return std::filesystem::read_symlink("/proc/self/exe", none).parent_path().parent_path();
}

bool home_is_build_tree() {
  std::error_code none;
  return std::filesystem::exists(build_script(), none);
}

Stamp stamp_of(const std::filesystem::path& file) {
  const int opened = open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (opened < 0) return Stamp::none;
  struct stat facts {};
  const std::size_t size = fstat(opened, &facts) == 0 ? static_cast<std::size_t>(facts.st_size) : 0;
  void* const bytes = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, opened, 0);
  close(opened);
  if (bytes == MAP_FAILED) return Stamp::none;
  const auto has = [&](std::string_view text) { return memmem(bytes, size, text.data(), text.size()) != nullptr; };
  const std::string_view own = built_stamp();
  Stamp out = Stamp::same;
  if (!has(own)) out = has(own.substr(0, own.find(':') + 1)) ? Stamp::other : Stamp::none;
  munmap(bytes, size);
  return out;
}

std::string provide(const std::filesystem::path& file, const std::string& target, std::string_view what) {
  const bool buildable = home_is_build_tree();
  if (!buildable && stamp_of(file) == Stamp::same) return {};
  if (buildable) {
    if (const BuildLock reading(LOCK_SH); stamp_of(file) == Stamp::same) return {};
    if (std::getenv(kParentBuilds) != nullptr) return std::string(kWanted) + target;
    const BuildLock writing(LOCK_EX);
    if (stamp_of(file) == Stamp::same) return {};  // another process was faster
    complain(fmt::format("building {} on demand (`./faultline build` builds everything)", what));
    if (!build_target(target)) return fmt::format("{} could not be built", what);
    if (stamp_of(file) == Stamp::same) return {};
  }
  if (stamp_of(file) == Stamp::none) return fmt::format("{} is missing: {} is not there, or is damaged", what, file.string());
  return fmt::format("{} is stale: it was built from other headers than this program. {}", file.string(),
                     buildable ? "Run the command again, or `./faultline build`" : "Install Faultline again");
}

std::string wanted_target(std::string_view errors) {
  const std::size_t at = errors.rfind(kWanted);
  if (at == std::string_view::npos) return {};
  const std::string_view rest = errors.substr(at + kWanted.size());
  return std::string(rest.substr(0, rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_")));
}

bool build_for_child(const std::string& target) {
  // A student's program can write anything on stderr.
  if (!target.starts_with("module_") && !target.ends_with("_runtime")) return false;
  const BuildLock writing(LOCK_EX);
  complain(fmt::format("building {} on demand (`./faultline build` builds everything)", target));
  return build_target(target);
}

}  // namespace sim::cli
