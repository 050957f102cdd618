#include "protocols/replication/quorum/claims.hpp"

#include <algorithm>

namespace protocols::quorum {

namespace {

std::string text(std::uint64_t n) { return std::to_string(n); }

Tag tag_of(const std::map<std::uint32_t, Tag>& tags, std::uint32_t key) {
  const auto at = tags.find(key);
  return at == tags.end() ? Tag{} : at->second;
}

}  // namespace

bool Safe::look(const Cluster& cluster, sim::NodeId changed) {
  Server& server = servers_[changed];
  bool& looked = looked_.of(cluster, changed);
  const bool more_is_safe = !server.open.empty() && server.open.front().number <= cluster.disk(changed).synced();
  if (more_is_safe || !looked || server.down || !cluster.up(changed) || cluster.exhaustive()) of(cluster, changed);
  const bool restarted = !std::exchange(looked, true);
  for (const Took& took : cluster.told<Took>()) server.open.push_back({cluster.disk(changed).written(), took.key, took.tag});
  return restarted;
}

const std::map<std::uint32_t, Tag>& Safe::of(const Cluster& cluster, sim::NodeId server) {
  Server& s = servers_[server];
  const bool crashed = !cluster.up(server) || !looked_.of(cluster, server);
  if (crashed && !s.down) {  // what the disk has now has survived
    s.open.clear();
    for (const auto& [key, held] : cluster.saved<Registers>(server).by_key) s.tags[key] = std::max(s.tags[key], held.tag);
  }
  s.down = !cluster.up(server);
  const std::uint64_t synced = cluster.disk(server).synced();
  std::erase_if(s.open, [&](const Write& w) {
    if (w.number > synced) return false;
    s.tags[w.key] = std::max(s.tags[w.key], w.tag);
    return true;
  });
  return s.tags;
}

Violation TagsRise::operator()(const Cluster& cluster, sim::NodeId changed) {
  const auto went_back = [&](std::uint32_t key, const Tag& before, const Tag& now) -> Violation {
    if (now >= before) return {};
    return cluster.name(changed) + " had version " + text(before.number) + " of key " + text(key) + " on its disk, and now has " +
           text(now.number);
  };
  for (const Took& took : cluster.told<Took>()) {
    if (auto wrong = went_back(took.key, tag_of(safe_.of(cluster, changed), took.key), took.tag)) return wrong;
  }
  if (!safe_.look(cluster, changed)) return {};
  const auto& now = cluster.node(changed).registers.by_key;
  for (const auto& [key, before] : safe_.of(cluster, changed)) {
    const auto held = now.find(key);
    if (auto wrong = went_back(key, before, held == now.end() ? Tag{} : held->second.tag)) return wrong;
  }
  return {};
}

Violation AnsweredIsStored::operator()(const Cluster& cluster, sim::NodeId changed) {
  safe_.look(cluster, changed);
  for (const Answered& answered : cluster.told<Answered>()) {
    const auto members = cluster.members();
    const auto stored = std::count_if(members.begin(), members.end(),
                                      [&](sim::NodeId id) { return tag_of(safe_.of(cluster, id), answered.key) >= answered.tag; });
    const std::size_t needed = cluster.node(changed).config.quorums(members.size()).write;
    if (static_cast<std::size_t>(stored) >= needed) continue;
    return cluster.name(changed) + " answers a " + (answered.read ? "read" : "write") + " of key " + text(answered.key) +
           " with version " + text(answered.tag.number) + ", but only " + text(static_cast<std::uint64_t>(stored)) + " of " +
           text(needed) + " servers have it on disk";
  }
  return {};
}

Violation NeverBack::operator()(const Cluster& cluster, sim::NodeId changed) {
  // A repeated request began when its first coordinator did.
  for (const Began& began : cluster.told<Began>()) when_began_.try_emplace(began.request, told_[began.key]);
  for (const Answered& answered : cluster.told<Answered>()) {
    const Tag& before = when_began_[answered.request];
    Tag& newest = told_[answered.key];
    newest = std::max(newest, answered.tag);
    if (answered.tag > before || (answered.read && answered.tag == before)) continue;
    return cluster.name(changed) + " answers a " + (answered.read ? "read" : "write") + " of key " + text(answered.key) +
           " with version " + text(answered.tag.number) + ", but a client had been told of version " + text(before.number) +
           " before it began";
  }
  return {};
}

Violation OneValuePerTag::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Took& took : cluster.told<Took>()) {
    const std::string& first = values_.try_emplace(std::pair(took.key, took.tag), took.value).first->second;
    if (first == took.value) continue;
    return cluster.name(changed) + " has " + took.value + " as version " + text(took.tag.number) + " of key " + text(took.key) +
           ", but another server has " + first;
  }
  return {};
}

Violation OneTagPerWrite::operator()(const Cluster& cluster, sim::NodeId changed) {
  for (const Took& took : cluster.told<Took>()) {
    if (took.tag.write.sequence == 0) continue;  // it does not say which write
    const std::uint64_t first = numbers_.try_emplace(took.tag.write, took.tag.number).first->second;
    if (first == took.tag.number) continue;
    return cluster.name(changed) + " has " + took.value + " as version " + text(took.tag.number) + " of key " + text(took.key) +
           ", but the same write was version " + text(first);
  }
  return {};
}

Violation EveryoneTakesPart::operator()(const Cluster& cluster, sim::NodeId changed) {
  for ([[maybe_unused]] const Took& took : cluster.told<Took>()) servers_[changed] = {};
  for (const Answered& answered : cluster.told<Answered>()) {
    if (answered.read) continue;
    for (const sim::NodeId id : cluster.members()) {
      Server& server = servers_[id];
      if (id != changed && !cluster.in_touch(id, changed)) {
        server = {};
        continue;
      }
      if (server.missed++ == 0) server.since = cluster.now();
      if (server.missed < kWrites || cluster.now() - server.since < kWithin) continue;
      return cluster.name(id) + " has taken none of the last " + text(server.missed) + " writes, though " + cluster.name(changed) +
             " can reach it";
    }
  }
  return {};
}

Violation RepeatsEnd::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const sim::Time clock = cluster.steady_clock(changed);
  next_.clear();
  Seen& before = seen_[changed];
  for (const auto& [session, op] : node.operations) {
    if (op.phase == Phase::done) continue;
    const RequestId id{session, op.request.sequence};
    const auto whose = [&] { return "messages for a request of " + cluster.name(id.session.client); };
    if (op.repeats > node.config.repeats) {
      return cluster.name(changed) + " has repeated its " + whose() + " " + text(op.repeats) + " times, not " +
             text(node.config.repeats);
    }
    const auto last = std::ranges::lower_bound(before.waiting, id, {}, &Waiting::id);
    const bool known = last != before.waiting.end() && last->id == id;
    next_.push_back({id, op.repeats, known ? last->repeated : std::nullopt});
    if (!known || op.repeats <= last->repeats) continue;
    if (last->repeated && clock - *last->repeated < node.config.repeat_after * 4 / 5) {
      return cluster.name(changed) + " repeats its " + whose() + " after " + to_text(clock - *last->repeated) + ", not " +
             to_text(node.config.repeat_after);
    }
    next_.back().repeated = clock;
    std::vector<sim::NodeId> heard = op.answered;  // a server can first answer and later refuse
    for (const sim::NodeId server : op.refused) {
      if (std::find(heard.begin(), heard.end(), server) == heard.end()) heard.push_back(server);
    }
    const std::uint64_t open = cluster.members().size() - heard.size();
    if (node.messages <= before.messages + open) continue;
    return cluster.name(changed) + " has repeated " + text(node.messages - before.messages) + " " + whose() + ", but only " +
           text(open) + " servers have not answered";
  }
  before.messages = node.messages;
  before.waiting.swap(next_);
  return {};
}

Violation quorums_as_set(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const std::size_t nodes = cluster.members().size();
  const std::size_t majority = nodes / 2 + 1;
  const std::size_t r = node.config.r > 0 ? node.config.r : node.config.w > 0 ? nodes + 1 - node.config.w : majority;
  const std::size_t w = node.config.w > 0 ? node.config.w : node.config.r > 0 ? nodes + 1 - node.config.r : majority;
  for (const auto& [session, op] : node.operations) {
    if (op.phase == Phase::done) continue;
    const bool read = op.request.command.function == kv::Function::read;
    const auto whose = [&, client = session.client] {
      return cluster.name(changed) + " works on a " + (read ? "read" : "write") + " of " + cluster.name(client);
    };
    const std::size_t needed = op.phase == Phase::store ? w : read ? r : std::max(r, majority);
    if (op.answered.size() >= needed)
      return whose() + ": " + text(op.answered.size()) + " servers have answered, and " + text(needed) + " are enough";
    if (read && op.phase == Phase::store && node.config.fast_reads && op.agreeing >= w)
      return whose() + ", and writes back what " + text(op.agreeing) + " servers have, though fast_reads is set";
  }
  return {};
}

std::string messages_per_request(const Cluster& cluster) {
  std::uint64_t messages = 0;
  std::uint64_t completed = 0;
  for (const sim::NodeId id : cluster.members()) {
    messages += cluster.node(id).messages;
    completed += cluster.node(id).completed;
  }
  if (completed == 0) return "none";
  const std::uint64_t tenths = (messages * 10 + completed / 2) / completed;
  return text(tenths / 10) + "." + text(tenths % 10);
}

}  // namespace protocols::quorum
