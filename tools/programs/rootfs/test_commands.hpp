// Whether a node gets test commands of Antithesis.
#pragma once

#include <filesystem>

#include "tools/programs/rootfs/layout.hpp"

namespace sim::rootfs {

inline bool brings_test_commands(const Copy& copy) {
  if (!kTestTemplates.starts_with(copy.target + "/")) return copy.target.starts_with(kTestTemplates);
  std::error_code ignored;
  return std::filesystem::exists(copy.source + std::string(kTestTemplates.substr(copy.target.size())), ignored);
}

}  // namespace sim::rootfs
