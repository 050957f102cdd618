// Numerals: counts as reports print them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace sim {

/// 1234567 as "1,234,567".
std::string grouped(std::uint64_t number);

enum class Digits : std::uint8_t { grouped, plain };

/// "1 seed", "1,200 seeds": for nouns whose plural adds an s.
std::string plural(std::uint64_t count, std::string_view noun, Digits digits = Digits::grouped);

}  // namespace sim
