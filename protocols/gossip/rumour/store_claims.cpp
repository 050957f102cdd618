#include "protocols/gossip/rumour/store_claims.hpp"

#include <algorithm>
#include <utility>

#include "protocols/parts/kv/client.hpp"
#include "sim/check/out_of_reach.hpp"

namespace protocols::gossip {

namespace {

const Item* item_of(const Entry* entry) { return entry == nullptr ? nullptr : &entry->item(); }

std::string shown(const std::optional<std::string>& value) { return value ? "\"" + *value + "\"" : "nothing"; }

/// The effect of a request on a store: the answer, and the key's content afterwards (a value, or nothing).
struct Effect {
  bool found = false;
  std::string answer;
  std::optional<std::string> after;
  bool writes = false;
};

Effect effect(const kv::Command& command, const std::optional<std::string>& before) {
  switch (command.function) {
    case kv::Function::read: return {before.has_value(), before.value_or(""), before, false};
    case kv::Function::write: return {true, "", command.value, true};
    case kv::Function::append: return {true, "", before.value_or("") + command.value, true};
    case kv::Function::erase: return {before.has_value(), "", std::nullopt, before.has_value()};
    case kv::Function::cas:
      if (before == command.expected) return {true, "", command.value, true};
      return {false, "", before, false};
    case kv::Function::call: break;
  }
  return {false, "", before, false};
}

/// Whether the site tells others the news of this key.
bool tells(const Node& node, std::uint32_t key) {
  return std::any_of(node.hot.begin(), node.hot.end(), [&](const Rumour& r) { return r.key == key; });
}

std::optional<std::string> value_of(const Item* item) {
  return item == nullptr || item->deleted ? std::nullopt : std::optional(item->value);
}

}  // namespace

// ---- answers --------------------------------------------------------------------------------------------------------

Violation AnswersAsStore::check(const Cluster& cluster, sim::NodeId site, const Served& served, const Item* before) {
  const Node& node = cluster.node(site);
  const kv::Command& command = served.command;
  const Effect expected = effect(command, value_of(before));
  const auto asked = [&] {
    return cluster.name(site) + ", asked for " + sim::to_json(command) + " while it held " + shown(value_of(before));
  };
  if (served.found != expected.found || served.value != expected.answer) {
    return asked() + ", answered " + (served.found ? "yes" : "no") + " with \"" + served.value + "\", expected " +
           (expected.found ? "yes" : "no") + " with \"" + expected.answer + "\"";
  }
  const Item* after = item_of(node.find(command.key));
  if (value_of(after) != expected.after)
    return asked() + ", holds " + shown(value_of(after)) + ", expected " + shown(expected.after);
  if (expected.writes && (after == nullptr || after->stamp.site != site || (before != nullptr && after->stamp <= before->stamp)))
    return asked() + ", did not give the update a stamp of its own that is later";
  const bool rumours = node.config.rumours && cluster.members().size() > 1;
  if (expected.writes && rumours && !tells(node, command.key)) return asked() + ", does not make a rumour of the update";
  if (!expected.writes && (before == nullptr ? after != nullptr : after == nullptr || after->stamp != before->stamp))
    return asked() + ", made an update though there was nothing to change";
  return {};
}

Violation AnswersAsStore::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  sim::PairTable<sim::Payload>& held = held_[changed];
  if (look.restarted) held = {};
  for (const Served& served : cluster.told<Served>()) {
    if (Violation found = check(cluster, changed, served, held(0, served.command.key).as<Item>())) return found;
  }
  for (const std::uint32_t key : look.keys) {
    const Entry* entry = node.find(key);
    held(0, key) = entry == nullptr ? sim::Payload() : entry->held;
  }
  return {};
}

// ---- the disk -------------------------------------------------------------------------------------------------------

Violation DiskHasIt::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  const auto& log = cluster.log<Record>(changed, Node::kLog);
  const bool compacted = std::exchange(first_[changed], log.first()) != log.first();
  if (look.crashed) {
    std::map<std::uint32_t, const Item*> newest;
    for (std::uint64_t i = log.first(); i <= log.last(); ++i) {
      const Item* item = log.at(i).item.as<Item>();
      const Item*& known = newest.try_emplace(item->key, item).first->second;
      if (later(item->stamp, item->activated, known->stamp, known->activated)) known = item;
    }
    for (const auto& [key, item] : newest) {
      const Item* held = item_of(node.find(key));
      if (held == nullptr ? item->deleted : !later(item->stamp, item->activated, held->stamp, held->activated)) continue;
      return cluster.name(changed) + " has restarted and lacks a version of key " + std::to_string(key) + " that its disk has";
    }
  }
  const auto on_disk = [&](const Entry& entry) {
    for (std::uint64_t i = log.last(); i >= log.first() && i > 0; --i) {
      const sim::Payload& record = log.at(i).item;
      if (record.as<Item>()->key == entry.item().key) return record.digest() == entry.held.digest();
    }
    return false;
  };
  const auto lacking = [&](const Entry& entry) {
    return cluster.name(changed) + " holds a version of key " + std::to_string(entry.item().key) + " that is not on its disk";
  };
  if (compacted) {
    for (const Entry& entry : node.entries) {
      if (!on_disk(entry)) return lacking(entry);
    }
  }
  for (const std::uint32_t key : look.keys) {
    if (const Entry* entry = node.find(key); entry != nullptr && !on_disk(*entry)) return lacking(*entry);
  }
  return {};
}

Violation ChecksumAddsUp::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Changed look = changes_.look(cluster, changed);
  if (look.keys.empty() && !look.restarted) return {};
  const Node& node = cluster.node(changed);
  std::uint64_t sum = 0;
  for (const Entry& entry : node.entries) sum += entry.dormant ? 0 : entry.held.digest();
  if (sum == node.checksum) return {};
  return cluster.name(changed) + " has a checksum that is not that of what it holds: others find no difference, or always one";
}

// ---- nothing is lost ------------------------------------------------------------------------------------------------

void NothingIsLost::promise(std::uint32_t key, const Stamp& stamp) {
  if (const auto deleted = deleted_.find(key); deleted != deleted_.end() && stamp < deleted->second) return;
  const auto at = promised_.try_emplace(key, stamp).first;
  at->second = std::max(at->second, stamp);
}

// For a site that is down, or has not started yet, its disk shows its later entries.
bool NothingIsLost::held(const Cluster& cluster, std::uint32_t key, const Stamp& stamp) {
  return std::any_of(cluster.members().begin(), cluster.members().end(), [&](sim::NodeId id) {
    const Node& node = cluster.node(id);
    if (cluster.up(id)) {
      const Item* item = item_of(node.find(key));
      return item != nullptr && item->stamp >= stamp;
    }
    const auto& log = cluster.log<Record>(id, Node::kLog);
    for (std::uint64_t i = log.first(); i <= log.last(); ++i) {
      const Item& item = *log.at(i).item.as<Item>();
      if (item.key == key && item.stamp >= stamp) return true;
    }
    return false;
  });
}

Violation NothingIsLost::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  std::vector<Pending>& pending = pending_[changed];
  const auto lost = [&](std::uint32_t key, const Stamp& stamp) {
    return "key " + std::to_string(key) + " had a value (" + to_text(stamp.at) + " by " + cluster.name(stamp.site) +
           ") that was on a disk, and no site has it or a later one any more";
  };
  if (look.crashed) {
    pending.clear();
    const bool wiped = cluster.log<Record>(changed, Node::kLog).empty();
    for (auto at = promised_.begin(); at != promised_.end();) {
      const bool there = held(cluster, at->first, at->second);
      if (!there && !wiped) return lost(at->first, at->second);
      at = there ? std::next(at) : promised_.erase(at);  // lost together with its disk
    }
  }
  std::erase_if(pending, [&](const Pending& p) {
    const bool durable = cluster.disk(changed).synced() >= p.durable_with;
    if (durable) promise(p.key, p.stamp);
    return durable;
  });
  for (const std::uint32_t key : look.keys) {
    const Item* item = item_of(node.find(key));
    const auto promised = promised_.find(key);
    if (promised != promised_.end() && (item == nullptr || item->stamp < promised->second) &&
        !held(cluster, key, promised->second)) {
      return lost(key, promised->second);
    }
    if (item == nullptr) continue;
    if (item->deleted) {
      // Certificates are forgotten after their time, and then nobody has the key. The value may reach its disk only after its
      // deletion.
      Stamp& deleted = deleted_.try_emplace(key, item->stamp).first->second;
      deleted = std::max(deleted, item->stamp);
      if (promised != promised_.end() && promised->second < item->stamp) promised_.erase(promised);
    } else if (item->stamp.site != changed) {
      promise(key, item->stamp);
    } else {
      pending.push_back({key, item->stamp, cluster.disk(changed).written()});
    }
  }
  return {};
}

// The client may have given up, or another site may have answered it.
bool AnsweredIsKept::lost(const Cluster& cluster, const Update& update) {
  const auto* client = cluster.other<kv::Client>(update.served.session.client);
  if (client == nullptr || update.served.session.slot >= client->sessions.size()) return false;
  const kv::ClientSession& session = client->sessions[update.served.session.slot];
  const bool waits = session.busy && session.sequence == update.served.sequence;
  if (waits || session.generation != update.generation) return false;
  return std::none_of(cluster.members().begin(), cluster.members().end(), [&](sim::NodeId id) {
    const auto& log = cluster.log<Record>(id, Node::kLog);
    for (std::uint64_t i = log.first(); i <= log.last(); ++i) {
      const Item& item = *log.at(i).item.as<Item>();
      if (item.key == update.served.command.key &&
          (item.stamp >= update.stamp || item.value.find(update.served.command.value) != std::string::npos))
        return true;
    }
    return false;
  });
}

Violation AnsweredIsKept::operator()(const Cluster& cluster, sim::NodeId changed) {
  const std::uint64_t synced = cluster.disk(changed).synced();
  if (restarts_.noticed(cluster, changed)) {
    for (const Update& update : std::exchange(open_[changed], {})) {
      if (!lost(cluster, update)) continue;
      return cluster.name(update.served.session.client) + " knows that its " + sim::enum_name(update.served.command.function) +
             " of key " + std::to_string(update.served.command.key) + " is done, but " + cluster.name(changed) +
             " has lost it in a crash";
    }
  }
  std::erase_if(open_[changed], [&](const Update& update) { return update.durable_with <= synced; });
  for (const Served& served : cluster.told<Served>()) {
    // This site answers a retry. So the client no longer depends on the site that it asked before.
    for (const sim::NodeId id : cluster.members()) {
      std::erase_if(open_[id], [&](const Update& update) {
        return update.served.session == served.session && update.served.sequence == served.sequence;
      });
    }
    const Entry* entry = cluster.node(changed).find(served.command.key);
    const auto* client = cluster.other<kv::Client>(served.session.client);
    // After a retry, another site may have refused a cas or an erase.
    const bool writes = served.command.function == kv::Function::write || served.command.function == kv::Function::append;
    if (!writes || entry == nullptr || client == nullptr) continue;
    if (served.session.slot >= client->sessions.size()) continue;
    const kv::ClientSession& session = client->sessions[served.session.slot];
    if (!session.busy || session.sequence != served.sequence) continue;  // another site has answered it already
    open_[changed].push_back({served, entry->item().stamp, session.generation, cluster.disk(changed).written()});
  }
  return {};
}

// ---- certificates ---------------------------------------------------------------------------------------------------

Violation CertificatesAge::kept_too_long(const Cluster& cluster, sim::NodeId id, sim::Time steady_since) {
  const Node& node = cluster.node(id);
  for (const Entry& entry : node.entries) {
    const Item& item = entry.item();
    if (!item.deleted) continue;
    const auto what = [&] { return cluster.name(id) + " keeps the certificate of key " + std::to_string(item.key); };
    if (entry.dormant && !std::binary_search(item.retained_by.begin(), item.retained_by.end(), id))
      return what() + " dormant, but is no retention site of it";
    sim::Duration time = node.config.certificate_active;
    if (entry.dormant) time = time + node.config.certificate_dormant;
    time = time + node.config.collect_interval;
    if (cluster.now() - item.activated <= time * 2 || cluster.now() - steady_since <= time) continue;
    return what() + (entry.dormant ? " dormant" : " active") + " for " + to_text(cluster.now() - item.activated) + ", expected " +
           to_text(time);
  }
  return {};
}

Violation CertificatesAge::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  Site& site = sites_[changed];
  if (look.restarted) site = {};
  const sim::Time now = cluster.now();
  const sim::Time clock = cluster.clock(changed);
  const sim::Duration wrong = std::max(clock, now) - std::min(clock, now);
  clocks_agree_ = clocks_agree_ && wrong < node.config.certificate_active / 4;
  if (!clocks_agree_) return {};
  if (look.restarted || now - site.last > node.config.collect_interval + 1_s) site.steady_since = now;
  site.last = now;
  for (const std::uint32_t key : look.keys) {
    const Entry* entry = node.find(key);
    if (entry != nullptr && !entry->item().deleted) {
      site.certificates.erase(key);
    } else if (entry != nullptr) {
      site.certificates[key] = entry->held;
      if (now - entry->item().activated > node.config.certificate_active) site.steady_since = now;  // it came late
      const std::size_t retains = std::min<std::size_t>(node.config.retention_sites, cluster.members().size());
      if (entry->item().retained_by.size() == retains) continue;
      return "the certificate of key " + std::to_string(key) + " names " + std::to_string(entry->item().retained_by.size()) +
             " retention sites, expected " + std::to_string(retains);
    } else if (const auto gone = site.certificates.find(key); gone != site.certificates.end()) {
      const Item item = *gone->second.as<Item>();
      site.certificates.erase(gone);
      const bool retains = std::binary_search(item.retained_by.begin(), item.retained_by.end(), changed);
      const sim::Duration time = node.config.certificate_active + (retains ? node.config.certificate_dormant : sim::Duration{});
      if (now - item.activated >= time / 2) continue;
      return cluster.name(changed) + " forgets the certificate of key " + std::to_string(key) + " after " +
             to_text(now - item.activated) + (retains ? ", as a retention site of it" : "") + "; expected " + to_text(time);
    }
  }
  if (now - site.swept < 1_s) return {};
  site.swept = now;
  return kept_too_long(cluster, changed, site.steady_since);
}

// ---- rumours --------------------------------------------------------------------------------------------------------

Violation InterestEnds::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  sim::PairTable<std::uint32_t>& knew = knew_[changed];
  if (look.restarted) knew = {};
  for (const std::uint32_t key : look.keys) knew(0, key) = 0;
  // A coin shows the same side a hundred times k times in a row with a probability of e^-100.
  const std::uint64_t most = std::uint64_t{node.config.k} * (node.config.loss == Loss::counter ? 1 : 100);
  for (const Contact& contact : cluster.told<Contact>()) {
    if (!contact.knew) {
      if (node.config.counter_reset) knew(0, contact.key) = 0;
      continue;
    }
    if (++knew(0, contact.key) < most) continue;
    if (!tells(node, contact.key)) continue;
    return cluster.name(changed) + " goes on telling the news of key " + std::to_string(contact.key) + ", though " +
           std::to_string(most) + " contacts knew it already";
  }
  return {};
}

Violation RumoursDie::operator()(const Cluster& cluster, sim::NodeId changed) {
  const sim::Time now = cluster.now();
  const sim::Duration most = cluster.node(changed).config.rumour_interval * kMostCycles;
  if (!cluster.node(changed).config.rumours || most > 16_s) return {};  // too slow to be judged within the claim's time
  if (!begun_) begun_ = now;
  const auto note = [&](sim::NodeId id) {
    const Node& node = cluster.node(id);
    std::map<std::uint32_t, Told>& told = told_[id];
    std::erase_if(told, [&](const auto& t) { return !tells(node, t.first); });
    for (const Rumour& rumour : node.hot) {
      const Item* item = item_of(node.find(rumour.key));
      const Stamp stamp = item == nullptr ? Stamp{} : item->stamp;
      const auto [at, fresh] = told.try_emplace(rumour.key, Told{stamp, now});
      if (!fresh && at->second.stamp != stamp) at->second = {stamp, now};
    }
  };
  note(changed);
  if (now - *begun_ < most * 3 / 2) return "it has not been long enough";
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    for (const auto& [key, told] : told_[id]) {
      if (now - told.since <= most) continue;
      // A site loses interest only by the answers of others.
      if (sim::check::is_out_of_reach(cluster, id, cluster.members())) break;
      return cluster.name(id) + " has told the same version of key " + std::to_string(key) + " for " + to_text(now - told.since) +
             ", and still does";
    }
  }
  return {};
}

std::vector<TellsOftenEnough::Told>::iterator TellsOftenEnough::place_of(std::vector<Told>& told, std::uint32_t key) {
  return std::partition_point(told.begin(), told.end(), [&](const Told& rumour) { return rumour.key < key; });
}

Violation TellsOftenEnough::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  std::vector<Told>& told = told_[changed];
  if (!node.config.rumours || cluster.members().size() < 2) return {};
  if (look.restarted) told.clear();
  for (const std::uint32_t key : look.keys) {
    const Item* item = item_of(node.find(key));
    const bool awakened = item != nullptr && !look.restarted && item->deleted && item->activated == cluster.clock(changed) &&
                          item->stamp.at < item->activated;
    if (awakened && !tells(node, key))
      return cluster.name(changed) + " awakens the certificate of key " + std::to_string(key) + " and does not tell it";
  }
  for (const Contact& contact : cluster.told<Contact>()) {
    const auto before = place_of(told, contact.key);
    const Entry* entry = node.find(contact.key);
    if (before == told.end() || before->key != contact.key || entry == nullptr || entry->item().stamp != before->stamp) continue;
    if (contact.knew) ++before->count;
    if (!contact.knew && node.config.counter_reset) before->count = 0;
    if (contact.stamp == before->stamp || !contact.knew) continue;
    return cluster.name(changed) + " counts an answer about an older version of key " + std::to_string(contact.key);
  }
  const auto same_key = [](const Told& before, const Rumour& now) { return before.key == now.key; };
  const bool same_rumours =
      !cluster.exhaustive() && std::equal(told.begin(), told.end(), node.hot.begin(), node.hot.end(), same_key);
  if (same_rumours && look.keys.empty()) return {};
  if (!same_rumours && node.config.loss == Loss::counter) {
    for (const Told& before : told) {
      const std::uint32_t key = before.key;
      if (before.count >= node.config.k || tells(node, key)) continue;
      const Entry* entry = node.find(key);
      if (entry == nullptr || entry->dormant) continue;
      if (entry->item().stamp != before.stamp) continue;
      if (entry->item().deleted && std::ranges::count(look.keys, key) > 0) continue;  // a later activation has replaced it
      return cluster.name(changed) + " stops telling the news of key " + std::to_string(key) + " after " +
             std::to_string(before.count) + " contacts that count, not " + std::to_string(node.config.k);
    }
  }
  // News begins to count again.
  std::erase_if(told, [&](const Told& before) {
    return std::ranges::count(look.keys, before.key) > 0 || (!same_rumours && !tells(node, before.key));
  });
  for (std::size_t i = 0; i < node.hot.size(); ++i) {
    const std::uint32_t key = node.hot[i].key;
    if (i < told.size() && told[i].key == key) continue;
    const auto at = place_of(told, key);
    const Item* item = item_of(node.find(key));
    if (item != nullptr && (at == told.end() || at->key != key)) told.insert(at, {.key = key, .stamp = item->stamp});
  }
  return {};
}

Violation CyclesInTime::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const sim::Duration interval = node.config.rumour_interval;
  Site& site = sites_[changed];
  const sim::Duration passed = std::min(cluster.now() - std::exchange(site.looked, cluster.now()), interval / 2);
  const bool told = !cluster.told<Spreads>().empty();
  site.waited = node.hot.empty() || told || !cluster.in_touch(changed, changed) ? sim::Duration{} : site.waited + passed;
  if (site.waited <= interval * 3) return {};
  return cluster.name(changed) + " has had rumours for " + to_text(site.waited) +
         " without telling them to anybody, but rumour_interval is " + to_text(interval);
}

Violation MailGoesToAll::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (!cluster.node(changed).config.direct_mail) return {};
  const sim::Happening now = cluster.happening();
  if (const auto mail = open_.find(now.cause); mail != open_.end() && std::erase(mail->second.sites, changed) > 0)
    missed_[changed] = 0;
  bool made = false;
  for (const Tally& tally : cluster.told<Tally>()) made = made || tally.updates_made > 0;
  if (made) {
    Mailed& mail = open_[now.event];
    mail.at = cluster.now();
    for (const sim::NodeId id : cluster.members()) {
      if (id != changed && cluster.in_touch(changed, id)) mail.sites.push_back(id);
    }
  }
  for (; !open_.empty() && cluster.now() - open_.begin()->second.at > 1_s; open_.erase(open_.begin())) {
    for (const sim::NodeId id : open_.begin()->second.sites) {
      if (++missed_[id] < kMany) continue;
      return cluster.name(id) + " has got none of the last " + std::to_string(kMany) + " updates by mail, but direct_mail is true";
    }
  }
  return {};
}

Violation RetentionIsShared::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  if (look.restarted || cluster.members().size() <= node.config.retention_sites || node.config.retention_sites == 0) return {};
  for (const std::uint32_t key : look.keys) {
    const Item* item = item_of(node.find(key));
    const bool made = item != nullptr && item->deleted && item->stamp.site == changed && item->activated == item->stamp.at;
    if (!made || node.find(key)->dormant) continue;
    same_ = last_ == item->retained_by ? same_ + 1 : 0;
    last_ = item->retained_by;
    if (same_ < kMany) continue;
    return "the last " + std::to_string(kMany) + " deletions all have the same retention sites, among them " +
           cluster.name(last_.front());
  }
  return {};
}

Violation CoinIsFair::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr std::uint64_t kSlack = 40;
  const Node& node = cluster.node(changed);
  if (node.config.loss != Loss::coin) return {};
  for (const Contact& contact : cluster.told<Contact>()) {
    if (!contact.knew) continue;
    ++contacts_;
    if (!tells(node, contact.key)) ++lost_;
  }
  const std::uint64_t mean = contacts_ / node.config.k;
  if (lost_ <= mean + mean / 2 + kSlack && lost_ + kSlack >= mean / 2) return {};
  return "of " + std::to_string(contacts_) + " contacts that knew the news, " + std::to_string(lost_) +
         " ended its telling, and not one in " + std::to_string(node.config.k);
}

// The other site may have gone back to an older version since it sent its list, but only if it has lost its disk, or has taken
// the version after a later death certificate expired.
Violation wants_news(const Cluster& cluster, sim::NodeId changed) {
  for (const Resolves& resolves : cluster.told<Resolves>()) {
    const sim::NodeId other = cluster.happening().from;
    if (!cluster.up(other) || cluster.now() - cluster.since(other) < 1_s) continue;
    for (const std::uint32_t key : resolves.wanted) {
      const Item* mine = item_of(cluster.node(changed).find(key));
      const Item* theirs = item_of(cluster.node(other).find(key));
      if (mine == nullptr || theirs == nullptr || mine->stamp != theirs->stamp || mine->activated != theirs->activated) continue;
      const sim::Duration age_when_taken = cluster.node(other).find(key)->learned - theirs->stamp.at;
      if (age_when_taken >= cluster.node(other).config.certificate_active) continue;
      return cluster.name(changed) + " asks " + cluster.name(other) + " for key " + std::to_string(key) +
             ", but both have the same version";
    }
  }
  return {};
}

Violation LogStaysShort::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr std::uint64_t kSlack = 70;
  const auto& log = cluster.log<Record>(changed, Node::kLog);
  std::uint64_t& most = most_[changed];
  most = std::max<std::uint64_t>(most, cluster.node(changed).entries.size());
  const std::uint64_t records = log.last() + 1 - log.first();
  // A crash between the two steps of a compaction leaves the log longer. The next write compacts it.
  Found& found = found_[changed];
  if (found.incarnation != cluster.incarnation(changed)) found = {.incarnation = cluster.incarnation(changed), .last = log.last()};
  if (records <= most * 3 + kSlack || log.last() == found.last) return {};
  return cluster.name(changed) + " keeps " + std::to_string(records) + " records on its disk, but it never had more than " +
         std::to_string(most) + " items";
}

// Direct mail is not passed on. So if there is mail, only what anti-entropy has brought is known to be news that must be.
Violation NewsIsPassedOn::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  if (!node.config.rumours || look.restarted || cluster.members().size() < 2) return {};
  bool mended = false;
  for (const Tally& tally : cluster.told<Tally>()) mended = mended || tally.mended > 0;
  for (const std::uint32_t key : mended && !node.config.redistribute ? look.keys : std::span<const std::uint32_t>()) {
    const Entry* entry = node.find(key);
    const bool awakened = entry != nullptr && entry->item().deleted && entry->item().activated == entry->learned;
    if (entry == nullptr || awakened || !tells(node, key)) continue;
    return cluster.name(changed) + " has heard news of key " + std::to_string(key) +
           " through anti-entropy, and passes it on, but redistribute is false";
  }
  if (mended ? !node.config.redistribute : node.config.direct_mail) return {};
  for (const std::uint32_t key : look.keys) {
    const Entry* entry = node.find(key);
    if (entry == nullptr || entry->dormant) continue;
    if (tells(node, key)) continue;
    return cluster.name(changed) + " has heard news of key " + std::to_string(key) +
           (mended ? " through anti-entropy" : " as a rumour") + ", and does not pass it on";
  }
  return {};
}

bool SpreadsInTime::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Changed look = changes_.look(cluster, changed);
  const Node& node = cluster.node(changed);
  const std::size_t sites = cluster.members().size();
  if (!followed_) {
    for (const std::uint32_t key : look.keys) {
      const Item* item = item_of(node.find(key));
      if (item != nullptr && !look.restarted && item->stamp.site == changed) followed_ = {key, item->stamp, cluster.now()};
    }
    return false;
  }
  std::int64_t cycles = 8;
  for (std::size_t reached = 1; reached < sites; reached *= 2) cycles += 2;
  const sim::Duration cycle = node.config.rumours ? node.config.rumour_interval : node.config.anti_entropy_interval;
  if (cluster.now() - followed_->since > cycle * cycles) {
    followed_.reset();
    return false;
  }
  if (std::find(look.keys.begin(), look.keys.end(), followed_->key) == look.keys.end()) return false;
  const auto have = static_cast<std::size_t>(std::count_if(cluster.members().begin(), cluster.members().end(), [&](sim::NodeId id) {
    const Item* item = item_of(cluster.node(id).find(followed_->key));
    return cluster.up(id) && item != nullptr && item->stamp == followed_->stamp;
  }));
  return sites > 2 && have * 3 >= sites * 2;
}

}  // namespace protocols::gossip
