// Symbols: the names that a binary defines and needs. libelf reads them.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/result.hpp"

namespace sim::cli {

inline constexpr std::int64_t kMostBinaryBytes = std::int64_t{4} << 30U;
/// Symbols may share the bytes of their names, so a small file can have many long ones.
inline constexpr std::size_t kMostNameBytes = std::size_t{512} << 20U;

struct Symbol {
  std::string name{};    ///< mangled, and without a version such as "@GLIBC_2.34"
  std::string source{};  ///< the source file, if the name is valid only there
  std::uint64_t value = 0;
  std::uint64_t size = 0;
  bool defined = false;
  bool variable = false;  ///< data that the program can write to
  bool per_thread = false;
};

struct Symbols {
  std::vector<Symbol> linked{};          ///< the table of the linker; empty if the file is stripped
  std::vector<Symbol> dynamic{};         ///< the table of the loader
  std::vector<std::string> libraries{};  ///< the shared ones that it names

  /// Whether either table has the name, defined or not.
  bool has(std::string_view name) const;
  bool needs(std::string_view library) const;
  /// Whether it imports a function or a stream that reads the standard input.
  bool reads_input() const;
  /// Whether it imports a name with one of these beginnings.
  bool imports(std::initializer_list<std::string_view> beginnings) const;
  bool opens_files() const;
};

/// Of an executable, a shared library or an object file. Of an archive: those of all its members.
Result<Symbols> read_symbols(const std::string& path);

/// "_ZN6Friend6chosenE" as "Friend::chosen". Any other name stays.
std::string demangled(const std::string& name);

}  // namespace sim::cli
