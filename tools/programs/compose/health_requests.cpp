#include "tools/programs/compose/health_requests.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "tools/programs/servers/discovery.hpp"

namespace sim::servers::compose {

namespace {

/// Of "localhost:8000/health".
std::optional<http::Request> request_to(const std::string& url, const std::string& service) {
  constexpr std::uint16_t kHttpPort = 80;
  const std::string authority = url.substr(0, url.find('/'));
  const std::string host = authority.substr(0, authority.find(':'));
  if (host != "localhost" && host != "127.0.0.1" && host != "0.0.0.0" && host != service) return std::nullopt;
  const std::uint16_t port = host == authority ? kHttpPort : http::parse_port(authority.substr(host.size() + 1));
  const std::string path = url == authority ? "/" : path_of_link(url.substr(authority.size()));
  if (port == 0 || path.empty()) return std::nullopt;
  return http::Request{.port = port, .path = path};
}

}  // namespace

std::vector<http::Request> requests_in_healthcheck(const std::vector<std::string>& command, const std::string& service) {
  constexpr std::string_view kScheme = "http://";
  const std::string line = fmt::format("{}", fmt::join(command, " "));
  const bool needs_no_scheme = line.find("curl") != std::string::npos || line.find("wget") != std::string::npos;
  std::vector<http::Request> requests;
  for (std::size_t begin = 0; begin < line.size();) {
    const std::size_t end = std::min(line.find_first_of(" \t\n'\"`(),;|&>", begin), line.size());
    const std::string word = line.substr(begin, end - begin);
    begin = end + 1;
    const std::size_t scheme = word.find(kScheme);
    if (scheme == std::string::npos && !needs_no_scheme) continue;
    const std::string url = scheme == std::string::npos ? word : word.substr(scheme + kScheme.size());
    if (const std::optional<http::Request> request = request_to(url, service)) requests.push_back(*request);
  }
  return requests;
}

}  // namespace sim::servers::compose
