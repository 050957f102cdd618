// The last stage of shrink(): leaves out single faults, messages and timers.
//
// Each candidate is tried in four ways. The first allows no new events. An omission may cause some: for example, without a
// heartbeat a follower starts an election. These are left out too. The second way also allows events that differ only in their
// content. The third way allows events at other times: it leaves out the third heartbeat from n1 to n2, whenever this is sent. The
// last way allows all events.
#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/digest.hpp"
#include "sim/shrink/ddmin.hpp"
#include "sim/shrink/shrink_search.hpp"

namespace sim {

namespace {

std::uint64_t key_of(const Omission& it, Time at, NodeId to, const Payload& what, Sameness sameness) {
  Digest d;
  d.add((std::uint64_t{index(it.node)} << 32U) | index(to), static_cast<std::uint64_t>(it.kind));
  d.add(static_cast<std::uint64_t>(at.ns), sameness == Sameness::exact ? what.digest() : what.type().name_digest);
  return d.value();
}

// By the names of the nodes, because a node can have another number in a scenario with fewer nodes.
std::uint64_t group_of(const Directory& directory, const Omission& it, NodeId to, const Payload& what) {
  const auto name = [&](NodeId id) { return digest_of_text(directory.node_names[index(id)]); };
  return mix(what.type().name_digest, mix(name(it.node), name(to)));
}

/// What may be left out of a run for a claim. If it is about liveness, nothing of the quiet time (WantedClaim::of_liveness), and no
/// client may stop to ask.
class Editable {
 public:
  Editable(const Run& run, const WantedClaim& claim) : run_(&run), claim_(&claim) {}
  bool operator()(const Omission& it, Time at) const {
    if (claim_->of_liveness() && at >= run_->quiet_from()) return false;
    if (it.kind != Omission::Kind::timer) return claim_->may_lose_messages;
    return run_->scenario().is_client(it.node) ? !claim_->of_liveness() : claim_->may_stall_timers;
  }

 private:
  const Run* run_;
  const WantedClaim* claim_;
};

/// Leaves out the events in a list, and records all events.
class Recorder final : public Censor {
 public:
  Recorder(const Run& run, const std::vector<Omission>& omissions, Editable editable)
      : run_(&run), omissions_(&omissions), editable_(editable) {}
  bool omits(const Omission& it, Time at, NodeId to, const Payload& what) override {
    const bool omitted = std::binary_search(omissions_->begin(), omissions_->end(), it);
    const std::uint64_t group = group_of(run_->world().directory(), it, to, what);
    std::vector<bool>& pattern = seen.pattern[group];
    if (!omitted && editable_(it, at)) {
      seen.events.push_back({.omission = it,
                             .exact = key_of(it, at, to, what, Sameness::exact),
                             .alike = key_of(it, at, to, what, Sameness::alike),
                             .group = group,
                             .place = pattern.size()});
    }
    pattern.push_back(omitted);
    return omitted;
  }
  Happenings seen;

 private:
  const Run* run_;
  const std::vector<Omission>* omissions_;  // in order
  Editable editable_;
};

/// Leaves out all events that may be left out and are not in the list.
class NothingNew final : public Censor {
 public:
  NothingNew(std::vector<std::uint64_t> kept, Sameness sameness, Editable editable)
      : kept_(std::move(kept)), left_(kept_.size(), true), sameness_(sameness), editable_(editable) {
    std::sort(kept_.begin(), kept_.end());
  }
  bool omits(const Omission& it, Time at, NodeId to, const Payload& what) override {
    if (!editable_(it, at)) return false;
    const std::uint64_t key = key_of(it, at, to, what, sameness_);
    for (auto found = std::lower_bound(kept_.begin(), kept_.end(), key); found != kept_.end() && *found == key; ++found) {
      const auto place = static_cast<std::size_t>(found - kept_.begin());
      if (!left_[place]) continue;
      left_[place] = false;
      return false;
    }
    omitted.push_back(it);
    return true;
  }
  std::vector<Omission> omitted;

 private:
  std::vector<std::uint64_t> kept_;
  std::vector<bool> left_;  // by index: whether it has not happened yet
  Sameness sameness_;
  Editable editable_;
};

/// Leaves out events by a pattern. `others`: also all events beyond it.
class ByPattern final : public Censor {
 public:
  ByPattern(const Run& run, const Pattern& pattern, bool others, Editable editable)
      : run_(&run), pattern_(&pattern), others_(others), editable_(editable) {}
  bool omits(const Omission& it, Time at, NodeId to, const Payload& what) override {
    if (!editable_(it, at)) return false;
    const std::uint64_t group = group_of(run_->world().directory(), it, to, what);
    const std::size_t place = seen_[group]++;
    const auto known = pattern_->find(group);
    const bool goes = known != pattern_->end() && place < known->second.size() ? known->second[place] : others_;
    if (goes) omitted.push_back(it);
    return goes;
  }
  std::vector<Omission> omitted;

 private:
  const Run* run_;
  const Pattern* pattern_;
  std::map<std::uint64_t, std::size_t> seen_;  // by group: the number of events so far
  bool others_;
  Editable editable_;
};

/// Maximum number of parts in a rough search.
constexpr std::size_t kRoughly = 32;

/// In a run with more events than this, events of one type are left out together first.
constexpr std::uint64_t kGrouped = 400;

/// All keys except those from `begin` to `end`.
std::vector<std::uint64_t> keys_without(const std::vector<Removable>& all, std::size_t begin, std::size_t end, Sameness sameness) {
  std::vector<std::uint64_t> out;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (i < begin || i >= end) out.push_back(sameness == Sameness::exact ? all[i].exact : all[i].alike);
  }
  return out;
}

std::vector<std::uint32_t> remaining_faults(const ShrinkCase& it) {
  const std::size_t all =
      Run(it.scenario, it.seed, {.claims = false, .history = false, .decisions = it.decisions}).planned_faults();
  const std::vector<std::uint32_t>& without = it.decisions.faults;
  std::vector<std::uint32_t> out;
  for (std::uint32_t i = 0; i < all; ++i) {
    if (!std::binary_search(without.begin(), without.end(), i)) out.push_back(i);
  }
  return out;
}

template <class T>
void add_range(std::vector<T>& to, const std::vector<T>& from, std::size_t begin, std::size_t end) {
  to.insert(to.end(), from.begin() + static_cast<std::ptrdiff_t>(begin), from.begin() + static_cast<std::ptrdiff_t>(end));
  std::sort(to.begin(), to.end());
}

}  // namespace

Happenings ShrinkSearch::happenings() {
  Decisions decisions = current().decisions;
  const std::vector<Omission> omissions = std::exchange(decisions.omissions, {});
  Run run(current().scenario, current().seed, {.claims = true, .history = false, .decisions = decisions, .only = claim_.name});
  Recorder recorder(run, omissions, Editable(run, claim_));
  run.world().set_censor(&recorder);
  run.finish();
  work_ += run.world().counters().events;
  return std::move(recorder.seen);
}

bool ShrinkSearch::take_run(Run& run, const std::vector<Omission>& omitted, ShrinkCase candidate, std::uint64_t most) {
  while (run.world().counters().events <= most && run.step()) {
  }
  work_ += run.world().counters().events;
  if (run.world().counters().events > most || (claim_.judged_by_event() && !run.violated())) return false;
  candidate.decisions.omissions = omitted;
  std::sort(candidate.decisions.omissions.begin(), candidate.decisions.omissions.end());
  return take(std::move(candidate), most);
}

bool ShrinkSearch::attempt_nothing_new(const std::vector<std::uint32_t>& without_faults, const std::vector<std::uint64_t>& kept,
                                       Sameness sameness, std::uint64_t most) {
  if (!go_on()) return false;
  Decisions decisions = current().decisions;
  decisions.faults = without_faults;
  decisions.omissions.clear();
  Run run(current().scenario, current().seed, {.claims = true, .history = false, .decisions = decisions, .only = claim_.name});
  NothingNew censor(kept, sameness, Editable(run, claim_));
  run.world().set_censor(&censor);
  return take_run(run, censor.omitted, {current().scenario, current().seed, std::move(decisions)}, most);
}

bool ShrinkSearch::attempt_alike(const Scenario& scenario, std::uint64_t seed, const Pattern& pattern, bool others,
                                 std::uint64_t most) {
  if (!go_on()) return false;
  Decisions decisions = current().decisions;
  decisions.omissions.clear();
  Run run(scenario, seed, {.claims = true, .history = false, .decisions = decisions, .only = claim_.name});
  ByPattern censor(run, pattern, others, Editable(run, claim_));
  run.world().set_censor(&censor);
  return take_run(run, censor.omitted, {scenario, seed, std::move(decisions)}, most);
}

bool ShrinkSearch::attempt_alike(const Value& document, const Pattern& pattern, std::uint64_t most) {
  const std::optional<Scenario> scenario = load(document);
  return scenario && (attempt_alike(*scenario, current().seed, pattern, true, most) ||
                      attempt_alike(*scenario, current().seed, pattern, false, most));
}

void shrink_faults(ShrinkSearch& search) {
  search.begin_stage("faults");
  std::vector<std::uint32_t> faults = remaining_faults(search.current());
  std::vector<std::uint64_t> kept = keys_without(search.happenings().events, 0, 0, Sameness::exact);
  ddmin([&] { return faults.size(); },
        [&](std::size_t begin, std::size_t end) {
          Decisions fewer = search.current().decisions;
          add_range(fewer.faults, faults, begin, end);
          const std::vector<std::uint32_t> without = fewer.faults;
          const bool nothing_new =
              !search.fair() && search.attempt_nothing_new(without, kept, Sameness::exact, search.size().events);
          if (!nothing_new && !search.attempt(std::move(fewer), search.most_events())) return false;
          faults.erase(faults.begin() + static_cast<std::ptrdiff_t>(begin), faults.begin() + static_cast<std::ptrdiff_t>(end));
          kept = keys_without(search.happenings().events, 0, 0, Sameness::exact);
          return true;
        });
}

namespace {

/// Which of the four ways are tried.
enum class Ways : std::uint8_t { first, all };

/// Leaves out events: half of them at a time, then fewer and fewer, until it has tried `parts` parts; 0: until each event is tried
/// alone. `in_order` sorts the events, and neighbours go together. It ends when `until` thousandths of the budget are used.
template <class Order>
void omit_events(ShrinkSearch& search, std::uint64_t until, std::size_t parts, Order in_order, Ways ways) {
  const auto happenings = [&] {
    Happenings out = search.happenings();
    in_order(out.events);
    return out;
  };
  Happenings now = happenings();
  ddmin([&] { return search.spent() < until ? now.events.size() : 0; },
        [&](std::size_t begin, std::size_t end) {
          const std::uint64_t most = search.size().events - 1;
          const auto nothing_new = [&](Sameness sameness) {
            return search.attempt_nothing_new(search.current().decisions.faults, keys_without(now.events, begin, end, sameness),
                                              sameness, most);
          };
          const auto in_pattern = [&] {
            Pattern pattern = now.pattern;
            for (std::size_t i = begin; i < end; ++i) pattern[now.events[i].group][now.events[i].place] = true;
            return search.attempt_alike(search.current().seed, pattern, most);
          };
          const auto as_it_comes = [&] {
            Decisions decisions = search.current().decisions;
            for (std::size_t i = begin; i < end; ++i) decisions.omissions.push_back(now.events[i].omission);
            std::sort(decisions.omissions.begin(), decisions.omissions.end());
            return search.attempt(std::move(decisions), most);
          };
          const bool fewer = nothing_new(Sameness::exact) ||
                             (ways == Ways::all && (nothing_new(Sameness::alike) || in_pattern() || as_it_comes()));
          if (fewer) now = happenings();
          return fewer;
        },
        parts == 0 ? 1 : std::max<std::size_t>(1, now.events.size() / parts));
}

}  // namespace

void shrink_events(ShrinkSearch& search, std::uint64_t until, bool roughly) {
  if (search.fair()) return;
  search.begin_stage("timers and messages");
  const auto by_group = [](std::vector<Removable>& events) {
    std::stable_sort(events.begin(), events.end(), [](const Removable& a, const Removable& b) { return a.group < b.group; });
  };
  // The first way works most often, by far. So the others are only tried when it can do no more.
  for (const Ways ways : {Ways::first, Ways::all}) {
    // A bug mostly needs few types of messages, and few nodes. In a short run, time is the better order.
    if (search.size().events > kGrouped) omit_events(search, until, kRoughly, by_group, ways);
    omit_events(
        search, until, roughly ? kRoughly : 0, [](const std::vector<Removable>&) {}, ways);
  }
}

}  // namespace sim
