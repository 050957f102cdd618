// Query: what the text of a search matches.
#pragma once

#include <string_view>

namespace viz {

/// Whether each part of `query` between commas occurs in `words` or in the JSON `fields`. Case and punctuation do not count, and a
/// number must be whole, so "term 2" finds `"term":2`, but neither `"term":21` nor `"prev_term":2`. A word alone finds the value of
/// a field, and with a colon its name. A part that begins with a minus, as in "-PING", must not occur.
bool matches_query(std::string_view query, std::string_view words, std::string_view fields = {});

}  // namespace viz
