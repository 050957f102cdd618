// Reader: reads JSON and EDN texts into sim::Value. Errors have a line and a column.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "sim/core/result.hpp"
#include "sim/core/value.hpp"
#include "sim/history/formats/window.hpp"

namespace sim::check::formats {

/// The notation of a text.
enum class Syntax : std::uint8_t {
  json,  ///< RFC 8259, strictly; integers must fit 64 bits
  edn,   ///< github.com/edn-format/edn: keywords, symbols and characters become text, sets and lists become lists
};

/// How EDN in the :value of an operation is read. A Value has no keywords, symbols, characters, sets or decimals.
enum class Spelling : std::uint8_t {
  plain,  ///< as everywhere else: :a is "a", and the order of a set counts
  /// Values are equal if they are in EDN. :a, the symbol a and \a become the texts :a, 'a and \a, and a string that begins like
  /// these gets quotes. Sets are sorted. Numbers with M stay exact. The names of accesses, such as :r, and their keys stay plain.
  exact,
  exact_but_strings,  ///< the same, but strings stay as they are, because they are appended to each other
};

/// Reads values from a text, one after another. It keeps a view of the text, which must outlive it. Time and memory are linear in
/// the text, except that a map's keys are sorted to find repeated ones. Nesting is limited to kMaxDepth.
class Reader {
 public:
  static constexpr int kMaxDepth = 64;

  /// `first_line` and `first_column` are the place where the text begins, for messages and line().
  Reader(std::string_view text, Syntax syntax, std::uint32_t first_line = 1, std::size_t first_column = 1)
      : text_(text), syntax_(syntax), first_line_(first_line), first_column_(first_column), line_(first_line) {}

  /// Skips white space (in EDN also commas and comments). Returns true at the end of the text.
  bool at_end();
  /// The next character after white space, or '\0' at the end.
  char peek() { return at_end() ? '\0' : text_[position_]; }
  /// Skips the next character after white space if it is `wanted`.
  bool take(char wanted);
  /// The next value. Error: the place, the text that was found, and the expected one.
  Result<Value> read();
  /// The same for a value that stands alone but is the :value of an operation.
  Result<Value> read_operand();
  /// Sets how operands are read.
  void spell(Spelling spelling) { spelling_ = spelling; }
  /// Skips the elements that #_ discards. Error: one of them is malformed.
  Result<bool> skip_discarded();
  /// The line of the next value or character, counted from first_line.
  std::uint32_t line();
  /// The column of the next value or character, in bytes from 1.
  std::size_t column();
  /// The number of bytes used so far.
  std::size_t position() const { return position_; }
  /// The number of bytes read so far, approximately. If the text continues after them, the result of the last read may change.
  std::size_t looked_at() const { return std::max(position_, furthest_); }
  /// An error at the current place.
  Error error(std::string what) const { return {place(text_, position_, first_line_, first_column_), std::move(what)}; }

 private:
  bool value(Value& out, int depth);
  bool list(Value& out, char close, int depth);
  bool set(Value& out, int depth);
  int plain_parts();
  /// `space`: the namespace that `#:space{...}` gives to its keys; empty: none.
  bool map(Value& out, int depth, std::string_view space = {});
  bool namespaced_map(Value& out, std::string_view tag, int depth);
  bool key(std::string& out, int depth, std::string_view space);
  bool separator(char close, bool first);
  bool unique_keys(const Value::Map& members, std::size_t start);
  bool string(std::string& out);
  bool escape(std::string& out);
  bool code_point(std::string& out);
  bool hex4(std::uint32_t& out);
  bool number(Value& out);
  bool word(Value& out);
  bool dispatch(Value& out, int depth);
  bool pattern(Value& out);
  bool skip_discarded(int depth);
  std::string_view token();
  bool fail(std::size_t offset, std::string what);
  std::string found() const;

  std::string_view text_;
  Syntax syntax_;
  std::uint32_t first_line_;
  std::size_t first_column_;
  std::size_t position_ = 0;
  std::size_t furthest_ = 0;  // end of the furthest token
  std::size_t counted_ = 0;   // line_ is the line of this offset
  std::uint32_t line_;
  Spelling spelling_ = Spelling::plain;
  bool exact_ = false;  // inside an operand that is not read plainly
  Error error_;
};

}  // namespace sim::check::formats
