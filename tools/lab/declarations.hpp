// Declarations: what C++ code declares outside of its classes and functions. It reads only the head of each declaration, and
// leaves mistakes to the compiler.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/lab/tokens.hpp"

namespace sim::cli::lab {

struct Declaration {
  enum class Type : unsigned char { name_space, structure, alias, other };
  Type type = Type::other;
  std::vector<std::string_view> scope{};       ///< the namespaces around it, without the anonymous ones
  std::vector<std::string_view> qualifiers{};  ///< "Bank" in `void Bank::start()`
  std::string name{};                          ///< "start", "operator=="; empty: it has none
  bool specialises = false;                    ///< it specialises or instantiates a template
  std::span<const Token> parameters{};         ///< of a function
  std::span<const Token> tokens{};             ///< all of it; of a namespace, only its head. Never empty

  /// With its qualifiers: "Bank::start".
  std::string written_name() const;
};

/// `code` has no directives and includes. The result points into it.
std::vector<Declaration> declarations_in(std::span<const Token> code);

/// 1 for an opening bracket of any kind, -1 for a closing one, else 0.
int bracket_step(const Token& token);

inline bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

}  // namespace sim::cli::lab
