#include "sim/shrink/tally.hpp"
#include "sim/check/remarks.hpp"
#include "sim/core/utf8.hpp"
#include "sim/engine/delegated.hpp"

#include <algorithm>
#include <tuple>

namespace sim::explore {

namespace {

bool cheaper(const Outcome& a, const Outcome& b) { return std::tie(a.events, a.seed) < std::tie(b.events, b.seed); }

void merge_group(std::map<GroupKey, Group>& groups, Group more) {
  const auto [held, is_first] = groups.try_emplace(more.key(), more);
  if (is_first) return;
  Group& group = held->second;
  group.seeds += more.seeds;
  group.first = std::min(group.first, more.first);
  group.also.merge(more.also);
  if (cheaper(more.cheapest, group.cheapest)) group.cheapest = std::move(more.cheapest);
}

std::vector<Group> most_frequent_first(const std::map<GroupKey, Group>& groups) {
  std::vector<Group> out;
  out.reserve(groups.size());
  for (const auto& [key, group] : groups) out.push_back(group);
  std::stable_sort(out.begin(), out.end(), [](const Group& a, const Group& b) { return a.seeds > b.seeds; });
  return out;
}

/// The claims that a seed violates beside Outcome::claim, such as the other failed cases of a test. `claims` are claims_of().
std::set<std::string> further_violations(const Outcome& failure, const std::vector<ClaimName>& claims) {
  std::set<std::string> out;
  for (std::size_t i = 0; i < claims.size(); ++i) {
    if (failure.statuses[i] == ClaimStatus::violated) out.insert(exports::valid(claims[i].name));
  }
  for (const Outcome::Assertion& assertion : failure.assertions) {
    if (assertion.status == ClaimStatus::violated) out.insert(exports::valid(assertion.name));
  }
  out.erase(exports::valid(failure.claim));
  return out;
}

}  // namespace

GroupKey group_key(const Outcome& failure) {
  return {.claim = exports::valid(failure.claim), .cause = exports::valid(failure.cause)};
}

Group group_of_one(Outcome failure, const std::vector<ClaimName>& claims) {
  GroupKey key = group_key(failure);
  std::set<std::string> also = further_violations(failure, claims);
  const std::uint64_t seed = failure.seed;
  return {.claim = std::move(key.claim),
          .cause = std::move(key.cause),
          .seeds = 1,
          .first = seed,
          .cheapest = std::move(failure),
          .also = std::move(also)};
}

bool KnownFailures::has(const Outcome& outcome, const std::vector<ClaimName>& claims) const {
  if (accepted.empty() || !outcome.violated()) return false;
  const auto entry = accepted.find(group_key(outcome));
  return entry != accepted.end() && std::ranges::includes(entry->second, further_violations(outcome, claims));
}

Tally::Tally(const std::vector<ClaimName>& claims, TallyLimits limits, KnownFailures known)
    : limits_(limits), declared_(claims), known_failures_(std::move(known)) {
  for (const ClaimName& claim : claims) claims_.push_back({.claim = claim});
}

// Gives the outcome a status for each assertion that any seed has met so far.
void Tally::add_assertions(Outcome& outcome) {
  const std::size_t first = outcome.statuses.size();
  outcome.statuses.resize(claims_.size(), ClaimStatus::not_judged);
  for (const Outcome::Assertion& assertion : outcome.assertions) {
    const bool is_sometimes = assertion.status == ClaimStatus::reached || assertion.status == ClaimStatus::not_reached;
    const ClaimName claim{.name = assertion.name, .kind = is_sometimes ? "sometimes" : "always"};
    std::size_t i = first;
    while (i < claims_.size() && (claims_[i].claim.name != claim.name || claims_[i].claim.kind != claim.kind)) ++i;
    if (i == claims_.size()) {
      claims_.push_back({.claim = claim});
      claims_.back().seeds[static_cast<std::size_t>(ClaimStatus::not_judged)] = seeds_;
      outcome.statuses.emplace_back();
    }
    outcome.statuses[i] = assertion.status;
    if (claims_[i].in(ClaimStatus::violated) > 0 || claims_[i].in(ClaimStatus::undecided) > 0) continue;
    if (assertion.status == ClaimStatus::violated) claims_[i].first_violated = outcome.seed;
    claims_[i].message = assertion.message;
  }
}

void Tally::add(Outcome outcome) {
  add_assertions(outcome);
  ++seeds_;
  events_ += outcome.events;
  virtual_ns_ += static_cast<std::uint64_t>(outcome.virtual_time.ns);
  digest_.add(outcome.seed, outcome.digest);
  assert(outcome.statuses.size() == claims_.size());
  for (std::size_t i = 0; i < claims_.size(); ++i) {
    const ClaimStatus status = outcome.statuses[i];
    if (status == ClaimStatus::reached && claims_[i].in(status) == 0) claims_[i].first_reached = outcome.seed;
    ++claims_[i].seeds[static_cast<std::size_t>(status)];
  }
  for (const std::string& mark : outcome.marks) {
    auto held = marks_.find(mark);
    if (held == marks_.end()) {
      if (marks_.size() >= limits_.marks && !delegated::names_place(mark)) continue;  // a node limits its places itself
      held = marks_.emplace(mark, MarkTally{mark, 0, outcome.seed}).first;
    }
    ++held->second.seeds;
  }
  const auto note = [&](bool flag, SeedCount& count) {
    if (flag && count.seeds++ == 0) count.first = outcome.seed;
  };
  note(outcome.unhandled, unhandled_);
  note(outcome.starved, starved_);
  note(outcome.left_out, left_out_);
  note(outcome.spared, spared_);
  note(!outcome.slow.empty(), slow_.count);
  if (outcome.took > slow_.took) slow_ = {.count = slow_.count, .claim = outcome.slow, .took = outcome.took, .seed = outcome.seed};
  unpromised_.add(outcome.unpromised);
  requests_ += outcome.requests;
  verdicts::add_remarks(remarks_, outcome.remarks);
  if (outcome.undecided()) {
    ++undecided_;
    if (undecided_list_.size() < limits_.undecided) undecided_list_.push_back(outcome.seed);
  }
  if (is_new_failure(outcome)) {
    add_failure(std::move(outcome));
  } else if (outcome.violated()) {
    add_known(std::move(outcome));
  }
}

void Tally::add_failure(Outcome outcome) {
  ++failed_;
  if (failures_.size() < limits_.failures) failures_.push_back({outcome.seed, outcome.claim, outcome.digest, outcome.events});
  Group group = group_of_one(std::move(outcome), declared_);
  if (groups_.size() >= limits_.groups && !groups_.contains(group.key())) {
    group.cause = "other causes";
    has_merged_causes_ = true;
  }
  merge_group(groups_, std::move(group));
}

void Tally::add_known(Outcome outcome) {
  ++known_;
  for (std::size_t i = 0; i < claims_.size(); ++i) {
    if (outcome.statuses[i] == ClaimStatus::violated) ++claims_[i].known;
  }
  merge_group(known_groups_, group_of_one(std::move(outcome), declared_));
}

void Tally::accept_failures() {
  known_ += std::exchange(failed_, 0);
  failures_.clear();
  for (ClaimTally& claim : claims_) claim.known = claim.in(ClaimStatus::violated);
  for (auto& [key, group] : groups_) merge_group(known_groups_, std::move(group));
  groups_.clear();
}

std::vector<MarkTally> Tally::marks() const {
  std::vector<MarkTally> out;
  for (const auto& [name, mark] : marks_) out.push_back(mark);
  return out;
}

std::vector<Group> Tally::groups() const { return most_frequent_first(groups_); }

std::vector<Group> Tally::known_groups() const { return most_frequent_first(known_groups_); }

const Outcome* Tally::cheapest() const {
  const Outcome* best = nullptr;
  for (const auto& [key, group] : groups_) {
    if (best == nullptr || cheaper(group.cheapest, *best)) best = &group.cheapest;
  }
  return best;
}

std::vector<std::string> Tally::not_reached() const {
  std::vector<std::string> out;
  for (const ClaimTally& c : claims_) {
    if (c.claim.kind == "sometimes" && c.in(ClaimStatus::reached) == 0) out.push_back(c.claim.name);
  }
  return out;
}

std::vector<std::string> Tally::not_judged() const {
  std::vector<std::string> out;
  for (const ClaimTally& c : claims_) {
    if (c.claim.kind != "sometimes" && c.in(ClaimStatus::not_judged) == seeds_ && seeds_ > 0) out.push_back(c.claim.name);
  }
  return out;
}

}  // namespace sim::explore
