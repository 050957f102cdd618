#include "protocols/platform/container/claims.hpp"

#include <algorithm>

#include "protocols/platform/container/registry.hpp"
#include "protocols/platform/container/troubles.hpp"

namespace protocols::container {

namespace {

/// Whether an entry of a higher layer hides a path of a lower one.
bool hides(const Entry& above, const std::string& path) {
  if (above.name == kOpaque) return path.starts_with(above.folder);
  if (above.name.starts_with(kWhiteout)) return within(path, above.folder + above.name.substr(kWhiteout.size()));
  return !above.file.directory && within(path, above.path);
}

/// Empty if the registry no longer has the image that was pulled.
std::optional<Image> published(const Hosts& hosts, const Daemon& daemon, const std::string& name) {
  const auto replicas = hosts.members(daemon.config.registry);
  const auto pulled = daemon.store.stored.images.find(name);
  if (replicas.empty() || pulled == daemon.store.stored.images.end()) return std::nullopt;
  std::optional<Image> image = hosts.other<Registry>(replicas.front())->image(name);
  const auto same = [](const Layer& a, const StoredLayer& b) { return a.true_diff_id() == b.blob.diff_id; };
  if (image && !std::equal(image->layers.begin(), image->layers.end(), pulled->second.begin(), pulled->second.end(), same))
    image.reset();
  return image;
}

}  // namespace

Tree files_by_lookup(const std::vector<Layer>& layers) {
  Tree out;
  std::vector<Entry> above;
  for (auto layer = layers.rbegin(); layer != layers.rend(); ++layer) {
    std::vector<Entry> own;
    const auto offer = [&](const std::string& path, const File& file) {
      const auto replaced = [&](const Entry& later) { return !later.name.starts_with(kWhiteout) && hides(later, path); };
      if (std::any_of(own.begin(), own.end(), replaced)) return;
      if (std::none_of(above.begin(), above.end(), [&](const Entry& it) { return hides(it, path); })) out.emplace(path, file);
    };
    for (auto text = layer->files.rbegin(); text != layer->files.rend(); ++text) {
      const Entry entry(*text);
      if (!entry.name.starts_with(kWhiteout)) offer(entry.path, entry.file);
      for (std::size_t end = 0; end < entry.folder.size(); ++end) {
        if (entry.folder[end] == '/') offer(entry.folder.substr(0, end), {true, ""});
      }
      own.push_back(entry);
    }
    above.insert(above.end(), own.begin(), own.end());
  }
  return out;
}

Violation rootfs_is_the_image(const Hosts& hosts, NodeId changed) {
  const Daemon& daemon = hosts.node(changed);
  for (const Deed& deed : hosts.told<Deed>()) {
    if (deed.did != Did::ran) continue;
    const Container& c = daemon.containers[deed.container];
    const std::optional<Image> image = published(hosts, daemon, daemon.service_of(c).image);
    if (!image) continue;
    const Tree wanted = files_by_lookup(image->layers);
    const Tree& has = daemon.store.rootfs(image->name);
    const auto [missing, extra] = std::mismatch(wanted.begin(), wanted.end(), has.begin(), has.end());
    if (missing == wanted.end() && extra == has.end()) continue;
    const bool lacks = missing != wanted.end() && (extra == has.end() || missing->first <= extra->first);
    return c.name + (lacks ? " lacks /" + missing->first + " of " : " has /" + extra->first + ", which is not in ") + image->name;
  }
  return {};
}

Violation writes_stay_private(const Hosts& hosts, NodeId changed) {
  const Daemon& daemon = hosts.node(changed);
  for (const Deed& deed : hosts.told<Deed>()) {
    if (deed.did != Did::wrote) continue;
    const Container& writer = daemon.containers[deed.container];
    for (const Container& other : daemon.containers) {
      if (&other == &writer) continue;
      Tree seen = other.overlay.view(daemon.store.rootfs(daemon.service_of(other).image));
      if (seen[deed.path].content.find("[" + writer.name + "]") != std::string::npos)
        return other.name + " sees what " + writer.name + " wrote to /" + deed.path;
    }
  }
  return {};
}

Violation layers_in_use_stay(const Hosts& hosts, NodeId changed) {
  const Daemon& daemon = hosts.node(changed);
  const Stored& stored = daemon.store.stored;
  for (const Deed& deed : hosts.told<Deed>()) {
    if (deed.did != Did::pruned) continue;
    for (const Container& c : daemon.containers) {
      const std::string& image = daemon.service_of(c).image;
      if (c.state != State::running || image.empty() || daemon.config.registry.empty()) continue;
      if (!stored.images.contains(image)) return c.name + " runs, but its image is gone";
      for (const StoredLayer& layer : stored.images.at(image)) {
        if (!stored.snapshots.contains(layer.key)) return c.name + " runs, but its layer " + layer.key + " is gone";
      }
    }
  }
  return {};
}

Violation services_come_up(const Hosts& hosts, NodeId) {
  for (const NodeId id : hosts.members()) {
    if (!hosts.up(id)) continue;
    for (const Container& c : hosts.node(id).containers) {
      if (c.state == State::removed || (c.error.empty() && c.state != State::created)) continue;
      return c.name + " " + trouble_text(hosts.node(id), c, Trouble::not_started);
    }
  }
  return {};
}

Violation DependenciesFirst::operator()(const Hosts& hosts, NodeId changed) {
  const Daemon& daemon = hosts.node(changed);
  for (const Deed& deed : hosts.told<Deed>()) {
    if (deed.did == Did::pruned) continue;
    const Container& c = daemon.containers[deed.container];
    if (deed.did == Did::ran) reached_.emplace(c.name, Condition::started);
    if (deed.did == Did::became_healthy) reached_.emplace(c.name, Condition::healthy);
    if (deed.did == Did::exited && deed.code == 0 && deed.delay == Duration{}) reached_.emplace(c.name, Condition::completed);
    if (deed.did != Did::brought_up) continue;
    for (const Dependency& on : daemon.service_of(c).depends_on) {
      for (const Container& other : daemon.containers) {
        if (on.required && daemon.service_of(other).name == on.service && !reached_.contains({other.name, on.condition}))
          return c.name + " starts, although " + other.name + " has never been " + sim::enum_name(on.condition);
      }
    }
  }
  return {};
}

// A reboot may lose the last records, so it is taken from the daemon how often a container had restarted by then.
Violation RestartsFollowPolicy::operator()(const Hosts& hosts, NodeId changed) {
  const Daemon& daemon = hosts.node(changed);
  for (const Deed& deed : hosts.told<Deed>()) {
    if (deed.did == Did::pruned) continue;
    const Container& c = daemon.containers[deed.container];
    const Service& service = daemon.service_of(c);
    Past& past = past_[c.name];
    if (deed.did == Did::started_by_user || deed.did == Did::brought_up) past = {};
    if (deed.did == Did::started_at_boot) past = {.restarts = c.restarts};
    if (deed.did == Did::started_at_boot && service.restart == Policy::no)
      return c.name + " starts with the daemon, without a policy";
    if (deed.did == Did::ran) past.ran = hosts.steady_clock(changed);
    if (deed.did != Did::exited) continue;
    if (hosts.steady_clock(changed) - past.ran >= 10_s) past.quick_restarts = 0;
    const bool tries_left = service.max_restarts == 0 || past.restarts < service.max_restarts;
    const bool by_policy = service.restart == Policy::on_failure ? deed.code != 0 && tries_left : service.restart != Policy::no;
    // The command `restart` has stopped it, and starts it again in this same event.
    const bool excused = c.stopped_by_user || c.state == State::starting || !c.error.empty();
    const Duration wanted = by_policy && !excused ? std::min(60_s, 100_ms * (1 << std::min(past.quick_restarts, 10U))) : Duration{};
    const auto words = [](Duration delay) { return delay == Duration{} ? "no restart" : "a restart after " + sim::to_text(delay); };
    if (deed.delay != wanted)
      return c.name + " exits with " + std::to_string(deed.code) + " and gets " + words(deed.delay) + ", but its policy means " +
             words(wanted);
    ++past.quick_restarts;
    ++past.restarts;
  }
  return {};
}

Violation StopsHold::operator()(const Hosts& hosts, NodeId changed) {
  const Daemon& daemon = hosts.node(changed);
  for (const Deed& deed : hosts.told<Deed>()) {
    if (deed.did == Did::pruned) continue;
    const Container& c = daemon.containers[deed.container];
    const bool always = deed.did == Did::started_at_boot && daemon.service_of(c).restart == Policy::always;
    if (deed.did == Did::stopped_by_user) stopped_.insert(c.name);
    if (deed.did == Did::started_by_user || deed.did == Did::brought_up || always) stopped_.erase(c.name);
    if (deed.did == Did::ran && stopped_.contains(c.name)) return c.name + " runs again, although it was stopped";
  }
  return {};
}

Violation GraceIsGiven::operator()(const Hosts& hosts, NodeId changed) {
  const Daemon& daemon = hosts.node(changed);
  const Time now = hosts.steady_clock(changed);
  for (const Deed& deed : hosts.told<Deed>()) {
    if (deed.did == Did::pruned) continue;
    const Container& c = daemon.containers[deed.container];
    if (deed.did == Did::ran) asked_.erase(c.name);
    if (deed.did == Did::stopped_by_user) asked_.emplace(c.name, now);
    if (deed.did != Did::killed_after_grace || c.state != State::running) continue;
    if (!asked_.contains(c.name)) return c.name + " is killed, although nobody has asked this process to stop";
    // A clock that drifts rounds its timers.
    if (now - asked_.at(c.name) + 1_us < daemon.service_of(c).stop_grace_period)
      return c.name + " is killed " + sim::to_text(now - asked_.at(c.name)) + " after its stop signal";
  }
  return {};
}

}  // namespace protocols::container
