#include "tools/drill/patch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <filesystem>
#include <map>

#include "sim/core/tree.hpp"
#include "tools/drill/report.hpp"
#include "tools/drill/written.hpp"
#include "tools/drill/yaml_text.hpp"

namespace sim::drill {

namespace {

// ---- A change of an object

/// The field at that pointer. What is missing on the way is added. "-", or an index past the end, is a new item of a list.
Value& field_at(Value& object, std::string_view pointer) {
  Value* at = &object;
  while (!pointer.empty()) {
    const std::string_view step = pointer.substr(1, pointer.find('/', 1) - 1);
    pointer.remove_prefix(step.size() + 1);
    std::size_t index = ~std::size_t{0};
    const bool is_index = std::from_chars(step.data(), step.data() + step.size(), index).ec == std::errc();
    if (at->map() != nullptr || (!is_index && step != "-")) {
      at = &tree::slot(*at, step);
      continue;
    }
    Value::List& list = tree::list_at(*at);
    at = index < list.size() ? &list[index] : &list.emplace_back();
  }
  return *at;
}

void make_written_change(Value& object, const Change& change, const Value& written) {
  if (!change.copy_from.empty()) {
    Value copy = tree::at(written, change.copy_from.substr(1));
    if (!change.value.is_nil()) tree::merge(copy, change.value);
    std::erase_if(tree::map_at(copy), [](const auto& member) { return member.second.is_nil(); });
    field_at(object, change.pointer) = std::move(copy);
  } else if (change.value.is_nil()) {
    tree::erase(object, change.pointer.substr(1));
  } else {
    field_at(object, change.pointer) = change.value;
  }
}

// ---- A strategic merge patch from one object to another

/// The lists of a pod that a patch merges by a key, and does not replace, unless it says so.
constexpr auto kMergedLists = std::to_array<std::string_view>(
    {"containers", "initContainers", "topologySpreadConstraints", "ports", "env", "volumes", "volumeMounts"});

Value merge_patch(const Value& before, const Value& after, bool built_in);

bool has_same_names(const Value::List& before, const Value::List& after) {
  const auto same = [](const Value& a, const Value& b) { return tree::at(a, "name") == tree::at(b, "name"); };
  return std::equal(before.begin(), before.end(), after.begin(), after.end(), same);
}

Value list_patch(std::string_view key, const Value::List& before, Value::List after) {
  if ((key == "containers" || key == "initContainers") && has_same_names(before, after)) {
    // kustomize moves the containers that a patch names to the front. Naming all of them keeps their order.
    for (std::size_t i = 0; i < after.size(); ++i) {
      Value named = Value::Map{{"name", tree::at(after[i], "name")}};
      const Value changed = merge_patch(before[i], after[i], true);
      for (const auto& [field, member] : tree::members(changed)) tree::slot(named, field) = member;
      after[i] = std::move(named);
    }
  } else if (!before.empty() && std::find(kMergedLists.begin(), kMergedLists.end(), key) != kMergedLists.end()) {
    after.emplace_back(Value::Map{{"$patch", "replace"}});
  }
  return after;
}

/// Both are maps. Of a custom resource kustomize knows no merge keys, so there each list replaces the old one.
Value merge_patch(const Value& before, const Value& after, bool built_in) {
  Value::Map out;
  for (const auto& [key, now] : tree::members(after)) {
    const Value* was = before.find(key);
    if (was != nullptr && *was == now) continue;
    if (was != nullptr && was->map() != nullptr && now.map() != nullptr) {
      out.emplace_back(key, merge_patch(*was, now, built_in));
    } else if (built_in && was != nullptr && was->list() != nullptr && now.list() != nullptr) {
      out.emplace_back(key, list_patch(key, *was->list(), *now.list()));
    } else {
      out.emplace_back(key, now);
    }
  }
  for (const auto& [key, was] : tree::members(before)) {
    if (after.find(key) == nullptr) out.emplace_back(key, Value());
  }
  return out;
}

/// With the fields by which kustomize finds the object.
Value object_patch(const Value& before, const Value& after) {
  const std::string api = tree::text(before, "apiVersion");
  Value out = Value::Map{{"apiVersion", api}, {"kind", tree::at(before, "kind")}};
  for (const char* field : {"metadata/name", "metadata/namespace"}) {
    if (!tree::text(before, field).empty()) tree::put(out, field, tree::at(before, field));
  }
  const bool built_in = api.find('.') == std::string::npos;
  tree::merge(out, merge_patch(before, after, built_in));
  return out;
}

// ---- The objects with their fixes

class PatchWriter {
 public:
  PatchWriter(const DrillResult& result, const std::vector<yaml::Document>& documents) : result_(result), documents_(documents) {}

  void add(Rule rule, const Occurrence& occurrence) {
    const Fix& fix = *occurrence.fix;
    const std::string comment =
        yaml_comment(fmt::format("{} {}: {}", level_text(occurrence.is_error()), info_of(rule).id, fix.text));
    for (const Change& change : fix.changes) {
      const std::string why = why_unpatchable(change);
      if (why.empty()) continue;
      left_out_.push_back(fmt::format("{} of {}: {}", info_of(rule).id, object_name(result_.objects[change.object]), why));
      return;
    }
    for (const Change& change : fix.changes) {
      Edited& edited = change.object == kNewObject ? new_object(change.value, occurrence) : changed_object(change);
      if (edited.comments.find(comment) == std::string::npos) edited.comments += comment;
    }
  }

  Patch finish() && {
    Patch out{.patched = changed_.size(), .added = added_.size()};
    out.is_override = !result_.objects.empty() && is_compose_service(result_.objects.front());
    out.patches = out.is_override ? override_text() : patches_text();
    out.resources = yaml_comment("Objects that the fixes of `simulate drill` add. List this file under `resources`.");
    for (const Edited& it : added_) out.resources += "---\n" + it.comments + yaml_text(it.after);
    for (const std::string& sentence : left_out_) out.patches += yaml_comment("Left out: " + sentence);
    out.left_out = std::move(left_out_);
    return out;
  }

 private:
  struct Edited {
    Value before{};
    Value after{};
    std::string comments{};
    std::vector<Change> made{};
  };

  const Value& source_of(std::size_t object) const {
    const Value* manifest = manifest_of(result_.objects[object], documents_);
    return manifest != nullptr ? *manifest : result_.objects[object].written;
  }

  /// Empty: it can be written.
  std::string why_unpatchable(const Change& change) const {
    if (change.object == kNewObject || is_compose_service(result_.objects[change.object])) return {};
    if (!tree::has(source_of(change.object), "metadata/name")) return "a patch finds an object by its name, and it has none";
    if (!change.copy_from.empty() && manifest_of(result_.objects[change.object], documents_) == nullptr)
      return "it copies a field, which a scenario does not have whole. Drill the manifests themselves";
    return {};
  }

  Edited& changed_object(const Change& change) {
    const auto [found, fresh] = changed_.try_emplace(change.object);
    Edited& edited = found->second;
    if (fresh) {
      edited.before = source_of(change.object);
      edited.after = edited.before;
    }
    // Several findings may share a fix, and one that appends must do so once.
    if (std::find(edited.made.begin(), edited.made.end(), change) == edited.made.end()) {
      make_written_change(edited.after, change, edited.before);
      edited.made.push_back(change);
    }
    return edited;
  }

  Edited& new_object(Value object, const Occurrence& occurrence) {
    // A workload without a namespace goes wherever it is applied, and what belongs to it must go along.
    const std::size_t owner =
        occurrence.workload == kNoWorkload ? occurrence.object : result_.workloads[occurrence.workload].object;
    if (tree::text(source_of(owner), "metadata/namespace").empty()) tree::erase(object, "metadata/namespace");
    const auto found = std::find_if(added_.begin(), added_.end(), [&](const Edited& it) { return it.after == object; });
    return found != added_.end() ? *found : added_.emplace_back(Edited{.after = std::move(object)});
  }

  std::string patches_text() const {
    std::string out = yaml_comment("The fixes of `simulate drill`. List this file under `patches` in a kustomization.");
    for (const auto& [object, it] : changed_) out += "---\n" + it.comments + yaml_text(object_patch(it.before, it.after));
    return out;
  }

  std::string override_text() const {
    std::string out = yaml_comment("The fixes of `simulate drill`. Name this file after the others: docker compose -f ... -f FILE");
    Value services = Value::Map();
    for (const auto& [object, it] : changed_) {
      out += it.comments;
      tree::slot(services, result_.objects[object].name) = merge_patch(it.before, it.after, false);
    }
    return out + yaml_text(Value::Map{{"services", std::move(services)}});
  }

  const DrillResult& result_;
  const std::vector<yaml::Document>& documents_;
  std::map<std::size_t, Edited> changed_;  ///< by their places among the objects
  std::vector<Edited> added_;
  std::vector<std::string> left_out_;
};

}  // namespace

Patch patch_of(const DrillResult& result, const std::vector<yaml::Document>& documents) {
  PatchWriter writer(result, documents);
  for (const Finding& finding : result.findings) {
    for (const Occurrence& it : finding.occurrences) {
      if (it.fix) writer.add(finding.rule, it);
    }
  }
  return std::move(writer).finish();
}

std::string resources_path(const std::string& patch_path) {
  return std::filesystem::path(patch_path).replace_extension(".resources.yaml").string();
}

}  // namespace sim::drill
