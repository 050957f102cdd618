#include "tools/programs/servers/discovery.hpp"

#include <algorithm>

#include "sim/core/ascii.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"

namespace sim::servers {

namespace {

constexpr std::size_t kMaxPathBytes = 200;

void add_link(std::vector<std::string>& paths, std::string_view link) {
  std::string path = path_of_link(link);
  if (path.empty() || path == "/" || paths.size() == kMaxDiscovered || std::ranges::count(paths, path) > 0) return;
  paths.push_back(std::move(path));
}

/// "/orders/17" and "/view?token=b74b" name data, which a restart may take away. "/v1/orders" does not.
bool names_data(std::string_view link) {
  const std::string path = path_of_link(link);
  for (std::size_t at = path.find_first_of("0123456789"); at != std::string::npos; at = path.find_first_of("0123456789", at + 1)) {
    const bool is_version = path.compare(at - 1, 1, "v") == 0 && at >= 2 && path[at - 2] == '/';
    if (!is_version) return true;
  }
  return false;
}

void add_strings(std::vector<std::string>& paths, const Value& value) {
  const std::string* const text = value.text();
  if (text != nullptr && (text->starts_with('/') || text->starts_with("http://")) && !names_data(*text)) add_link(paths, *text);
  for (const Value& item : tree::items(value)) add_strings(paths, item);
  for (const auto& [key, member] : tree::members(value)) add_strings(paths, member);
}

bool needs_parameter(const Value& described) {
  const auto is_needed = [](const Value& parameter) { return tree::flag(parameter, "required") || tree::has(parameter, "$ref"); };
  return std::ranges::any_of(tree::items(described, "parameters"), is_needed);
}

}  // namespace

std::string path_of_link(std::string_view link) {
  constexpr std::array kStatic{".css", ".js",  ".png",  ".jpg",   ".jpeg", ".gif",
                               ".svg", ".ico", ".woff", ".woff2", ".pdf",  ".webmanifest"};
  constexpr std::array kUnsafe{"logout",   "signout", "sign_out", "delete", "remove",
                               "shutdown", "restart", "reset",    "kill",   "crash"};
  constexpr std::string_view kOwnHost = "http://localhost";
  std::string path(link.substr(0, link.find('#')));
  if (path.starts_with(kOwnHost)) {
    path.erase(0, path.find_first_not_of(":0123456789", kOwnHost.size()));
    if (!path.starts_with('/')) return {};
  }
  if (path.starts_with("./")) path.erase(0, 1);
  const bool has_scheme = path.find(':') < path.find_first_of("/?");
  if (path.empty() || has_scheme || path.starts_with("//") || path.size() > kMaxPathBytes) return {};
  if (!path.starts_with('/')) path.insert(0, "/");
  for (std::size_t at = path.find("&amp;"); at != std::string::npos; at = path.find("&amp;", at + 1)) path.erase(at + 1, 4);

  const std::string lower = ascii::to_lower(path);
  const std::string file = lower.substr(0, lower.find('?'));
  const auto is_plain = [](char c) {
    return c > ' ' && c <= '~' && std::string_view("{}<>$\"\\").find(c) == std::string_view::npos;
  };
  const bool is_static = std::ranges::any_of(kStatic, [&](const char* ending) { return file.ends_with(ending); });
  const bool is_unsafe = std::ranges::any_of(kUnsafe, [&](const char* word) { return lower.find(word) != std::string::npos; });
  return is_static || is_unsafe || !std::ranges::all_of(path, is_plain) ? "" : path;
}

std::vector<std::string> paths_in_page(std::string_view body) {
  std::vector<std::string> paths;
  if (const Result<Value> json = parse_json(body)) {
    add_strings(paths, *json);
    return paths;
  }
  constexpr std::string_view kAttribute = "href=";
  const std::string lower = ascii::to_lower(body);
  for (std::size_t at = lower.find(kAttribute); at != std::string::npos; at = lower.find(kAttribute, at + 1)) {
    std::string_view value = body.substr(at + kAttribute.size(), kMaxPathBytes * 2);
    if (value.starts_with('"') || value.starts_with('\'')) value.remove_prefix(1);
    const std::string_view link = value.substr(0, value.find_first_of("\"' >"));
    if (!names_data(link)) add_link(paths, link);
  }
  return paths;
}

std::vector<std::string> paths_in_openapi(std::string_view body) {
  std::vector<std::string> paths;
  const Result<Value> document = parse_json(body);
  if (!document) return paths;
  std::string base = tree::text(*document, "basePath", tree::text(*document, "servers/0/url"));
  if (const std::size_t host = base.find("//"); host != std::string::npos) base.erase(0, base.find('/', host + 2));
  if (base.ends_with('/')) base.pop_back();
  for (const auto& [path, described] : tree::members(*document, "paths")) {
    const Value& get = tree::at(described, "get");
    if (!get.is_nil() && !needs_parameter(get) && !needs_parameter(described)) add_link(paths, base + path);
  }
  return paths;
}

}  // namespace sim::servers
