// compressed.hpp in a browser. It serves only files that a scenario names, and the page has no file beside the scenario.
#include "tools/host/files/compressed.hpp"

namespace sim::cli {

bool is_compressed(std::string_view /*bytes*/) { return false; }

Result<std::string> decompressed(std::string_view /*bytes*/, std::size_t /*limit*/) {
  return Error{"", "the playground reads no compressed file that a scenario names"};
}

}  // namespace sim::cli
