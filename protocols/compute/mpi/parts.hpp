// The other programs of a job, as after the colons of mpiexec. The launcher includes this file and does not link the protocol.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace protocols::mpi {

/// It runs from its first rank up to that of the next part.
struct Part {
  std::uint32_t first_rank = 0;
  std::string program{};
  std::vector<std::string> arguments{};
  std::vector<std::string> environment{};
  std::string directory{};
};

/// Reads the setting `parts`, in which "first_rank=N" begins each part. Nothing: it has another form.
inline std::optional<std::vector<Part>> parts_in(const std::vector<std::string>& words) {
  std::vector<Part> out;
  for (const std::string& word : words) {
    const std::string key = word.substr(0, word.find('='));
    if (key == word || (out.empty() && key != "first_rank")) return std::nullopt;
    const std::string value = word.substr(key.size() + 1);
    if (key == "first_rank") {
      const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), out.emplace_back().first_rank);
      if (error != std::errc() || end != value.data() + value.size()) return std::nullopt;
    } else if (key == "program" || key == "directory") {
      (key == "program" ? out.back().program : out.back().directory) = value;
    } else if (key == "argument" || key == "variable") {
      (key == "argument" ? out.back().arguments : out.back().environment).push_back(value);
    } else {
      return std::nullopt;
    }
  }
  return out;
}

/// The number of parts that begin at this rank or before it, which is MPI_APPNUM.
inline std::size_t part_of(const std::vector<Part>& parts, std::uint32_t rank) {
  return static_cast<std::size_t>(std::count_if(parts.begin(), parts.end(), [&](const Part& it) { return it.first_rank <= rank; }));
}

}  // namespace protocols::mpi
