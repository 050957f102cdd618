#include "tools/programs/mpi/binary.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "protocols/compute/mpi/wire.hpp"
#include "tools/host/os/home.hpp"

namespace sim::cli::mpi {

std::string runtime_folder() { return (home_folder() / "lib/faultline").string(); }

Binary examine(const std::string& path) {
  using namespace std::string_view_literals;
  using protocols::mpi::kRuntimeLibrary;
  struct stat facts {};
  if (stat(path.c_str(), &facts) != 0) return {std::strerror(errno)};
  if (!S_ISREG(facts.st_mode) || access(path.c_str(), X_OK) != 0)
    return {"this is no executable file. `simulate cc` makes one of a source"};
  // The names that a program imports stand near its beginning.
  const std::size_t size = std::min<std::size_t>(static_cast<std::size_t>(facts.st_size), 64U << 20U);
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return {std::strerror(errno)};
  void* const bytes = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file, 0);
  close(file);
  const auto has = [&](std::string_view text) {
    return bytes != MAP_FAILED && memmem(bytes, size, text.data(), text.size()) != nullptr;
  };
  Binary out;
  if (!has(kRuntimeLibrary)) out.refusal = "it does not have Faultline's MPI. Build it with `simulate cc` or `simulate c++`";
  out.sanitized = has("__asan_init");
  for (const std::string_view name :
       {"\0stdin\0"sv, "\0scanf\0"sv, "99_scanf\0"sv, "23_scanf\0"sv, "\0getchar\0"sv, "\0_ZSt3cin\0"sv})
    out.reads_input = out.reads_input || has(name);
  if (bytes != MAP_FAILED) munmap(bytes, size);
  // A program with its own main() may lie anywhere. Its ranks use the runtime that they were linked with.
  if (out.refusal.empty() && home_is_build_tree())
    out.refusal = provide(std::filesystem::path(runtime_folder()) / kRuntimeLibrary, "faultline_mpi_runtime", "the MPI runtime");
  return out;
}

}  // namespace sim::cli::mpi
