#include "tools/programs/servers/secrets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "tools/host/files/variables.hpp"
#include "tools/programs/http/request.hpp"
#include "tools/programs/servers/container.hpp"

namespace sim::servers {

namespace {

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
std::string put_values(Config& config, const ProgramContext& context) {
  cli::Secrets& secrets = *context.secrets;
  // An image's name stands in the scenario, and all over the logs. "${PASSWORD}ql.conf" would hide nothing.
  const std::string image = config.image.substr(config.image.rfind('/') + 1);
  secrets.show(image.substr(0, image.find_first_of(":@.")));
  if (config.variables.empty() || !context.allows(kShell)) return {};
  const cli::Secrets::Values values = secrets.values_of({config.variables, config.env}, [&] {
    return std::make_shared<const dotenv::Environment>(dotenv::read_environment(config.variables, config.env));
  });
  const dotenv::Environment& environment = *values;
  dotenv::Resolver resolver{.project = &environment.project, .env_file = &environment.env_file};
  resolve_settings(config, resolver);
  const auto hide = [&](const std::string& name, const std::string& value) {
    if (!name.empty() && name != dotenv::kProjectName) secrets.hide(name, value);
  };
  for (const auto& [name, value] : resolver.used) hide(name, value);
  for (const auto& [name, value] : environment.project) {
    if (environment.written.contains(name) || environment.needed.contains(name)) hide(name, value);
  }
  for (const auto& [name, value] : environment.env_file) hide(name, value);
  return mistake_in(environment, resolver, config);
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
