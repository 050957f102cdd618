#include "tools/lab/toolchain.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iterator>
#include <sstream>
#include <string_view>

#include "tools/lab/language.hpp"
#include "tools/lab/student_file.hpp"

namespace sim::cli::lab {

namespace {

constexpr auto kKnownCommands = std::to_array<std::string_view>(
    {"bash",   "bb",   "bun",    "c++",       "cabal",  "cargo",   "cc",     "clang",   "clang++", "clojure", "cmake", "crystal",
     "dart",   "deno", "dotnet", "dune",      "elixir", "erl",     "erlc",   "escript", "g++",     "gcc",     "ghc",   "go",
     "gradle", "java", "javac",  "julia",     "kotlin", "kotlinc", "lua",    "make",    "mix",     "mvn",     "nim",   "node",
     "npm",    "npx",  "ocaml",  "ocamlfind", "perl",   "php",     "pypy3",  "python",  "python3", "racket",  "ruby",  "runghc",
     "rustc",  "sbcl", "sbt",    "scala",     "scalac", "swift",   "swiftc", "tsc",     "zig",     "zsh"});

bool is_installed(const std::string& command) {
  const auto is_program = [](const std::filesystem::path& file) {
    std::error_code none;
    return std::filesystem::is_regular_file(file, none) && access(file.c_str(), X_OK) == 0;
  };
  if (command.find('/') != std::string::npos) return is_program(command);
  const char* path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "/usr/bin:/bin" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (is_program(std::filesystem::path(folder) / command)) return true;
  }
  return false;
}

/// A relative path, such as build/node, is a file of the student.
bool is_known_command(const std::filesystem::path& command) {
  if (command.is_relative() && command.has_parent_path()) return false;
  return std::ranges::count(kKnownCommands, command.filename().string()) > 0;
}

std::vector<std::string> blank_separated(const std::string& text) {
  std::istringstream words(text);
  return {std::istream_iterator<std::string>(words), {}};
}

/// The first word that is no prefix of a command. Empty: there is none.
std::string command_among(const std::vector<std::string>& words) {
  const auto is_prefix = [](const std::string& word) {
    if (word.starts_with('-') || word.find('=') != std::string::npos) return true;
    return word == "exec" || word == "env" || word.ends_with("/env");
  };
  const auto found = std::ranges::find_if_not(words, is_prefix);
  return found == words.end() ? "" : *found;
}

/// The commands of a shell script, as far as they begin a line or follow a separator.
std::vector<std::string> commands_of(const std::string& script) {
  std::vector<std::string> out;
  std::istringstream lines(script);
  for (std::string line; std::getline(lines, line);) {
    std::string code = line.substr(0, line.find('#'));
    std::ranges::replace(code, '&', ';');
    std::ranges::replace(code, '|', ';');
    std::istringstream parts(code);
    for (std::string part; std::getline(parts, part, ';');) out.push_back(command_among(blank_separated(part)));
  }
  return out;
}

std::string missing_for_lab_cpp() {
  if (!is_installed("cmake")) return "cmake";
  const bool has_compiler = std::getenv("CXX") != nullptr || is_installed("c++") || is_installed("g++") || is_installed("clang++");
  return has_compiler ? "" : "c++";
}

}  // namespace

std::vector<std::string> shebang_of(const std::string& script) {
  if (!script.starts_with("#!")) return {};
  return blank_separated(script.substr(0, script.find('\n')).substr(2));
}

std::string missing_interpreter(const std::string& script) {
  const std::string interpreter = command_among(shebang_of(script));
  return is_installed(interpreter) ? "" : interpreter;
}

std::string missing_tool(const Lab& lab) {
  if (!lab.language) return lab.kind == Kind::build ? missing_for_lab_cpp() : "";
  if (lab.language->build.empty()) {
    const auto skeleton = lab.content(lab.language->program);
    return skeleton ? missing_interpreter(*skeleton) : "";
  }
  const std::string& tool = lab.language->build.front();
  const bool is_in_path = tool != "simulate" && tool.find('/') == std::string::npos;
  return is_in_path && !is_installed(tool) ? tool : "";
}

std::string missing_command(const Lab& lab, const std::filesystem::path& folder) {
  if (!lab.language) return {};
  const std::vector<std::string>& build = lab.language->build;
  std::vector<std::string> commands;
  if (build.size() > 2 && build[1] == "-c") commands = commands_of(build[2]);
  for (const std::string& file : lab.edit) {
    const std::filesystem::path ending = std::filesystem::path(file).extension();
    if (!ending.empty() && ending != ".sh") continue;
    const std::string script = text_of_student(folder / file);
    const std::string interpreter = command_among(shebang_of(script));
    commands.push_back(interpreter);
    if (interpreter.empty() || interpreter.ends_with("sh")) std::ranges::copy(commands_of(script), std::back_inserter(commands));
  }
  const auto is_missing = [](const std::string& command) { return is_known_command(command) && !is_installed(command); };
  const auto found = std::ranges::find_if(commands, is_missing);
  return found == commands.end() ? "" : *found;
}

}  // namespace sim::cli::lab
