// Payload words: a message or a timer in one line of a story.
//
// Few messages fit a line with all their fields, so the empty ones give way first. But a term or an offset of 0 can be what
// decides. So an empty field is shown wherever there is room, and a line that lacks one is full or ends with "...".
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/core/value.hpp"

namespace sim::cli {

/// Whether a sentence has these words, and not only as a part of longer ones.
bool has_words(std::string_view sentence, std::string_view words);

class PayloadWords {
 public:
  /// Call it for each payload of the story, before text().
  void see(const std::string& type, const Value& fields);

  struct Wish {
    std::size_t width = 0;
    std::string_view violation{};  ///< its message. A 0 in a field that it names is never left out
    bool decisive = false;         ///< no 0 is left out
  };
  struct Text {
    std::string line;  ///< "RequestVote term 1, last_index 0, ..."
    std::string more;  ///< for another line: the zeros that must be shown and do not fit
  };
  Text text(const std::string& type, const Value& fields, const Wish& wish) const;

 private:
  std::map<std::string, std::set<std::string>> filled_;  // by type: the paths of the fields that are not empty in some payload
};

}  // namespace sim::cli
