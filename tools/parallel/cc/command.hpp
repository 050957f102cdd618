// simulate cc, simulate c++, and the compilers of the drop-in folder.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace sim::cli {

/// Below home_folder(). Its programs are links to `simulate`, which cmake/programs.cmake makes.
inline constexpr std::string_view kDropInFolder = "lib/faultline/bin";

/// A name under which Faultline stands in for a compiler.
struct Wrapper {
  enum class Language : unsigned char { c, cxx, fortran };

  std::string_view name;
  Language language = Language::c;
  bool mpi = false;  ///< it adds Faultline's MPI. The others change only the calls that use OpenMP or name that MPI
};

inline constexpr Wrapper kSimulateCc{"simulate cc", Wrapper::Language::c, true};
inline constexpr Wrapper kSimulateCxx{"simulate c++", Wrapper::Language::cxx, true};

/// Those for MPI in Fortran only refuse. They hide the wrappers of a real MPI further down PATH.
inline constexpr std::array<Wrapper, 14> kDropInWrappers{{
    {"mpicc", Wrapper::Language::c, true},
    {"mpicxx", Wrapper::Language::cxx, true},
    {"mpic++", Wrapper::Language::cxx, true},
    {"mpiCC", Wrapper::Language::cxx, true},
    {"mpifort", Wrapper::Language::fortran, true},
    {"mpif77", Wrapper::Language::fortran, true},
    {"mpif90", Wrapper::Language::fortran, true},
    {"mpifc", Wrapper::Language::fortran, true},
    {"cc", Wrapper::Language::c, false},
    {"gcc", Wrapper::Language::c, false},
    {"c++", Wrapper::Language::cxx, false},
    {"g++", Wrapper::Language::cxx, false},
    {"gfortran", Wrapper::Language::fortran, false},
    {"f95", Wrapper::Language::fortran, false},
}};

/// Calls the system's compiler with these words, and with what a program needs to run under a seed. Returns its exit code.
extern "C" int compile_program(const Wrapper& wrapper, const std::vector<std::string>& words);
/// As `simulate c++`, or as `simulate cc`.
inline int compile_program(bool cxx, const std::vector<std::string>& words) {
  return compile_program(cxx ? kSimulateCxx : kSimulateCc, words);
}

}  // namespace sim::cli
