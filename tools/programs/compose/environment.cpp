#include "tools/programs/compose/environment.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>

#include "sim/core/tree.hpp"
#include "tools/host/files/server_paths.hpp"
#include "tools/host/files/variables.hpp"

namespace sim::servers::compose {

using manifests::compose::Field;
using manifests::compose::Variables;

namespace {

/// Nothing: the variable is not set, even if an env_file has it.
using OwnVariables = std::map<std::string, std::optional<std::string>>;

/// Compose reads a number or a truth value of YAML 1.2, and writes it as Go does: 1.50 becomes 1.5.
std::string variable_text(const Field& field) {
  std::string text = text_by_name(field);
  const Value& value = *field.value;
  if (value.boolean() != nullptr && text.find_first_of("tTfF") == 0) return value.to_json();
  if (value.integer() == nullptr && value.real() == nullptr) return text;
  const bool is_float = text.find_first_of(".eE") != std::string::npos && text.find_first_of("xX") == std::string::npos;
  if (!is_float) return value.integer() == nullptr ? text : value.to_json();
  const double number = value.real() != nullptr ? *value.real() : static_cast<double>(*value.integer());
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number, std::chars_format::general).ptr};
}

bool is_set_outside_of_includes(const std::string& name, const manifests::compose::Source& source) {
  const auto include = std::ranges::find_if(source.origins, [](const std::string& entry) { return entry.starts_with("include:"); });
  if (include == source.origins.end()) return source.variables.contains(name);
  return dotenv::read_environment({source.origins.begin(), include}).project.contains(name);
}

OwnVariables own_variables(const Field& environment) {
  OwnVariables out;
  for (const Field& layer : environment.layers()) {
    const bool is_map = layer.value->map() != nullptr;
    const auto inherit = [&](const std::string& name) {
      // Compose completes a list when it reads the file, but a mapping only in the whole project.
      const bool is_set = is_map ? is_set_outside_of_includes(name, *layer.source) : layer.source->variables.contains(name);
      out[name] = is_set ? std::optional(fmt::format("{}{}}}", dotenv::kProjectReference, name)) : std::nullopt;
      layer.findings->consulted.insert(name);
      if (!is_set) layer.findings->unset.insert(name);
    };
    for (const std::string& name : is_map ? layer.keys() : std::vector<std::string>()) {
      if (layer[name]) {
        out[name] = variable_text(layer[name]);
      } else if (layer[name].replaces()) {
        out.erase(name);
      } else {
        inherit(name);
      }
    }
    for (const Field& item : is_map ? std::vector<Field>() : layer.items()) {
      std::string text = text_by_name(item);
      if (text.find(dotenv::kProjectReference) < text.find('=')) text = text_by_name(item, References::pieces);
      const std::size_t equals = text.find('=');
      const std::string name = text_with_values(item, text.substr(0, equals));
      if (name.ends_with(' ')) item.wrong("the name of a variable ends with a blank");
      if (equals != std::string::npos) out[name] = text.substr(equals + 1);
      if (equals == std::string::npos) inherit(name);
    }
  }
  return out;
}

std::vector<std::string> origins_of(const Field& service) {
  std::vector<std::string> origins;
  for (const Field& layer : service.layers()) {  // those of an included file begin with those of the including one
    if (layer.source->origins.size() > origins.size()) origins = layer.source->origins;
  }
  std::set<std::string> seen;
  for (const Field& file : service["env_file"].items()) {
    const bool long_form = file.value->map() != nullptr;
    const std::string path = (long_form ? file["path"] : file).path().value_or("");
    const bool is_raw = long_form && file["format"].choice("raw");
    if (!seen.insert(path).second) continue;
    if (std::error_code none; std::filesystem::is_regular_file(path, none)) {
      origins.push_back((is_raw ? "raw:" : "env_file:") + path);
    } else if (!long_form || file["required"].flag().value_or(true)) {
      file.wrong("there is no file " + path);
    }
  }
  return origins;
}

dotenv::Environment environment_of(const Field& service) {
  std::vector<std::string> env;
  for (const auto& [name, value] : own_variables(service["environment"])) {
    if (value) env.push_back(name + "=" + *value);
  }
  dotenv::Environment environment = dotenv::read_environment(origins_of(service), env);
  service.findings->add(environment);
  return environment;
}

}  // namespace

std::string text_by_name(const Field& field, References references) {
  if (field.value->text() == nullptr) return field.text().value_or("");
  dotenv::Scope scope{.layers = {&field.source->variables},
                      .spell = references == References::whole ? dotenv::reference_to : dotenv::references_to_pieces};
  const auto text = dotenv::interpolate(*field.value->text(), scope);
  field.findings->consulted.merge(scope.consulted);
  field.findings->unset.merge(scope.unset);
  if (!text) field.wrong(text.error().what);
  return text ? *text : "";
}

std::string text_with_values(const Field& field, const std::string& text) {
  return dotenv::Resolver{.project = &field.source->variables}.resolve(text);
}

Variables read_environment(const Field& service) {
  Variables variables = environment_of(service).env_file;
  for (auto& [name, value] : variables) value = fmt::format("{}{}}}", dotenv::kEnvFileReference, name);
  for (const auto& [name, value] : own_variables(service["environment"])) {
    if (value) variables[name] = *value;
    if (!value) variables.erase(name);
  }
  return variables;
}

void add_variable_origins(const Field& service, Value& config) {
  const std::set<std::string> needed = environment_of(service).needed;
  const bool uses_name = needed.contains(dotenv::kProjectName) || service.findings->consulted.contains(dotenv::kProjectName) ||
                         service["x-faultline"]["requests"];
  for (std::string entry : origins_of(service)) {
    const auto origin = dotenv::Origin::of(entry);
    const std::filesystem::path file = origin.argument;
    if (origin.is_file()) entry = origin.kind + ":" + (cli::real_folder(file.parent_path()) / file.filename()).string();
    if (origin.kind != "name" || uses_name) tree::append(config, "variables", entry);
  }
  for (const std::string& name : needed) tree::append(config, "variables", "needs:" + name);
}

std::vector<std::string> remarks_on_variables(const manifests::compose::Project& project) {
  if (project.root.source == nullptr) return {};
  const Variables& variables = project.root.source->variables;
  std::set<std::string> overlooked = project.findings.consulted;
  overlooked.insert("COMPOSE_PROFILES");
  std::erase_if(overlooked, [&](const std::string& name) {
    const char* in_shell = std::getenv(name.c_str());
    return in_shell == nullptr || (variables.contains(name) && variables.at(name) == in_shell);
  });
  std::set<std::string> misplaced{"COMPOSE_ENV_FILES", "COMPOSE_DISABLE_ENV_FILE"};
  std::erase_if(misplaced,
                [&](const std::string& name) { return !variables.contains(name) || std::getenv(name.c_str()) != nullptr; });
  std::vector<std::string> out;
  const auto list = [&](std::string_view words, const std::set<std::string>& names) {
    if (!names.empty()) out.push_back(fmt::format("{}: {}", words, fmt::join(names, ", ")));
  };
  list("these variables have no value", project.findings.unset);
  list("Compose would take these variables from the shell, which only --shell-env does", overlooked);
  list("these variables have no effect in a file, so set them in the shell", misplaced);
  return out;
}

}  // namespace sim::servers::compose
