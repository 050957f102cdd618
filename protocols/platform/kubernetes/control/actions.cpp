// The actions of a scenario, as kubectl would carry them out.
#include <algorithm>
#include <utility>

#include "protocols/platform/kubernetes/control/drains.hpp"
#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

namespace {

/// The template before the current one. Empty if there is none.
std::optional<Template> previous_template(const Store& store, const Object& object) {
  const Template& current = *template_of(object);
  std::map<std::int32_t, Template> revisions;
  for (const Ref* dependent : store.dependents(meta_of(object))) {
    if (const auto* set = as<ReplicaSet>(*dependent)) (revisions[set->revision] = set->pod).labels.erase(std::string(kHashLabel));
  }
  const auto add = [&](const auto* set) {
    for (std::size_t n = 0; set != nullptr && n < set->revisions.size(); ++n)
      revisions[static_cast<std::int32_t>(n)] = set->revisions[n];
  };
  add(std::get_if<StatefulSet>(&object));
  add(std::get_if<DaemonSet>(&object));
  const auto latest = std::find_if(revisions.rbegin(), revisions.rend(), [&](const auto& one) { return one.second != current; });
  return latest == revisions.rend() ? std::nullopt : std::optional(latest->second);
}

void roll_out(Round& r, const Action& action, const Key& key) {
  Template& pod = *template_of(r.edit(key));
  PodSpec spec = *pod.spec;
  std::string& image = spec.containers[spec.server()].image;
  if (action.command == Command::restart) {
    const std::uint64_t written = spec.rest ^ *spec.restarted;
    spec.rest = sim::mix(spec.rest + 1, r.store.position.actions + sim::digest_of_text("restartedAt"));
    *spec.restarted = spec.rest ^ written;
  }
  if (action.command == Command::set)
    image = action.image.starts_with(':') ? std::string(without_tag(image)) + action.image : action.image;
  pod.spec = std::move(spec);
  if (action.command != Command::rollback) return;
  const std::optional<Template> previous = previous_template(r.store, *r.store.get(key));
  r.ctx.expect("actions-apply", previous || !action.target,
               [&] { return key.text() + " has no earlier revision to roll back to"; });
  if (previous) pod = *previous;
}

// Controllers draw the names of pods, so a name that ends in * stands for a random one that begins so.
std::vector<Key> targets_of(Round& r, const Action& action) {
  const Store& store = r.store;
  std::vector<Key> out;
  if (action.target) {
    const std::string& name = action.target->name;
    if (!name.ends_with('*')) return store.get(*action.target) ? std::vector{*action.target} : out;
    for (const Ref* object : store.all(action.target->kind)) {
      const Meta& meta = meta_of(**object);
      if (meta.space == action.target->space && !meta.deleted && meta.name.starts_with(name.substr(0, name.size() - 1)))
        out.push_back(key_of(**object));
    }
    return out.empty() ? out : std::vector{out[r.ctx.choose("target", out.size())]};
  }
  for (const Kind kind : {Kind::node, Kind::deployment, Kind::stateful_set, Kind::daemon_set}) {
    if ((kind == Kind::node) != (action.command >= Command::drain)) continue;
    for (const Ref* object : store.all(kind)) out.push_back(key_of(**object));
  }
  return out;
}

}  // namespace

void Round::act(const Action& action) {
  if (action.command == Command::apply) return apply_manifests(*this, action);
  const std::string text = (action.command == Command::remove ? "delete" : sim::enum_name(action.command)) + " " +
                           (action.target ? action.target->text() : "all");
  ctx.note(text);
  const std::vector<Key> targets = targets_of(*this, action);
  ctx.expect("actions-apply", !action.target || !targets.empty(),
             [&] { return "the action \"" + text + "\" at " + to_text(action.at) + " finds no such object"; });

  Drain drain;
  drain.meta.name = std::string(kDrainOfAction) + std::to_string(store.position.actions);
  drain.pause = action.pause;
  for (const Key& key : targets) {
    switch (action.command) {
      case Command::scale: set_replicas(edit(key), action.replicas); break;
      case Command::drain: drain.nodes.push_back(key.name); break;
      case Command::cordon:
      case Command::uncordon: std::get_if<Node>(&edit(key))->unschedulable = action.command == Command::cordon; break;
      case Command::remove: remove(key.kind, meta_of(*store.get(key)), action.force, action.cascade); break;
      default: roll_out(*this, action, key);
    }
  }
  if (!drain.nodes.empty()) create(std::move(drain));
}

}  // namespace protocols::kubernetes
