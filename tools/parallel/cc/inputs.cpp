#include "tools/parallel/cc/inputs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "tools/host/symbols/symbols.hpp"

namespace sim::cli::cc {

namespace {

/// The file of `-l NAME`, or an empty text if it is in none of the request's own folders.
std::string library_file(const Request& request, const std::string& name) {
  const Words names = name.starts_with(':') ? Words{name.substr(1)} : Words{"lib" + name + ".so", "lib" + name + ".a"};
  for (const Argument& it : request.arguments) {
    if (!it.is("-L")) continue;
    for (const std::string& file : names) {
      const std::filesystem::path path = std::filesystem::path(it.value()) / file;
      if (std::error_code missing; std::filesystem::exists(path, missing)) return path.string();
    }
  }
  return {};
}

Words input_files(const Request& request) {
  Words out;
  for (const Argument& it : request.arguments) {
    if (it.kind == Argument::Kind::linker_input) out.push_back(it.words.front());
    if (it.is("-l")) out.push_back(library_file(request, it.value()));
  }
  std::erase(out, "");
  return out;
}

bool is_mpi_function(const std::string& name) {
  return name.starts_with("MPI_") || name.starts_with("PMPI_") || name.starts_with("MPIX_");
}

class Survey {
 public:
  void add_shared_library(const std::string& file, const Symbols& symbols) {
    const bool has_openmp = symbols.needs("libfaultline-omp.so");
    const bool has_mpi = symbols.needs("libfaultline-mpi.so");
    needs_.openmp = needs_.openmp || has_openmp;
    needs_.mpi_runtime = needs_.mpi_runtime || has_mpi;
    // It has got both only if MPI is called, perhaps by a library below it.
    needs_.mpi = needs_.mpi || (has_openmp && has_mpi);
    for (const Symbol& it : symbols.dynamic) {
      if (it.defined) defined_.insert(it.name);
      if (!it.defined && is_mpi_function(it.name)) wanted_.insert(it.name);
    }
    for (const std::string& library : symbols.libraries) {
      if (!library.starts_with("libmpi.so") && !library.starts_with("libmpich.so")) continue;
      needs_.other_mpi =
          fmt::format("{} needs {}, which is another MPI. Build that library with Faultline's mpicc too", file, library);
    }
  }

  /// The linker takes only some members of an archive. So there, only the call that begins MPI counts as a use of it.
  void add_objects(const std::string& file, const Symbols& symbols) {
    const bool archive = file.ends_with(".a");
    for (const Symbol& it : symbols.linked) {
      if (it.defined) {
        if (it.source.empty()) defined_.insert(it.name);
        continue;
      }
      if (!archive || !is_mpi_function(it.name) || among(it.name, {"MPI_Init", "MPI_Init_thread"})) wanted_.insert(it.name);
      if (archive) continue;
      if (it.name.starts_with("ompi_"))
        needs_.other_mpi = fmt::format("{} was compiled with the mpi.h of Open MPI. Compile it again, as after `make clean`", file);
      if (among(it.name, {"mpi_init_", "mpi_init_thread_", "mpi_init_f08_", "mpi_comm_rank_", "mpi_comm_rank_f08_"}))
        fortran_caller_ = file;
    }
  }

  /// A program may bring its own functions in place of MPI or OpenMP, for a serial build. So only what no input defines counts.
  Needs needs() const {
    Needs out = needs_;
    for (const std::string& name : wanted_) {
      if (defined_.contains(name)) continue;
      out.openmp = out.openmp || name == "__tsan_init" || name.starts_with("GOMP_") || name.starts_with("omp_");
      out.mpi = out.mpi || is_mpi_function(name);
      out.fortran = out.fortran || name.starts_with("_gfortran_");
      if (name.starts_with("mpi_") && !fortran_caller_.empty())
        out.other_mpi = fortran_caller_ + " calls MPI from Fortran, and Faultline's MPI has only the C interface";
    }
    return out;
  }

 private:
  Needs needs_;
  std::set<std::string> wanted_;
  std::set<std::string> defined_;
  std::string fortran_caller_;
};

/// With these flags the compiler links its own runtimes, and the objects' names are meant for those.
bool has_own_runtimes(const Request& request) {
  return std::any_of(request.arguments.begin(), request.arguments.end(), [](const Argument& it) {
    const bool thread_sanitizer = it.is("-fsanitize=") && it.words.front().find("thread") != std::string::npos;
    return thread_sanitizer || it.is("-ltsan") || it.is("-fopenacc") || it.is("-fopenmp=") || it.is("-ftree-parallelize-loops");
  });
}

}  // namespace

Needs needs_of(const Request& request) {
  Survey survey;
  for (const std::string& file : input_files(request)) {
    const Result<Symbols> symbols = read_symbols(file);
    if (!symbols) continue;
    if (symbols->dynamic.empty()) {
      survey.add_objects(file, *symbols);
    } else {
      survey.add_shared_library(file, *symbols);
    }
  }
  Needs out = survey.needs();
  if (has_own_runtimes(request)) out.openmp = false;
  return out;
}

}  // namespace sim::cli::cc
