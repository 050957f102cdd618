#include "playground/host/request.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cstdlib>

#include "sim/core/tree.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/terminal.hpp"

namespace playground {

std::vector<std::string> texts_of(const sim::Value& request, std::string_view key) {
  std::vector<std::string> out;
  for (const sim::Value& item : sim::tree::items(request, key)) {
    if (item.text() != nullptr) out.push_back(*item.text());
  }
  return out;
}

std::optional<std::uint64_t> number_of(const sim::Value& request, std::string_view key) {
  const std::string text = sim::tree::text(request, key);
  if (text.empty()) return std::nullopt;
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error == std::errc() && end == text.data() + text.size() && number >= 0) return number;
  sim::cli::complain(fmt::format("{}: found \"{}\", expected a whole number from 0 to 2^63 - 1", key, text));
  std::exit(static_cast<int>(sim::cli::Exit::usage));
}

}  // namespace playground
