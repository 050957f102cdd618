#include "tools/host/report/words.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "sim/scenario/lenient_json.hpp"
#include "sim/trace/format.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/report/together.hpp"

namespace sim::cli {

namespace {

std::string& load_options() {
  static std::string words;
  return words;
}

std::vector<std::string>& paths_together() {
  static std::vector<std::string> paths;
  return paths;
}

/// The file that the shell has put on standard input. Empty for a pipe.
std::string file_on_standard_input() {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::read_symlink("/proc/self/fd/0", error);
  return std::filesystem::is_regular_file(path, error) ? path.string() : "";
}

/// "simulate COMMAND PATH". A pipe cannot be read again, so the command line brings its text along, if that is a scenario.
/// Manifests may have Secrets.
std::string call_with(const std::string& program, std::string_view command, const std::string& path) {
  std::string call = fmt::format("{} {}", shell_quoted(program), command);
  const std::string& text = standard_input_text();
  const std::string file = text.empty() ? "" : file_on_standard_input();
  for (const std::string& one : taken_with(path))
    call += " " + (one != "-" ? shell_path(one) : file.empty() ? one : shell_path(file));
  if (path != "-" || text.empty() || !file.empty()) return call;
  const auto document = parse_lenient_json(text);
  if (!document || document->find("apiVersion") != nullptr || text.find("\"Secret\"") != std::string::npos) return call;
  return "printf %s " + shell_quoted(document->to_json()) + " | " + call;
}

}  // namespace

void take_together(std::vector<std::string> paths) { paths_together() = std::move(paths); }

std::vector<std::string> taken_with(const std::string& path) {
  return !paths_together().empty() && paths_together().front() == path ? paths_together() : std::vector{path};
}

Value text_or_null(const std::string& text) { return text.empty() ? Value() : Value(text); }

std::string json_report(Value::Map members) {
  members.emplace_back("format", Value(kRunFormat));
  return Value(std::move(members)).to_json() + "\n";
}

Value count(std::uint64_t n) { return Value(static_cast<std::int64_t>(n)); }

std::string hex(std::uint64_t digest) { return fmt::format("{:016x}", digest); }

std::string shell_quoted(const std::string& word) {
  const bool plain =
      word.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./=:%+-") == std::string::npos;
  if (plain && !word.empty() && word.front() != '=') return word;  // zsh replaces "=ls" by a path
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

std::string shell_path(const std::string& path) { return shell_quoted(path.starts_with('-') ? "./" + path : path); }

void repeat_with_modules(const std::vector<std::string>& paths) {
  load_options().clear();
  for (const std::string& path : paths) load_options() += " --load " + shell_path(path);
}

void repeat_with_program(const std::string& path) { load_options() += " --allow " + shell_path(path); }

std::string replay_command(const std::string& program, const std::string& bundle) {
  return shell_quoted(program) + " replay " + (bundle == "-" ? "- < BUNDLE" : shell_path(bundle)) + load_options();
}

std::string run_command(const RunCall& options, std::string_view command) {
  std::string out = fmt::format("{} --seed {}", call_with(options.program, command, options.path), options.seed);
  for (const std::string& assignment : options.sets) out += " --set " + shell_quoted(assignment);
  return out + load_options();
}

}  // namespace sim::cli
