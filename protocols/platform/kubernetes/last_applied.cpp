// The actions of a scenario run in order, so what each apply finds of the earlier ones is known before the run.
#include <algorithm>
#include <cassert>

#include "protocols/platform/kubernetes/config.hpp"

namespace protocols::kubernetes {

namespace {

/// Without any action: a pod is evicted, and a Job outlives its TTL.
bool may_vanish(const Object& object) {
  const auto* job = std::get_if<Job>(&object);
  return kind_of(object) == Kind::pod || (job != nullptr && job->spec.ttl);
}

void note_apply(LastApplied& last, const Manifests& manifests, const Key& key) {
  const auto precedes = [](const Ref& object, const Key& wanted) { return key_of(*object) < wanted; };
  const auto found = std::lower_bound(manifests.objects.begin(), manifests.objects.end(), key, precedes);
  if (found == manifests.objects.end() || key_of(**found) != key) return;
  const Source& source = (*manifests.sources)[static_cast<std::size_t>(found - manifests.objects.begin())];
  // The run goes on after a change that the server would refuse only if the object was gone, and was created anew.
  if (admission::update(last.immutable, source.immutable)) last.immutable = source.immutable;
  last.object = &**found;
  last.source = &source;
  last.may_be_gone = last.may_be_gone || may_vanish(**found);
}

void note_deletion(LastApplied& last, const Action& action, const Key& key) {
  const Key& target = *action.target;
  if (last.object == nullptr || target.kind != key.kind || target.space != key.space) return;
  const bool any_end = target.name.ends_with('*');
  if (any_end ? !key.name.starts_with(target.name.substr(0, target.name.size() - 1)) : key.name != target.name) return;
  const bool lingers = key.kind == Kind::pod || action.cascade != Cascade::background || !meta_of(*last.object).finalizers.empty();
  if (any_end || lingers) {
    last.may_be_gone = true;
  } else {
    last = {};
  }
}

}  // namespace

LastApplied last_applied(const Config& config, std::size_t actions, const Key& key) {
  assert(actions <= config.actions.size());
  LastApplied last;
  note_apply(last, config.objects, key);
  for (std::size_t i = 0; i < actions; ++i) {
    const Action& action = config.actions[i];
    if (action.command == Command::apply) note_apply(last, action.manifests, key);
    if (action.command == Command::remove) note_deletion(last, action, key);
  }
  return last;
}

}  // namespace protocols::kubernetes
