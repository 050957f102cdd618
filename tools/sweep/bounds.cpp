#include "tools/sweep/bounds.hpp"

#include <fmt/format.h>
#include <charconv>
#include <limits>

#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

std::optional<std::uint64_t> seed_in(std::string_view text) {
  std::uint64_t out = 0;
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), out);
  const bool whole = parsed.ec == std::errc() && parsed.ptr == text.data() + text.size();
  return whole && out <= static_cast<std::uint64_t>(INT64_MAX) ? std::optional(out) : std::nullopt;
}

}  // namespace

std::optional<explore::SeedRange> seeds_in(std::string_view option, const std::string& text) {
  const std::size_t dots = text.find("..");
  const auto first = seed_in(text.substr(0, dots));
  const auto last = dots == std::string::npos ? first : seed_in(text.substr(dots + 2));
  if (first && last && *first <= *last) return explore::SeedRange{*first, *last};
  complain(fmt::format("{}: found \"{}\", expected A..B with A up to B, each an integer from 0 to {}, for example 1..1000", option,
                       text, INT64_MAX));
  return std::nullopt;
}

std::optional<double> seconds_of_limit(const std::string& limit) {
  if (limit.empty()) return std::numeric_limits<double>::infinity();
  const auto time = parse_duration(limit);
  if (time) return static_cast<double>(time->ns) / 1e9;
  complain(fmt::format(R"(--time-limit: found "{}", expected a time as "30s")", limit));
  return std::nullopt;
}

}  // namespace sim::cli
