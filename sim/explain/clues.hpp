// Clues: the values that a violation names, such as "term 9" or "c1.7". A line that has one is likely to bear on it.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "sim/core/value.hpp"
#include "sim/trace/timeline.hpp"

namespace sim::story {

class Clues {
 public:
  /// Names of nodes are no clues, since most lines have one.
  explicit Clues(const Timeline& timeline);

  void add(std::string_view text);

  bool has_word(std::string_view word) const { return words_.contains(word); }
  bool is_node(std::string_view name) const { return node_names_.contains(name); }
  /// Whether the violation speaks of such a field, as of "last_index" with "index".
  bool names_field(std::string_view name) const;

  /// Those that a field of that name has, at any depth.
  std::set<std::string> in_field(std::string_view name, const Value& value) const;
  /// Those in a line of a log or a label. Only words with a digit count there, since any sentence shares words with another.
  std::set<std::string> in_text(std::string_view text) const;

 private:
  void collect(std::string_view name, const Value& value, std::set<std::string>& found) const;

  std::set<std::string, std::less<>> node_names_;
  std::set<std::string, std::less<>> words_;
  std::set<std::string, std::less<>> pairs_;  // of a word and the number after it
};

}  // namespace sim::story
