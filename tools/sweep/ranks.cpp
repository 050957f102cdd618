#include "tools/sweep/ranks.hpp"

#include <dlfcn.h>
#include <unistd.h>

#include <fmt/format.h>

#include <cstdlib>

#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

Ranks::Ranks() {
  if (mpi_processes() < 2) return;
  const LauncherVariables for_mpi;
  // The program's run path has the folder of the modules. Open MPI's own plug-ins need its symbols to be global.
  void* const module = dlopen("tool_ranks.so", RTLD_NOW | RTLD_GLOBAL);
  void* const entry = module == nullptr ? nullptr : dlsym(module, "open_wire");
  if (entry == nullptr) {
    complain(
        fmt::format("this simulate was built without MPI, or its MPI library is missing ({}): mpirun would run the same sweep "
                    "several times",
                    dlerror()));
    std::exit(static_cast<int>(Exit::usage));
  }
  wire_.reset(reinterpret_cast<decltype(&open_wire)>(entry)());
  rank_ = wire_->rank();
  size_ = wire_->size();
  if (size_ == mpi_processes()) return;
  complain(
      fmt::format("this launcher does not fit: it started {} processes, but {}, with which this simulate was built, sees {}. "
                  "Use the mpirun of that library",
                  mpi_processes(), wire_->library(), size_));
  wire_.reset();
  std::exit(static_cast<int>(Exit::usage));
}

Ranks::~Ranks() { leave(); }

void Ranks::leave() {
  if (!wire_) return;
  const LauncherVariables for_mpi;
  wire_.reset();
  rank_ = 0;
  size_ = 1;
}

std::string Ranks::share(std::string text) {
  if (wire_) wire_->share(text);
  return text;
}

void Ranks::send(int to, std::string_view text) { wire_->send(to, text); }

std::optional<Ranks::Letter> Ranks::poll() { return wire_ ? wire_->poll() : std::nullopt; }

Ranks::Letter Ranks::wait() {
  while (true) {
    if (auto letter = poll()) return *std::move(letter);
    usleep(kNapMicroseconds);
  }
}

}  // namespace sim::cli
