// UnsyncedFiles: what a power loss could take from the disk of a real server. It is only for those who look at its node.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/core/describe.hpp"

namespace sim {

struct UnsyncedFile {
  std::string path{};
  std::int64_t size = 0;
  std::int64_t appended = 0;     ///< the bytes at its end
  std::int64_t overwritten = 0;  ///< the bytes of the dirty pages before those
  SIM_DESCRIBE(UnsyncedFile, path, size, appended, overwritten)
};

struct UnsyncedFiles {
  std::vector<UnsyncedFile> files{};
  SIM_DESCRIBE(UnsyncedFiles, files)
};

}  // namespace sim
