// Credentials: what is one, by its name or by its form.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim::credentials {

struct Span {
  std::size_t begin = 0;
  std::size_t end = 0;
};

/// Whether a form of credential can have this character as its mark. Most of a text needs no further look.
constexpr bool is_mark(char c) { return c == ':' || c == '=' || c == '\'' || c == 'J' || c == 'H' || c == '$'; }

/// The credential that the mark at `at` belongs to: the password of a URL, the value after `password=` or in a header such as
/// Authorization, the password of an SQL statement or a Redis command, or a JSON Web Token. It reads only a bounded part of the
/// text before the mark.
std::optional<Span> marked_at(std::string_view text, std::size_t at);

/// The credentials in the value of a variable: all of it, or parts such as the password in a connection string.
std::vector<std::string> in_variable(std::string_view name, std::string_view value);

/// The same for a value that is known to be secret: each line, and the parts that a program may send alone.
std::vector<std::string> in_secret(std::string_view value);

}  // namespace sim::credentials
