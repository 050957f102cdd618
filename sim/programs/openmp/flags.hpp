// What makes `gcc -fopenmp` build a program for `simulate omp`. `lib` is the folder lib/faultline.
#pragma once

#include <string>
#include <vector>

namespace sim::programs::openmp {

/// The target module_omp_runtime makes it.
inline std::string runtime_file(const std::string& lib) { return lib + "/openmp/libfaultline-omp.so"; }

/// For compiling and linking alike. runtime/openmp/libgomp.spec has the rest.
inline std::vector<std::string> compiler_flags(const std::string& lib) {
  const std::string folder = lib + "/openmp/";
  return {"-g", "-specs=" + folder + "libgomp.spec", "-B" + folder, "-Xlinker", "-rpath", "-Xlinker", folder};
}

}  // namespace sim::programs::openmp
