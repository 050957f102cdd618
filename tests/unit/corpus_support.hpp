// The place of the recorded histories of real systems, if they exist, and a function that reads one.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include "tests/support/real_data.hpp"

namespace corpus_support {

/// $FAULTLINE_HISTORIES, or histories/ in the folder of real data; need not exist.
inline std::filesystem::path corpus() {
  if (const char* set = std::getenv("FAULTLINE_HISTORIES")) return set;
  return real_data::folder() / "histories";
}

/// The whole content of a file, or "" if there is none.
inline std::string read(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  std::ostringstream out;
  out << in.rdbuf();
  return out.str();
}

}  // namespace corpus_support
