// Makes a module of your own protocols, for `simulate run --load FILE`. One file of the module has:
//
//   FAULTLINE_MODULE(catalog) { catalog.add(my_spec()); }
#pragma once

#include "sim/check/catalog.hpp"
#include "sim/stamp.hpp"

// The stamp says which headers the module was built with. A message type is known by an address, so the probe shows whether the
// module shares these addresses with the program.
// NOLINTBEGIN(bugprone-macro-parentheses): the argument is the name of a parameter
#define FAULTLINE_MODULE(catalog)                                                                                              \
  extern "C" [[gnu::visibility("default")]] const char* faultline_module_stamp() { return FAULTLINE_STAMP; }                   \
  extern "C" [[gnu::visibility("default")]] const void* faultline_module_probe() { return &::sim::kPayloadType<::sim::Text>; } \
  extern "C" [[gnu::visibility("default")]] void faultline_module(::sim::check::Catalog& catalog)
// NOLINTEND(bugprone-macro-parentheses)
