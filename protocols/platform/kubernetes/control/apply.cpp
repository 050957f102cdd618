// `kubectl apply`: a merge of three objects. What the manifest has is set. What the last applied one had, and this one lacks, is
// removed and gets its default. What neither has stays as others have written it: an autoscaler, a kubelet, or another command.
#include <algorithm>
#include <cassert>
#include <tuple>
#include <utility>

#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

namespace merging {
namespace {

// ---- a value that others may have changed: each function makes `live` what the apply leaves of it ---------------------

template <class T>
void merge(T& live, const T& last, const T& given);

template <class V>
void merge(std::map<std::string, V>& live, const std::map<std::string, V>& last, const std::map<std::string, V>& given) {
  for (const auto& entry : last) live.erase(entry.first);
  for (const auto& [key, value] : given) live[key] = value;
}

/// By name, where other lists are replaced whole.
void merge(std::vector<Container>& live, const std::vector<Container>& last, const std::vector<Container>& given);

/// A field with its default counts as one that the manifest lacks.
template <class T>
void merge_field(T& live, const T& last, const T& given, const T& absent) {
  if constexpr (std::same_as<T, Resources> || std::same_as<T, std::vector<Container>> || requires { typename T::mapped_type; }) {
    merge(live, last, given);
  } else if (given != absent || last != absent) {
    live = given;
  }
}

template <class T>
void merge(T& live, const T& last, const T& given) {
  const T absent{};
  live.fields([&](auto&... lives) {
    last.fields([&](const auto&... lasts) {
      given.fields([&](const auto&... givens) {
        absent.fields([&](const auto&... absents) { (merge_field(lives, lasts, givens, absents), ...); });
      });
    });
  });
}

void merge(std::vector<Container>& live, const std::vector<Container>& last, const std::vector<Container>& given) {
  const auto named = [](const std::vector<Container>& all, const std::string& name) {
    const auto found = std::find_if(all.begin(), all.end(), [&](const Container& it) { return it.name == name; });
    return found == all.end() ? nullptr : &*found;
  };
  const Container none;
  std::vector<Container> merged;
  for (const Container& wanted : given) {
    const Container* running = named(live, wanted.name);
    const Container* earlier = named(last, wanted.name);
    merge(merged.emplace_back(running == nullptr ? none : *running), earlier == nullptr ? none : *earlier, wanted);
  }
  for (const Container& running : live) {
    if (named(given, running.name) == nullptr && named(last, running.name) == nullptr) merged.push_back(running);
  }
  live = std::move(merged);
}

/// Only a rollback brings fields into a template that neither manifest has. A restart's annotation is in `rest`.
Template merged_template(const Template& live, const Template& last, const Template& given) {
  Labels labels = live.labels;
  merge(labels, last.labels, given.labels);
  PodSpec spec = *live.spec;
  merge(spec, *last.spec, *given.spec);
  spec.rest = given.spec->rest ^ *live.spec->restarted;
  return {std::move(labels), std::move(spec)};
}

// ---- objects --------------------------------------------------------------------------------------------------------

/// An object of a manifest, and which of its fields that manifest has.
struct Written {
  const Object& object;
  const Source& source;
};

/// Takes from `live` what the cluster has written, and what cannot change.
template <class T>
void keep_from(T& object, const T& live) {
  if constexpr (requires { object.status; }) object.status = live.status;
  if constexpr (requires { object.revisions; }) object.revisions = live.revisions;
  if constexpr (std::same_as<T, Deployment>) {
    object.progress = live.progress;
    object.progressed = live.progressed;
  }
  if constexpr (std::same_as<T, ReplicaSet>) {
    object.revision = live.revision;
    object.desired = live.desired;
    object.most = live.most;
  }
  if constexpr (std::same_as<T, StatefulSet>) object.current = live.current;
  if constexpr (std::same_as<T, DaemonSet>) object.desired = live.desired;
  if constexpr (std::same_as<T, CronJob>) object.last_scheduled = live.last_scheduled;
  if constexpr (std::same_as<T, Service>) object.headless = object.headless || live.headless;
  if constexpr (std::same_as<T, Job>) {
    if (!object.spec.completions) object.spec.completions = live.spec.completions;
  }
  if constexpr (std::same_as<T, Claim> || std::same_as<T, Pod>) object = live;
}

/// Its kubelet reports the rest.
Node merged_node(Node node, const Written& last, const Written& given, Time now) {
  const Node& wanted = *std::get_if<Node>(&given.object);
  if (!wanted.taints.empty() || !std::get_if<Node>(&last.object)->taints.empty()) {
    const std::vector<Taint> earlier = node.taints;
    std::erase_if(node.taints, [](const Taint& taint) { return taint.key != kUnreachableTaint; });
    for (const Taint& taint : wanted.taints) {
      const auto same = [&](const Taint& it) {
        return std::tie(it.key, it.value, it.effect) == std::tie(taint.key, taint.value, taint.effect);
      };
      const auto old = std::find_if(earlier.begin(), earlier.end(), same);
      node.taints.emplace_back(taint).added = old == earlier.end() ? now : old->added;
    }
  }
  if (given.source.has_unschedulable || last.source.has_unschedulable) node.unschedulable = wanted.unschedulable;
  if (wanted.allocatable.cpu > 0) node.allocatable.cpu = wanted.allocatable.cpu;
  if (wanted.allocatable.memory > 0) node.allocatable.memory = wanted.allocatable.memory;
  for (const auto& [name, amount] : wanted.allocatable.other) node.allocatable.other[name] = amount;
  if (wanted.max_pods != Node{}.max_pods) node.max_pods = wanted.max_pods;
  return node;
}

Meta merged_meta(Meta meta, const Meta& last, const Meta& given) {
  merge(meta.labels, last.labels, given.labels);
  const auto has = [](const Meta& it, const std::string& name) {
    return std::find(it.finalizers.begin(), it.finalizers.end(), name) != it.finalizers.end();
  };
  std::erase_if(meta.finalizers, [&](const std::string& name) { return has(last, name) || has(given, name); });
  meta.finalizers.insert(meta.finalizers.begin(), given.finalizers.begin(), given.finalizers.end());
  return meta;
}

Object merged_object(const Object& live, const Written& last, const Written& given, Time now) {
  assert(kind_of(live) == kind_of(given.object) && kind_of(live) == kind_of(last.object));
  Object out = given.object;
  std::visit([&]<class T>(T& held) { keep_from(held, *std::get_if<T>(&live)); }, out);
  if (const auto* node = std::get_if<Node>(&live)) out = merged_node(*node, last, given, now);
  if (Template* pod = template_of(out)) *pod = merged_template(*template_of(live), *template_of(last.object), *pod);
  if (const auto replicas = replicas_of(given.source.has_replicas || last.source.has_replicas ? given.object : live))
    set_replicas(out, *replicas);
  meta_of(out) = merged_meta(meta_of(live), meta_of(last.object), meta_of(given.object));
  return out;
}

/// An object of the same kind without any field.
Object blank_like(const Object& object) {
  return std::visit([]<class T>(const T&) { return Object(T{}); }, object);
}

void apply_object(Round& r, const Action& action, const Written& given) {
  const Key key = key_of(given.object);
  if (!r.store.get(key)) return r.create(given.object);
  // The first action of the store is the apply of `objects`.
  const std::uint32_t done = r.store.position.actions;
  LastApplied last = done == 0 ? LastApplied{} : last_applied(r.config, done - 1, key);
  const std::optional<sim::Error> refusal = admission::update(last.immutable, given.source.immutable);
  r.ctx.expect("actions-apply", !refusal, [&] {
    return "the apply of " + key.text() + " at " + to_text(action.at) + " is refused: " + refusal->where + ": " + refusal->what;
  });
  if (refusal) return;
  const Object blank = blank_like(given.object);
  const Source no_fields;
  const Written before = last.object == nullptr ? Written{blank, no_fields} : Written{*last.object, *last.source};
  Object& live = r.edit(key);
  live = merged_object(live, before, given, r.now);
}

}  // namespace
}  // namespace merging

void apply_manifests(Round& r, const Action& action) {
  const Manifests& manifests = action.manifests;
  assert(manifests.sources->size() == manifests.objects.size());
  for (std::size_t i = 0; i < manifests.objects.size(); ++i)
    merging::apply_object(r, action, {*manifests.objects[i], (*manifests.sources)[i]});
}

}  // namespace protocols::kubernetes
