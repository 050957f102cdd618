// The pieces that all reports share: numbers, digests, and commands that a reader can copy.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/value.hpp"

namespace sim::cli {

/// What repeats a run.
struct RunCall {
  std::string program;  ///< the name with which the program was called
  std::string path;
  std::uint64_t seed = 1;
  std::vector<std::string> sets;
};

/// A number of things, for JSON.
Value count(std::uint64_t n);
/// For JSON: an empty text is null.
Value text_or_null(const std::string& text);
/// What `--json` prints: one line with these members, and the number of its format.
std::string json_report(Value::Map members);
/// A digest in its printed form: 16 hexadecimal digits.
std::string hex(std::uint64_t digest);
/// A word with quotes if a shell needs them.
std::string shell_quoted(const std::string& word);
/// The same for a path, so that no command takes it for an option: "./-x.json".
std::string shell_path(const std::string& path);
/// The commands that reports suggest load these modules too, as this call did with `--load`.
void repeat_with_modules(const std::vector<std::string>& paths);
/// They also allow this program. Call it after repeat_with_modules().
void repeat_with_program(const std::string& path);
/// "simulate run FILE --seed 7 --set ...", or another command that takes the same, quoted for a shell.
std::string run_command(const RunCall& options, std::string_view command = "run");
/// "simulate replay BUNDLE", quoted for a shell.
std::string replay_command(const std::string& program, const std::string& bundle);

}  // namespace sim::cli
