#include "sim/consistency/processes.hpp"

#include <charconv>

namespace sim::check {

void ProcessNames::add(std::int64_t process, std::string_view name) { names_.try_emplace(process, name); }

std::string ProcessNames::operator()(std::int64_t process) const {
  if (unnamed(process)) return {};
  const auto name = names_.find(process);
  return name == names_.end() ? "process " + std::to_string(process) : name->second;
}

std::string ProcessNames::in(std::string_view sentence) const {
  constexpr std::string_view word = "process ";
  std::string out;
  for (std::size_t at = 0; !names_.empty() && (at = sentence.find(word)) != std::string_view::npos;) {
    out += sentence.substr(0, at);
    sentence.remove_prefix(at);
    std::int64_t process = 0;
    const char* const number = sentence.data() + word.size();
    const auto [end, problem] = std::from_chars(number, sentence.data() + sentence.size(), process);
    out += problem == std::errc() ? (*this)(process) : std::string(word);
    sentence.remove_prefix(static_cast<std::size_t>(end - sentence.data()));
  }
  return out.append(sentence);
}

}  // namespace sim::check
