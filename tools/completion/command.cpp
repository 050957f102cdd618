#include "tools/completion/command.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "sim/scenario/lenient_json.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/figures.hpp"

namespace sim::cli {

namespace {

using Words = std::vector<std::string>;

/// The values of an option, for example "auto", "always" and "never" from the type "WHEN:{auto,always,never}".
Words values_of(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  const std::size_t begin = type.find('{');
  const std::size_t end = type.find('}', begin);
  if (end == std::string::npos) return {};
  Words out;
  for (std::size_t at = begin + 1; at <= end;) {
    const std::size_t comma = std::min(type.find(',', at), end);
    out.push_back(type.substr(at, comma - at));
    at = comma + 1;
  }
  return out;
}

/// A path as the shell would pass it on.
std::string without_tilde(const std::string& path) {
  const char* home = std::getenv("HOME");
  return home != nullptr && path.starts_with("~/") ? home + path.substr(1) : path;
}

/// Files and folders with this beginning. With `scenarios`, only files that can be scenarios.
Words files(const std::string& begun, bool scenarios) {
  const std::size_t slash = begun.rfind('/');
  const std::string folder = slash == std::string::npos ? "" : begun.substr(0, slash + 1);
  std::error_code failed;
  Words out;
  for (const auto& entry : std::filesystem::directory_iterator(folder.empty() ? "." : without_tilde(folder), failed)) {
    const std::string name = entry.path().filename();
    const bool is_folder = entry.is_directory(failed);
    const bool hidden = name.starts_with('.') && begun.size() == folder.size();
    const bool runs = name.ends_with(".json") || name.ends_with(".yaml") || name.ends_with(".yml");
    if (!hidden && (is_folder || !scenarios || runs)) out.push_back(folder + name + (is_folder ? "/" : ""));
  }
  return out;
}

/// The names of stock scenarios, or their folders if `begun` names none yet.
Words stock_names(const std::string& begun) {
  Words out = stock_scenarios();
  for (std::string& name : out) {
    if (const std::size_t slash = name.find('/', begun.size()); slash != std::string::npos) name.resize(slash + 1);
  }
  return out;
}

/// The first scenario among the words: a file, or a stock scenario.
Result<Value> document_in(const Words& words) {
  for (const std::string& word : words) {
    const std::string path = located(without_tilde(word));
    if (std::error_code none; !path.ends_with(".json") || !std::filesystem::is_regular_file(path, none)) continue;
    const auto text = read_file(path);
    if (auto document = text ? parse_lenient_json(*text) : text.error(); document && document->find("systems") != nullptr)
      return document;
  }
  return Error{};
}

/// The possible values of `--set` for the first scenario among the words: "systems.0.mutant=votes-not-voters".
Words members(const Words& words, const Registry& registry) {
  const auto document = document_in(words);
  if (!document) return {};
  Words out{"duration=", "quiet="};
  const Value* systems = document->find("systems");
  if (systems->list() == nullptr) return out;
  for (std::size_t i = 0; i < systems->list()->size(); ++i) {
    const std::string system = "systems." + std::to_string(i) + ".";
    out.push_back(system + "nodes=");
    const Value* name = (*systems->list())[i].find("protocol");
    const check::SystemInfo* protocol = name == nullptr || name->text() == nullptr ? nullptr : registry.find(*name->text());
    if (protocol == nullptr) continue;
    for (const check::ConfigField& field : protocol->config) out.push_back(system + "config." + field.name + "=");
    for (const check::MutantInfo& mutant : protocol->mutants) out.push_back(system + "mutant=" + mutant.name);
  }
  return out;
}

/// The measures of the first scenario among the words.
Words measures(const Words& words, const Registry& registry) {
  const auto document = document_in(words);
  if (!document) return {};
  const Loaded loaded = load_scenario(*document, registry);
  Words out;
  if (!loaded.scenario) return out;
  for (const Figure& figure : figures_of(*loaded.scenario)) out.push_back(figure.name);
  return out;
}

Words options_of(const CLI::App& command) {
  Words out;
  for (const CLI::Option* option : command.get_options()) {
    for (const std::string& name : option->get_lnames()) out.push_back("--" + name);
  }
  return out;
}

std::vector<const CLI::App*> commands_of(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

/// The program, and the commands that the finished words have chosen: simulate, lab, grade.
std::vector<const CLI::App*> chosen_commands(const CLI::App& app, const Words& words) {
  std::vector<const CLI::App*> out{&app};
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    for (const CLI::App* one : commands_of(*out.back())) {
      if (one->get_name() == words[i]) out.push_back(one);
    }
  }
  return out;
}

/// The possible values of an option, if it takes one.
std::optional<Words> values_for(const std::string& name, const std::vector<const CLI::App*>& chosen, const Words& words,
                                const Registry& registry) {
  const CLI::Option* option = nullptr;
  for (const CLI::App* command : chosen) {
    if (const CLI::Option* own = command->get_option_no_throw(name); own != nullptr) option = own;
  }
  if (!name.starts_with("--") || option == nullptr || option->get_expected_min() == 0) return std::nullopt;
  if (name == "--set" || name == "--vary" || name == "--find") return members(words, registry);
  if (name == "--measure") return measures(words, registry);
  const Words values = values_of(*option);
  return values.empty() ? files(words.back(), false) : values;
}

/// The possible arguments of a command without subcommands.
Words arguments_of(const std::string& command, const std::string& begun, const Registry& registry) {
  if (command == "describe") return registry.names();
  if (command == "completion") return {"bash", "zsh", "fish"};
  if (command == "list" || command == "schema") return {};
  const bool only_scenarios = command == "run" || command == "sweep" || command == "validate" || command == "mutants";
  Words out = files(begun, only_scenarios);
  if (only_scenarios || command == "view" || command == "export") {
    for (std::string& name : stock_names(begun)) out.push_back(std::move(name));
  }
  return out;
}

/// All possible words at this place, independent of the letters typed so far.
Words candidates(const CLI::App& app, Words words, const Registry& registry) {
  const std::string begun = words.back();
  const std::vector<const CLI::App*> chosen = chosen_commands(app, words);
  if (const std::size_t equals = begun.find('='); begun.starts_with("--") && equals != std::string::npos) {
    words.back().erase(0, equals + 1);
    Words out = values_for(begun.substr(0, equals), chosen, words, registry).value_or(Words());
    for (std::string& value : out) value.insert(0, begun, 0, equals + 1);
    return out;
  }
  if (words.size() > 1) {
    if (auto values = values_for(words[words.size() - 2], chosen, words, registry)) return *std::move(values);
  }
  Words out;
  if (begun.starts_with('-')) {
    for (const CLI::App* command : chosen) {
      for (std::string& option : options_of(*command)) out.push_back(std::move(option));
    }
    return out;
  }
  for (const CLI::App* one : commands_of(*chosen.back())) out.push_back(one->get_name());
  return out.empty() ? arguments_of(chosen.back()->get_name(), begun, registry) : out;
}

/// A word as typed, without its quotes and backslashes. Its last quote may still be open.
std::string unquoted(std::string_view typed) {
  std::string out;
  char quote = 0;
  for (std::size_t i = 0; i < typed.size(); ++i) {
    const char c = typed[i];
    if (c == '\\' && quote != '\'') {
      out += typed.substr(++i, 1);
    } else if (c == quote || (quote == 0 && (c == '\'' || c == '"'))) {
      quote = quote == 0 ? c : '\0';
    } else {
      out += c;
    }
  }
  return out;
}

// The program prints plain words. bash inserts them as they are, so the script quotes them, unless the word has an open quote. In
// bash and zsh, a leading ~/ must stay unquoted.
constexpr std::string_view kBash = R"sh(_NAME_complete() {
  local word home
  COMPREPLY=()
  while IFS= read -r word; do
    home=
    [[ $word == '~/'* ]] && home='~/' word=${word:2}
    [[ -z $word || ${COMP_WORDS[COMP_CWORD]} == [\"\']* ]] || printf -v word %q "$word"
    COMPREPLY+=("$home$word")
  done < <("${COMP_WORDS[0]/#\~\//$HOME/}" completion --words "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
  if [[ ${#COMPREPLY[@]} -eq 1 && ${COMPREPLY[0]} == *[/=] ]]; then compopt -o nospace; fi
}
complete -F _NAME_complete NAME
)sh";

constexpr std::string_view kZsh = R"sh(#compdef NAME
_NAME_complete() {
  local -a quoted found=(${(f)"$(${~words[1]} completion --words "${(@)words[2,CURRENT]}" 2>/dev/null)"})
  if [[ $words[CURRENT] == '~/'* ]]; then
    found=(${found#??})
    found=('~/'${^${(q)found}}) quoted=(-Q)
  fi
  compadd $quoted -S '' -- ${(M)found:#*[/=]}
  compadd $quoted -- ${found:#*[/=]}
}
compdef _NAME_complete NAME
)sh";

constexpr std::string_view kFish = R"sh(function _NAME_complete
  set -l words (commandline -opc)
  set -l program (string replace -r '^~/' "$HOME/" -- $words[1])
  $program completion --words $words[2..-1] "$(commandline -ct)" 2>/dev/null
end
complete -c NAME -f -a '(_NAME_complete)'
)sh";

}  // namespace

Words completions(const CLI::App& app, Words words, const Registry& registry) {
  if (words.empty()) words.emplace_back();
  // bash makes words of '=' and ':', and replaces only the part after the last of them.
  Words whole;
  std::size_t kept = 0;
  bool after_break = false;
  for (const std::string& word : words) {
    const bool is_break = (word == "=" || word == ":") && !whole.empty();
    if (!is_break && !after_break) whole.emplace_back();
    kept = whole.back().size() + (is_break ? 1 : 0);
    whole.back() += unquoted(word);
    after_break = is_break;
  }
  Words found = candidates(app, whole, registry);
  std::erase_if(found, [&](const std::string& one) { return !one.starts_with(whole.back()); });
  for (std::string& one : found) one.erase(0, kept);
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

Exit print_completion(const std::string& shell, const std::string& program) {
  std::string script(shell == "bash" ? kBash : shell == "zsh" ? kZsh : kFish);
  const std::string name = std::filesystem::path(program).filename();
  for (std::size_t at = script.find("NAME"); at != std::string::npos; at = script.find("NAME", at + name.size()))
    script.replace(at, 4, name);
  print(script);
  return Exit::ok;
}

}  // namespace sim::cli
