// The files of a compose project: overrides, `include`, `extends` and `.env`.
#include <algorithm>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "tools/host/os/files.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

constexpr std::size_t kMostFiles = 200;
constexpr std::size_t kLongestExtension = 30;
constexpr std::size_t kMostServices = 1000;
constexpr std::string_view kTooManyServices = "a project has at most 1000 services";

Variables variables_beside(const std::string& file) {
  const auto text = read_named_file((std::filesystem::path(file).parent_path() / ".env").string());
  return text ? read_variables(*text) : Variables();
}

Field root_of(const Source& source, Findings& findings) { return {&source, &findings, "", &source.document.value}; }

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

// All files of the command line have the variables of the first.
void Project::add(const yaml::Document& document) {
  included_.insert(std::filesystem::path(document.file).lexically_normal().string());
  sources_.push_back({document, sources_.empty() ? variables_beside(document.file) : sources_.front().variables});
  add_source(sources_.back());
}

void Project::add_source(const Source& source) {
  const Field root = root_of(source, findings);
  if (root.too_large()) return;
  for (const std::string& key : root.keys("configs include models name networks secrets services version volumes")) {
    if (key != "include" && key != "name" && key != "services" && key != "version") findings.unsimulated[key];
  }
  for (const Field& entry : root["include"].items()) include(entry);
  // Counted first, because each field of a service is looked up among all of them.
  const Value::Map& all = tree::members(*root["services"].value);
  const auto defined = std::count_if(all.begin(), all.end(), [](const auto& it) { return !it.second.is_nil(); });
  if (static_cast<std::size_t>(defined) > kMostServices) return root["services"].wrong(std::string(kTooManyServices));
  for (const std::string& name : root["services"].keys()) {
    const Field definition = root["services"][name];
    const auto same = [&](const Draft& draft) { return draft.name == name; };
    if (definition.replaces()) std::erase_if(services, same);
    if (!definition && definition.replaces()) continue;
    if (!is_service_name(name)) return definition.wrong("the name of a service has only letters, digits, '.', '_' and '-'");
    const auto known = std::find_if(services.begin(), services.end(), same);
    if (known == services.end() && services.size() == kMostServices) return definition.wrong(std::string(kTooManyServices));
    define(known != services.end() ? *known : services.emplace_back(Draft{.name = name, .where = definition}), definition, 0);
  }
}

const Source* Project::open(const Field& name, const Variables& variables) {
  const auto within_limits = [&](const Source& source) {
    const Field root = root_of(source, findings);
    return root.too_large() || root["services"].too_large() ? nullptr : &source;
  };
  const std::string path = name.path().value_or("");
  for (const Source& known : sources_) {
    if (known.document.file == path && known.variables == variables) return within_limits(known);
  }
  const auto text = sources_.size() < kMostFiles ? read_named_file(path) : Error{"", "a project has at most 200 files"};
  if (!text) name.wrong(text.error().what);
  if (!text) return nullptr;
  auto documents = yaml::read(*text, path);
  if (!documents) findings.errors.push_back(documents.error());
  if (documents && documents->size() != 1) name.wrong("expected one document in " + path);
  if (!documents || documents->size() != 1) return nullptr;
  return within_limits(sources_.emplace_back(Source{std::move(documents->front()), variables}));
}

// An included project has its own variables, under those of the one that includes it.
void Project::include(const Field& entry) {
  const bool long_form = entry.value->map() != nullptr;
  if (long_form) entry.keys("env_file path project_directory");
  if (entry["project_directory"]) findings.unsimulated["include.project_directory"];
  Variables variables = entry.source->variables;
  for (const Field& file : entry["env_file"].items()) {
    const auto text = read_named_file(file.path().value_or(""));
    text ? variables.merge(read_variables(*text)) : file.wrong(text.error().what);
  }
  for (const Field& name : (long_form ? entry["path"] : entry).items()) {
    const std::string path = name.path().value_or("");
    if (!included_.insert(path).second) continue;
    if (!entry["env_file"]) variables.merge(variables_beside(path));
    if (const Source* source = open(name, variables)) add_source(*source);
  }
}

void Project::define(Draft& draft, const Field& definition, std::size_t depth) {
  if (const Field extends = definition["extends"]) {
    const bool long_form = extends.value->map() != nullptr;
    if (long_form) extends.keys("file service");
    const Source* source = extends["file"] ? open(extends["file"], definition.source->variables) : definition.source;
    if (source == nullptr) return;
    const Field base = root_of(*source, findings)["services"][(long_form ? extends["service"] : extends).text().value_or("")];
    if (!base) return extends.wrong("there is no such service in " + source->document.file);
    if (depth == kLongestExtension) return extends.wrong("services extend each other in a circle, or more than 30 deep");
    define(draft, base, depth + 1);
  }
  apply_definition(draft, definition);
}

}  // namespace sim::manifests::compose
