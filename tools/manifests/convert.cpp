#include "tools/manifests/convert.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/tree.hpp"
#include "tools/manifests/compose.hpp"
#include "tools/manifests/compose_trials.hpp"
#include "tools/manifests/knative.hpp"
#include "tools/manifests/knative_trials.hpp"
#include "tools/manifests/trials.hpp"

namespace sim::manifests {

namespace {

struct Format {
  bool (*fits)(const Input&);
  Output (*convert)(const Input&);
};

/// The first that fits reads all files. Kubernetes takes the rest.
const std::vector<Format>& other_formats() {
  static const std::vector<Format> kFormats{{is_compose, from_compose}, {is_oci, from_oci}, {is_knative, from_knative}};
  return kFormats;
}

void add_flattened(std::vector<yaml::Document>& into, yaml::Document document) {
  const std::string kind = tree::text(document.value, "kind");
  if (!kind.ends_with("List") || (kind != "List" && tree::at(document.value, "items").list() == nullptr)) {
    into.push_back(std::move(document));
    return;
  }
  for (std::size_t i = 0; i < tree::items(document.value, "items").size(); ++i) {
    yaml::Document item = document.part("/items/" + std::to_string(i));
    // In a DeploymentList, the API server leaves these out.
    if (kind != "List" && item.value.map() != nullptr && item.value.find("kind") == nullptr) {
      tree::put(item.value, "kind", kind.substr(0, kind.size() - 4));
      tree::put(item.value, "apiVersion", tree::text(document.value, "apiVersion"));
      item.place.inner.resize(item.value.map()->size(), {item.place.line, {}, {}, {}});
    }
    add_flattened(into, std::move(item));
  }
}

std::string system_name(const Value& system) { return tree::text(system, "name", tree::text(system, "protocol")); }

/// Members replace, but both kinds of remarks add up, and systems are merged by name. The given systems come first, so that they
/// keep their places.
void lay_over(Value& scenario, const Value& given) {
  for (const auto& [key, member] : tree::members(given)) {
    if (member.list() == nullptr || (key != "systems" && key != "remarks" && key != "not_simulated")) {
      tree::slot(scenario, key) = member;
      continue;
    }
    Value::List& made = tree::list_at(scenario, key);
    const bool of_systems = key == "systems";
    Value::List own;
    for (const Value& entry : *member.list()) {
      const auto same = [&](const Value& it) { return of_systems && system_name(it) == system_name(entry); };
      const auto found = std::find_if(made.begin(), made.end(), same);
      tree::merge(own.emplace_back(found == made.end() ? Value() : *found), entry);
      if (found != made.end()) made.erase(found);
    }
    made.insert(of_systems ? made.begin() : made.end(), own.begin(), own.end());
  }
}

std::string scenario_name(const std::string& wanted) {
  std::string out;
  for (const char c : wanted.substr(0, 60)) {
    const bool capital = c >= 'A' && c <= 'Z';
    if (capital || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
      out += capital ? static_cast<char>(c - 'A' + 'a') : c;
    } else if (!out.empty() && !out.ends_with('-')) {
      out += '-';
    }
  }
  if (out.ends_with('-')) out.pop_back();
  return out.empty() ? "manifests" : out;
}

Output convert(const cli::ManifestCall& call, const Registry& registry) {
  Input input{{}, scenario_name(call.name), call.given, call.folder, call.path, registry, call.files};
  Output out;
  add_documents(input.documents, call.files, out.errors);
  if (out.errors.empty() && input.documents.empty())
    out.errors.push_back({call.files.front().path, "it is empty; expected manifests or a compose file"});
  if (!out.errors.empty()) return out;
  const std::vector<Format>& formats = other_formats();
  const auto format = std::find_if(formats.begin(), formats.end(), [&](const Format& it) { return it.fits(input); });
  out = format == formats.end() ? from_kubernetes(input) : format->convert(input);
  if (out.errors.empty()) lay_over(out.scenario, input.given);
  return out;
}

Result<Value> with_any_trial(Value scenario, const std::string& variant) {
  const bool is_cluster = !control_path(scenario).empty();
  if (!is_cluster && !compose::host_path(scenario).empty()) return compose::with_trial(std::move(scenario), variant);
  if (!is_cluster && !knative::serving_path(scenario).empty()) return knative::with_trial(std::move(scenario), variant);
  return with_trial(std::move(scenario), variant);
}

}  // namespace

void add_documents(std::vector<yaml::Document>& into, const std::vector<cli::TextFile>& files, std::vector<Error>& errors) {
  for (const cli::TextFile& file : files) {
    auto documents = yaml::read(file.text, file.path);
    if (!documents) {
      errors.push_back(documents.error());
      continue;
    }
    for (yaml::Document& document : *documents) add_flattened(into, std::move(document));
  }
}

}  // namespace sim::manifests

void sim::cli::convert_manifests(const ManifestCall& call, const Registry& registry, Converted& out) {
  out = call.files.empty() ? Converted{call.given, {}} : manifests::convert(call, registry);
  if (!out.errors.empty() || !tree::has(out.scenario, "trial")) return;
  const std::string trial = tree::text(out.scenario, "trial", tree::at(out.scenario, "trial").to_json());
  tree::erase(out.scenario, "trial");
  auto changed = manifests::with_any_trial(std::move(out.scenario), trial);
  if (!changed) out.errors.push_back({call.path + ": /trial", changed.error().what});
  out.scenario = changed ? std::move(*changed) : Value();
}
