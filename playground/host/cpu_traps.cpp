// cpu_traps.hpp in a browser, which traces no program.
#include "tools/host/os/cpu_traps.hpp"

namespace sim::cli {

const CpuTraps& cpu_traps() {
  static const CpuTraps none;
  return none;
}

std::vector<std::string> missing_cpu_traps() { return {}; }

}  // namespace sim::cli
