#include "tools/images/dockerfile.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <map>
#include <sstream>

#include "sim/core/ascii.hpp"
#include "sim/core/words.hpp"
#include "tools/host/os/processor/processor.hpp"
#include "tools/images/failure.hpp"

namespace sim::images {

namespace {

using Words = std::vector<std::string>;
using Variables = std::map<std::string, std::string>;

constexpr std::size_t kMaxWordBytes = 4096;
constexpr std::size_t kMaxStages = 1000;

std::string stripped(const std::string& text) {
  const std::size_t first = text.find_first_not_of(" \t\r");
  return first == std::string::npos ? "" : text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}

std::string without_quotes(std::string word) {
  std::erase_if(word, [](char c) { return c == '"' || c == '\''; });
  return word;
}

/// Of NAME=value.
std::pair<std::string, std::string> name_and_value(const std::string& text) {
  const std::size_t equals = text.find('=');
  return {text.substr(0, equals), equals == std::string::npos ? "" : text.substr(equals + 1)};
}

/// Splits at separators outside quotes. The quotes stay.
Words split_words(const std::string& line, std::string_view separators) {
  Words words(1);
  char quote = 0;
  bool escaped = false;
  for (const char c : line) {
    if (quote == 0 && separators.find(c) != std::string_view::npos) {
      words.emplace_back();
    } else {
      words.back() += c;
    }
    if (!escaped && c == quote) {
      quote = 0;
    } else if (!escaped && quote == 0 && (c == '"' || c == '\'')) {
      quote = c;
    }
    escaped = !escaped && c == '\\' && quote != '\'';
  }
  std::erase(words, "");
  return words;
}

/// `modifier` is #, ##, % or %% with its pattern.
std::string without_affix(const std::string& value, const std::string& modifier) {
  const bool prefix = modifier[0] == '#';
  const bool longest = modifier[1] == modifier[0];
  const std::string pattern = modifier.substr(longest ? 2 : 1);
  for (std::size_t i = 0; i <= value.size(); ++i) {
    const std::size_t length = longest ? value.size() - i : i;
    const std::string affix = value.substr(prefix ? 0 : value.size() - length, length);
    if (::fnmatch(pattern.c_str(), affix.c_str(), 0) == 0) return value.substr(prefix ? length : 0, value.size() - length);
  }
  return value;
}

/// Of ${NAME} with that modifier, such as ":-default". What is not understood stays, and is then no valid name of an image.
std::string substitution(const std::string& name, const std::string& modifier, const Variables& variables) {
  std::string value = variables.contains(name) ? variables.at(name) : "";
  const bool colon = modifier.starts_with(':');
  const bool is_set = colon ? !value.empty() : variables.contains(name);
  const std::string operation = modifier.substr(colon ? 1 : 0);
  if (operation.empty() || operation[0] == '?') return value;
  if (operation[0] == '-') return is_set ? value : operation.substr(1);
  if (operation[0] == '+') return is_set ? operation.substr(1) : "";
  if (operation[0] == '#' || operation[0] == '%') return without_affix(value, operation);
  return "${" + name + modifier + "}";
}

/// Consumes `text` up to the character `stop`.
std::string expand_until(std::string_view& text, char stop, const Variables& variables) {
  const auto is_in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  std::string out;
  while (!text.empty() && out.size() < kMaxWordBytes) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == stop) break;
    if (c != '$') {
      out += c;
      continue;
    }
    const bool braced = text.starts_with('{');
    if (braced) text.remove_prefix(1);
    const std::string name(text.begin(), std::find_if_not(text.begin(), text.end(), is_in_name));
    text.remove_prefix(name.size());
    out += substitution(name, braced ? expand_until(text, '}', variables) : "", variables);
  }
  return out.substr(0, kMaxWordBytes);
}

/// Long words are cut: no name of an image is that long.
std::string expand(const std::string& word, const Variables& variables) {
  const std::string plain = without_quotes(word.substr(0, kMaxWordBytes));
  std::string_view rest = plain;
  return expand_until(rest, '\n', variables);
}

/// The lines `# name=value` at the top.
Variables parser_directives(const std::string& text) {
  Variables directives;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("#!")) continue;
    if (line.starts_with("//")) line.replace(0, 2, "#");  // BuildKit takes both
    if (!stripped(line).starts_with('#') || line.find('=') == std::string::npos) break;
    const auto [name, value] = name_and_value(stripped(line).substr(1));
    directives[ascii::to_lower(stripped(name))] = stripped(value);
  }
  return directives;
}

void skip_here_documents(std::istream& in, const Words& words) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string word = words[i].substr(std::min(words[i].find_first_not_of("0123456789"), words[i].size()));
    if (!word.starts_with("<<") || word.rfind('<') != 1) continue;
    std::string delimiter = without_quotes(word.substr(word.starts_with("<<-") ? 3 : 2));
    if (delimiter.empty() && i + 1 < words.size()) delimiter = without_quotes(words[i + 1]);
    const std::streampos start = in.tellg();
    std::string line;
    while (std::getline(in, line) && stripped(line) != delimiter) {
    }
    if (in) continue;
    in.clear();  // it was none, as in $((1 << 4)), and must not hide the rest
    in.seekg(start);
    return;
  }
}

/// The first word of each is in lower case.
std::vector<Words> instructions_of(const std::string& text, char escape) {
  std::vector<Words> instructions;
  std::istringstream in(text);
  std::string joined;
  for (std::string line; std::getline(in, line) || !joined.empty(); line.clear()) {
    const std::string bare = stripped(line);
    if (in && (bare.empty() || bare.starts_with('#'))) continue;
    if (bare.ends_with(escape)) {
      joined += line.substr(0, line.rfind(escape));
      continue;
    }
    Words words = split_words(joined + line, " \t\r");
    joined.clear();
    if (words.empty()) continue;
    words[0] = ascii::to_lower(words[0]);
    if (words[0] == "run" || words[0] == "copy" || words[0] == "add") skip_here_documents(in, words);
    instructions.push_back(std::move(words));
  }
  return instructions;
}

struct Stage {
  std::string name{};
  std::string base{};
  Words sources{};  ///< of COPY and RUN
};

/// `inherited` has the values for names that are declared without one.
void declare_args(const Words& words, const Variables& given, const Variables& inherited, Variables& scope) {
  for (std::size_t i = 1; i < words.size(); ++i) {
    const auto [name, value] = name_and_value(words[i]);
    if (given.contains(name)) {
      scope[name] = given.at(name);
    } else if (name != words[i]) {
      scope[name] = expand(value, scope);
    } else if (inherited.contains(name)) {
      scope[name] = inherited.at(name);
    }
  }
}

void add_sources(const Words& words, const Variables& scope, Stage& stage) {
  for (std::size_t i = words[0] == "onbuild" ? 2 : 1; i < words.size() && words[i].starts_with("--"); ++i) {
    const auto [flag, value] = name_and_value(expand(words[i], scope));
    if (flag == "--from") stage.sources.push_back(value);
    if (flag != "--mount") continue;
    for (const std::string& option : split_words(value, ",")) {
      if (ascii::to_lower(option).starts_with("from=")) stage.sources.push_back(name_and_value(option).second);
    }
  }
}

std::vector<Stage> stages_of(const std::vector<Words>& instructions, const Variables& given) {
  const std::string architecture(processor::kIdentity.architecture);
  Variables global{{"TARGETPLATFORM", "linux/" + architecture}, {"TARGETOS", "linux"}, {"TARGETARCH", architecture},
                   {"BUILDPLATFORM", "linux/" + architecture},  {"BUILDOS", "linux"},  {"BUILDARCH", architecture}};
  Variables local;
  std::vector<Stage> stages;
  for (Words words : instructions) {
    if (words[0] == "arg") {
      declare_args(words, given, global, stages.empty() ? global : local);
    } else if (words[0] == "from") {
      std::erase_if(words, [](const std::string& word) { return word.starts_with("--"); });
      words.resize(4);  // FROM image AS name
      stages.push_back({.name = ascii::to_lower(words[3]), .base = expand(words[1], global)});
      if (stages.size() > kMaxStages) fail("it has more than {} stages", kMaxStages);
      local = global;
    } else if (!stages.empty()) {
      add_sources(words, local, stages.back());
    }
  }
  return stages;
}

/// By name or number, among the first `count`.
std::optional<std::size_t> find_stage(const std::vector<Stage>& stages, std::size_t count, const std::string& word) {
  const std::string name = ascii::to_lower(word);
  for (std::size_t i = count; i > 0 && !name.empty(); --i) {
    if (stages[i - 1].name == name || std::to_string(i - 1) == name) return i - 1;
  }
  return std::nullopt;
}

[[noreturn]] void fail_for_target(const std::vector<Stage>& stages, const std::string& target) {
  Words names;
  for (const Stage& stage : stages) {
    if (!stage.name.empty()) names.push_back(stage.name);
  }
  fail("it has no stage \"{}\"{}", target, names.empty() ? "" : ", " + expected_one_of(target, names));
}

/// BuildKit finds a context by this form of its name.
std::string familiar_name(std::string_view name) {
  for (const std::string_view usual : {"docker.io/", "library/"}) {
    if (name.starts_with(usual)) name.remove_prefix(usual.size());
  }
  return std::string(name.ends_with(":latest") ? name.substr(0, name.rfind(':')) : name);
}

/// An additional context replaces the image or the stage of its name. False: there is none.
bool use_context(const std::string& word, const Build& build, BuildInputs& inputs) {
  for (const auto& [name, context] : build.contexts) {
    if (word.empty() || familiar_name(name) != familiar_name(word)) continue;
    if (context.starts_with(kImageContext)) inputs.images.insert(context.substr(kImageContext.size()));
    if (is_remote(context)) inputs.remote_contexts.insert(name);
    return true;
  }
  return false;
}

BuildInputs inputs_behind(const std::vector<Stage>& stages, std::size_t target, const Build& build) {
  BuildInputs inputs;
  std::set<std::size_t> visited;
  std::vector<std::size_t> pending{target};
  const auto need = [&](const std::string& word, std::size_t visible_stages) {
    if (const auto stage = find_stage(stages, visible_stages, word)) {
      pending.push_back(*stage);
    } else if (word != "scratch" && !use_context(word, build, inputs)) {
      inputs.images.insert(word);
    }
  };
  while (!pending.empty()) {
    const std::size_t index = pending.back();
    pending.pop_back();
    if (!visited.insert(index).second) continue;
    if (use_context(stages[index].name, build, inputs)) continue;
    need(stages[index].base, index);
    for (const std::string& source : stages[index].sources) need(source, stages.size());
  }
  return inputs;
}

}  // namespace

bool is_remote(std::string_view context) {
  constexpr std::array kPrefixes{"https://", "http://", "git://", "ssh://", "github.com/", "git@"};
  return std::ranges::any_of(kPrefixes, [&](const char* prefix) { return context.starts_with(prefix); });
}

BuildInputs inputs_of(const std::string& dockerfile, const Build& build) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  const std::string text = dockerfile.substr(dockerfile.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0);
  Variables given;
  for (const std::string& arg : build.args) given[name_and_value(arg).first] = name_and_value(arg).second;
  Variables directives = parser_directives(text);
  const std::vector<Stage> stages = stages_of(instructions_of(text, directives["escape"] == "`" ? '`' : '\\'), given);
  if (stages.empty()) fail("it has no FROM");
  const auto target = build.target.empty() ? stages.size() - 1 : find_stage(stages, stages.size(), build.target);
  if (!target) fail_for_target(stages, build.target);
  BuildInputs inputs = inputs_behind(stages, *target, build);
  inputs.frontend = given.contains("BUILDKIT_SYNTAX") ? given["BUILDKIT_SYNTAX"] : directives["syntax"];
  return inputs;
}

}  // namespace sim::images
