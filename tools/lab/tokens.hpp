// Tokens: C++ text as words, and who wrote each of them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace sim::cli::lab {

/// `library` is the engine and the system.
enum class Author : unsigned char { library, lab, student };

struct Token {
  enum class Type : unsigned char {
    word,
    other,
    directive,  ///< a whole line that begins with #
    include,    ///< the text is the path of the file that begins here. The author is that of the file that includes it
  };
  std::string_view text{};
  Type type{};
  Author author{};
  std::string_view file{};
  std::size_t line = 0;

  /// "bank.hpp:12".
  std::string place() const;
};
using Tokens = std::vector<Token>;

/// The tokens of a source or of a preprocessor's output, whose line markers tell the files. They point into `text` and `file`.
/// A file with a relative path is the lab's, or the student's if it is one of `edited`.
Tokens tokens_of(std::string_view text, std::string_view file, const std::vector<std::string>& edited);

/// The path in a line marker, without its escapes, "." and "..".
std::string plain_path(std::string_view marked);

/// The words of a directive: "define", "LIMIT" and "3" for "#define LIMIT 3". There are at least two, which may be empty.
std::vector<std::string_view> words_of_directive(const Token& directive);

}  // namespace sim::cli::lab
