#include "tools/parallel/mpi/binary.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "protocols/compute/mpi/wire.hpp"
#include "tools/host/os/home.hpp"
#include "tools/host/symbols/symbols.hpp"

namespace sim::cli::mpi {

namespace {

/// A library that starts no thread by itself, as a BLAS does.
bool is_basic_library(const std::string& library) {
  constexpr std::array<std::string_view, 6> kBasic{
      protocols::mpi::kRuntimeLibrary, "libc.so", "libm.so", "libstdc++.so", "libgcc_s.so", "ld-linux"};
  return std::any_of(kBasic.begin(), kBasic.end(), [&](std::string_view basic) { return library.starts_with(basic); });
}

bool may_use_cores(const Symbols& symbols) {
  if (!std::all_of(symbols.libraries.begin(), symbols.libraries.end(), is_basic_library)) return true;
  const bool threads = symbols.imports({"pthread_create", "thrd_create", "_ZNSt6thread", "clone"});
  const bool processes = symbols.imports({"fork", "_Fork", "vfork", "exec", "posix_spawn", "system", "popen"});
  const bool asks = symbols.imports({"sched_", "pthread_getaffinity", "pthread_setaffinity", "getcpu", "get_nprocs", "sysconf"});
  return threads || processes || asks || symbols.imports({"dlopen", "dlmopen", "dlsym", "syscall"});
}

}  // namespace

std::string runtime_folder() { return (home_folder() / "lib/faultline").string(); }

Binary examine(const std::string& path) {
  using protocols::mpi::kRuntimeLibrary;
  struct stat facts {};
  if (stat(path.c_str(), &facts) != 0) return {std::strerror(errno)};
  if (!S_ISREG(facts.st_mode) || access(path.c_str(), X_OK) != 0)
    return {"this is no executable file. `simulate cc` makes one of a source"};
  if (access(path.c_str(), R_OK) != 0) return {std::strerror(errno)};
  const Result<Symbols> symbols = read_symbols(path);
  if (!symbols || !symbols->needs(kRuntimeLibrary)) {
    const std::string why = symbols ? "" : " (" + symbols.error().what + ")";
    return {"it does not have Faultline's MPI" + why + ". Build it with `simulate cc` or `simulate c++`"};
  }
  Binary out{.sanitized = symbols->has("__asan_init"), .reads_input = symbols->reads_input()};
  out.reads_clock = symbols->imports({"MPI_Wtime", "omp_get_wtime", "clock", "gettimeofday", "_ZNSt6chrono"});
  out.opens_files = symbols->opens_files();
  out.may_use_cores = may_use_cores(*symbols);
  // A program with its own main() may lie anywhere. Its ranks use the runtime that they were linked with.
  if (home_is_build_tree())
    out.refusal = provide(std::filesystem::path(runtime_folder()) / kRuntimeLibrary, "faultline_mpi_runtime", "the MPI runtime");
  return out;
}

}  // namespace sim::cli::mpi
