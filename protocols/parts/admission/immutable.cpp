#include "protocols/parts/admission/immutable.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "protocols/parts/admission/redacted.hpp"
#include "protocols/parts/admission/steps.hpp"

namespace protocols::admission {

namespace {

// The values of a field that lingers, besides 0.
constexpr std::uint64_t kLingering = 1;
constexpr std::uint64_t kIntolerant = 2;

constexpr std::string_view kCompletions = "/spec/completions";
constexpr std::string_view kParallelism = "/spec/parallelism";

/// The server compares what it has decoded, so "1Gi" equals "1024Mi", and an empty member equals none.
Value canonical(const Value& value) {
  if (value.list() != nullptr) {
    Value::List items;
    for (const Value& item : *value.list()) items.push_back(canonical(item));
    return items.empty() ? Value() : Value(std::move(items));
  }
  if (value.map() == nullptr) return value == Value("") ? Value() : value;
  Value::Map members;
  for (const auto& [key, member] : *value.map()) {
    Value kept = canonical(member);
    if (kept.is_nil()) continue;
    if (kept.map() != nullptr && (key == "requests" || key == "limits")) {
      for (auto& amount : tree::map_at(kept)) {
        if (const auto thousandths = milli(amount.second)) amount.second = *thousandths;
      }
    }
    members.emplace_back(key, std::move(kept));
  }
  return members.empty() ? Value() : Value(std::move(members));
}

std::uint64_t fingerprint(const Value& value) {
  const Value plain = canonical(value);
  return plain.is_nil() ? 0 : digest_of(plain);
}

void erase_all(Value& in, std::initializer_list<std::string_view> paths) {
  for (const std::string_view path : paths) tree::erase(in, path);
}

class ImmutableFields {
 public:
  ImmutableFields(const Value& admitted, const Value& written) : object_(admitted), written_(written) {}

  std::vector<Immutable> of_kind(const std::string& kind) && {
    if (kind == "Deployment" || kind == "ReplicaSet" || kind == "DaemonSet") add("spec/selector");
    if (kind == "StatefulSet") add_stateful_set();
    if (kind == "Job") add_job();
    if (kind == "Pod") add_pod();
    if (kind == "PersistentVolumeClaim") add_claim();
    if (kind == "Service") add_service();
    if (kind == "PriorityClass") {
      add_value("value", tree::integer(object_, "value"));
      add_value("preemptionPolicy", tree::text(object_, "preemptionPolicy", "PreemptLowerPriority"));
    }
    return std::move(out_);
  }

 private:
  void add(std::string_view path, Mutability rule = Mutability::never) { add_value(path, tree::at(object_, path), rule); }

  void add_value(std::string_view path, const Value& value, Mutability rule = Mutability::never) {
    out_.push_back({.pointer = "/" + std::string(path), .rule = rule, .value = fingerprint(value)});
  }

  /// `removable`: the manifest has the field, so the next patch can remove it.
  void add_lingering(std::string_view path, bool is_there, bool is_refused, bool removable) {
    out_.push_back({.pointer = "/" + std::string(path),
                    .rule = Mutability::lingers,
                    .value = is_there     ? kLingering
                             : is_refused ? kIntolerant
                                          : 0,
                    .written = is_there || is_refused || removable});
  }

  void add_service() {
    const std::string type = tree::text(object_, "spec/type");
    if (type == "ExternalName") return;
    add("spec/clusterIP", Mutability::cluster_ip);
    add_lingering("spec/type", tree::text(object_, "spec/clusterIP") == "None", type != "ClusterIP", false);
  }

  void add_stateful_set() {
    // The server adds rollingUpdate only when it also adds the type.
    const std::string type = tree::text(written_, "spec/updateStrategy/type");
    const bool rolling = tree::has(written_, "spec/updateStrategy/rollingUpdate");
    const bool removes_it = tree::at(written_, "spec/updateStrategy").find("rollingUpdate") != nullptr;
    add_lingering("spec/updateStrategy/type", type.empty() && !rolling, type == "OnDelete" && !removes_it, removes_it);
    for (const char* path : {"spec/selector", "spec/serviceName", "spec/podManagementPolicy"}) add(path);
    Value::List claims = tree::items(object_, "spec/volumeClaimTemplates");
    for (Value& claim : claims) {
      erase_all(claim, {"apiVersion", "kind", "status"});
      tree::put(claim, "spec/volumeMode", tree::text(claim, "spec/volumeMode", "Filesystem"));
    }
    add_value("spec/volumeClaimTemplates", claims);
  }

  void add_job() {
    for (const char* path : {"spec/selector", "spec/completionMode", "spec/podFailurePolicy", "spec/successPolicy",
                             "spec/backoffLimitPerIndex", "spec/managedBy"})
      add(path);
    const bool elastic = tree::text(object_, "spec/completionMode") == "Indexed" &&
                         tree::at(object_, "spec/completions") == tree::at(object_, "spec/parallelism");
    if (!elastic) {
      add("spec/completions");
      out_.back().written = tree::has(written_, "spec/completions");
    }
    add("spec/parallelism", Mutability::always);
    out_.back().written = tree::has(written_, "spec/parallelism");
    // A queue may decide where a suspended Job will run.
    const Mutability placement = tree::flag(object_, "spec/suspend") ? Mutability::until_start : Mutability::never;
    Value rest = tree::at(object_, "spec/template");
    for (const char* path : {"spec/nodeSelector", "spec/affinity/nodeAffinity", "spec/tolerations", "spec/schedulingGates",
                             "metadata/labels", "metadata/annotations"}) {
      Value part = tree::at(rest, path);
      tree::erase(rest, path);
      if (std::string_view(path) == "metadata/annotations") erase_digests(part);
      add_value("spec/template/" + std::string(path), part, placement);
    }
    add_value("spec/template", rest);
  }

  void add_pod() {
    Value rest = tree::at(object_, "spec");
    erase_all(rest, {"tolerations", "activeDeadlineSeconds", "schedulingGates"});
    for (const char* list : {"initContainers", "containers"}) {
      if (!tree::has(rest, list)) continue;
      // The default of the pull policy depends on the image, and the server keeps the first.
      for (Value& container : tree::list_at(rest, list)) erase_all(container, {"image", "imagePullPolicy"});
    }
    add_value("spec", rest);
    for (Value toleration : tree::items(object_, "spec/tolerations")) {
      tree::erase(toleration, "tolerationSeconds");
      add_value("spec/tolerations", toleration, Mutability::must_stay);
    }
  }

  void add_claim() {
    for (const char* path : {"spec/accessModes", "spec/selector", "spec/dataSource", "spec/dataSourceRef"}) add(path);
    add_value("spec/volumeMode", tree::text(object_, "spec/volumeMode", "Filesystem"));
    add("spec/storageClassName", Mutability::once);
    add("spec/volumeName", Mutability::once);
    constexpr std::string_view kSize = "spec/resources/requests/storage";
    add(kSize, Mutability::upwards);
    out_.back().value = static_cast<std::uint64_t>(units(tree::at(object_, kSize)).value_or(0));
  }

  const Value& object_;
  const Value& written_;
  std::vector<Immutable> out_;
};

/// What the server has after the change. Nothing: it refuses it.
std::optional<Immutable> changed(const Immutable& stored, Immutable given) {
  bool allowed = stored.value == given.value;
  switch (stored.rule) {
    case Mutability::never: given.rule = stored.rule; break;
    case Mutability::must_stay: break;
    case Mutability::once: allowed = allowed || stored.value == 0; break;
    case Mutability::upwards: allowed = given.value >= stored.value; break;
    case Mutability::until_start:
    case Mutability::always: allowed = true; break;
    case Mutability::lingers:
      if (stored.value == kLingering && !given.written) return stored;
      allowed = stored.value != kLingering || given.value != kIntolerant;
      break;
    case Mutability::cluster_ip:
      if (given.value == 0) return stored;
      // An address may be the one that was allocated.
      allowed = allowed || (stored.value == 0 && given.value != fingerprint("None"));
      break;
  }
  return allowed ? std::optional(std::move(given)) : std::nullopt;
}

/// A Job's completions default to 1 only while it has no parallelism, and a stored Job has one unless the patch removes it.
void default_completions(std::vector<Immutable>& given, const std::vector<Immutable>& stored) {
  const auto find = [](auto& fields, std::string_view pointer) {
    const auto found = std::find_if(fields.begin(), fields.end(), [&](const Immutable& it) { return it.pointer == pointer; });
    return found == fields.end() ? nullptr : &*found;
  };
  Immutable* completions = find(given, kCompletions);
  const Immutable* earlier = find(stored, kCompletions);
  if (completions == nullptr || earlier == nullptr || completions->written) return;
  completions->value = earlier->written ? 0 : earlier->value;
  const bool loses_parallelism = find(stored, kParallelism)->written && !find(given, kParallelism)->written;
  if (completions->value == 0 && loses_parallelism) completions->value = fingerprint(std::int64_t{1});
}

std::string rule_text(const Immutable& field) {
  if (field.pointer == "/spec/type") return "a headless Service stays so, and this type cannot be headless";
  if (field.rule == Mutability::lingers) return "the server has added rollingUpdate, and OnDelete needs `rollingUpdate: null`";
  if (field.rule == Mutability::upwards) return "the field must not shrink";
  if (field.rule == Mutability::must_stay) return "the list may only get more items";
  if (field.pointer == "/spec") return "the spec is immutable, except for images, activeDeadlineSeconds and more tolerations";
  return "the field is immutable";
}

}  // namespace

std::vector<Immutable> immutable_fields(const Value& admitted, const Value& written) {
  std::vector<Immutable> out = ImmutableFields(admitted, written).of_kind(tree::text(admitted, "kind"));
  restore_immutable_fields(out, admitted);
  return out;
}

std::optional<sim::Error> update(std::vector<Immutable>& stored, const std::vector<Immutable>& given) {
  std::vector<Immutable> merged = given;
  default_completions(merged, stored);
  for (const Immutable& old : stored) {
    const bool is_item = old.rule == Mutability::must_stay;
    const auto same = [&](const Immutable& it) { return it.pointer == old.pointer && (!is_item || it.value == old.value); };
    const auto field = std::find_if(merged.begin(), merged.end(), same);
    if (field == merged.end() && !is_item) continue;  // the new object is exempt, as a Service of the type ExternalName
    const std::optional<Immutable> after = field == merged.end() ? std::nullopt : changed(old, *field);
    if (!after) return sim::Error{old.pointer, rule_text(old)};
    *field = *after;
  }
  stored = std::move(merged);
  return std::nullopt;
}

}  // namespace protocols::admission
