# The libraries of others. All come from the system's packages.
find_package(nlohmann_json 3.11 REQUIRED)
set(FAULTLINE_VIEW OFF)
if(NOT FAULTLINE_COMMAND)
  return()
endif()

find_package(fmt REQUIRED GLOBAL)
find_package(CLI11 REQUIRED GLOBAL)
find_package(zstd REQUIRED GLOBAL)
set(zstd zstd::libzstd_shared)
if(NOT TARGET ${zstd})
  set(zstd zstd::libzstd_static)
endif()
# For the symbols and lines of users' programs. They are linked by their run-time names, so that a project that links an installed
# Faultline needs no headers of them.
find_path(FAULTLINE_DW_HEADERS elfutils/libdw.h)
if(NOT FAULTLINE_DW_HEADERS)
  message(FATAL_ERROR "Faultline needs libdw of elfutils: the package libdw-dev of Debian and Ubuntu, elfutils-devel of Fedora")
endif()
set(elfutils -l:libdw.so.1 -l:libelf.so.1)
# For gzip, and linked in the same way.
find_path(FAULTLINE_ZLIB_HEADERS zlib.h)
if(NOT FAULTLINE_ZLIB_HEADERS)
  message(FATAL_ERROR "Faultline needs zlib: the package zlib1g-dev of Debian and Ubuntu, zlib-devel of Fedora")
endif()
set(zlib -l:libz.so.1)
# For the filter of traced programs, and linked in the same way. Only x86-64 traces any.
set(seccomp "")
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  find_path(FAULTLINE_SECCOMP_HEADERS seccomp.h)
  if(NOT FAULTLINE_SECCOMP_HEADERS)
    message(FATAL_ERROR "Faultline needs libseccomp: the package libseccomp-dev of Debian and Ubuntu, libseccomp-devel of Fedora")
  endif()
  set(seccomp -l:libseccomp.so.2)
endif()
# For OTLP as protobuf. It has only headers.
find_path(FAULTLINE_PROTOZERO_HEADERS protozero/pbf_reader.hpp)
if(NOT FAULTLINE_PROTOZERO_HEADERS)
  message(FATAL_ERROR "Faultline needs protozero: the package libprotozero-dev of Debian and Ubuntu, protozero-devel of Fedora")
endif()
# For sweeps over several cores; without it they take one.
find_package(OpenMP QUIET COMPONENTS CXX)
# For sweeps over several machines, under mpirun. The C interface is all that is used.
set(MPI_CXX_SKIP_MPICXX ON)
find_package(MPI QUIET COMPONENTS CXX)

# For `simulate view`; without them it says what is missing, and everything else is built.
if(FAULTLINE_VIEWER)
  find_package(PkgConfig QUIET)
  if(PKG_CONFIG_FOUND)
    pkg_check_modules(FAULTLINE_WINDOW QUIET IMPORTED_TARGET GLOBAL imgui>=1.86 glfw3 gl)
  endif()
  if(FAULTLINE_WINDOW_FOUND)
    set(FAULTLINE_VIEW ON)
  endif()
endif()
message(STATUS "The viewer's window: ${FAULTLINE_VIEW}")
