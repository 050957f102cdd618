#include "protocols/services/service/key_claims.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "protocols/services/service/client.hpp"

namespace protocols::services {

namespace {

const sim::CowLog<Effect>& effects_of(const Cluster& cluster, sim::NodeId service) {
  return cluster.log<Effect>(service, Node::kEffects);
}

const Effect* effect_at(const Cluster& cluster, sim::NodeId service, std::uint64_t place) {
  const auto& log = effects_of(cluster, service);
  return place < log.first() || place > log.last() ? nullptr : &log.at(place);
}

/// Whether the address outlives its processes.
bool is_seat(const Cluster& cluster, sim::NodeId service) {
  const sim::Directory& directory = cluster.view().directory();
  const std::vector<sim::NodeId>& seats = directory.systems[directory.system_of[index(service)]].seats;
  return std::find(seats.begin(), seats.end(), service) != seats.end();
}

}  // namespace

std::string key_of(const Effect& effect) { return std::to_string(index(effect.tenant)) + "/" + effect.key; }

std::uint64_t EffectIndex::read(const Cluster& cluster, sim::NodeId service) {
  const auto& log = effects_of(cluster, service);
  auto& [entries, newest] = indices_[service];
  for (; entries.size() > log.last(); entries.pop_back()) newest[entries.back().name] = entries.back().before;
  const std::uint64_t first = entries.size() + 1;
  for (std::uint64_t place = first; place <= log.last(); ++place) {
    const std::uint64_t name = sim::digest_of(naming_(log.at(place)));
    const std::uint64_t before = std::exchange(newest[name], place);
    entries.push_back({.name = name, .before = before});
  }
  return first;
}

const Effect* EffectIndex::newest(const Cluster& cluster, sim::NodeId service, const std::string& name) {
  return effect_at(cluster, service, indices_[service].newest[sim::digest_of(name)]);
}

const Effect* EffectIndex::before(const Cluster& cluster, sim::NodeId service, std::uint64_t place) {
  return effect_at(cluster, service, indices_[service].entries[place - 1].before);
}

Violation OneEffectPerKey::elsewhere(const Cluster& cluster, sim::NodeId changed, const Effect& e) {
  sim::Digest request;
  request.add(index(e.tenant), e.payload);
  request.add(e.key);
  const Place here{changed, cluster.members().size(), e.at};
  std::optional<Place>& known = places_[request.value()];
  if (!known) known = here;
  const Place& first = *known;
  if (first.member == changed || first.members != here.members || e.at - first.at > cluster.node(changed).config.key_retention)
    return {};
  return cluster.name(changed) + " did the work for key " + key_of(e) + ", and " + cluster.name(first.member) +
         " had done it before";
}

Violation OneEffectPerKey::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (!node.config.effects) return {};
  const auto& log = effects_of(cluster, changed);
  for (std::uint64_t place = effects_.read(cluster, changed); place <= log.last(); ++place) {
    const Effect& e = log.at(place);
    if (e.key.empty()) continue;
    if (Violation twice = node.config.idempotency ? elsewhere(cluster, changed, e) : Violation()) return twice;
    const Effect* before = effects_.before(cluster, changed, place);
    if (before == nullptr || e.at - before->at > node.config.key_retention) continue;
    return cluster.name(changed) + " did the work for key " + key_of(e) + " at " + to_text(before->at) + " and again at " +
           to_text(e.at);
  }
  return {};
}

Violation ServersShareWork::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  // Round robin gives calls that nobody waits for their turns too. So the others may all meet one server.
  const auto takes_turns = [](const Endpoint& e) {
    return std::ranges::any_of(e.calls, [](const Downstream& call) { return !call.wait; });
  };
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::called) continue;
    // Retries stay with their server, so they gather at one that fails.
    const auto is_its_retry = [&](const auto& open) {
      return open.second.job == d.job && open.second.call == d.call && open.second.number > 0;
    };
    const std::string& name = node.dependencies[d.dependency].name;
    if (cluster.members(name).size() < 2 || node.dependencies[d.dependency].listed.size() == 1) continue;
    std::vector<Last>& all = last_[changed];
    all.resize(node.dependencies.size());
    Last& last = all[d.dependency];
    if (d.to != last.to) last.keys.clear();
    last.to = d.to;
    // Looking costs time, and most series are short.
    if (last.keys.size() >= kMany / 8 && std::any_of(node.out.begin(), node.out.end(), is_its_retry)) continue;
    const std::string_view key = std::string_view(d.key).substr(d.key.find('/') + 1);
    if (std::find(last.keys.begin(), last.keys.end(), key) == last.keys.end()) last.keys.emplace_back(key);
    if (last.keys.size() < kMany) continue;
    if (node.config.pick == Pick::round_robin && std::ranges::any_of(node.config.endpoints, takes_turns)) {
      last.keys.clear();
      continue;
    }
    return cluster.name(changed) + " has sent its calls for the last " + std::to_string(kMany) + " keys to " + cluster.name(d.to) +
           ", though " + name + " has " + std::to_string(cluster.members(name).size()) + " servers";
  }
  return {};
}

Violation KeyRefusedForReason::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (!node.config.idempotency) return {};
  effects_.read(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    const bool conflict = d.status == Status::conflict;
    if (d.did != Did::turned_away || (!conflict && d.status != Status::mismatch)) continue;
    const auto explains = [&](const auto& job) {
      const Request& other = job.second.call.body;
      return name_of(other) == d.key && (other.payload == d.payload) == conflict;
    };
    if (std::any_of(node.jobs.begin(), node.jobs.end(), explains) || std::any_of(node.queue.begin(), node.queue.end(), explains))
      continue;
    const Effect* done = effects_.newest(cluster, changed, d.key);
    if (!conflict && done != nullptr && done->payload != d.payload) continue;
    return cluster.name(changed) + " refused a request with key " + d.key +
           (conflict ? " as in progress, but nobody works on it" : " as one of another payload, but there is none");
  }
  return {};
}

Violation AnsweredIsDone::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (!node.config.effects) return {};
  const auto whose = [](const std::string& key, std::uint64_t payload) { return key + ", payload " + std::to_string(payload); };
  effects_.read(cluster, changed);
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::answered) continue;
    const Effect* work = effects_.newest(cluster, changed, d.receipt);
    if (work != nullptr && key_of(*work) == d.key && work->payload == d.payload) {
      if (d.at - work->at <= node.config.key_retention) continue;
      return cluster.name(changed) + " answered key " + d.key + " with work of " + to_text(work->at) +
             ", which it should have forgotten";
    }
    return cluster.name(changed) + " answered key " + whose(d.key, d.payload) + " with \"" + d.receipt + "\", which belongs to " +
           (work == nullptr ? "no work" : "key " + whose(key_of(*work), work->payload));
  }
  return {};
}

Violation ReceiptsLast::operator()(const Cluster& cluster, sim::NodeId changed) {
  bool& looked = looked_.of(cluster, changed);
  if (std::exchange(looked, true) || !cluster.node(changed).config.effects) return {};
  const auto& log = effects_of(cluster, changed);
  const bool new_disk = is_seat(cluster, changed) && log.last() == 0;
  for (const sim::NodeId id : cluster.members("clients")) {
    const Client* client = cluster.other<Client>(id);
    if (client == nullptr) continue;  // another kind of client
    const auto got = client->receipts.find(changed);
    if (got == client->receipts.end()) continue;
    std::string& old = void_[{changed, id}];
    if (new_disk) old = got->second;
    if (got->second == old) continue;
    std::uint64_t at = log.last();
    while (at >= log.first() && log.at(at).receipt != got->second) --at;
    if (at >= log.first()) continue;
    return cluster.name(changed) + " has lost the work for \"" + got->second + "\", which " + cluster.name(id) + " has got";
  }
  return {};
}

template <class Differs>
Violation Answers::follow(const Cluster& cluster, sim::NodeId changed, Differs&& differs) {
  const Node& node = cluster.node(changed);
  if (!node.config.idempotency) return {};
  Life& life = lives_.of(cluster, changed);
  if (!std::exchange(life.begun, true)) earlier_.read(cluster, changed);  // effects that were not durable were told to nobody
  for (const Deed& d : cluster.told<Deed>()) {
    if (d.did != Did::answered) continue;
    std::optional<Answer>& first = life.answers[sim::digest_of(d.key)];
    if (!first) {
      first = Answer{d.payload, d.receipt, d.at};
      const Effect* earlier = earlier_.newest(cluster, changed, d.key);
      if (earlier == nullptr) continue;
      first = Answer{earlier->payload, earlier->receipt, earlier->at};
    }
    if (d.at - first->at > node.config.key_retention) {
      first = Answer{d.payload, d.receipt, d.at};
    } else if (auto broken = differs(*first, d)) {
      return cluster.name(changed) + " " + *broken;
    }
  }
  return {};
}

Violation RepliesIdentical::operator()(const Cluster& cluster, sim::NodeId changed) {
  return answers_.follow(cluster, changed, [](const Answers::Answer& first, const Deed& d) -> Violation {
    if (first.receipt == d.receipt) return {};
    return "answered key " + d.key + " with \"" + first.receipt + "\" and later with \"" + d.receipt + "\"";
  });
}

Violation ReplayMatchesRequest::operator()(const Cluster& cluster, sim::NodeId changed) {
  return answers_.follow(cluster, changed, [](const Answers::Answer& first, const Deed& d) -> Violation {
    if (first.payload == d.payload) return {};
    return "answered a request of payload " + std::to_string(d.payload) + " with what key " + d.key + " did for payload " +
           std::to_string(first.payload);
  });
}

}  // namespace protocols::services
