// EntryWords: an entry as a line for people, without its time and its node.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/explain/entries.hpp"
#include "sim/explain/field_words.hpp"

namespace sim::story {

/// Nothing gives way, and a line of a log keeps its time and level.
inline constexpr std::size_t kWhole = SIZE_MAX;

/// `fields` is the JSON of its message or timer, or empty. Only fields and long lists give way to `max_bytes`.
std::string words_of(const Timeline& timeline, const Entry& entry, std::string_view fields, const FieldWords& field_words,
                     std::size_t max_bytes);

/// The type under which FieldWords knows its fields.
const std::string& type_of(const Timeline& timeline, const Entry& entry);

}  // namespace sim::story
