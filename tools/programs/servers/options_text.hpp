// A setting in the form of Docker's options: a name, and then KEY=VALUE after each comma.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace sim::servers {

using Options = std::vector<std::pair<std::string, std::string>>;

/// A word without '=' has an empty value.
inline Options options_in(const std::string& text) {
  Options options;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::string word = text.substr(begin, text.find(',', begin) - begin);
    const std::size_t equals = std::min(word.find('='), word.size());
    options.emplace_back(word.substr(0, equals), word.substr(std::min(equals + 1, word.size())));
    begin += word.size() + 1;
  }
  return options;
}

inline std::optional<std::int64_t> integer_in(const std::string& text, int base = 10) {
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

}  // namespace sim::servers
