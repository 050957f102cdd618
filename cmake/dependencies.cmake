# The libraries of others, wherever CMake finds them: CMAKE_PREFIX_PATH adds places.
set(FAULTLINE_VIEW OFF)
set(lacking "")  # without these, nothing is built
set(without "")  # without these, one tool says what it lacks

# ./faultline looks for the first words of this message.
macro(faultline_stop_if_lacking)
  if(lacking)
    list(JOIN lacking "\n  " lacking)
    message(FATAL_ERROR "Faultline needs what this machine lacks (with the packages of Debian and Fedora):\n  ${lacking}")
  endif()
endmacro()

# faultline_package(NAME VERSION PACKAGES): a needed library that has a CMake file.
macro(faultline_package name version packages)
  find_package(${name} ${version} QUIET GLOBAL)
  if(NOT ${name}_FOUND)
    list(APPEND lacking "${name} ${version} or newer (${packages})")
  endif()
endmacro()

# faultline_c_library(NAME HEADER [SONAME...]): sets FAULTLINE_HAS_NAME and FAULTLINE_NAME_HEADERS, and `name` to what is linked.
# That is the run-time name, so that a project that links an installed Faultline needs no headers of the library.
function(faultline_c_library name header)
  string(TOUPPER ${name} upper)
  find_path(FAULTLINE_${upper}_HEADERS ${header})
  set(found ON)
  if(NOT FAULTLINE_${upper}_HEADERS OR name IN_LIST FAULTLINE_WITHOUT)
    set(found OFF)
  endif()
  set(linked "")
  foreach(soname IN LISTS ARGN)
    unset(file)
    find_library(file ${soname} HINTS ${FAULTLINE_${upper}_HEADERS}/../lib NO_CACHE)
    cmake_path(GET file PARENT_PATH folder)
    if(NOT file)
      set(found OFF)
    elseif(folder IN_LIST CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES)
      list(APPEND linked -l:${soname})
    else()
      list(APPEND linked ${file})
    endif()
  endforeach()
  if(NOT found)
    set(linked "")
  endif()
  set(FAULTLINE_HAS_${upper} ${found} PARENT_SCOPE)
  set(${name} ${linked} PARENT_SCOPE)
endfunction()

macro(faultline_needs found what)
  if(NOT ${found})
    list(APPEND lacking "${what}")
  endif()
endmacro()

macro(faultline_wants found name loss)
  if(NOT ${found})
    list(APPEND without ${name})
    message(STATUS "Without ${name}, ${loss}")
  endif()
endmacro()

faultline_package(nlohmann_json 3.11 "nlohmann-json3-dev, json-devel")
if(NOT FAULTLINE_COMMAND)
  faultline_stop_if_lacking()
  return()
endif()

# ---- What `simulate run`, or several tools, need.
faultline_package(fmt 9 "libfmt-dev, fmt-devel")
# fmt before version 11 checks format strings in a way that clang 22 refuses. g++ still checks them.
if(fmt_FOUND AND fmt_VERSION VERSION_LESS 11 AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  target_compile_definitions(fmt::fmt INTERFACE FMT_CONSTEVAL=)
endif()
faultline_package(CLI11 2 "libcli11-dev, cli11-devel")
faultline_package(zstd 1.4 "libzstd-dev, libzstd-devel")
set(zstd zstd::libzstd_shared)
if(NOT TARGET ${zstd})
  set(zstd zstd::libzstd_static)
endif()
faultline_c_library(zlib zlib.h libz.so.1)
faultline_needs(FAULTLINE_HAS_ZLIB "zlib (zlib1g-dev, zlib-devel)")
# For the symbols and lines of users' programs.
faultline_c_library(dw elfutils/libdw.h libdw.so.1 libelf.so.1)
faultline_needs(FAULTLINE_HAS_DW "libdw of elfutils (libdw-dev, elfutils-devel)")
# For the filter of traced programs.
faultline_c_library(seccomp seccomp.h libseccomp.so.2)
faultline_needs(FAULTLINE_HAS_SECCOMP "libseccomp (libseccomp-dev, libseccomp-devel)")
if(FAULTLINE_TESTS)
  # Its CMake file accepts only the same major version.
  find_package(Catch2 QUIET)
  faultline_needs(Catch2_FOUND "Catch2 2.13 or 3, unless BUILD_TESTING is OFF (catch2, catch-devel)")
endif()
faultline_stop_if_lacking()

# Before glibc 2.34, these are libraries of their own.
find_package(Threads REQUIRED)
set(libc_parts ${CMAKE_DL_LIBS})
if(CMAKE_THREAD_LIBS_INIT)
  list(APPEND libc_parts pthread rt resolv)
endif()

# The folder of tools/host/os/processor that is built.
set(FAULTLINE_PROCESSOR other)
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  set(FAULTLINE_PROCESSOR ${CMAKE_SYSTEM_PROCESSOR})
endif()
set(processor_folder ${PROJECT_SOURCE_DIR}/tools/host/os/processor/${FAULTLINE_PROCESSOR})

# ---- What one tool needs.
if(FAULTLINE_PROCESSOR STREQUAL "x86_64")
  faultline_c_library(capstone capstone/capstone.h)  # it is opened at run time
  faultline_wants(FAULTLINE_HAS_CAPSTONE capstone "real programs have other runs on a machine where cpuid or rdtsc does not trap")
endif()
faultline_c_library(protozero protozero/pbf_reader.hpp)
faultline_wants(FAULTLINE_HAS_PROTOZERO protozero "traces in protobuf are refused")
faultline_c_library(yaml yaml.h)  # it is opened at run time
faultline_wants(FAULTLINE_HAS_YAML yaml "manifests and compose files are refused")
faultline_c_library(archive archive_entry.h libarchive.so.13)
faultline_wants(FAULTLINE_HAS_ARCHIVE archive "container images are refused")
if(FAULTLINE_BUNDLE)
  # The shared library would bring 35 MB of XML and Unicode along, for a format that no image has.
  find_library(FAULTLINE_STATIC_ARCHIVE libarchive.a REQUIRED)
  set(archive ${FAULTLINE_STATIC_ARCHIVE} -l:liblzma.so.5 -l:libbz2.so.1.0 -l:libzstd.so.1 -l:libz.so.1 -l:libiconv.so.2)
endif()
faultline_c_library(crypto openssl/core.h libcrypto.so.3)
faultline_wants(FAULTLINE_HAS_CRYPTO crypto "container images are refused")
faultline_c_library(expat expat.h libexpat.so.1)
faultline_wants(FAULTLINE_HAS_EXPAT expat "the JUnit XML of users' tests is not read")
# For sweeps over several cores; without it they take one.
find_package(OpenMP QUIET COMPONENTS CXX)
# For sweeps over several machines, under mpirun. The C interface is all that is used.
set(MPI_CXX_SKIP_MPICXX ON)
find_package(MPI QUIET COMPONENTS CXX)

if(FAULTLINE_VIEWER)
  include(cmake/window.cmake)
  faultline_c_library(png png.h libpng16.so.16)
  if(TARGET faultline::window AND FAULTLINE_HAS_PNG)
    set(FAULTLINE_VIEW ON)
  endif()
endif()
message(STATUS "The viewer's window: ${FAULTLINE_VIEW}")

# Tests that need one of these libraries are skipped.
list(JOIN without "\n" without)
file(CONFIGURE OUTPUT without.txt CONTENT "${without}\n")
