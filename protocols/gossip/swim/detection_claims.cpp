#include "protocols/gossip/swim/detection_claims.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "sim/check/out_of_reach.hpp"

namespace protocols::swim {

namespace {

// Most groups have consecutive numbers.
std::size_t place_of(const Cluster& cluster, sim::NodeId member) {
  const auto members = cluster.members();
  const std::size_t guess = index(member) - index(members.front());
  if (guess < members.size() && members[guess] == member) return guess;
  return static_cast<std::size_t>(std::lower_bound(members.begin(), members.end(), member) - members.begin());
}

template <class V>
V& at_place(std::vector<V>& values, const Cluster& cluster, sim::NodeId member) {
  if (values.size() < cluster.members().size()) values.resize(cluster.members().size());
  return values[place_of(cluster, member)];
}

std::uint64_t square_root(std::uint64_t x) {
  std::uint64_t root = 0;
  while ((root + 1) * (root + 1) <= x) ++root;
  return root;
}

}  // namespace

ProbeSeen ProbeWatch::look(const Cluster& cluster, sim::NodeId id) {
  const Probe& probe = cluster.node(id).probe;
  Open& open = open_.of(cluster, id);
  // Most events change nothing here.
  if (probe.sequence == open.sequence && probe.open == open.open) {
    open.indirect = probe.indirect;
    return {};
  }
  ProbeSeen out;
  const bool another = probe.sequence != open.sequence;
  if (open.open && (another || !probe.open)) {
    const bool same_life = cluster.since(open.target) == open.target_since;
    out = {.ended = true, .failed = another, .indirect = open.indirect, .target = open.target};
    out.up = same_life && open.up && cluster.up(open.target);
    out.down = same_life && !open.up && !cluster.up(open.target);
  }
  out.begun = probe.open && another;
  if (out.begun) {
    open.up = cluster.up(probe.target);
    open.target_since = cluster.since(probe.target);
    open.target = probe.target;
    open.sequence = probe.sequence;
  }
  open.open = probe.open;
  open.indirect = probe.indirect;
  return out;
}

Violation ProbeConvicts::operator()(const Cluster& cluster, sim::NodeId changed) {
  const ProbeSeen seen = probes_.look(cluster, changed);
  if (!seen.ended || !seen.down) return {};
  // Sequence numbers begin again after a restart, so a late Ack to an earlier life can end a probe.
  const bool has_restarted = cluster.since(changed) > sim::Time{};
  if (!seen.failed && has_restarted) return {};
  if (cluster.node(changed).members[place_of(cluster, seen.target)].status != Status::alive) return {};
  return cluster.name(changed) + " has probed " + cluster.name(seen.target) + ", which is down, and does not suspect it";
}

void FirstDetection::refresh(const Cluster& cluster) {
  refreshed_ = cluster.now();
  unnoticed_.clear();
  for (const sim::NodeId id : cluster.members()) {
    Crash& crash = crashes_.of(cluster, id);
    if (cluster.up(id) || crash.noticed) continue;
    crash.counts = std::exchange(crash.listed, true);
    unnoticed_.push_back(id);
  }
}

Violation FirstDetection::operator()(const Cluster& cluster, sim::NodeId changed) {
  if (!probes_.look(cluster, changed).begun) return {};
  if (cluster.now() - refreshed_ >= cluster.node(changed).config.probe_interval) refresh(cluster);
  for (const sim::NodeId id : unnoticed_) {
    Crash& crash = crashes_.of(cluster, id);
    if (!crash.listed || crash.noticed) continue;
    if (cluster.node(changed).members[place_of(cluster, id)].status == Status::alive) {
      waited_ += crash.counts ? 1 : 0;
    } else {
      crash.noticed = true;
      ++found_;
    }
  }
  // The wait for the next probe of the crashed member is at most an exponential variable of mean 1. That the probe has to fail is
  // the period that does not count. The sum of `found_` + 1 exponential variables exceeds its mean m by sqrt(2 m t) + t with a
  // probability below e^-t.
  constexpr std::uint64_t unlikely = 21;
  const std::uint64_t mean = found_ + 1;
  const std::uint64_t most = mean + square_root(2 * mean * unlikely) + unlikely;
  const std::uint64_t periods = waited_ / std::max<std::uint64_t>(1, cluster.members().size() - 1);
  if (periods <= most) return {};
  return "after its first period, a crash stayed unnoticed for " + std::to_string(periods) + " periods in all, and " +
         std::to_string(found_) + " crashes were noticed: 0.6 such periods for each are normal";
}

Violation RoundsAreComplete::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  if (node.config.targets != Targets::round_robin) return {};
  const bool begun = probes_.look(cluster, changed).begun;
  Prober& prober = probers_.of(cluster, changed);
  prober.last.resize(node.members.size());
  for (const Learned& learned : cluster.told<Learned>()) prober.last[learned.place] = prober.begun;
  if (!begun || node.members.size() < 2) return {};
  ++prober.begun;
  prober.last[place_of(cluster, node.probe.target)] = prober.begun;
  // One member is checked at a time: each comes up once in n periods.
  prober.looked = (prober.looked + 1) % static_cast<std::uint32_t>(node.members.size());
  const sim::NodeId looked = cluster.members()[prober.looked];
  const std::uint32_t waits = prober.begun - prober.last[prober.looked];
  if (looked == changed || node.members[prober.looked].status == Status::dead || waits <= 2 * node.members.size()) return {};
  return cluster.name(changed) + " has begun " + std::to_string(waits) + " probes since it probed " + cluster.name(looked) +
         " last, in a group of " + std::to_string(node.members.size());
}

namespace {

// The shortest suspicion: mult * max(1, log10 n) * interval. The logarithm is rounded down to eighths: 8 log10 n is the number of
// digits of n^8, minus one. It does not use the code that the members use. `more` is added to the eighths.
sim::Duration shortest_suspicion(const Node& node, std::int64_t more) {
  constexpr std::int64_t kEighths = 8;
  __extension__ unsigned __int128 power = 1;
  for (std::int64_t i = 0; i < kEighths; ++i) power *= std::min<std::size_t>(node.members.size(), 50'000);
  std::int64_t eighths = 0;
  for (; power >= 10; power /= 10) ++eighths;
  return node.config.probe_interval * (std::int64_t{node.config.suspicion_mult} * std::max(kEighths, eighths + more)) / kEighths;
}

// memberlist: with this number of confirmations a suspicion is as short as it can be. 0: it always is.
std::uint32_t confirmations_wanted(const Node& node) {
  const std::uint32_t wanted = std::max(node.config.suspicion_mult, 2U) - 2;
  return node.config.suspicion_max_mult <= 1 || node.members.size() < wanted + std::size_t{2} ? 0 : wanted;
}

}  // namespace

Violation DeathsInTime::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const sim::Duration slack = node.config.probe_interval * 2;
  Observer& observer = observers_[changed];
  if (cluster.now() - observer.last > slack || cluster.since(changed) > observer.awake) observer.awake = cluster.now();
  observer.last = cluster.now();
  for (const Learned& learned : cluster.told<Learned>()) observer.suspects[learned.place] = {cluster.steady_clock(changed), {}};
  if (cluster.now() - observer.awake <= slack) return {};
  constexpr std::size_t many = 32;  // as after a partition
  if (node.suspicions.size() > many) return {};
  for (const Suspicion& s : node.suspicions) {
    const std::set<sim::NodeId> believers(s.believers.begin(), s.believers.end());
    const auto confirmed = static_cast<std::uint32_t>(std::max<std::size_t>(believers.size(), 1) - 1);
    const std::uint32_t wanted = confirmations_wanted(node);
    const sim::Duration shortest = shortest_suspicion(node, 1);
    const sim::Duration most =
        wanted == 0 ? shortest : decayed_timeout({wanted, shortest, shortest * node.config.suspicion_max_mult}, confirmed);
    Suspect& suspect = observer.suspects[static_cast<std::uint32_t>(place_of(cluster, s.member))];
    const sim::Duration lasts = cluster.steady_clock(changed) - suspect.since;
    if (lasts <= most) continue;
    if (!suspect.late) suspect.late = cluster.now();  // a new confirmation has made the time shorter
    if (cluster.now() - *suspect.late <= slack) continue;
    return cluster.name(changed) + " has suspected " + cluster.name(s.member) + " for " + to_text(lasts) + ", and " +
           std::to_string(confirmed) + " others say so too; it must be declared dead after " + to_text(most);
  }
  return {};
}

Violation NamesTheAccuser::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const ProbeSeen probe = probes_.look(cluster, changed);
  bool synced = false;
  for ([[maybe_unused]] const Synced& it : cluster.told<Synced>()) synced = true;
  const auto life = has_crashed_.enter(cluster, changed);
  life.value = life.value || life.restarted;
  const bool restarted = life.value;  // others may still name it for a probe of its earlier life
  return changes_.each(cluster, changed, [&](std::uint32_t place, bool fresh) -> Violation {
    const sim::NodeId member = cluster.members()[place];
    if (fresh || synced || restarted || node.members[place].status != Status::suspect || (probe.ended && probe.target == member))
      return {};
    for (const Broadcast& b : node.queue) {
      if (b.update.member != member || b.update.from != changed) continue;
      return cluster.name(changed) + " has heard that " + cluster.name(member) +
             " is suspected, and passes it on as if its own probe had failed";
    }
    return {};
  });
}

Violation WaitsLonger::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Begun& begun = begun_.of(cluster, changed);
  const Begun before = begun;
  begun.open = node.probe.open;
  if (before.sequence == node.probe.sequence) return {};
  begun = {node.probe.sequence, node.health, node.probe.open, cluster.now()};
  if (!before.open) return {};
  // A clock that is 10 % fast is allowed.
  const sim::Duration least = node.config.probe_interval * (1 + std::int64_t{before.health}) * 9 / 10;
  if (cluster.now() - before.at >= least) return {};
  return cluster.name(changed) + " has waited " + to_text(cluster.now() - before.at) + " for an answer, though its health was " +
         std::to_string(before.health) + " (0 is good)";
}

// memberlist: suspicion_mult - 2 confirmations reduce the time from its highest to its lowest value, if the group is large enough
// for so many.
sim::Duration TimeToRefute::least(const Node& node, std::uint32_t confirmed) {
  const sim::Duration shortest = shortest_suspicion(node, 0);
  const std::uint32_t wanted = confirmations_wanted(node);
  return wanted == 0 ? shortest : decayed_timeout({wanted, shortest, shortest * node.config.suspicion_max_mult}, confirmed);
}

Violation TimeToRefute::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Observer& observer = at_place(observers_, cluster, changed);
  const bool declared = declared_a_death(cluster);
  observer.since.resize(node.members.size());
  observer.confirmed.resize(node.members.size());
  Violation found = changes_.each(cluster, changed, [&](std::uint32_t place, bool fresh) -> Violation {
    const Member& held = node.members[place];
    const sim::Time since = std::exchange(observer.since[place], held.status == Status::suspect ? held.since : sim::Time{});
    const std::uint32_t confirmed = std::exchange(observer.confirmed[place], 0);
    if (fresh || !declared || held.status != Status::dead || since == sim::Time{} || node.config.suspicion_mult == 0) return {};
    if (held.since - since >= least(node, confirmed)) return {};
    return cluster.name(changed) + " declares " + cluster.name(cluster.members()[place]) + " dead " + to_text(held.since - since) +
           " after it began to suspect it, and " + std::to_string(confirmed) + " others said so too; it has " +
           to_text(least(node, confirmed)) + " to refute";
  });
  if (found) return found;
  constexpr std::size_t many = 32;  // with so many at once, as after a partition, only the lowest of all times is judged
  for (const Suspicion& s : node.suspicions) {
    std::uint32_t& confirmed = observer.confirmed[place_of(cluster, s.member)];
    if (node.suspicions.size() > many) {
      confirmed = ~std::uint32_t{0} - 1;
      continue;
    }
    confirmed = 0;
    for (auto at = s.believers.begin(); at != s.believers.end(); ++at)
      confirmed += std::find(s.believers.begin(), at, *at) == at ? 1 : 0;
    confirmed -= std::min(confirmed, 1U);  // the first is the accuser
  }
  return {};
}

Violation PassesNewsOn::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  const bool begun = probes_.look(cluster, changed).begun;
  bool told = false;
  for (const Tally& tally : cluster.told<Tally>()) told |= tally.updates_sent > 0;
  const bool had_news = std::exchange(had_news_[changed], node.queue.empty() ? 0 : 1) != 0;
  Violation found = changes_.each(cluster, changed, [&](std::uint32_t place, bool fresh) -> Violation {
    const Member& held = node.members[place];
    const sim::NodeId member = cluster.members()[place];
    const bool queued = std::any_of(node.queue.begin(), node.queue.end(), [&](const Broadcast& b) {
      return b.update.member == member && b.update.incarnation == held.incarnation && b.update.status == held.status;
    });
    if (fresh || queued || transmits_allowed(node.config, node.members.size()) < 2) return {};  // 1: the answer carried it
    return cluster.name(changed) + " learns that " + cluster.name(member) + " is " + sim::enum_name(held.status) +
           " at incarnation " + std::to_string(held.incarnation) + " and does not pass it on";
  });
  if (found) return found;
  if (begun && !told && node.config.buddy && node.members[place_of(cluster, node.probe.target)].status == Status::suspect)
    return cluster.name(changed) + " pings " + cluster.name(node.probe.target) + " and does not say that it suspects it";
  if (begun && had_news && !told) return cluster.name(changed) + " has news, and sends a ping without any";
  if (node.queue.empty() || node.gossiping || node.config.gossip_interval <= sim::Duration{}) return {};
  return cluster.name(changed) + " has news, and does not gossip any more";
}

namespace {

// Outside of a healed core, a partition may go on. It differs from a lossy network, in which nobody is in touch with anybody.
bool is_across_partition(const Cluster& cluster, sim::NodeId prober, sim::NodeId target) {
  const sim::View& view = cluster.view();  // the formula needs links that are alike, so any fault counts
  if (view.in_touch(prober, target)) return false;
  return std::ranges::any_of(cluster.members(), [&](sim::NodeId id) {
    return id != prober && id != target && (view.in_touch(prober, id) || view.in_touch(target, id));
  });
}

}  // namespace

Violation FalsePositivesAreRare::operator()(const Cluster& cluster, sim::NodeId changed) {
  constexpr sim::Duration lasts = 50_s;
  const ProbeSeen seen = probes_.look(cluster, changed);
  if (!begun_) begun_ = cluster.now();
  // A member with the worst local health takes 8 s for a probe that a fault has hit.
  const bool follows_faults = *begun_ > sim::Time{};
  const sim::Duration settles = follows_faults ? 10_s : 5_s;
  if (cluster.now() - *begun_ < settles) return "probes are not counted yet";
  if (seen.ended && seen.up && !(seen.indirect && is_across_partition(cluster, changed, seen.target))) {
    ++ended_;
    unanswered_ += seen.indirect ? 1 : 0;
    failed_ += seen.failed ? 1 : 0;
  }
  if (cluster.now() - *begun_ < lasts) return "probes are still counted";
  if (ended_ == 0) return {};
  constexpr std::uint64_t million = 1'000'000;
  const std::uint64_t direct = unanswered_ * million / ended_;                                // 1 - q^2
  const std::uint64_t relayed = million - (million - direct) * (million - direct) / million;  // 1 - q^4
  std::uint64_t expected = unanswered_ * million;
  const std::size_t relays = std::min<std::size_t>(cluster.node(changed).config.indirect_checks, cluster.members().size() - 2);
  for (std::size_t i = 0; i < relays; ++i) expected = expected * relayed / million;
  expected /= million;
  // Six standard deviations, and a reserve for the error of the first factor.
  if (failed_ <= expected + expected / 2 + 6 * square_root(expected) + 5) return {};
  return std::to_string(failed_) + " of " + std::to_string(ended_) + " probes of live members failed; " +
         std::to_string(unanswered_) + " targets did not answer in time, so about " + std::to_string(expected) +
         " would be usual with " + std::to_string(relays) + " relays";
}

bool EveryoneProbes::lacks(const Cluster& cluster, std::size_t place) const {
  const sim::NodeId id = cluster.members()[place];
  if (!cluster.up(id) || sim::check::is_out_of_reach(cluster, id, cluster.members())) return false;
  const Node& node = cluster.node(id);
  if (node.dead + std::size_t{1} >= node.members.size()) return false;  // nobody is left to probe
  const auto expected = static_cast<std::uint64_t>(std::min<std::int64_t>(20, (30_s).ns / node.config.probe_interval.ns));
  return place >= seen_.size() || seen_[place].probes < expected || !seen_[place].healthy || !seen_[place].synced;
}

Violation EveryoneProbes::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Seen& seen = at_place(seen_, cluster, changed);
  if (node.probe.open && std::exchange(seen.sequence, node.probe.sequence) != node.probe.sequence) ++seen.probes;
  // Under heavy loss, health is never good. But it gets better with each answer.
  seen.healthy = seen.healthy || node.health == 0 || node.health < seen.health;
  seen.health = node.health;
  seen.synced = seen.synced || (node.joining == 0 && !node.syncing);
  for (std::size_t looked = 0; looked < cluster.members().size() && !lacks(cluster, place_); ++looked)
    place_ = (place_ + 1) % cluster.members().size();
  if (!lacks(cluster, place_)) return {};
  const sim::NodeId id = cluster.members()[place_];
  const Seen& found = at_place(seen_, cluster, id);
  return cluster.name(id) + " has begun only " + std::to_string(found.probes) + " probes" +
         (found.healthy ? "" : ", and takes its own health to be bad all the time") +
         (found.synced ? "" : ", and nobody answers its syncs");
}

std::uint32_t transmits_allowed(const Config& config, std::size_t members) {
  return config.retransmit_mult * static_cast<std::uint32_t>(std::to_string(members).size());
}

Violation SentOftenEnough::operator()(const Cluster& cluster, sim::NodeId changed) {
  const Node& node = cluster.node(changed);
  Oldest& oldest = oldest_.of(cluster, changed);
  const Oldest before = oldest;
  if (node.queue.empty()) {
    oldest.number = 0;
  } else {
    const Broadcast& most = node.queue.back();
    oldest = {most.number, most.transmits, most.update};
  }
  if (before.number == 0 || before.number == oldest.number) return {};
  const auto same = [&](const Broadcast& b) { return b.update.member == before.update.member; };
  if (std::any_of(node.queue.begin(), node.queue.end(), same)) return {};
  const Member& held = node.members[place_of(cluster, before.update.member)];
  if (held.incarnation != before.update.incarnation || held.status != before.update.status) return {};  // there is newer news
  // One event sends several packets: to the partners of a gossip, or to the relays of a probe.
  const std::uint32_t allowed = transmits_allowed(node.config, node.members.size());
  const std::uint32_t at_once = std::max({node.config.gossip_nodes, node.config.indirect_checks, 1U});
  if (before.transmits + at_once >= allowed) return {};
  return cluster.name(changed) + " has sent its update about " + cluster.name(before.update.member) + " " +
         std::to_string(before.transmits) + " times or little more and drops it; it may send it " + std::to_string(allowed) +
         " times";
}

}  // namespace protocols::swim
