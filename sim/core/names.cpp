#include "sim/core/names.hpp"

#include <algorithm>

namespace sim {

std::vector<std::string_view> split_names(std::string_view list) {
  const auto parts = [](char c) { return c == ',' || c == ' ' || c == '\n'; };
  std::vector<std::string_view> out;
  out.reserve(static_cast<std::size_t>(std::count(list.begin(), list.end(), ',')) + 1);
  for (std::size_t begin = 0, end = 0; begin < list.size(); begin = ++end) {
    while (end < list.size() && !parts(list[end])) ++end;
    if (end > begin) out.push_back(list.substr(begin, end - begin));
  }
  return out;
}

}  // namespace sim
