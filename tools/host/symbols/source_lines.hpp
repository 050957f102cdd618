// Source lines: the places in its source that addresses of a program stand for. libdw reads them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace sim::cli {

struct SourcePlace {
  std::string function;  ///< empty: unknown
  std::string file;      ///< without its folders. If the line is unknown, the binary and the address: "ring+0x11a9"
  unsigned line = 0;     ///< 0: unknown, because the program was built without -g
  std::string path{};    ///< the file with its folders; empty if the line is unknown
  unsigned column = 0;   ///< from 1. 0: unknown, as for code that was inlined from a header of the system

  /// "ring.c:12", or "ring+0x11a9".
  std::string text() const;
  /// Whether the line is known, and in no header of the system.
  bool is_users() const;
};

/// One place for each address. Addresses are relative to where `binary` was loaded (dl_phdr_info::dlpi_addr). For a call, pass its
/// return address minus 1. Code that was inlined from a header of the system gets the place that uses it.
std::vector<SourcePlace> source_places(const std::string& binary, const std::vector<std::uint64_t>& addresses);

/// The places of the user's source that a stack stands for, the innermost first, with the calls of inlined functions among them. If
/// none is known, the place of the first address.
std::vector<SourcePlace> source_stack(const std::string& binary, const std::vector<std::uint64_t>& addresses);

}  // namespace sim::cli
