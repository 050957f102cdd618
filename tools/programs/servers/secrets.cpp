#include "tools/programs/servers/secrets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include "sim/core/scan.hpp"
#include "tools/host/files/variables.hpp"
#include "tools/host/os/credentials.hpp"
#include "tools/programs/http/request.hpp"
#include "tools/programs/servers/container.hpp"

namespace sim::servers {

namespace {

constexpr std::size_t kMaxSecretFileBytes = std::size_t{64} << 10U;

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

void hide_variable(cli::Secrets& secrets, const std::string& name, const std::string& value) {
  if (name.empty() || name == dotenv::kProjectName) return;
  for (const std::string& credential : credentials::in_variable(name, value)) secrets.hide(name, credential);
}

/// A password that the scenario spells out is no secret of its bundle. One that is an ordinary word would only garble the logs.
void hide_setting(cli::Secrets& secrets, const std::string& entry) {
  const std::string name(scan::before(entry, "="));
  for (const std::string& credential : credentials::in_variable(name, scan::after(entry, "="))) {
    if (!std::ranges::all_of(credential, scan::is_letter)) secrets.hide(name, credential);
  }
}

void hide_secret_files(cli::Secrets& secrets, const Config& config) {
  const auto is_secret = [&](const std::filesystem::path& target) {
    return target.parent_path() == rootfs::kSecrets || std::ranges::count(config.secrets, target.string()) > 0;
  };
  const auto hide = [&](const std::filesystem::path& target, std::string_view content) {
    for (const std::string& credential : credentials::in_secret(content)) secrets.hide(target.filename(), credential);
  };
  for (const std::string& entry : config.files) {
    const rootfs::Copy copy = copy_in(entry);
    if (!is_secret(copy.target)) continue;
    std::string content(kMaxSecretFileBytes, '\0');
    std::ifstream file(copy.source, std::ios::binary);
    file.read(content.data(), std::ssize(content));  // the node reports a file that is missing
    hide(copy.target, std::string_view(content).substr(0, static_cast<std::size_t>(file.gcount())));
  }
  for (const std::string& entry : config.inline_files) {
    const std::optional<rootfs::InlineFile> file = inline_file_in(entry);
    if (file && is_secret(file->target)) hide(file->target, file->text);
  }
}

/// Returns the mistake, if there is one.
std::string put_variables(Config& config, cli::Secrets& secrets) {
  const cli::Secrets::Values values = secrets.values_of({config.variables, config.env}, [&] {
    return std::make_shared<const dotenv::Environment>(dotenv::read_environment(config.variables, config.env));
  });
  const dotenv::Environment& environment = *values;
  dotenv::Resolver resolver{.project = &environment.project, .env_file = &environment.env_file};
  const std::vector<std::string> by_name = config.env;
  resolve_settings(config, resolver);
  for (const auto& [name, value] : resolver.used) hide_variable(secrets, name, value);
  for (const auto& [name, value] : environment.project) {
    if (environment.written.contains(name) || environment.needed.contains(name)) hide_variable(secrets, name, value);
  }
  for (const auto& [name, value] : environment.env_file) hide_variable(secrets, name, value);
  // In DB_PASSWORD=${X} and in a URL around ${X}, only the place says what X is.
  for (std::size_t i = 0; i < by_name.size(); ++i) {
    const std::string name(scan::before(config.env[i], "="));
    for (const std::string& credential : credentials::in_variable(name, scan::after(config.env[i], "="))) {
      if (!scan::contains(by_name[i], credential)) secrets.hide(name, credential);
    }
  }
  return mistake_in(environment, resolver, config);
}

/// Returns the mistake, if there is one. A scenario that may start no program reads no variable or file either.
std::string put_values(Config& config, const ProgramContext& context) {
  cli::Secrets& secrets = *context.secrets;
  // An image's name stands in the scenario, and all over the logs. "${PASSWORD}ql.conf" would hide nothing.
  const std::string image = config.image.substr(config.image.rfind('/') + 1);
  secrets.show(image.substr(0, image.find_first_of(":@.")));
  if (!context.allows(kShell)) return {};
  std::string mistake = config.variables.empty() ? "" : put_variables(config, secrets);
  for (const std::string& entry : config.env) hide_setting(secrets, entry);
  hide_secret_files(secrets, config);
  return mistake;
}

}  // namespace

Config with_values(Config config, const ProgramContext& context) {
  put_values(config, context);  // the loader has reported its mistakes
  config.variables.clear();     // a value is never searched for references
  return config;
}

std::string wrong_values(Config config, const ProgramContext& context) {
  if (const std::string mistake = put_values(config, context); !mistake.empty()) return "\"variables\": " + mistake;
  const auto is_request = [](const std::string& text) { return http::parse_request(text).ok(); };
  if (!std::ranges::all_of(config.requests, is_request))
    return "\"requests\": the value of a variable does not fit into its path or header, or is too long";
  return wrong_container_setting(config);
}

}  // namespace sim::servers
