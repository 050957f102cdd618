#include "tools/programs/servers/explorer.hpp"

#include <algorithm>

#include "tools/programs/servers/discovery.hpp"

namespace sim::servers {

namespace {

/// A port that gives no HTTP, or a path that gives no success, is left alone after so many tries.
constexpr int kMaxTries = 4;
constexpr Duration kPauseAfterRefusal = 1_s;

bool is_page(const http::Request& request) { return request.path == "/" && request.method == "GET"; }

}  // namespace

Explorer::Explorer(const std::vector<std::string>& ports) {
  for (const std::string& port : ports) sites_[http::parse_port(port)];
}

bool Explorer::is_due(const http::Request& request, Time now) const {
  const auto found = sites_.find(request.port);
  if (found == sites_.end()) return true;
  const Site& site = found->second;
  if (!site.speaks_http) return site.strange_answers < kMaxTries && now >= site.next_try;
  if (std::ranges::count(kOpenApiPaths, request.path) > 0) return site.documents.contains(request.path);
  const auto failures = site.failures.find(request.path);
  return failures == site.failures.end() || failures->second < kMaxTries;
}

bool Explorer::needs_body(const http::Request& request) const {
  const auto site = sites_.find(request.port);
  if (site == sites_.end()) return false;
  return site->second.documents.contains(request.path) || (is_page(request) && !site->second.has_read_page);
}

// An error of the server may be that of its start, so the page is read again.
std::vector<std::string> Explorer::read(Site& site, const std::string& path, const http::ResponseReader& response) {
  if (response.status() >= 500) return {};
  if (site.documents.erase(path) > 0) return paths_in_openapi(response.body());
  if (path != "/" || site.has_read_page) return {};
  site.has_read_page = true;
  if (response.status() / 100 == 3) return {path_of_link(response.location())};
  return response.status() / 100 == 2 ? paths_in_page(response.body()) : std::vector<std::string>();
}

std::vector<http::Request> Explorer::learn(const http::Request& request, const http::ResponseReader& response, bool is_refused,
                                           Time now) {
  const auto found = sites_.find(request.port);
  if (found == sites_.end()) return {};
  Site& site = found->second;
  if (response.status() == 0 && !site.speaks_http) {
    site.strange_answers += is_refused ? 0 : 1;
    site.next_try = now + (is_refused ? kPauseAfterRefusal : 1_s * (std::int64_t{1} << site.strange_answers));
    return {};
  }

  std::vector<http::Request> further;
  const auto add = [&](const std::string& path) { further.emplace_back(request).path = path; };
  if (!site.speaks_http) {
    site.speaks_http = true;
    site.documents.insert(kOpenApiPaths.begin(), kOpenApiPaths.end());
    site.known.insert(kOpenApiPaths.begin(), kOpenApiPaths.end());
    std::ranges::for_each(kOpenApiPaths, add);
  }
  const bool is_whole = response.is_done() && response.error().empty();
  if (site.failures.contains(request.path)) {
    ++site.failures.at(request.path);
    if (is_whole && response.status() < 400) site.failures.erase(request.path);
  }
  if (!is_whole || (response.status() >= 500 && request.path != "/")) site.documents.erase(request.path);
  for (const std::string& path : is_whole ? read(site, request.path, response) : std::vector<std::string>()) {
    if (path.empty() || !site.known.insert(path).second) continue;
    site.failures[path] = 0;
    add(path);
  }
  return further;
}

}  // namespace sim::servers
