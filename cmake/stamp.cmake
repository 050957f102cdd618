# cmake -DSOURCE=... -DBINARY=... -P stamp.cmake: writes the stamp, a hash of all headers that modules share, and the commit.
file(GLOB_RECURSE headers RELATIVE ${SOURCE} ${SOURCE}/sim/*.hpp ${SOURCE}/viz/*.hpp ${SOURCE}/protocols/*.hpp
     ${SOURCE}/tools/*.hpp)
list(FILTER headers EXCLUDE REGEX "/(tests|runtime)/")
set(hashes "")
foreach(header IN LISTS headers)
  file(SHA1 ${SOURCE}/${header} hash)
  string(APPEND hashes ${hash})
endforeach()
string(SHA1 stamp "${hashes}")
set(stamp "faultline-stamp:${stamp}")

set(commit "")
if(EXISTS ${SOURCE}/.git)
  execute_process(COMMAND git -C ${SOURCE} rev-parse --short=8 HEAD OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()

file(CONFIGURE OUTPUT ${BINARY}/include/sim/stamp.hpp CONTENT [[
// Identifies the headers of this Faultline. A module is loaded only by a program with the same stamp.
#pragma once

#define FAULTLINE_STAMP "@stamp@"
]] @ONLY)
file(CONFIGURE OUTPUT ${BINARY}/generated/stamp.cpp CONTENT [[
extern "C" const char* faultline_stamp() { return "@stamp@"; }
]] @ONLY)
file(CONFIGURE OUTPUT ${BINARY}/generated/version.cpp CONTENT [[
#include "tools/host/os/version.hpp"
std::string_view sim::cli::built_commit() { return "@commit@"; }
std::string_view sim::cli::built_stamp() { return "@stamp@"; }
]] @ONLY)
