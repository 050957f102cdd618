#include "tools/parallel/cc/queries.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "tools/host/os/terminal.hpp"
#include "tools/host/os/version.hpp"
#include "tools/parallel/cc/runtimes.hpp"

namespace sim::cli::cc {

namespace {

bool is_query(const std::string& word) {
  return word.starts_with("-showme") || word.starts_with("--showme") ||
         among(word, {"-show", "--show", "-compile-info", "-compile_info", "-link-info", "-link_info", "-show-compile-info",
                      "-show-link-info"});
}

/// For a shell, and for CMake's FindMPI, which knows only double quotes, and only after the name of the option.
std::string quoted_word(const std::string& word) {
  if (!word.empty() && word.find_first_of(" \t\n\"'\\$`&|;<>()*?[]{}#~!") == std::string::npos) return word;
  const std::size_t option = word.starts_with("-Wl,") ? 4 : word.starts_with("-I") || word.starts_with("-L") ? 2 : 0;
  std::string out = word.substr(0, option) + '"';
  for (const char c : word.substr(option)) {
    if (c == '"' || c == '\\' || c == '$' || c == '`') out += '\\';
    out += c;
  }
  return out + '"';
}

Words joined(std::initializer_list<Words> parts) {
  Words out;
  for (const Words& part : parts) out.insert(out.end(), part.begin(), part.end());
  return out;
}

}  // namespace

std::optional<Exit> answer_query(const Words& compiler, const Words& words) {
  const auto asked = std::find_if(words.begin(), words.end(), is_query);
  if (asked == words.end()) return std::nullopt;
  if (runtime_file("mpi").empty()) return Exit::usage;
  Words rest = words;
  std::erase_if(rest, is_query);
  const std::string folder = runtime_folder().string();
  const Words compile = joined({common_flags(), {"-I" + include_folder().string()}});
  const Words link{"-L" + folder, "-Wl,-rpath", "-Wl," + folder, "-Wl,--no-as-needed", "-lfaultline-mpi"};
  const bool links = rest.empty() || request_of(rest, true).links;
  const Words whole = joined({compiler, compile, rest, links ? link : Words{}});
  const std::map<std::string, Words> answers{
      {"show", whole},
      {"showme", whole},
      {"compile-info", joined({compiler, compile, rest})},
      {"link-info", joined({compiler, compile, rest, link})},
      {"show-compile-info", compile},
      {"show-link-info", link},
      {"showme:command", compiler},
      {"showme:compile", compile},
      {"showme:link", link},
      {"showme:incdirs", {include_folder().string()}},
      {"showme:libdirs", {folder}},
      {"showme:libs", {"faultline-mpi"}},
      {"showme:version", {"Faultline", std::string(kVersion)}},
  };
  std::string question = asked->substr(asked->find_first_not_of('-'));
  std::replace(question.begin(), question.end(), '_', '-');
  const auto answer = answers.find(question);
  if (answer == answers.end()) {
    complain(*asked + ": expected one of compile, link, command, incdirs, libdirs, libs and version after -showme:");
    return Exit::usage;
  }
  Words line = answer->second;
  std::transform(line.begin(), line.end(), line.begin(), quoted_word);
  print(fmt::format("{}\n", fmt::join(line, " ")));
  return Exit::ok;
}

}  // namespace sim::cli::cc
