#include "tools/lab/key.hpp"

#include <fmt/format.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "tools/host/os/files.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli::lab {

namespace {

/// /proc/PID/cmdline shows the memory in which the process got its arguments. They lie in a row, from the program's name on.
bool blank_key_argument() {
  const auto shown = read_bytes("/proc/self/cmdline");
  if (!shown || std::strcmp(shown->c_str(), program_invocation_name) != 0) return false;
  constexpr std::string_view joined = "--key=";
  std::string_view previous;
  for (std::size_t at = 0; at < shown->size(); at += previous.size() + 1) {
    const std::string_view word = shown->c_str() + at;
    char* const original = program_invocation_name + at;
    if (previous == "--key") std::fill(original, original + word.size(), '*');
    if (word.starts_with(joined)) std::fill(original + joined.size(), original + word.size(), '*');
    previous = word;
  }
  return true;
}

std::optional<std::string> key_in_file(const std::string& path) {
  const auto text = read_file(path);
  const std::string key = text ? text->substr(0, text->find_first_of("\r\n")) : "";
  if (!key.empty()) return key;
  complain(fmt::format("--key-file {}: {}", path, text ? "its first line is empty" : "cannot read it: " + text.error().what));
  return std::nullopt;
}

}  // namespace

std::optional<std::string> take_key(const GradeArguments& arguments) {
  std::optional<std::string> key = arguments.key_file.empty() ? arguments.key : key_in_file(arguments.key_file);
  if (!key || key->empty()) return key;
  if (!arguments.key.empty() && !blank_key_argument()) complain("--key: other programs can see it here: use --key-file -");
  if (prctl(PR_SET_DUMPABLE, 0) == 0) return key;
  complain(fmt::format("the key cannot be hidden from other programs: prctl: {}", std::strerror(errno)));
  return std::nullopt;
}

}  // namespace sim::cli::lab
