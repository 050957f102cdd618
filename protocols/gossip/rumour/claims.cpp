#include "protocols/gossip/rumour/claims.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace protocols::gossip {

namespace {

// The largest extra difference that a jumping clock can show.
constexpr sim::Duration kClocksDiffer{1'000'000'000};

std::string text(const Cluster& cluster, const Stamp& stamp) { return to_text(stamp.at) + " by " + cluster.name(stamp.site); }

}  // namespace

Changed Changes::look(const Cluster& cluster, sim::NodeId id) {
  const auto [seen, crashed] = seen_.enter(cluster, id);
  const bool restarted = !std::exchange(seen, true);
  keys_.clear();
  if (restarted) {
    for (const Entry& entry : cluster.node(id).entries) keys_.push_back(entry.item().key);
  } else {
    for (const Touched& touched : cluster.told<Touched>()) keys_.push_back(touched.key);
  }
  return {restarted, keys_, crashed};
}

Violation GoesForward::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const Changed look = changes_.look(cluster, changed);
  auto& known = known_[changed];
  if (look.restarted) known.clear();  // a crash may have removed entries that were not durable
  for (const std::uint32_t key : look.keys) {
    const Entry* entry = node.find(key);
    if (entry == nullptr) continue;  // a forgotten certificate
    const Item& item = entry->item();
    auto at = std::lower_bound(known.begin(), known.end(), key, [](const Known& k, std::uint32_t key_) { return k.key < key_; });
    const Known now{key, item.stamp, item.deleted, item.activated};
    if (at == known.end() || at->key != key) {
      known.insert(at, now);
      continue;
    }
    const Known before = std::exchange(*at, now);
    if (before.deleted != deletions_ || item.stamp >= before.stamp) continue;
    const sim::Duration age = entry->learned - before.activated;
    // If the site's clock ran ahead and was set back since, the site forgot the certificate a little early.
    if (before.deleted && age + kClocksDiffer >= node.config.certificate_active) continue;
    std::string what =
        cluster.name(changed) + (before.deleted ? " knew that key " : " had a version of key ") + std::to_string(key);
    what += (before.deleted ? " was deleted (" : " (") + text(cluster, before.stamp) + ") and now holds an older one (" +
            text(cluster, item.stamp) + ")";
    if (!before.deleted) return what;
    return what + ", " + to_text(age) + " after the deletion; certificates are kept for " + to_text(node.config.certificate_active);
  }
  return {};
}

Violation StampsAreIssued::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  for (const std::uint32_t key : changes_.look(cluster, changed).keys) {
    const Entry* entry = node.find(key);
    if (entry == nullptr) continue;
    const Stamp& stamp = entry->item().stamp;
    if (stamp.site == changed) {
      issued_.insert(issued_.end(), {stamp, key});
    } else if (!issued_.contains({stamp, key})) {
      return cluster.name(changed) + " holds a version of key " + std::to_string(key) + " stamped " + text(cluster, stamp) +
             ", but " + cluster.name(stamp.site) + " never made it";
    }
  }
  return {};
}

void Horizon::look(const Cluster& cluster, bool waits) {
  // The last writes often come just after the last fault. Behind a horizon, a short run would have no time left to judge them.
  constexpr sim::Duration kLastWrites{3'000'000'000};
  if (!waits) {
    due_ = cluster.now() + kLastWrites;
    newest_.reset();
  }
  if (newest_ || cluster.now() < due_) return;
  newest_.emplace();
  // Sites that are down count too, because they may return with their versions.
  for (const sim::NodeId id : cluster.members()) {
    for (const Entry& entry : cluster.node(id).entries) {
      Stamp& newest = newest_->try_emplace(entry.item().key, entry.item().stamp).first->second;
      newest = std::max(newest, entry.item().stamp);
    }
  }
}

bool Horizon::explains(const Cluster& cluster, sim::NodeId a, sim::NodeId b, std::uint32_t key) const {
  if (!newest_) return false;
  const auto newest = newest_->find(key);
  if (newest == newest_->end()) return true;
  const Entry* of_a = cluster.node(a).find(key);
  const Entry* of_b = cluster.node(b).find(key);
  if (of_a == nullptr || of_b == nullptr) return false;
  const auto [older, newer] = std::minmax(of_a->item().stamp, of_b->item().stamp);
  return older >= newest->second && newer > newest->second;
}

// A certificate that expires before it has reached the site fixes nothing: the item is then back for good.
bool DeletionsWin::still(const Cluster& cluster, const Wrong& wrong) const {
  if (!cluster.up(wrong.site) || !cluster.up(wrong.witness)) return false;
  const Entry* held = cluster.node(wrong.site).find(wrong.key);
  if (held == nullptr || held->item().deleted) return false;
  if (held->item().stamp < wrong.deleted && !cluster.in_touch(wrong.site, wrong.witness)) return false;
  const Entry* certificate = cluster.node(wrong.witness).find(wrong.key);
  if (certificate == nullptr || certificate->item().stamp < wrong.deleted) return held->item().stamp < wrong.deleted;
  return certificate->item().deleted && held->item().stamp < certificate->item().stamp &&
         !horizon_.explains(cluster, wrong.site, wrong.witness, wrong.key);
}

namespace {

// Faults may have kept a certificate from all retention sites for most of its active time. The protocol then loses it (§2.1).
bool has_time_to_spread(const Cluster& cluster, sim::NodeId site, const Item& certificate) {
  if (std::ranges::binary_search(certificate.retained_by, site)) return true;
  return cluster.clock(site) - certificate.activated < cluster.node(site).config.certificate_active / 2;
}

}  // namespace

std::optional<DeletionsWin::Wrong> DeletionsWin::search(const Cluster& cluster) const {
  std::map<std::uint32_t, std::pair<Stamp, sim::NodeId>> deleted;  // by key: the latest deletion that any site knows of
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    for (const Entry& entry : cluster.node(id).entries) {
      const Item& item = entry.item();
      if (!item.deleted || !has_time_to_spread(cluster, id, item)) continue;
      const auto [at, fresh] = deleted.try_emplace(item.key, item.stamp, id);
      if (!fresh && at->second.first < item.stamp) at->second = {item.stamp, id};
    }
  }
  if (deleted.empty()) return std::nullopt;
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id)) continue;
    for (const Entry& entry : cluster.node(id).entries) {
      const auto at = deleted.find(entry.item().key);
      if (at == deleted.end()) continue;
      const Wrong wrong{id, at->second.second, entry.item().key, at->second.first};
      if (still(cluster, wrong)) return wrong;
    }
  }
  return std::nullopt;
}

Violation DeletionsWin::operator()(const Cluster& cluster, sim::NodeId) {
  horizon_.look(cluster, wrong_.has_value());
  const bool lasts = wrong_ && still(cluster, *wrong_);
  if (!lasts) wrong_ = search(cluster);
  if (!wrong_) return {};
  const Stamp& held = cluster.node(wrong_->site).find(wrong_->key)->item().stamp;
  if (lasts && held == held_ && !cluster.exhaustive()) return message_;
  held_ = held;
  message_ = cluster.name(wrong_->site) + " holds key " + std::to_string(wrong_->key) + " (" + text(cluster, held) +
             "), which was deleted later (" + text(cluster, wrong_->deleted) + "), as " + cluster.name(wrong_->witness) + " knows";
  return message_;
}

namespace {

/// A site's answer to a read of that key: a value, or nothing.
const std::string* answer(const Node& node, std::uint32_t key) {
  const Entry* entry = node.find(key);
  return entry == nullptr || entry->item().deleted ? nullptr : &entry->item().value;
}

bool alike(const std::string* a, const std::string* b) { return a == nullptr || b == nullptr ? a == b : *a == *b; }

/// Whether a site has an older version of a key than another site passes on. Two deletions give alike answers by chance.
bool is_behind(const Node& site, const Node& other, std::uint32_t key) {
  const Entry* own = site.find(key);
  const Entry* newer = other.find(key);
  return own != nullptr && newer != nullptr && !newer->dormant && own->item().stamp < newer->item().stamp;
}

}  // namespace

bool Convergence::still(const Cluster& cluster, const Difference& d) const {
  if (!cluster.up(d.a) || !cluster.up(d.b)) return false;
  const Node& a = cluster.node(d.a);
  const Node& b = cluster.node(d.b);
  const bool differ = !alike(answer(a, d.key), answer(b, d.key));
  const bool is_owed = cluster.at_rest() ? differ || is_behind(a, b, d.key) || is_behind(b, a, d.key)
                                         : differ && !horizon_.explains(cluster, d.a, d.b, d.key);
  return is_owed && cluster.in_touch(d.a, d.b);
}

std::optional<Convergence::Difference> Convergence::search(const Cluster& cluster) const {
  const auto members = cluster.members();
  for (const sim::NodeId id : members) {
    if (!cluster.up(id)) continue;
    const auto first = std::ranges::find_if(
        members, [&](sim::NodeId other) { return other == id || (cluster.up(other) && cluster.in_touch(other, id)); });
    if (*first == id) continue;
    for (const sim::NodeId holder : {*first, id}) {
      for (const Entry& entry : cluster.node(holder).entries) {
        const Difference d{*first, id, entry.item().key};
        if (still(cluster, d)) return d;
      }
    }
  }
  return std::nullopt;
}

Violation Convergence::operator()(const Cluster& cluster, sim::NodeId) {
  horizon_.look(cluster, difference_.has_value());
  const bool lasts = difference_ && still(cluster, *difference_);
  if (!lasts) difference_ = search(cluster);
  if (!difference_) return {};
  const auto item_at = [&](sim::NodeId id) {
    const Entry* entry = cluster.node(id).find(difference_->key);
    return entry == nullptr ? sim::Payload() : entry->held;
  };
  const std::pair held(item_at(difference_->a), item_at(difference_->b));
  if (lasts && held == held_ && !cluster.exhaustive()) return message_;
  held_ = held;
  const auto shown = [&](sim::NodeId id) {
    const Entry* entry = cluster.node(id).find(difference_->key);
    if (entry == nullptr) return cluster.name(id) + " has no value";
    if (entry->item().deleted) return cluster.name(id) + " has a deletion (" + text(cluster, entry->item().stamp) + ")";
    return cluster.name(id) + " has \"" + entry->item().value + "\"";
  };
  message_ = "the sites differ in key " + std::to_string(difference_->key) + ": " + shown(difference_->a) + " and " +
             shown(difference_->b);
  return message_;
}

}  // namespace protocols::gossip
