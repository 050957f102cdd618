// Words: suggestions for mistyped words.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/standard.hpp"

namespace sim {

/// The known word with the smallest edit distance to `word` (Damerau-Levenshtein with adjacent transpositions). Empty if none is
/// near: about a third of the letters may differ. A beginning of three letters or more counts as one edit.
std::string nearest(std::string_view word, std::span<const std::string> known);

/// The JSON path of a member: "/systems" and "nodes" give "/systems/nodes".
std::string path_to(std::string_view path, std::string_view member);

/// The last part of an error message. If one known word is nearest to `found`, it is 'did you mean "a"?'. Otherwise it is
/// "expected one of a, b or c". Of more than a hundred words, it lists the first ones and the number of the others.
std::string expected_one_of(std::string_view found, std::span<const std::string> known);

}  // namespace sim
