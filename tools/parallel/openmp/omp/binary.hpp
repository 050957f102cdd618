// Binary: the names in a program: its symbols, its source lines, and its variables.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/core/result.hpp"
#include "tools/host/symbols/source_lines.hpp"
#include "tools/host/symbols/symbols.hpp"
#include "tools/host/symbols/variables.hpp"

namespace sim::programs::openmp {

/// Return addresses relative to the program, the innermost first. One in an instrumented library is relative to that, and has
/// its number above bit 48. 0 stands for any other.
using Stack = std::vector<std::uint64_t>;

class Binary {
 public:
  /// Error: it is no program that was linked with the runtime.
  static Result<Binary> open(const std::string& name);

  const std::string& path() const { return path_; }
  /// Whether it calls a function that reads standard input.
  bool reads_input() const { return reads_input_; }
  bool opens_files() const { return opens_files_; }
  /// The run that is being read has this instrumented library under this number.
  void set_library(std::uint64_t number, const std::string& path);
  /// The static variable at this address, or "".
  std::string symbol(std::uint64_t address) const;
  /// The variable on the stack, or "".
  std::string local(const cli::FrameByte& byte);
  /// The variable at this offset of the block that gcc gives to the body of a parallel region, or "".
  std::string shared(std::uint64_t body, std::uint64_t offset);
  /// Its source files that were compiled without instrumentation. Of a stripped program none is known.
  const std::vector<std::string>& uninstrumented() const { return uninstrumented_; }
  /// Finds the places of many addresses in one go.
  void look_up(const Stack& addresses);
  /// The innermost call that is not in a header of the system. Its file is empty if there is none.
  cli::SourcePlace place(const Stack& stack);
  /// The left side of the assignment that makes this access, as the source has it, or "". In optimised code that may be
  /// another variable than the one accessed, so reports do not use it.
  std::string assigned(const Stack& stack);

 private:
  struct Symbol {
    std::uint64_t size;
    std::string name;
  };

  const std::string& file_with(std::uint64_t address);
  void add_names(const std::vector<cli::Symbol>& symbols, std::uint64_t base);
  static std::string name_at(const std::map<std::uint64_t, Symbol>& names, std::uint64_t address);

  std::string path_;
  std::map<std::uint64_t, std::string> libraries_;
  std::map<std::uint64_t, Symbol> functions_;  ///< of libraries
  bool reads_input_ = false;
  bool opens_files_ = false;
  std::map<std::uint64_t, Symbol> symbols_;
  std::map<std::uint64_t, cli::SourcePlace> places_;
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> locals_;  ///< by an address of code, and an offset
  std::vector<std::string> uninstrumented_;
};

/// The line of the source, or "" if the file is gone.
std::string source_line(const cli::SourcePlace& place);

}  // namespace sim::programs::openmp
