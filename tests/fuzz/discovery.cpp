// What a service serves, or its health check says: any of it names only a few paths, and each makes a request that can be stored.
#include "tools/programs/servers/discovery.hpp"

#include <cstdint>
#include <cstdlib>

#include "tools/programs/compose/health_requests.hpp"
#include "tools/programs/http/request.hpp"

namespace {

void check(const sim::http::Request& request) {
  const auto again = sim::http::parse_request(request.text());
  if (!again || *again != request) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  for (const auto& paths : {sim::servers::paths_in_page(text), sim::servers::paths_in_openapi(text)}) {
    if (paths.size() > sim::servers::kMaxDiscovered) std::abort();
    for (const std::string& path : paths) check({.port = 80, .path = path});
  }
  for (const sim::http::Request& request : sim::servers::compose::requests_in_healthcheck({text}, "web")) check(request);
  return 0;
}
