// The files of a compose project: overrides, `include`, `extends` and `.env`.
#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "sim/core/tree.hpp"
#include "tools/host/files/server_paths.hpp"
#include "tools/host/files/variables.hpp"
#include "tools/host/os/files.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

constexpr std::size_t kMostFiles = 200;
constexpr std::size_t kLongestExtension = 30;
constexpr std::size_t kMostDefinitions = 100;  // of one service
constexpr std::size_t kMostServices = 1000;
constexpr std::string_view kTooManyServices = "a project has at most 1000 services";

bool is_file(const std::string& path) {
  std::error_code none;
  return std::filesystem::is_regular_file(path, none);
}

std::string project_name_of(const std::string& text) {
  std::string name;
  for (const char c : text) {
    const int lower = std::tolower(static_cast<unsigned char>(c));
    if (std::isalnum(lower) != 0 || (!name.empty() && (c == '_' || c == '-'))) name += static_cast<char>(lower);
  }
  return name;
}

Field root_of(const Source& source, Findings& findings) { return {&source, &findings, "", &source.document.value}; }

/// A tag on a whole service acts only on earlier files, and not on what the service extends.
void lay_over(Field& service, Field layer) {
  if (!layer && service) return;
  layer.earlier = service.layers();
  service = std::move(layer);
}

bool is_service_name(const std::string& name) {
  return !name.empty() &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") == std::string::npos;
}

}  // namespace

Result<std::string> read_named_file(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return Error{"", "there is no file " + path};
  auto text = cli::read_file(path);
  if (!text) return Error{"", "cannot read " + path + ": " + text.error().what};
  return text;
}

bool is_dotenv_disabled() {
  static const std::set<std::string> kTrue{"1", "t", "T", "true", "True", "TRUE"};  // Go's strconv.ParseBool
  const char* value = std::getenv("COMPOSE_DISABLE_ENV_FILE");
  return value != nullptr && kTrue.contains(value);
}

std::filesystem::path logical_folder(const std::filesystem::path& folder) {
  std::error_code none;
  const char* pwd = std::getenv("PWD");
  std::filesystem::path real = cli::real_folder(folder);
  for (const std::filesystem::path& current : {std::filesystem::path(pwd == nullptr ? "" : pwd), cli::real_folder("")}) {
    std::filesystem::path logical = (current / folder / "").lexically_normal().parent_path();
    if (logical.is_absolute() && std::filesystem::equivalent(logical, real, none)) return logical;
  }
  return real;
}

std::string expand_user(const std::string& path) {
  const char* home = std::getenv("HOME");
  return path.starts_with('~') && home != nullptr ? home + ("/" + path.substr(1)) : path;
}

Source Project::with_variables(std::vector<std::string> origins) {
  dotenv::Environment environment = dotenv::read_environment(origins, {}, variable_options.has_value());
  findings.add(environment);
  return {.document = {}, .variables = std::move(environment.project), .origins = std::move(origins)};
}

Source Project::first_variables(const std::filesystem::path& folder) {
  const VariableOptions options = variable_options.value_or(VariableOptions());
  std::vector<std::string> origins(options.reads_shell ? 1 : 0, "shell");
  for (const std::string& path : options.env_files) {
    if (!is_file(path)) findings.errors.push_back({"--env-file", "there is no file " + path});
    origins.push_back("dotenv:" + path);
  }
  // What the shell gives in CI may stand in this file where a bundle is replayed.
  const std::string usual = folder / ".env";
  const bool reads_usual = options.env_files.empty() && !(variable_options && is_dotenv_disabled());
  if (reads_usual && (options.reads_shell || is_file(usual))) origins.push_back("dotenv:" + usual);
  Source source = with_variables(origins);
  source.project_folder = folder;
  source.folder = folder;
  if (source.variables.contains(dotenv::kProjectName)) given_name_ = project_name_of(source.variables.at(dotenv::kProjectName));
  // Even without reads_shell, since it names the images that Compose has built in this shell.
  const char* in_shell = variable_options ? std::getenv(dotenv::kProjectName) : nullptr;
  if (in_shell != nullptr) given_name_ = project_name_of(in_shell);
  return source;
}

// Fields are interpolated when they are read, so a later file's name holds for the earlier files too.
void Project::set_default_name(const std::string& name) {
  const std::string old_origin = "name:" + this->name();
  default_name_ = name;
  if (!variable_options) return;
  for (Source& source : sources_) {
    const auto origin = std::ranges::find(source.origins, old_origin);
    if (origin == source.origins.end()) {
      source.origins.push_back("name:" + this->name());
    } else {
      *origin = "name:" + this->name();
    }
    source.variables = dotenv::read_environment(source.origins).project;
  }
}

std::string Project::name() const { return given_name_.empty() ? default_name_ : given_name_; }

// All files of the command line have the variables and the folder of the first.
void Project::add(const yaml::Document& document) {
  const std::filesystem::path file = std::filesystem::path(document.file).lexically_normal();
  including_ = {file.string()};
  const bool is_first = sources_.empty();
  Source& source = sources_.emplace_back(is_first ? first_variables(file.parent_path()) : sources_.front());
  source.document = document;
  const Field name = root_of(source, findings)["name"];
  const std::string stated = project_name_of((variable_options ? name.text() : name.peek()).value_or(""));
  if (!stated.empty()) {
    set_default_name(stated);
  } else if (is_first) {
    set_default_name(project_name_of(logical_folder(source.folder).filename()));
  }
  add_source(source);
}

Draft* Project::find(const std::string& name) {
  const auto place = places_.find(name);
  return place == places_.end() ? nullptr : &services[place->second];
}

std::vector<std::string> Project::profiles() const {
  const Variables& variables = sources_.front().variables;
  std::string list = variables.contains("COMPOSE_PROFILES") ? variables.at("COMPOSE_PROFILES") : "";
  std::erase(list, ' ');
  std::vector<std::string> out;
  for (std::size_t at = 0; at < list.size(); at += out.back().size() + 1) out.push_back(list.substr(at, list.find(',', at) - at));
  return out;
}

void Project::add_source(const Source& source) {
  const Field file = root_of(source, findings);
  if (file.too_large()) return;
  check_variables(file);
  const std::size_t first_included = definitions_;
  for (const Field& entry : file["include"].items()) include(entry);
  root.add(file);
  check_root_types(root);
  for (const char* key : {"configs", "models", "networks", "secrets", "volumes"}) {
    if (file[key]) findings.unsimulated[key];
  }
  // Counted first, because each field of a service is looked up among all of them.
  const Value::Map& all = tree::members(*file["services"].value);
  const auto defined = std::count_if(all.begin(), all.end(), [](const auto& it) { return !it.second.is_nil(); });
  if (static_cast<std::size_t>(defined) > kMostServices) return file["services"].wrong(std::string(kTooManyServices));
  const Included included = first_included == definitions_ ? Included() : defined_since(first_included);
  for (const std::string& name : file["services"].keys()) {
    const Field definition = file["services"][name];
    if (!is_service_name(name)) return definition.wrong("the name of a service has only letters, digits, '.', '_' and '-'");
    const bool adds_one = find(name) == nullptr && (definition || !definition.replaces());
    if (adds_one && services.size() == kMostServices) return definition.wrong(std::string(kTooManyServices));
    add_service(name, definition, included, first_included);
  }
}

Project::Included Project::defined_since(std::size_t first) const {
  Included out;
  for (const Draft& draft : services) {
    for (const Field& layer : draft.definition.layers()) {
      if (layer.definition >= first) out[draft.name].push_back(layer);
    }
  }
  return out;
}

void Project::add_service(const std::string& name, const Field& definition, const Included& included, std::size_t first_included) {
  if (definition.replaces() && places_.contains(name)) {
    std::erase_if(services, [&](const Draft& draft) { return draft.name == name; });
    places_.clear();
    for (std::size_t i = 0; i < services.size(); ++i) places_[services[i].name] = i;
  }
  if (!definition && definition.replaces()) return;
  if (places_.emplace(name, services.size()).second) services.push_back({.name = name, .where = definition, .definition = {}});
  Draft& draft = *find(name);
  // `define` lays the included definitions again, in their place.
  for (const Field& layer : std::exchange(draft.definition, {}).layers()) {
    if (layer.definition < first_included) lay_over(draft.definition, layer);
  }
  define(draft, definition, name, 0, included);
  ++definitions_;
  if (draft.definition.value != nullptr) check_service_types(draft.definition);
}

const Source* Project::open(const Field& name, const Source& like) {
  const auto within_limits = [&](const Source& source) {
    const Field file = root_of(source, findings);
    return file.too_large() || file["services"].too_large() ? nullptr : &source;
  };
  const std::string path = name.path().value_or("");
  for (const Source& known : sources_) {
    const bool is_alike = known.folder == like.folder && known.project_folder == like.project_folder;
    if (known.document.file == path && is_alike && known.variables == like.variables) return within_limits(known);
  }
  const auto text = sources_.size() < kMostFiles ? read_named_file(path) : Error{"", "a project has at most 200 files"};
  if (!text) name.wrong(text.error().what);
  if (!text) return nullptr;
  auto documents = yaml::read(*text, path);
  if (!documents) findings.errors.push_back(documents.error());
  if (documents && documents->size() != 1) name.wrong("expected one document in " + path);
  if (!documents || documents->size() != 1) return nullptr;
  Source& source = sources_.emplace_back(like);
  source.document = std::move(documents->front());
  const Source* opened = within_limits(source);
  if (opened != nullptr) check_variables(root_of(*opened, findings));
  return opened;
}

// An included project has its own variables, under those of the one that includes it. Its later files override its first.
void Project::include(const Field& entry) {
  const bool long_form = entry.value->map() != nullptr;
  const std::vector<Field> names = (long_form ? entry["path"] : entry).items();
  if (names.empty()) return;
  const std::filesystem::path beside = std::filesystem::path(names.front().path().value_or("")).parent_path();
  std::vector<std::string> origins = entry.source->origins;
  const std::filesystem::path folder = entry["project_directory"].path().value_or(beside.string());
  const std::string usual = folder / ".env";
  if (!entry["env_file"] && is_file(usual)) origins.push_back("include:" + usual);
  for (const Field& file : entry["env_file"].items()) {
    const std::string path = file.path().value_or("");
    if (path == "/dev/null") continue;  // Compose's way to ask for no file
    if (!is_file(path)) return file.wrong("there is no file " + path);
    origins.push_back((origins == entry.source->origins ? "include:" : "dotenv:") + path);
  }
  Source like = with_variables(std::move(origins));
  like.project_folder = folder;
  like.folder = folder;
  for (const Field& name : names) {
    const std::string path = name.path().value_or("");
    if (std::count(including_.begin(), including_.end(), path) > 0) return name.wrong("these files include each other in a cycle");
    if (!included_.insert(path).second) continue;
    including_.push_back(path);
    if (const Source* source = open(name, like)) add_source(*source);
    including_.pop_back();
  }
}

// The lowest first: what it extends, what an included file says of a service of its name, and then itself.
void Project::define(Draft& draft, const Field& definition, const std::string& name, std::size_t depth, const Included& included) {
  if (const Field extends = definition["extends"]) {
    const bool long_form = extends.value->map() != nullptr;
    const Source* source = definition.source;
    if (const Field file = extends["file"]) {
      const std::filesystem::path folder = std::filesystem::path(file.path().value_or("")).parent_path();
      source = open(file, {.document = {},
                           .variables = source->variables,
                           .origins = source->origins,
                           .project_folder = source->project_folder,
                           .folder = folder});
    }
    if (source == nullptr) return;
    const std::string other = (long_form ? extends["service"] : extends).text().value_or("");
    const Field base = root_of(*source, findings)["services"][other];
    const Included none;
    const Included& beside = extends["file"] ? none : included;
    if (!base && !beside.contains(other)) return extends.wrong("there is no such service in " + source->document.file);
    if (depth == kLongestExtension) return extends.wrong("services extend each other in a circle, or more than 30 deep");
    define(draft, base, other, depth + 1, beside);
  }
  std::vector<Field> layers = included.contains(name) && !definition.replaces() ? included.at(name) : std::vector<Field>();
  layers.push_back(definition);
  for (Field& layer : layers) {
    if (draft.definition.earlier.size() == kMostDefinitions) return layer.wrong("a service has at most 100 definitions");
    layer.definition = definitions_;
    layer.inherited = depth > 0;
    lay_over(draft.definition, layer);
  }
}

}  // namespace sim::manifests::compose
