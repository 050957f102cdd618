// Finds the type of an object, and takes it through the steps.
#include <algorithm>

#include "protocols/parts/admission/redacted.hpp"
#include "protocols/parts/admission/steps.hpp"
#include "protocols/parts/admission/types.hpp"
#include "sim/core/digest.hpp"
#include "sim/core/words.hpp"

namespace protocols::admission {

namespace {

bool has_word(std::string_view list, const std::string& word) {
  const std::vector<std::string> words = words_of(list, ' ');
  return std::find(words.begin(), words.end(), word) != words.end();
}

bool has_kind(const Group& group, const std::string& kind) {
  return has_word(group.simulated, kind) || has_word(group.others, kind);
}

void refuse_kind(const Field& object, const Group* named) {
  const std::string kind = object["kind"].text();
  const auto home = std::find_if(groups().begin(), groups().end(), [&](const Group& it) { return has_kind(it, kind); });
  if (home != groups().end()) {
    const std::string served = std::string(home->name) + (home->name.empty() ? "" : "/") + words_of(home->versions, ' ').front();
    return object["apiVersion"].refuse(kind + " is not served in " + object["apiVersion"].text() + "; Kubernetes 1.34 has it in " +
                                       served);
  }
  std::vector<std::string> kinds;
  if (named != nullptr) kinds = words_of(std::string(named->simulated) + " " + std::string(named->others), ' ');
  const std::string meant = sim::nearest(kind, kinds);
  object["kind"].refuse("Kubernetes 1.34 has no kind \"" + kind + "\" in " + object["apiVersion"].text() +
                        (meant.empty() ? "" : ", did you mean \"" + meant + "\"?"));
}

/// Its entry in types.hpp: "Other" if only its metadata can be checked. Empty: it is refused.
std::string type_of(const Field& object) {
  for (const char* key : {"apiVersion", "kind"})
    object[key].refuse_if(object[key].text().empty(), "it is required: every Kubernetes object has apiVersion and kind");
  if (!object.all.errors.empty()) return {};
  const std::string api = object["apiVersion"].text();
  std::string kind = object["kind"].text();
  const std::size_t slash = api.find('/');
  const std::string name = slash == std::string::npos ? "" : api.substr(0, slash);
  const std::string version = api.substr(slash + 1);
  const auto group = std::find_if(groups().begin(), groups().end(), [&](const Group& it) { return it.name == name; });
  // The group of a custom resource has a dot.
  if (group == groups().end() ? name.find('.') != std::string::npos : !group->built_in && !has_kind(*group, kind)) return "Other";
  if (group == groups().end() || !has_word(group->versions, version) || !has_kind(*group, kind)) {
    refuse_kind(object, group == groups().end() ? nullptr : &*group);
    return {};
  }
  if (has_word(group->simulated, kind)) object.all.simulated = kind;
  if (!fields_of(kind + "." + version).empty()) return kind + "." + version;
  return fields_of(kind).empty() ? "Other" : kind;
}

void put_if_absent(Value& root, std::string_view path, Value value) {
  if (!tree::has(root, path)) tree::put(root, path, std::move(value));
}

void add_pull_policies(Value& spec) {
  for (const char* list : {"initContainers", "containers"}) {
    if (!tree::has(spec, list)) continue;
    for (Value& container : tree::list_at(spec, list)) {
      const std::string image = tree::text(container, "image");
      const bool latest = image.ends_with(":latest") || image.find(':', image.rfind('/') + 1) == std::string::npos;
      put_if_absent(container, "imagePullPolicy", latest ? "Always" : "IfNotPresent");
    }
  }
}

/// The server drops them, since the feature ContainerRestartRules is off.
void drop_restart_policies(Value& spec) {
  for (Value& container : tree::list_at(spec, "containers")) tree::erase(container, "restartPolicy");
}

/// The defaults that depend on other fields.
void add_defaults(Value& object, const std::string& kind) {
  constexpr std::int64_t kOne = 1;
  if (const auto pod = template_of(kind)) {
    Value& spec = tree::reach(object, (*pod + "/spec").substr(1));
    add_pull_policies(spec);
    drop_restart_policies(spec);
  }
  if (kind == "Deployment" && tree::text(object, "spec/strategy/type") == "RollingUpdate") {
    put_if_absent(object, "spec/strategy/rollingUpdate/maxUnavailable", "25%");
    put_if_absent(object, "spec/strategy/rollingUpdate/maxSurge", "25%");
  } else if (kind == "DaemonSet" && tree::text(object, "spec/updateStrategy/type") == "RollingUpdate") {
    put_if_absent(object, "spec/updateStrategy/rollingUpdate/maxUnavailable", kOne);
    put_if_absent(object, "spec/updateStrategy/rollingUpdate/maxSurge", std::int64_t{0});
  } else if (kind == "ReplicationController" && tree::members(object, "spec/selector").empty()) {
    tree::put(object, "spec/selector", tree::members(object, "spec/template/metadata/labels"));
  } else if (kind == "Job" || kind == "CronJob") {
    Value& spec = tree::reach(object, kind == "Job" ? "spec" : "spec/jobTemplate/spec");
    if (!tree::has(spec, "parallelism")) put_if_absent(spec, "completions", kOne);
    put_if_absent(spec, "parallelism", kOne);
  }
  // The real suffix is random. The simulated cluster has each manifest once.
  if (const std::string stem = tree::text(object, "metadata/generateName");
      !stem.empty() && tree::text(object, "metadata/name").empty())
    tree::put(object, "metadata/name", stem.substr(0, 58) + "x7k2p");
}

}  // namespace

Admitted admit(const Value& object) {
  Admitted out;
  const Field written{out, object, ""};
  written.refuse_if(object.map() == nullptr, "expected a Kubernetes object: a map with apiVersion and kind");
  const std::string type = out.errors.empty() ? type_of(written) : "";
  if (type.empty()) return out;
  Value decoded = decode(written, type);
  if (out.errors.empty()) add_defaults(decoded, out.simulated);
  if (out.errors.empty() && type != "Other") check_object({out, decoded, ""}, tree::text(object, "kind"));
  out.object = std::move(decoded);
  for (std::string& pointer : removed_fields(object)) out.unsimulated.push_back(std::move(pointer));
  if (out.simulated.empty()) out.unsimulated.clear();
  return out;
}

std::optional<std::string> template_of(std::string_view kind) {
  if (kind == "Pod") return "";
  if (kind == "CronJob") return "/spec/jobTemplate/spec/template";
  if (has_word("Deployment ReplicaSet ReplicationController StatefulSet DaemonSet Job", std::string(kind))) return "/spec/template";
  return std::nullopt;
}

bool selects(const Value& selector, const Value& labels) {
  for (const auto& [key, value] : tree::members(selector, "matchLabels")) {
    if (const Value* label = labels.find(key); label == nullptr || *label != value) return false;
  }
  const Value::List& expressions = tree::items(selector, "matchExpressions");
  return std::all_of(expressions.begin(), expressions.end(), [&](const Value& it) {
    const Value* label = labels.find(tree::text(it, "key"));
    const Value::List& values = tree::items(it, "values");
    const std::string op = tree::text(it, "operator");
    const bool found = label != nullptr && (values.empty() || std::find(values.begin(), values.end(), *label) != values.end());
    return found == (op == "In" || op == "Exists");
  });
}

std::string service_of(std::string_view host, const std::string& space) {
  const std::vector<std::string> parts = words_of(host, '.');
  const bool qualified = parts.size() == 2 || (parts.size() > 2 && parts[2] == "svc");
  return qualified ? parts[1] + "/" + parts[0] : space + "/" + std::string(host);
}

std::uint64_t digest_of(const Value& value) {
  if (value.map() == nullptr && value.list() == nullptr) return sim::digest_of_text(value.to_json());
  sim::Digest out;
  for (const Value& item : tree::items(value)) out.add(digest_of(item));
  std::uint64_t members = 0;
  for (const auto& [key, member] : tree::members(value)) members += sim::mix(sim::digest_of_text(key), digest_of(member));
  out.add(members);
  return out.value();
}

std::string namespace_of(const Value& object) {
  const std::string name = tree::text(object, "metadata/namespace");
  return name.empty() ? "default" : name;
}

}  // namespace protocols::admission
