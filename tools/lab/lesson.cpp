#include "tools/lab/lesson.hpp"

#include <fmt/format.h>

namespace sim::cli::lab {

namespace {

/// A lesson without links to files that a student does not have. A link to another lab becomes the command that begins it.
std::string without_far_links(std::string text) {
  constexpr std::string_view middle = "](../";
  constexpr std::string_view lesson = "/lesson.md";
  for (std::size_t at = 0; (at = text.find(middle, at)) != std::string::npos;) {
    const std::size_t begin = text.rfind('[', at);
    const std::size_t end = text.find(')', at);
    if (begin == std::string::npos || end == std::string::npos) break;
    const std::string words = text.substr(begin + 1, at - begin - 1);
    const std::string target = text.substr(at + middle.size(), end - at - middle.size());
    const bool lab = target.ends_with(lesson) && !target.starts_with("..");
    const std::string name = lab ? target.substr(0, target.size() - lesson.size()) : "";
    text.replace(begin, end + 1 - begin, lab ? fmt::format("{} (`simulate lab start {}`)", words, name) : words);
    at = begin;
  }
  return text;
}

}  // namespace

std::string lesson_for(const Lab&, std::string text) { return without_far_links(std::move(text)); }

}  // namespace sim::cli::lab
