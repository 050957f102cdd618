#include "tools/programs/compose/image_finder.hpp"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>

#include "sim/core/ascii.hpp"
#include "tools/host/os/child.hpp"
#include "tools/programs/compose/mounts.hpp"

namespace sim::servers::compose {

namespace {

namespace fs = std::filesystem;
using manifests::compose::Draft;
using manifests::compose::Field;
using manifests::compose::Project;

constexpr std::string_view kServicePrefix = "service:";

std::string reference_of(const Draft& draft) { return draft.definition["image"].text().value_or(""); }

std::string with_tag(const std::string& reference) {
  return reference.find(':', reference.rfind('/') + 1) == std::string::npos ? reference + ":latest" : reference;
}

/// The service whose build makes the image of this one, or nullptr.
const Draft* builder_of(const Draft& draft, const Project& project) {
  if (draft.definition["build"]) return &draft;
  const auto builds_it = [&](const Draft& other) {
    return !other.dropped && other.definition["build"] && with_tag(reference_of(other)) == with_tag(reference_of(draft));
  };
  const auto builder = std::ranges::find_if(project.services, builds_it);
  return builder == project.services.end() ? nullptr : &*builder;
}

/// Without `image`, the tag is not Compose's, so that no image of a deployment is replaced.
std::string tag_for(const Draft& draft, const Project& project) {
  if (!reference_of(draft).empty()) return reference_of(draft);
  std::string tag = "faultline-" + project.name() + "-" + draft.name;
  for (char& c : tag) {
    const auto byte = static_cast<unsigned char>(c);
    c = std::isalnum(byte) != 0 ? static_cast<char>(std::tolower(byte)) : '-';
  }
  return tag.substr(0, tag.find_last_not_of('-') + 1);
}

/// Of a mapping or a list: NAME=value, or NAME alone.
std::vector<std::string> assignments_in(const Field& layer) {
  std::vector<std::string> entries;
  if (layer.value->map() != nullptr) {
    for (const std::string& name : layer.keys())
      entries.push_back(layer[name] ? name + "=" + layer[name].text().value_or("") : name);
  } else {
    for (const Field& item : layer.items()) entries.push_back(item.text().value_or(""));
  }
  return entries;
}

/// An argument without a value has that of the project's variable, or else the Dockerfile's default.
std::vector<std::string> build_arguments(const Field& args) {
  std::map<std::string, std::string> values;
  for (const Field& layer : args.layers()) {
    for (const std::string& entry : assignments_in(layer)) {
      const std::string name = entry.substr(0, entry.find('='));
      if (name == entry) layer.findings->consulted.insert(name);
      if (name != entry) {
        values[name] = entry.substr(name.size() + 1);
      } else if (layer.source->variables.contains(name)) {
        values[name] = layer.source->variables.at(name);
      } else {
        values.erase(name);
      }
    }
  }
  std::vector<std::string> out;
  out.reserve(values.size());
  for (const auto& [name, value] : values) out.push_back(std::string(name).append("=").append(value));
  return out;
}

std::map<std::string, std::string> additional_contexts(const Field& field) {
  std::map<std::string, std::string> contexts;
  for (const Field& layer : field.layers()) {
    for (const std::string& entry : assignments_in(layer)) {
      const std::size_t equals = entry.find('=');
      if (equals == std::string::npos) layer.wrong("expected NAME=CONTEXT");
      const std::string value = entry.substr(equals + 1);
      const bool is_path =
          value.find("://") == std::string::npos && !value.starts_with(kServicePrefix) && !images::is_remote(value);
      contexts[entry.substr(0, equals)] = is_path ? path_beside(layer, value).string() : value;
    }
  }
  return contexts;
}

/// As in Compose, a variable without a value gives an empty secret, and an external secret gives none.
std::map<std::string, images::Secret> build_secrets(const Field& grants, const Field& section) {
  std::map<std::string, images::Secret> secrets;
  for (const Field& grant : grants.items()) {
    const std::string name = (grant.value->map() != nullptr ? grant["source"] : grant).text().value_or("");
    const std::string id = grant["target"].text().value_or(name);
    const Field declared = section[name];
    if (const auto variable = declared["environment"].text()) {
      const manifests::compose::Variables& variables = declared.source->variables;
      grant.findings->consulted.insert(*variable);
      if (!variables.contains(*variable)) grant.findings->unset.insert(*variable);
      secrets[id] = {.value = variables.contains(*variable) ? variables.at(*variable) : ""};
    } else if (const Field file = declared["file"]) {
      secrets[id] = {.file = path_beside(file, file.text().value_or(""))};
    }
  }
  return secrets;
}

/// All that the image depends on, which its tag is not.
std::vector<std::string> inputs_of(const images::Build& build) {
  std::vector<std::string> inputs{build.context, build.dockerfile, build.target};
  inputs.insert(inputs.end(), build.args.begin(), build.args.end());
  for (const auto& [name, context] : build.contexts) inputs.insert(inputs.end(), {"context", name, context});
  for (const auto& [id, secret] : build.secrets) inputs.insert(inputs.end(), {"secret", id, secret.file, secret.value});
  return inputs;
}

std::set<std::string> unread_fields_of(const Field& build) {
  static const std::set<std::string> kRead{"additional_contexts", "args",   "cache_from", "cache_to", "context", "dockerfile",
                                           "dockerfile_inline",   "labels", "provenance", "sbom",     "secrets", "target"};
  std::set<std::string> out;
  for (const Field& layer : build.layers()) {
    if (layer.value->map() == nullptr) continue;
    for (const std::string& key : layer.keys()) {
      if (!key.starts_with("x-") && !kRead.contains(key)) out.insert("build." + key);
    }
  }
  return out;
}

FoundImage from_file(const std::string& path, Project& project) {
  auto image = images::load_image(path);
  if (!image) {
    project.findings.errors.push_back({"--image " + path, image.error().what});
    return {};
  }
  std::error_code none;
  return {.image = *std::move(image), .name = fs::absolute(path, none).lexically_normal(), .origin = "from the file " + path};
}

}  // namespace

const FoundImage& ImageFinder::find(const Draft& draft, Project& project, const std::map<std::string, std::string>& files) {
  // Each reading of the project lists the variables that the builds have used.
  project.findings.unset.insert(unset_.begin(), unset_.end());
  project.findings.consulted.insert(consulted_.begin(), consulted_.end());
  if (found_.contains(draft.name)) return found_.at(draft.name);
  const Draft* builder = builder_of(draft, project);
  FoundImage found;
  if (files.contains(draft.name)) {
    found = from_file(files.at(draft.name), project);
  } else if (builder == nullptr) {
    found = from_store(draft);
  } else if (builder == &draft) {
    found = from_build(draft, project, files);
  } else {
    found = find(*builder, project, files);
  }
  unset_ = project.findings.unset;
  consulted_ = project.findings.consulted;
  return found_[draft.name] = std::move(found);
}

images::Pull ImageFinder::pull_for(const Draft& draft) const {
  const std::string policy = draft.definition["pull_policy"].text().value_or("");
  return policy == "never" || policy == "build" ? images::Pull::never : options_.pull;
}

FoundImage ImageFinder::from_store(const Draft& draft) const {
  const std::string reference = reference_of(draft);
  if (reference.empty()) return {.origin = "it names none"};
  auto lookup = images::stored_image(reference, pull_for(draft));
  if (!lookup) {
    draft.definition["image"].wrong(lookup.error().what);
    return {};
  }
  if (lookup->image) return {.image = std::move(lookup->image), .name = reference, .origin = reference + ", from the store"};
  return {.origin = pull_for(draft) == options_.pull ? lookup->why_absent : "its pull_policy forbids to download " + reference};
}

std::string ImageFinder::resolve_service_contexts(images::Build& build, const Field& where, Project& project,
                                                  const std::map<std::string, std::string>& files) {
  for (auto& [name, context] : build.contexts) {
    if (!context.starts_with(kServicePrefix)) continue;
    const Draft* other = project.find(context.substr(kServicePrefix.size()));
    if (other == nullptr || building_.contains(other->name)) {
      where.wrong(other == nullptr ? "there is no such service: " + context : "these builds need each other in a cycle");
      return "its contexts have a mistake";
    }
    if (files.contains(other->name)) return "the engine does not have the image of " + other->name + ", which --image gives";
    const FoundImage& found = find(*other, project, files);
    if (!found.image) return "it needs the image of " + other->name + ": " + found.origin;
    // What a dry run has not built, it must not look for.
    if (!found.image->id.empty()) context = std::string(images::kImageContext) + found.name;
  }
  return {};
}

// BuildKit keeps base images out of the store, so right after `docker compose build` only its result is there.
FoundImage ImageFinder::from_earlier_build(const Draft& draft, const Project& project, const std::string& why_unbuilt) const {
  if (draft.definition["pull_policy"].text() == "build") return {};
  FoundImage stored = from_store(draft);
  // Compose 1, podman-compose and COMPOSE_COMPATIBILITY have the second separator.
  for (const char* separator : {"-", "_"}) {
    if (stored.image || !reference_of(draft).empty()) break;
    const std::string name = project.name() + separator + ascii::to_lower(draft.name);
    auto lookup = images::stored_image(name, images::Pull::never);  // it fails if that is no valid name, and so none of Compose
    if (lookup) stored = {.image = std::move(lookup->image), .name = name, .origin = name + ", which Compose has built"};
  }
  stored.origin += "; it was not built again: " + why_unbuilt;
  stored.unsimulated.insert("build");
  return stored;
}

// As `up --build`: an image of an earlier build would test earlier code.
FoundImage ImageFinder::from_build(const Draft& draft, Project& project, const std::map<std::string, std::string>& files) {
  const Field field = draft.definition["build"];
  const std::string inline_text = field["dockerfile_inline"].text().value_or("");
  const fs::path context = build_context(field);
  const fs::path dockerfile = (context / field["dockerfile"].text().value_or("Dockerfile")).lexically_normal();
  images::Build build{.context = context,
                      .dockerfile = dockerfile,
                      .target = field["target"].text().value_or(""),
                      .args = build_arguments(field["args"]),
                      .tag = tag_for(draft, project),
                      .contexts = additional_contexts(field["additional_contexts"]),
                      .secrets = build_secrets(field["secrets"], project.root["secrets"]),
                      .excluded = options_.results_folder};
  building_.insert(draft.name);
  const std::string why_no_context = resolve_service_contexts(build, field["additional_contexts"], project, files);
  building_.erase(draft.name);
  // A server and its workers often have one build, which reads its whole context even if each layer is cached.
  std::vector<std::string> inputs = inputs_of(build);
  inputs.insert(inputs.end(), {inline_text, reference_of(draft)});
  const std::set<std::string> unread = unread_fields_of(field);
  inputs.insert(inputs.end(), unread.begin(), unread.end());
  if (built_.contains(inputs)) return built_.at(inputs);
  std::error_code none;
  const std::string shown = inline_text.empty() ? fs::proximate(dockerfile, none).string() : "dockerfile_inline";
  Result<images::Lookup> built = images::Lookup{.why_absent = "there is no file " + shown};
  if (!fs::is_directory(context, none)) {
    built->why_absent = "the context of its build is no folder of this machine";
  } else if (!why_no_context.empty()) {
    built->why_absent = why_no_context;
  } else if (!inline_text.empty() || fs::is_regular_file(dockerfile, none)) {
    built = run_build(build, inline_text);
  }
  if (!built) {
    field.wrong(built.error().what + (unread.empty() ? ""
                                                     : "\nThe builder was not given " + manifests::compose::with_commas(unread) +
                                                           ". Build it yourself, and give --image " + draft.name + "=FILE"));
    return {};
  }
  const std::string origin = (options_.builds ? "built from " : "to be built from ") + shown;
  const FoundImage fresh{.image = built->image, .name = build.tag, .origin = origin, .unsimulated = unread};
  if (built->image && built->why_absent.empty()) return built_[inputs] = fresh;
  FoundImage stored = from_earlier_build(draft, project, built->why_absent);
  if (stored.image) return stored;
  return built->image ? fresh : FoundImage{.origin = built->why_absent};
}

// A dry run gives an image without an id. If the store lacks a base image, it also gives that reason.
Result<images::Lookup> ImageFinder::run_build(images::Build build, const std::string& inline_text) const {
  std::optional<cli::lab::TemporaryFolder> folder;
  if (!inline_text.empty()) {
    build.dockerfile = folder.emplace().path() / "Dockerfile";
    const bool is_written = !folder->path().empty() && (std::ofstream(build.dockerfile) << inline_text << std::flush).good();
    if (!is_written) return Error{"", "cannot write dockerfile_inline into a temporary folder"};
  }
  if (options_.builds || !images::has_engine()) return images::built_image(build, options_.pull);
  if (options_.pull == images::Pull::missing) return images::Lookup{.image = images::Image()};
  const Result<std::string> obstacle = images::why_unbuildable(build);
  return images::Lookup{.image = images::Image(), .why_absent = obstacle ? *obstacle : ""};
}

}  // namespace sim::servers::compose
