// The commands of a compose file, as words.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/manifests/compose.hpp"

namespace sim::servers::compose {

using Words = std::vector<std::string>;

/// As Compose does it, with mattn/go-shellwords: like a shell, but nothing is expanded, and the first operator ends the command.
/// Nothing: a quote is not closed, a parenthesis is not quoted, or it ends with a backslash.
std::optional<Words> split_command(std::string_view text);
/// Of a command, which a later file replaces as a whole.
Words words_in(manifests::compose::Field field);
inline Value::List list_of(const Words& words) { return {words.begin(), words.end()}; }
/// For a shell.
std::string line_of(const Words& words);

}  // namespace sim::servers::compose
