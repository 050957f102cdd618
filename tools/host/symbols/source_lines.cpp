#include "tools/host/symbols/source_lines.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "tools/host/os/child.hpp"

namespace sim::cli {

std::string SourcePlace::text() const { return line == 0 ? file : fmt::format("{}:{}", file, line); }

std::vector<SourcePlace> source_places(const std::string& binary, const std::vector<std::uint64_t>& addresses) {
  std::vector<SourcePlace> out;
  std::string questions;
  for (const std::uint64_t address : addresses) {
    out.push_back({.function = {}, .file = fmt::format("{}+{:#x}", std::filesystem::path(binary).filename().string(), address)});
    questions += fmt::format("{:#x}\n", address);
  }
  if (out.empty()) return out;
  // Each answer is the address, then a function and a place for each level of inlining, the innermost first.
  std::istringstream answers(lab::run_child({"addr2line", "-a", "-f", "-i", "-C", "-e", binary}, ".", questions, {}).out);
  std::size_t begun = 0;
  bool settled = true;
  for (std::string function, place; std::getline(answers, function);) {
    if (function.starts_with("0x")) {
      settled = ++begun > out.size();
      continue;
    }
    if (!std::getline(answers, place) || settled) continue;
    SourcePlace& it = out[begun - 1];
    if (function != "??") it.function = function;
    const std::size_t colon = place.rfind(':');
    const auto line = colon == std::string::npos ? 0 : std::strtoul(place.c_str() + colon + 1, nullptr, 10);
    if (line == 0) continue;
    it.path = place.substr(0, colon);
    it.file = std::filesystem::path(it.path).filename().string();
    it.line = static_cast<unsigned>(line);
    settled = !place.starts_with("/usr/include/") && !place.starts_with("/usr/lib/");
  }
  return out;
}

}  // namespace sim::cli
