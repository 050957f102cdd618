// FieldWords: the fields of a message in a line of a story, as "ballot 4-n1, accepted 1-n3, value v3".
//
// A value is shown whole or not at all. Where the room is short, the fields with the least bearing give way, and "..." says so.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "sim/core/value.hpp"
#include "sim/explain/clues.hpp"

namespace sim::story {

class FieldWords {
 public:
  explicit FieldWords(const Clues& clues) : clues_(&clues) {}

  /// Call it for each message and timer of the run. What is empty in all of them is a part of the protocol that it does not use.
  void see(const std::string& type, const Value& fields);

  /// It exceeds `max_bytes` only for fields that the violation names.
  std::string text(const std::string& type, const Value& fields, std::size_t max_bytes) const;

  /// The same for the input or the result of an operation.
  std::string value_text(const Value& value, std::size_t max_bytes) const;

 private:
  struct Usage {
    bool is_filled = false;
    bool varies = false;
    Value first{};
  };
  using Usages = std::map<std::string, Usage>;  // by the path of a field. The elements of a list share one

  enum class Bearing : unsigned char { constant, empty, varying, named, clue };
  struct Leaf {
    std::string path;
    Bearing bearing{};
  };

  static void see_within(Usages& usages, const std::string& path, const Value& value);
  Value without_unused(const Usages& usages, const std::string& path, const Value& value) const;
  void list_leaves(const Usages& usages, const std::string& path, const Value& value, std::vector<Leaf>& leaves) const;
  std::string words_of(const Value& value, std::size_t max_elements) const;
  std::string members_of(const Value& fields, std::size_t max_elements) const;
  std::string elements_of(const Value::List& list, std::size_t max_elements) const;

  const Clues* clues_;
  std::map<std::string, Usages> usages_;  // by type
};

}  // namespace sim::story
