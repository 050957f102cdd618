#include "tools/host/files/scenario_document.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "sim/scenario/migration.hpp"
#include "sim/scenario/scenario.hpp"
#include "tools/host/files/named_files.hpp"
#include "tools/host/files/reread.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/together.hpp"

namespace sim::cli {

namespace {

/// The fields that say how manifests become a scenario. The tool takes them out.
constexpr std::array<std::string_view, 7> kManifestFields{"manifests", "images", "traces", "nodes", "load", "actions", "trial"};

std::string_view field_set_by(std::string_view assignment) {
  if (assignment.starts_with('/')) assignment.remove_prefix(1);
  return assignment.substr(0, assignment.find_first_of("./="));
}

void apply_set(Converted& converted, const std::string& assignment) {
  if (!converted.errors.empty()) return;
  if (const auto error = set_member(converted.scenario, assignment))
    converted.errors.push_back({"--set " + assignment + (error->where.empty() ? "" : ": ") + error->where, error->what});
}

bool is_manifest_field(std::string_view field) { return std::ranges::count(kManifestFields, field) > 0; }

/// The fields above come before the conversion, and the others after it. The duration does both: it decides the quiet time.
void apply_early_sets(Converted& converted, const std::vector<std::string>& sets) {
  for (const std::string& assignment : sets) {
    const std::string_view field = field_set_by(assignment);
    if (is_manifest_field(field) || field == "duration") apply_set(converted, assignment);
  }
}

/// An object without "mix" is the ready-made nemesis. An unknown name is a mistake, which is reported when the scenario is read.
void set_in_nemesis(Converted& converted, const std::string& assignment) {
  const std::string name = tree::text(converted.scenario, "nemesis");
  if (name == "default" || name == "none") {
    tree::erase(converted.scenario, "nemesis");
  } else if (!name.empty()) {
    return;
  }
  apply_set(converted, assignment);
}

void apply_late_sets(Converted& converted, const std::vector<std::string>& sets) {
  for (const std::string& assignment : sets) {
    const std::string_view field = field_set_by(assignment);
    if (is_manifest_field(field)) continue;
    const bool replaces_nemesis = assignment.starts_with("nemesis=") || assignment.starts_with("/nemesis=");
    if (field == "nemesis" && !replaces_nemesis) {
      set_in_nemesis(converted, assignment);
    } else {
      apply_set(converted, assignment);
    }
  }
}

std::string name_for(const std::string& path) {
  std::error_code none;
  std::filesystem::path file = std::filesystem::absolute(path, none).lexically_normal();
  if (!file.has_filename()) file = file.parent_path();
  return path == "-" ? "manifests" : file.stem().string();
}

Converted with_manifests(Value given, const std::string& path, ManifestCall call, std::vector<std::string> paths,
                         std::vector<TextFile>& files, const Registry& registry) {
  const NamedFiles beside{call.folder};
  std::vector<std::string> named;
  if (const Value* field = given.find("manifests")) {
    const Value::List names = field->list() != nullptr ? *field->list() : Value::List{*field};
    for (const Value& name : names) {
      if (name.text() != nullptr) named.push_back(beside.path_of(*name.text()));
    }
    if (named.size() != names.size() || (named.empty() && paths.empty()))
      return {{}, {{path + ": /manifests", "expected the name of a file or a folder, or a list of such names"}}};
  }
  paths.insert(paths.begin(), named.begin(), named.end());
  tree::erase(given, "manifests");
  call.given = std::move(given);
  if (files.empty()) {
    const auto more = read_manifest_files(paths);
    if (!more) return {{}, {more.error()}};
    files = call.files;
    files.insert(files.end(), more->begin(), more->end());
  }
  call.files = files;
  return scenario_of_manifests(std::move(call), {}, registry);
}

}  // namespace

bool means_manifests(const std::string& path, std::string_view text) {
  std::error_code none;
  return std::filesystem::is_directory(located(path), none) ? is_manifest_folder(located(path)) : is_manifest(path, text);
}

Converted scenario_document(const std::string& path, std::string_view text, const std::vector<std::string>& sets,
                            const Registry& registry) {
  std::vector<TextFile> files;
  return scenario_document_with(files, path, text, sets, registry);
}

Converted scenario_document_with(std::vector<TextFile>& files, const std::string& path, std::string_view text,
                                 const std::vector<std::string>& sets, const Registry& registry) {
  std::vector<std::string> paths = taken_with(path);
  ManifestCall call{{}, name_for(path), {}, {}, path};
  Converted out;
  std::error_code none;
  const bool manifests = means_manifests(path, text);
  for (std::string& one : paths) one = located(one);
  if (!manifests || !std::filesystem::is_directory(paths.front(), none)) {
    paths.erase(paths.begin());
    if (manifests) call.files.push_back({path, std::string(text)});
  }
  if (!manifests) {
    auto document = parse_lenient_json(text);
    if (!document)
      return {{}, {{path + (document.error().where.empty() ? "" : ": ") + document.error().where, document.error().what}}};
    out.scenario = *std::move(document);
    call.folder = std::filesystem::path(located(path)).parent_path().string();
  }
  const NamedFiles beside{call.folder};
  migration::upgrade_scenario(out.scenario);
  migration::upgrade_manifest_fields(out.scenario);
  apply_early_sets(out, sets);
  const bool converts = manifests || !paths.empty() || tree::has(out.scenario, "manifests") || tree::has(out.scenario, "trial");
  if (out.errors.empty() && converts)
    out = with_manifests(std::move(out.scenario), path, std::move(call), std::move(paths), files, registry);
  apply_late_sets(out, sets);
  if (out.errors.empty() && out.redact) out.redact(out.scenario);
  if (out.errors.empty()) out.errors = inline_named_files(out.scenario, beside);
  return out;
}

void complain_of_files(const std::vector<Error>& errors) {
  constexpr std::size_t most = 100;
  for (std::size_t i = 0; i < std::min(errors.size(), most); ++i) complain(fmt::format("{}: {}", errors[i].where, errors[i].what));
  if (errors.size() > most) complain(fmt::format("and {} mistakes more", grouped(errors.size() - most)));
}

}  // namespace sim::cli
