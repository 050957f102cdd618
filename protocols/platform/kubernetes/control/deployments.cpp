// The controllers of ReplicaSets (replica_set.go) and Deployments (rolling.go, recreate.go, sync.go).
#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "protocols/platform/kubernetes/control/round.hpp"

namespace protocols::kubernetes {

// ---- ReplicaSets ----------------------------------------------------------------------------------------------------

namespace {

constexpr std::int32_t kBurst = 500;
constexpr std::size_t kFailedKept = 10;

std::int64_t rough_age(Time since, Time now) {
  return static_cast<std::int64_t>(std::bit_width(static_cast<std::uint64_t>(std::max(now, since).ns - since.ns)));
}

/// Its active pods, the least valuable first.
Round::Pods by_worth(Round& r, const ReplicaSet& set, const Round::Pods& pods) {
  std::map<std::string, std::int64_t> siblings;
  const Ref& owner = set.meta.owners.empty() ? r.store.slots.front() : r.store.get(set.meta.owners.front(), set.meta.space);
  for (const Ref* related : owner ? r.store.dependents(meta_of(*owner)) : Store::Refs()) {
    for (const Pod* pod : r.pods_of(meta_of(**related))) siblings[pod->node] += pod->active() ? 1 : 0;
  }
  std::map<std::array<std::int64_t, 8>, const Pod*> ranked;
  for (const Pod* pod : pods) {
    const PodStatus& s = pod->status;
    if (!pod->active()) continue;
    ranked[{pod->node.empty() ? 0 : 1, static_cast<std::int64_t>(s.phase), s.ready ? 1 : 0, -siblings[pod->node],
            s.ready ? rough_age(s.ready_changed, r.now) : 0, -s.restarts, rough_age(pod->meta.created, r.now),
            static_cast<std::int64_t>(pod->meta.uid)}] = pod;
  }
  Round::Pods out;
  for (const auto& [rank, pod] : ranked) out.push_back(pod);
  return out;
}

// A pod that its kubelet rejects would be replaced in a tight loop, and all the failed ones would stay.
bool rests_after_failure(Round& r, const Round::Pods& pods) {
  std::map<std::uint64_t, const Pod*> failed;
  for (const Pod* pod : pods) {
    if (pod->finished() && !pod->meta.deleted) failed[pod->meta.uid] = pod;
  }
  if (failed.size() > kFailedKept) r.remove(Kind::pod, failed.begin()->second->meta);
  if (failed.empty() || failed.rbegin()->second->meta.created + 1_s <= r.now) return false;
  r.again_at(failed.rbegin()->second->meta.created + 1_s);
  return true;
}

}  // namespace

void sync_replica_set(Round& r, const ReplicaSet& set) {
  Round::Pods pods = r.pods_of(set.meta);
  Counts counts = r.count(pods, set.min_ready);
  if (counts.pods < set.replicas) counts = r.count(pods = r.adopt(Kind::replica_set, set.meta, set.selector), set.min_ready);
  if (counts != set.status) r.edit(Kind::replica_set, set).status = counts;
  if (counts.pods > set.replicas) {
    Round::Pods surplus = by_worth(r, set, pods);
    surplus.resize(static_cast<std::size_t>(std::min(counts.pods - set.replicas, kBurst)));
    for (const Pod* pod : surplus) r.remove(Kind::pod, pod->meta);
  } else if (counts.pods < set.replicas && !rests_after_failure(r, pods)) {
    for (std::int32_t n = std::min(set.replicas - counts.pods, kBurst); n > 0; --n)
      r.create(r.pod_from(set.pod, Kind::replica_set, set.meta));
  }
}

// ---- Deployments ----------------------------------------------------------------------------------------------------

namespace {

/// One sync of a Deployment.
class Rollout {
 public:
  Rollout(Round& round, const Deployment& deployment) : r_(round), d_(deployment), replicas_(deployment.replicas.value_or(1)) {
    const Mutant mutant = r_.mutant;
    const std::int32_t surge = d_.recreate ? 0 : d_.max_surge.rounded_up(replicas_);
    std::int32_t unavailable = d_.max_unavailable.rounded_down(replicas_);
    BUG(unavailable_rounded_up) unavailable = d_.max_unavailable.rounded_up(replicas_);
    most_ = replicas_ == 0 ? 0 : replicas_ + surge;
    least_ = std::max(replicas_ - (surge == 0 ? std::max(unavailable, 1) : unavailable), 0);
    name_ = d_.meta.name + "-" + hash_of(d_.pod);
    std::map<std::uint64_t, const ReplicaSet*> by_age;
    for (const Ref* object : r_.store.dependents(d_.meta)) {
      if (const auto* set = as<ReplicaSet>(*object); set != nullptr && !set->meta.deleted) by_age[set->meta.uid] = set;
    }
    for (const auto& [uid, set] : by_age) add(*set);
  }

  void sync() {
    report();
    if (!fresh_ && adopt()) return;
    if (std::any_of(sets_.begin(), sets_.end(), [](const Set& s) { return s.counts.pods > s.spec->replicas; })) return;
    const auto rescaled = [&](const Set& s) { return s.spec->replicas > 0 && s.spec->desired != replicas_; };
    if (d_.paused || std::any_of(sets_.begin(), sets_.end(), rescaled)) return scale();
    if (fresh_ && (fresh().spec->revision < revision_ || fresh().spec->min_ready != d_.min_ready)) {
      ReplicaSet& set = r_.edit(Kind::replica_set, *fresh().spec);
      if (set.revision < revision_) set.revision = revision_ + 1;
      set.min_ready = d_.min_ready;
      return;
    }
    d_.recreate ? recreate() : roll();
    if (complete()) forget_history();
  }

 private:
  struct Set {
    const ReplicaSet* spec;
    Counts counts;
  };

  void add(const ReplicaSet& set) {
    if (set.meta.name == name_) fresh_ = sets_.size();
    const Counts counts = sets_.emplace_back(Set{&set, r_.count(r_.pods_of(set.meta), set.min_ready)}).counts;
    revision_ = std::max(revision_, set.revision);
    asked_ += set.replicas;
    total_.pods += counts.pods;
    total_.ready += counts.ready;
    total_.available += counts.available;
    total_.terminating += counts.terminating;
    if (set.meta.name == name_) total_.updated = counts.pods;
  }
  const Set& fresh() const { return sets_[*fresh_]; }
  bool is_old(const Set& set) const { return set.spec->meta.name != name_; }
  bool complete() const { return total_.updated == replicas_ && total_.pods == replicas_ && total_.available == replicas_; }

  bool adopt() {
    bool any = false;
    for (const Ref* object : r_.store.all(Kind::replica_set)) {
      const ReplicaSet& set = *as<ReplicaSet>(*object);
      if (!set.meta.owners.empty() || set.meta.deleted || set.meta.space != d_.meta.space || !d_.selector.matches(set.meta.labels))
        continue;
      r_.edit(Kind::replica_set, set).meta.owners = {{Kind::deployment, d_.meta.name, d_.meta.uid}};
      any = true;
    }
    return any;
  }

  void resize(const Set& set, std::int32_t replicas) {
    if (set.spec->replicas == replicas && set.spec->desired == replicas_ && set.spec->most == most_) return;
    ReplicaSet& edited = r_.edit(Kind::replica_set, *set.spec);
    edited.replicas = replicas;
    edited.desired = replicas_;
    edited.most = most_;
  }

  void resize_fresh(std::int32_t replicas) {
    if (fresh_) return resize(fresh(), replicas);
    ReplicaSet set{.meta = {},
                   .replicas = replicas,
                   .selector = d_.selector,
                   .pod = d_.pod,
                   .min_ready = d_.min_ready,
                   .revision = revision_ + 1,
                   .desired = replicas_,
                   .most = most_,
                   .status = {}};
    set.selector.all.push_back({std::string(kHashLabel), Operator::in, {hash_of(d_.pod)}});
    set.pod.labels[std::string(kHashLabel)] = hash_of(d_.pod);
    set.meta.name = name_;
    set.meta.space = d_.meta.space;
    set.meta.labels = set.pod.labels;
    set.meta.owners = {{Kind::deployment, d_.meta.name, d_.meta.uid}};
    r_.create(std::move(set));
  }

  // One step: more new pods if the surge allows, or else fewer old ones.
  void roll() {
    const Mutant mutant = r_.mutant;
    const std::int32_t has = fresh_ ? fresh().spec->replicas : 0;
    std::int32_t room = most_ - asked_;
    BUG(surge_counts_ready_pods) room = most_ - total_.available;
    const std::int32_t wanted = std::min(has + std::max(room, 0), replicas_);
    if (!fresh_ || wanted != has) return resize_fresh(wanted);
    std::int32_t unhealthy = asked_ - least_ - (has - fresh().counts.available);
    if (unhealthy <= 0) return;
    std::int32_t healthy = std::max(total_.available - least_, 0);
    for (const Set& set : sets_) {
      if (!is_old(set) || set.spec->replicas == 0) continue;
      const std::int32_t first = std::min(unhealthy, set.spec->replicas - set.counts.available);
      const std::int32_t second = std::min(healthy, set.spec->replicas - first);
      unhealthy -= first;
      healthy -= second;
      if (first + second > 0) resize(set, set.spec->replicas - first - second);
    }
  }

  void recreate() {
    bool old_pods = false;
    for (const Set& set : sets_) {
      if (!is_old(set)) continue;
      if (set.spec->replicas > 0) resize(set, 0);
      old_pods = old_pods || set.spec->replicas + set.counts.pods + set.counts.terminating > 0;
    }
    if (!old_pods) resize_fresh(replicas_);
  }

  // In the middle of a roll-out, each ReplicaSet keeps its share.
  void scale() {
    std::map<std::pair<std::int32_t, std::int64_t>, const Set*> active;  // the largest first; of equal ones, the newer grows
    for (const Set& set : sets_) {
      const auto uid = static_cast<std::int64_t>(set.spec->meta.uid);
      if (set.spec->replicas > 0) active[{-set.spec->replicas, most_ > asked_ ? -uid : uid}] = &set;
    }
    if (sets_.empty()) return;
    if (active.size() <= 1) return resize(!active.empty() ? *active.begin()->second : fresh_ ? fresh() : sets_.back(), replicas_);
    const bool saturated = fresh_ && fresh().spec->replicas == replicas_ && fresh().counts.available == replicas_;
    if (d_.recreate && !saturated) return;  // the real controller has shares only for a rolling update, and is stuck here
    std::int32_t left = most_ - asked_;
    std::vector<std::int32_t> sizes;
    for (const auto& [rank, set] : active) {
      const std::int64_t before = set->spec->most > 0 ? set->spec->most : asked_;
      const auto share =
          static_cast<std::int32_t>((std::int64_t{2} * set->spec->replicas * most_ + before) / (2 * before)) - set->spec->replicas;
      const std::int32_t step = left == 0 ? 0 : most_ > asked_ ? std::min(share, left) : std::max(share, left);
      left -= step;
      sizes.push_back(saturated ? (is_old(*set) ? 0 : replicas_) : set->spec->replicas + step);
    }
    if (!saturated) sizes.front() = std::max(sizes.front() + left, 0);
    auto size = sizes.begin();
    for (const auto& [rank, set] : active) resize(*set, *size++);
  }

  void forget_history() {
    std::map<std::int32_t, const Set*> old;
    for (const Set& set : sets_) {
      if (is_old(set) && set.spec->replicas + set.counts.terminating == 0) old[set.spec->revision] = &set;
    }
    if (!old.empty() && std::cmp_greater(old.size(), d_.history)) r_.remove(Kind::replica_set, old.begin()->second->spec->meta);
  }

  // The deadline sets a condition, and nothing else.
  void report() {
    const Counts& was = d_.status;
    const bool advanced = !fresh_ || d_.paused || total_.updated > was.updated || total_.ready > was.ready ||
                          total_.available > was.available || total_.pods - total_.updated < was.pods - was.updated;
    Progress progress = d_.progress;
    Time progressed = d_.progressed;
    if (complete() || (progress == Progress::complete && total_.updated == total_.pods)) {
      progress = Progress::complete;
    } else if (progress == Progress::complete || (advanced && total_ != was)) {
      progress = Progress::progressing;
      progressed = r_.now;
    } else if (const Time due = std::max(progressed, d_.meta.created) + d_.progress_deadline; !d_.paused) {
      due <= r_.now ? void(progress = Progress::deadline_exceeded) : r_.again_at(due);
    }
    if (total_ == was && progress == d_.progress) return;
    Deployment& edited = r_.edit(Kind::deployment, d_);
    edited.status = total_;
    edited.progress = progress;
    edited.progressed = progressed;
  }

  Round& r_;
  const Deployment& d_;
  std::int32_t replicas_;
  std::int32_t most_ = 0;   // pods, with the surge
  std::int32_t least_ = 0;  // available pods
  std::string name_;        // of the ReplicaSet for its template
  std::vector<Set> sets_;   // oldest first
  std::optional<std::size_t> fresh_;
  std::int32_t revision_ = 0;  // the highest
  std::int32_t asked_ = 0;     // the replicas of all sets
  Counts total_;
};

}  // namespace

void sync_deployment(Round& r, const Deployment& deployment) { Rollout(r, deployment).sync(); }

}  // namespace protocols::kubernetes
