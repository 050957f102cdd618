#include "tools/programs/http/request.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "sim/core/ascii.hpp"

namespace sim::http {

namespace {

/// Removes and returns what comes before the separator.
std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view taken = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(taken.size() + 1, text.size()));
  return taken;
}

bool is_visible(char c) { return c > ' ' && c <= '~'; }

bool is_status(std::string_view text) {
  if (text.size() != 3 || text[0] < '1' || text[0] > '9') return false;
  return text.ends_with("xx") || text.find_first_not_of("0123456789") == std::string_view::npos;
}

/// Of a header's name (RFC 9110, section 5.6.2).
bool is_token_character(char c) {
  return is_visible(c) && std::string_view(R"x("(),/:;<=>?@[\]{})x").find(c) == std::string_view::npos;
}

bool is_header(std::string_view line) {
  const std::size_t colon = line.find(':');
  if (colon == 0 || colon == std::string_view::npos || line.find('\r') != std::string_view::npos) return false;
  // A reference to a variable, as ${.env:NAME}, may give the name or a part of it.
  return std::ranges::all_of(line.substr(0, std::min(colon, line.find("${"))), is_token_character);
}

Error unexpected(std::string_view found, std::string_view expected) {
  return {"", fmt::format("found \"{}\", expected {}", found, expected)};
}

Result<Request> parse_first_line(const std::string_view line) {
  Request request;
  std::string_view rest = line;
  if (!rest.starts_with('/') && !rest.starts_with(':')) request.method = take_until(rest, ' ');
  const bool is_method =
      !request.method.empty() && std::ranges::all_of(request.method, [](char c) { return c >= 'A' && c <= 'Z'; });
  const std::string_view target = take_until(rest, ' ');
  const std::string_view port = target.substr(0, target.find('/'));
  if (port.starts_with(':')) request.port = parse_port(port.substr(1));
  request.path = target.substr(port.size());
  if (!is_method || request.path.empty() || (!port.empty() && request.port == 0))
    return unexpected(line, R"([METHOD] [:PORT]/PATH [STATUS], as "POST :8000/orders 201")");
  if (!std::ranges::all_of(request.path, is_visible)) return unexpected(request.path, "a percent-encoded path");
  if (!rest.empty()) request.statuses.clear();
  while (!rest.empty()) {
    const std::string_view status = take_until(rest, ',');
    if (!is_status(status)) return unexpected(status, "a status, as 201 or 2xx,404");
    request.statuses.emplace_back(status);
  }
  return request;
}

}  // namespace

std::uint16_t parse_port(std::string_view text) {
  std::uint16_t port = 0;
  const char* const end = text.data() + text.size();
  return std::from_chars(text.data(), end, port).ptr == end ? port : std::uint16_t{0};
}

Result<Request> parse_request(std::string_view text) {
  if (text.size() > kMaxRequestBytes) return Error{"", "a request has at most 64 KiB"};
  Result<Request> request = parse_first_line(take_until(text, '\n'));
  if (!request) return request;
  for (std::string_view line = take_until(text, '\n'); !line.empty(); line = take_until(text, '\n')) {
    // The line is not quoted, since it may hold a token.
    if (!is_header(line)) return Error{"", R"(expected a header, as "Name: value", or an empty line before the body)"};
    request->headers.emplace_back(line);
  }
  request->body = text;
  return request;
}

bool Request::accepts(int status) const {
  const std::string exact = std::to_string(status);
  const std::string family = exact.substr(0, 1) + "xx";
  return std::ranges::any_of(statuses, [&](const std::string& expected) { return expected == exact || expected == family; });
}

void Request::add_default(std::string_view name, std::string_view value) {
  const std::string prefix = ascii::to_lower(name) + ":";
  if (std::ranges::none_of(headers, [&](const std::string& header) { return ascii::to_lower(header).starts_with(prefix); }))
    headers.push_back(fmt::format("{}: {}", name, value));
}

std::string Request::target() const { return port == 0 ? path : fmt::format(":{}{}", port, path); }

std::string Request::text() const {
  std::string out = fmt::format("{} {} {}", method, target(), fmt::join(statuses, ","));
  for (const std::string& header : headers) out.append("\n").append(header);
  return body.empty() ? out : out + "\n\n" + body;
}

std::string Request::wire() const {
  Request whole = *this;
  whole.add_default("Host", fmt::format("localhost:{}", port));
  whole.add_default("User-Agent", "faultline");
  whole.add_default("Accept", "*/*");
  whole.add_default("Connection", "close");
  if (!body.empty() || (method != "GET" && method != "HEAD")) whole.add_default("Content-Length", std::to_string(body.size()));
  return fmt::format("{} {} HTTP/1.1\r\n{}\r\n\r\n{}", method, path, fmt::join(whole.headers, "\r\n"), body);
}

}  // namespace sim::http
