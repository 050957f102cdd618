// What a command line of the compiler asks for.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace sim::cli::cc {

using Words = std::vector<std::string>;

/// Appends the words of `text`, which spaces separate.
void add_words(Words& words, std::string_view text);
/// The words of a response file, by gcc's rules: quotes of either kind keep spaces, and a backslash keeps the next character.
Words words_in(std::string_view text);
bool among(std::string_view word, std::initializer_list<std::string_view> list);

/// One argument of the compiler: a file, or an option with its value.
struct Argument {
  enum class Kind : unsigned char { option, source, fortran_source, header, linker_input };

  Words words;
  Kind kind = Kind::option;
  std::string language{};  ///< of a file: the last -x before it

  bool is_source() const { return kind == Kind::source || kind == Kind::fortran_source; }
  /// Whether it is this option, with its value in the same word or in the next one.
  bool is(std::string_view option) const { return kind == Kind::option && words.front().starts_with(option); }
  /// Of an option with one letter: "m" for "-lm" and for "-l m".
  std::string value() const { return words.size() > 1 ? words.back() : words.front().substr(2); }
};

struct Request {
  std::vector<Argument> arguments;  ///< without those that Faultline's runtimes replace
  bool openmp = false;
  bool instrumented = false;  ///< for OpenMP, or by --instrument, which leaves the pragmas off
  bool mpi = false;           ///< Faultline's
  bool links = false;

  bool has(std::initializer_list<std::string_view> flags) const;
  /// The value of -o, or an empty text.
  std::string output() const;
};

/// `mpi`: the wrapper adds Faultline's MPI, whatever the words are.
Request request_of(const Words& words, bool mpi);

}  // namespace sim::cli::cc
