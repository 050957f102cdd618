#include "tools/host/os/credentials.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "sim/core/ascii.hpp"
#include "sim/core/scan.hpp"

namespace sim::credentials {

namespace {

using scan::is_one_of;

constexpr std::size_t kMaxNameBytes = 64;
constexpr std::size_t kMaxUserInfoBytes = 512;

/// What a name says about its value.
enum class Naming : std::uint8_t {
  ordinary,
  suspect,  ///< KEY or TOKEN: a credential in a setting, but often something else in a log
  secret,
};

bool is_ascii_alnum(char c) { return scan::is_digit(c) || scan::is_lower(c) || scan::is_upper(c); }

bool is_in_token(char c) { return is_ascii_alnum(c) || c == '_' || c == '-' || c == '+'; }

/// Whether it looks like a generated key, and not like a word, a number or a name.
/// In a generated key, letters and digits follow each other at random. About every second character then begins a new run of one
/// kind, where a name in camel case has every fifth at most.
bool looks_generated(std::string_view token) {
  constexpr std::size_t kMinBytes = 16;
  if (token.size() < kMinBytes) return false;
  if (scan::starts_with_any(token, {"AKIA", "ASIA", "ghp_", "gho_", "ghs_", "github_pat_", "glpat-", "xoxb-", "xoxp-", "sk_live_",
                                    "sk_test_", "whsec_", "npm_", "AIza"}))
    return true;
  std::size_t changes = 0;
  for (std::size_t i = 1; i < token.size(); ++i) {
    const char before = token[i - 1];
    const char here = token[i];
    if (!is_ascii_alnum(before) || !is_ascii_alnum(here)) continue;
    if (scan::is_digit(before) != scan::is_digit(here) || (scan::is_lower(before) && scan::is_upper(here))) ++changes;
  }
  return changes * 4 >= token.size();
}

/// "dbPassword", "DB_PASSWORD" and "db.password2" all give "db" and "password".
std::vector<std::string> words_of_name(std::string_view name) {
  std::vector<std::string> words(1);
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool is_letter = scan::is_lower(name[i]) || scan::is_upper(name[i]);
    const bool begins_word = scan::is_upper(name[i]) && i > 0 && scan::is_lower(name[i - 1]);
    if ((!is_letter || begins_word) && !words.back().empty()) words.emplace_back();
    if (is_letter) words.back() += ascii::to_lower(name[i]);
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

Naming naming_of_word(std::string_view word, std::string_view qualifier) {
  for (const std::string_view ending : {"password", "passwd", "passphrase", "secret", "apikey", "requirepass", "masterauth"}) {
    if (word.ends_with(ending)) return Naming::secret;
  }
  if (is_one_of(word, {"pwd", "credential", "credentials", "authorization", "cookie", "secrets"})) return Naming::secret;
  if (word == "key" || word == "keys") {
    if (is_one_of(qualifier, {"api", "secret", "access", "private", "account", "master"})) return Naming::secret;
    const bool names_data = is_one_of(qualifier, {"routing", "partition", "sort", "primary", "foreign", "cache", "queue", "shard",
                                                  "public", "lock", "idempotency", "binding", "redis", "hash", "stream"});
    return names_data ? Naming::ordinary : Naming::suspect;
  }
  if (word.ends_with("token"))
    return is_one_of(qualifier, {"access", "auth", "api", "refresh", "session", "bearer"}) ? Naming::secret : Naming::suspect;
  return is_one_of(word, {"pass", "pw", "auth", "salt", "pepper", "pin", "psk", "signature", "sig", "cert", "pem"})
             ? Naming::suspect
             : Naming::ordinary;
}

Naming naming_of(std::string_view name) {
  const std::vector<std::string> words = words_of_name(name);
  // PASSWORD_FILE and TOKEN_TTL say something about a credential.
  const bool is_about_one =
      !words.empty() &&
      is_one_of(words.back(), {"file",    "path",    "dir",     "name",   "user",    "username",  "id",      "host",     "port",
                               "url",     "uri",     "method",  "type",   "mode",    "ttl",       "length",  "size",     "prefix",
                               "header",  "enabled", "timeout", "expiry", "issuer",  "algorithm", "policy",  "provider", "plugin",
                               "backend", "service", "domain",  "source", "minutes", "seconds",   "version", "endpoint", "db"});
  if (is_about_one) return Naming::ordinary;
  Naming naming = Naming::ordinary;
  for (std::size_t i = 0; i < words.size(); ++i) naming = std::max(naming, naming_of_word(words[i], i == 0 ? "" : words[i - 1]));
  return naming;
}

/// ALLOW_EMPTY_PASSWORD=yes hides nothing.
bool is_switch(std::string_view value) {
  return is_one_of(ascii::to_lower(value), {"", "0", "1", "yes", "no", "true", "false", "on", "off", "none", "null", "nil",
                                            "enabled", "disabled", "required", "optional", "trust", "md5", "scram-sha-256"});
}

bool is_placeholder(std::string_view value) {
  return scan::starts_with_any(value, {"$", "%s", "?", "<", "[", "{"}) || value.find_first_not_of("*xX.") == scan::kNowhere;
}

/// `before` ends with the scheme of a URL. With these, a user without a password is a token.
bool takes_token_as_user(std::string_view before) {
  return before.ends_with("http") || before.ends_with("https") || before.ends_with("nats");
}

/// `at` is the colon of "://".
std::optional<Span> password_of_url(std::string_view text, std::size_t at) {
  const std::size_t begin = at + 3;
  std::string_view authority = text.substr(begin, kMaxUserInfoBytes);
  authority = scan::take_while(authority, [](char c) { return static_cast<unsigned char>(c) > ' ' && c != '"'; });
  const std::size_t colon = authority.find_first_of(":/");
  const std::size_t first_at = authority.find('@');
  const bool lacks_password = first_at < colon || (colon != scan::kNowhere && authority.substr(colon).starts_with(":@"));
  if (lacks_password && takes_token_as_user(text.substr(0, at)))
    return Span{.begin = begin, .end = begin + std::min(colon, first_at)};
  if (first_at == scan::kNowhere || colon > first_at || authority[colon] != ':') return std::nullopt;
  std::string_view after_port = authority.substr(colon + 1);
  const bool has_port = !scan::take_while(after_port, scan::is_digit).empty();
  if (has_port && scan::starts_with_any(after_port, {"/", "?"})) return std::nullopt;  // the @ is in the path
  // A password may have an @ that nobody has encoded.
  const std::size_t last_at = authority.substr(0, authority.find_first_of("/?,", first_at)).rfind('@');
  return Span{.begin = begin + colon + 1, .end = begin + last_at};
}

/// Up to the closing quote if it has one, or else up to a separator.
Span value_from(std::string_view text, std::size_t begin) {
  const bool is_escaped = text.substr(begin).starts_with("\\\"");
  if (is_escaped) ++begin;
  const bool is_quoted = begin < text.size() && (text[begin] == '"' || text[begin] == '\'');
  if (!is_quoted) {
    std::string_view rest = text.substr(begin);
    const auto belongs = [](char c) { return static_cast<unsigned char>(c) > ' ' && !scan::contains(";&,\"')}\\", {&c, 1}); };
    return {.begin = begin, .end = begin + scan::take_while(rest, belongs).size()};
  }
  std::size_t end = begin + 1;
  while (end < text.size() && text[end] != text[begin] && text[end] != '\n') end += text[end] == '\\' && !is_escaped ? 2 : 1;
  end = std::min(end, text.size());
  return {.begin = begin + 1, .end = is_escaped && text[end - 1] == '\\' ? end - 1 : end};
}

Span rest_of_line(std::string_view text, std::size_t begin) {
  return {.begin = begin, .end = std::min(text.find_first_of("\r\n\"", begin), text.size())};
}

/// `name=value`, `"name": "value"`, or a header.
std::optional<Span> value_of_name(std::string_view text, std::size_t at) {
  std::size_t name_end = at;
  while (name_end > 0 && at - name_end < 2 && scan::contains("\"'\\", text.substr(name_end - 1, 1))) --name_end;
  std::size_t name_begin = name_end;
  while (name_begin > 0 && name_end - name_begin < kMaxNameBytes && is_in_token(text[name_begin - 1])) --name_begin;
  const std::string_view name = text.substr(name_begin, name_end - name_begin);
  if (name.size() < 2 || scan::is_digit(name.front())) return std::nullopt;
  // After a bare word, a colon is mostly one of prose: "invalid password: try again".
  const bool is_prose = text[at] == ':' && name_end == at;
  const bool is_header = is_prose && (scan::contains(name, "-") || is_one_of(name, {"Authorization", "authorization", "Cookie"}));
  if (is_prose && !is_header) return std::nullopt;
  const Naming naming = naming_of(name);
  if (naming == Naming::ordinary) return std::nullopt;
  const std::size_t begin = text[at] == ':' ? std::min(text.find_first_not_of(' ', at + 1), text.size()) : at + 1;
  const Span span = is_header ? rest_of_line(text, begin) : value_from(text, begin);
  const std::string_view value = text.substr(span.begin, span.end - span.begin);
  if (naming == Naming::suspect && !looks_generated(value)) return std::nullopt;
  if (is_switch(value) || name == "PWD") return std::nullopt;
  return span;
}

/// PASSWORD 'value' and IDENTIFIED BY 'value'.
std::optional<Span> password_of_statement(std::string_view text, std::size_t at) {
  constexpr std::size_t kLookBack = 14;
  const std::string before = ascii::to_lower(text.substr(at - std::min(at, kLookBack), std::min(at, kLookBack)));
  if (!before.ends_with("password ") && !before.ends_with("identified by ")) return std::nullopt;
  return value_from(text, at);
}

/// An argument of a command of Redis: after AUTH, after a name such as `masterauth`, or a password of ACL SETUSER. `at` is the $ of
/// its length.
std::optional<Span> argument_of_redis(std::string_view text, std::size_t at) {
  constexpr std::size_t kLookBack = 256;
  constexpr std::string_view kEnd = "\r\n";
  std::string_view before = text.substr(at - std::min(at, kLookBack), std::min(at, kLookBack));
  std::string_view rest = text.substr(at + 1);
  const std::size_t digits = scan::take_while(rest, scan::is_digit).size();
  if (!before.ends_with(kEnd) || digits == 0 || !rest.starts_with(kEnd)) return std::nullopt;
  const std::size_t begin = at + 1 + digits + kEnd.size();
  const Span value{.begin = begin, .end = std::min(text.find(kEnd, begin), text.size())};
  const auto take_last_line = [&] {
    before.remove_suffix(std::min(kEnd.size(), before.size()));
    const std::string_view line = before.substr(before.rfind('\n') + 1);
    before.remove_suffix(line.size());
    return ascii::to_lower(line);
  };
  const bool is_of_user = text.substr(begin).starts_with(">") && scan::contains(ascii::to_lower(before), "setuser\r\n");
  const std::string last = take_last_line();
  const bool follows_argument = take_last_line().starts_with('$');
  const bool follows_auth = last == "auth" || take_last_line() == "auth";
  if (follows_argument && (follows_auth || is_of_user || naming_of(last) == Naming::secret)) return value;
  return std::nullopt;
}

/// AUTH as an inline command of Redis. `at` is its last letter.
std::optional<Span> inline_auth(std::string_view text, std::size_t at) {
  constexpr std::string_view kCommand = "AUTH ";
  if (at + 2 != kCommand.size() || !text.starts_with(kCommand) || !text.ends_with('\n')) return std::nullopt;
  return rest_of_line(text, kCommand.size());
}

/// Each begins with the base64 of `{"`. `at` is its third letter.
std::optional<Span> web_token(std::string_view text, std::size_t at) {
  if (at < 2 || !text.substr(at - 2).starts_with("eyJ") || (at > 2 && is_in_token(text[at - 3]))) return std::nullopt;
  std::string_view rest = text.substr(at - 2);
  const std::string_view token = scan::take_while(rest, [](char c) { return is_in_token(c) || c == '.'; });
  if (std::ranges::count(token, '.') < 2) return std::nullopt;
  return Span{.begin = at - 2, .end = at - 2 + token.size()};
}

std::string percent_decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::uint8_t byte = 0;
    const char* const digits = text.data() + i + 1;
    const bool is_escape = text[i] == '%' && i + 2 < text.size() && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    out += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return out;
}

/// user:password@tcp(host)/database, as Go's driver of MySQL takes it, and user/password@host of Oracle's.
std::string_view password_without_scheme(std::string_view value) {
  const std::size_t at = value.rfind('@');
  if (at == scan::kNowhere || scan::contains_any(value, {"://", " "})) return {};
  // An address such as mailto:name@host has the same form, and so has an image with its tag and digest.
  if (scan::starts_with_any(value, {"mailto:", "sip:", "sips:"}) || value.substr(at).starts_with("@sha256:")) return {};
  const std::size_t separator = value.substr(0, at).find_first_of(scan::contains(value.substr(0, at), "thin:") ? "/" : ":");
  return separator == scan::kNowhere ? std::string_view() : value.substr(separator + 1, at - separator - 1);
}

/// `--requirepass value`.
void add_values_of_options(std::string_view value, std::vector<std::string>& found) {
  std::string_view option;
  while (!value.empty()) {
    const std::string_view word = scan::take(value, value.find(' '));
    scan::take(value, 1);
    const bool is_value = !word.starts_with('-') && !scan::contains(option, "=");
    if (is_value && option.starts_with("--") && naming_of(option) != Naming::ordinary)
      found.emplace_back(scan::trimmed(word, "\"'"));
    option = word;
  }
}

std::vector<std::string> parts_of(std::string_view value) {
  std::vector<std::string> found{std::string(password_without_scheme(value))};
  for (std::size_t at = 0; at < value.size(); ++at) {
    const std::optional<Span> span = is_mark(value[at]) ? marked_at(value, at) : std::nullopt;
    if (!span) continue;
    found.emplace_back(value.substr(span->begin, span->end - span->begin));
    found.push_back(percent_decoded(found.back()));
    at = std::max(at, span->end);
  }
  add_values_of_options(value, found);
  const bool is_base64 = std::ranges::all_of(value, [](char c) { return is_in_token(c) || c == '/' || c == '='; });
  if (is_base64 && !value.starts_with('/') && looks_generated(value)) found.emplace_back(value);
  for (std::string_view rest = value; !rest.empty(); scan::take(rest, 1)) {
    const std::string_view token = scan::take_while(rest, is_in_token);
    if (looks_generated(token)) found.emplace_back(token);
  }
  std::erase(found, "");
  return found;
}

}  // namespace

std::optional<Span> marked_at(std::string_view text, std::size_t at) {
  std::optional<Span> span;
  if (text[at] == 'J') {
    span = web_token(text, at);
  } else if (text[at] == 'H') {
    span = inline_auth(text, at);
  } else if (text[at] == '$') {
    span = argument_of_redis(text, at);
  } else if (text[at] == '\'') {
    span = password_of_statement(text, at);
  } else {
    span = text.substr(at).starts_with("://") ? password_of_url(text, at) : value_of_name(text, at);
  }
  if (!span || span->end <= span->begin || is_placeholder(text.substr(span->begin, span->end - span->begin))) return std::nullopt;
  return span;
}

std::vector<std::string> in_secret(std::string_view value) {
  constexpr std::size_t kMinElementBytes = 6;  // of a list of keys
  std::vector<std::string> found;
  while (!value.empty()) {  // a log is masked line by line
    const std::string_view line = scan::trimmed(scan::take_line(value));
    found.emplace_back(line);
    std::ranges::move(parts_of(line), std::back_inserter(found));
    // As in "neo4j/password", "user:password" and "Bearer token".
    const std::size_t separator = line.find_first_of(":/ ");
    const bool is_pair = separator != scan::kNowhere && separator == line.find_last_of(":/ ");
    if (is_pair) found.emplace_back(line.substr(separator + 1));
    for (std::string_view list = scan::contains(line, ",") ? line : ""; !list.empty();) {
      const std::string_view element = scan::before(list, ",");
      scan::take(list, element.size() + 1);
      if (element.size() >= kMinElementBytes) found.emplace_back(scan::trimmed(element));
    }
  }
  return found;
}

std::vector<std::string> in_variable(std::string_view name, std::string_view value) {
  const bool is_private_key = scan::contains(value, "PRIVATE KEY-----");
  const bool is_path = scan::starts_with_any(value, {"/", "./"}) && !looks_generated(value);
  if (is_private_key || (naming_of(name) != Naming::ordinary && !is_switch(value) && !is_path)) return in_secret(value);
  const std::vector<std::string> words = words_of_name(name);
  const bool is_identifier =
      !words.empty() && is_one_of(words.back(), {"id", "uuid", "sha", "commit", "revision", "version", "tag"});
  return is_identifier && !scan::contains(value, ":") ? std::vector<std::string>() : parts_of(value);
}

}  // namespace sim::credentials
