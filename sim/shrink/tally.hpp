// Tally: the results of many seeds of one scenario. Its memory does not grow with their number.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/digest.hpp"
#include "sim/shrink/outcome.hpp"

namespace sim::explore {

/// The results of one claim over all seeds.
struct ClaimTally {
  ClaimName claim;
  std::array<std::uint64_t, 6> seeds{};  ///< by ClaimStatus
  std::uint64_t first_reached = 0;       ///< sometimes: the lowest seed that reached it
  std::uint64_t first_violated = 0;      ///< a test case: the lowest seed in which it failed
  std::string message{};                 ///< a test case: of that failure, or else why it was skipped. Undecided: why
  std::uint64_t known = 0;               ///< of the seeds that violate it, those whose failure is known

  std::uint64_t in(ClaimStatus status) const { return seeds[static_cast<std::size_t>(status)]; }
  std::uint64_t failed() const { return in(ClaimStatus::violated)-known; }
};

/// A mark that belongs to no claim, and the number of seeds that reached it.
struct MarkTally {
  std::string name;
  std::uint64_t seeds = 0;
  std::uint64_t first = 0;  ///< the lowest of these seeds
};

/// The seeds that have something in common.
struct SeedCount {
  std::uint64_t seeds = 0;
  std::uint64_t first = 0;  ///< the lowest of them
};

/// The seeds in which a claim was slow, and the longest time that one took.
struct SlowSeeds {
  SeedCount count{};
  std::string claim{};
  Duration took{};
  std::uint64_t seed = 0;
};

/// What the failures of one bug share. Both texts are valid UTF-8, as they are in a file.
struct GroupKey {
  std::string claim;
  std::string cause;
  friend std::strong_ordering operator<=>(const GroupKey&, const GroupKey&) = default;
};
GroupKey group_key(const Outcome& failure);

/// The failures that a user has accepted, each with the claims that it violates beside Outcome::claim.
struct KnownFailures {
  std::map<GroupKey, std::set<std::string>> accepted{};

  /// A seed that violates one more claim is not known, or a known failure would hide a new one.
  bool has(const Outcome& outcome, const std::vector<ClaimName>& claims) const;
};

/// Seeds that violate one claim with the same cause.
struct Group {
  std::string claim;
  std::string cause;
  std::uint64_t seeds = 0;
  std::uint64_t first = 0;       ///< the lowest of these seeds
  Outcome cheapest;              ///< the outcome with the fewest events; if there are several, the lowest seed
  std::set<std::string> also{};  ///< the further claims that any of these seeds violates

  GroupKey key() const { return {claim, cause}; }
};

Group group_of_one(Outcome failure, const std::vector<ClaimName>& claims);

/// One seed that violates a claim.
struct Failure {
  std::uint64_t seed = 0;
  std::string claim;
  std::uint64_t digest = 0;
  std::uint64_t events = 0;
};

/// How many details a tally keeps. Further ones are only counted.
struct TallyLimits {
  std::size_t failures = 10'000;
  std::size_t undecided = 10'000;
  std::size_t groups = 1'000;  ///< maximum number of causes for one claim; further ones are put together
  std::size_t marks = 1'000;
};

/// Adds up outcomes. The same outcomes in the same order give the same tally.
class Tally {
 public:
  explicit Tally(const std::vector<ClaimName>& claims, TallyLimits limits = {}, KnownFailures known = {});

  void add(Outcome outcome);
  /// Whether the outcome counts as failed(). Any thread may call it, also during add().
  bool is_new_failure(const Outcome& outcome) const { return outcome.violated() && !known_failures_.has(outcome, declared_); }
  /// The failures so far become known ones.
  void accept_failures();

  std::uint64_t seeds() const { return seeds_; }
  std::uint64_t failed() const { return failed_; }        ///< number of seeds that violate a claim, without the known ones
  std::uint64_t known() const { return known_; }          ///< number of seeds that have ended at a known failure
  std::uint64_t undecided() const { return undecided_; }  ///< number of seeds without a violation, but with a budget that ran out
  std::uint64_t events() const { return events_; }        ///< of all seeds
  std::uint64_t virtual_ns() const { return virtual_ns_; }
  /// Digest of the digests of all runs, in their order.
  std::uint64_t digest() const { return digest_.value(); }
  const std::vector<ClaimTally>& claims() const { return claims_; }
  /// The seeds whose outcome has the flag of that name.
  SeedCount unhandled() const { return unhandled_; }
  SeedCount starved() const { return starved_; }
  SeedCount left_out() const { return left_out_; }
  SeedCount spared() const { return spared_; }
  const SlowSeeds& slow() const { return slow_; }
  const Unpromised& unpromised() const { return unpromised_; }
  std::uint64_t requests() const { return requests_; }
  /// Of all seeds, each once.
  const std::vector<verdicts::Remark>& remarks() const { return remarks_; }
  /// By name.
  std::vector<MarkTally> marks() const;
  /// The most frequent first, then by claim and cause.
  std::vector<Group> groups() const;
  /// The same for the known failures.
  std::vector<Group> known_groups() const;
  /// Whether there were more causes than TallyLimits::groups.
  bool has_merged_causes() const { return has_merged_causes_; }
  /// The outcome with the fewest events in all groups, or nullptr.
  const Outcome* cheapest() const;
  const std::vector<Failure>& failures() const { return failures_; }                     ///< only the first ones
  const std::vector<std::uint64_t>& undecided_seeds() const { return undecided_list_; }  ///< only the first ones
  /// Full names of the `sometimes` claims that no seed reached.
  std::vector<std::string> not_reached() const;
  /// Full names of the other claims that no seed could judge.
  std::vector<std::string> not_judged() const;

 private:
  void add_failure(Outcome outcome);
  void add_known(Outcome outcome);
  void add_assertions(Outcome& outcome);

  TallyLimits limits_;
  std::vector<ClaimName> declared_;
  KnownFailures known_failures_;
  std::uint64_t seeds_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t known_ = 0;
  std::uint64_t undecided_ = 0;
  std::uint64_t events_ = 0;
  std::uint64_t virtual_ns_ = 0;
  SeedCount unhandled_;
  SeedCount starved_;
  SeedCount left_out_;
  SeedCount spared_;
  SlowSeeds slow_;
  Unpromised unpromised_;
  std::uint64_t requests_ = 0;
  std::vector<verdicts::Remark> remarks_;
  Digest digest_;
  std::vector<ClaimTally> claims_;
  std::map<std::string, MarkTally> marks_;
  std::map<GroupKey, Group> groups_;
  std::map<GroupKey, Group> known_groups_;
  bool has_merged_causes_ = false;
  std::vector<Failure> failures_;
  std::vector<std::uint64_t> undecided_list_;
};

}  // namespace sim::explore
