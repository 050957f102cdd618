#include "tools/programs/servers/secrets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <mutex>
#include <shared_mutex>
#include <sstream>

#include "sim/core/value.hpp"
#include "tools/host/files/variables.hpp"
#include "tools/host/os/programs.hpp"

namespace sim::servers {

namespace {

/// Shorter values, such as 1, true or 5432, stand all over a log by chance.
constexpr std::size_t kMinMasked = 6;
constexpr std::size_t kMinMaskedPassword = 3;
constexpr std::size_t kMaxCutPart = 128;

bool names_password(std::string name) {
  for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  constexpr std::array kEndings{"PASSWORD", "PASSWD", "PASS", "PWD", "PW", "SECRET", "TOKEN", "KEY"};
  return std::ranges::any_of(kEndings, [&](const char* ending) { return name.ends_with(ending); });
}

/// Of scheme://user:password@host, which a client sends alone.
std::string password_in_url(const std::string& url) {
  const std::size_t scheme = url.find("://");
  const std::size_t at = url.rfind('@');
  if (scheme == std::string::npos || at == std::string::npos) return {};
  const std::size_t colon = url.find(':', scheme + 1);
  return colon < at ? url.substr(colon + 1, at - colon - 1) : "";
}

struct Secrets {
  using Texts = std::vector<std::string>;
  std::shared_mutex mutex;
  std::map<std::pair<Texts, Texts>, dotenv::Environment> environments;  // by `variables` and `env`
  /// The names, by the first byte and the text. A text comes before its own beginnings.
  std::map<char, std::map<std::string, std::string, std::greater<>>> masks;
  /// They stand in the scenario, and all over the logs. "${PASSWORD}ql.conf" would hide nothing.
  std::set<std::string> image_names;

  void add_mask(const std::string& name, const std::string& text, std::size_t min_size) {
    if (text.size() < min_size) return;
    const std::string json = Value(text).to_json();
    masks[text[0]].emplace(text, name);
    masks[json[1]].emplace(json.substr(1, json.size() - 2), name);
    // pytest and others cut the middle out of a long string.
    for (std::size_t size = kMinMasked; size < std::min(text.size(), kMaxCutPart); ++size) {
      masks[text[0]].emplace(text.substr(0, size) + "...", name);
      masks['.'].emplace("..." + text.substr(text.size() - size), name);
    }
  }

  void hide(const std::string& name, const std::string& value) {
    if (name.empty() || name == dotenv::kProjectName) return;
    std::istringstream lines(value);  // a log is masked line by line
    for (std::string line; std::getline(lines, line);) add_mask(name, line, names_password(name) ? kMinMaskedPassword : kMinMasked);
    add_mask(name, password_in_url(value), kMinMaskedPassword);
  }
};

Secrets& secrets() {
  static Secrets all;
  return all;
}

void resolve_settings(Config& config, dotenv::Resolver& resolver) {
  for (auto* words :
       {&config.env, &config.entrypoint, &config.cmd, &config.healthcheck_test, &config.inline_files, &config.requests}) {
    for (std::string& word : *words) word = resolver.resolve(word);
  }
  for (std::string* line : {&config.command, &config.setup, &config.healthcheck, &config.role, &config.client, &config.test})
    *line = resolver.resolve(*line, dotenv::Resolver::Quoting::within_single_quotes);
}

std::string mistake_in(const dotenv::Environment& environment, const dotenv::Resolver& resolver, const Config& config) {
  if (!environment.errors.empty()) return environment.errors.front().where + ": " + environment.errors.front().what;
  if (resolver.used.empty()) return {};
  std::set<std::string> missing = resolver.missing;
  for (const std::string& name : environment.needed) {
    if (!environment.project.contains(name)) missing.insert(name);
  }
  const bool reads_shell = std::ranges::count(config.variables, "shell") > 0;
  std::set<std::string> places;
  if (reads_shell) places.insert("the shell");
  for (const std::string& entry : config.variables) {
    if (const auto origin = dotenv::Origin::of(entry); origin.is_file()) places.insert(origin.argument);
  }
  std::vector<std::string> parts;
  if (!missing.empty()) parts.push_back(fmt::format("no value for {} in {}", fmt::join(missing, ", "), fmt::join(places, " or ")));
  if (!environment.missing_files.empty() && !reads_shell)
    parts.push_back(fmt::format("there is no file {}", fmt::join(environment.missing_files, ", ")));
  return fmt::format("{}", fmt::join(parts, "; "));
}

/// Returns the mistake, if there is one. A scenario that may start no program reads no variable either.
std::string put_values(Config& config) {
  Secrets& all = secrets();
  const std::unique_lock lock(all.mutex);
  const std::string image = config.image.substr(config.image.rfind('/') + 1);
  all.image_names.insert(image.substr(0, image.find_first_of(":@.")));
  if (config.variables.empty() || !cli::program_allowed(kShell)) return {};
  const auto [known, is_new] = all.environments.try_emplace({config.variables, config.env});
  if (is_new) known->second = dotenv::read_environment(config.variables, config.env);
  const dotenv::Environment& environment = known->second;
  dotenv::Resolver resolver{.project = &environment.project, .env_file = &environment.env_file};
  resolve_settings(config, resolver);
  for (const auto& [name, value] : resolver.used) all.hide(name, value);
  for (const auto& [name, value] : environment.project) {
    if (environment.written.contains(name) || environment.needed.contains(name)) all.hide(name, value);
  }
  for (const auto& [name, value] : environment.env_file) all.hide(name, value);
  return mistake_in(environment, resolver, config);
}

}  // namespace

Config with_values(Config config) {
  put_values(config);        // the loader has reported its mistakes
  config.variables.clear();  // a value is never searched for references
  return config;
}

std::string wrong_variables(const Config& config) {
  Config copy = config;
  const std::string mistake = put_values(copy);
  return mistake.empty() ? "" : "\"variables\": " + mistake;
}

std::string masked(std::string_view text, std::size_t max_size) {
  Secrets& all = secrets();
  const std::shared_lock lock(all.mutex);
  if (all.masks.empty()) return std::string(text.substr(0, max_size));
  std::string out;
  std::size_t hidden_until = 0;  // values may overlap
  for (std::size_t i = 0; i < text.size() && out.size() < max_size; ++i) {
    if (const auto candidates = all.masks.find(text[i]); candidates != all.masks.end()) {
      for (const auto& [value, name] : candidates->second) {
        if (i + value.size() <= hidden_until || !text.substr(i).starts_with(value) || all.image_names.contains(value)) continue;
        out.append("${").append(name).append("}");
        hidden_until = i + value.size();
      }
    }
    if (i >= hidden_until) out += text[i];
  }
  return out.substr(0, max_size);
}

}  // namespace sim::servers
