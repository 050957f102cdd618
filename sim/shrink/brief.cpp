#include "sim/shrink/brief.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <utility>

namespace sim::explore {

namespace {

/// A sequential test: a moment gets futures until its failures are so far above or below this share of them.
struct Threshold {
  std::int64_t percent = 0;
  std::int64_t margin = 99;  // in hundredths of a future
};

/// Most great rises cross the first one. The others find rises that do not, or are less easily misled by chance.
constexpr std::array<Threshold, 7> kThresholds{{{.percent = 67},
                                                {.percent = 33},
                                                {.percent = 85},
                                                {.percent = 60, .margin = 200},
                                                {.percent = 20, .margin = 150},
                                                {.percent = 80, .margin = 200},
                                                {.percent = 40, .margin = 300}}};

constexpr std::uint64_t kMostPerMoment = 128;  // futures; as in a quick search
/// An event that raises the risk by so many points explains the failure, and no other is likely to raise it more.
constexpr std::uint64_t kGreatRise = 50;
/// So many more events are spare while nothing explains the failure. An answer is worth a tenth of a second.
constexpr std::uint64_t kForAnyAnswer = 150'000;

std::uint64_t points_of(const std::optional<Turn>& turn) {
  return turn ? turn->after.percent() - std::min(turn->before.percent(), turn->after.percent()) : 0;
}

class BriefSearch {
 public:
  BriefSearch(Risks risks, std::uint64_t spare, const Reasons& spent)
      : probes_(risks.with_other_luck()), risks_(std::move(risks)), spare_(spare), spent_(&spent) {}

  /// The budget ran out, or the search was stopped.
  bool is_cut_short() const { return is_cut_short_; }
  bool has_spare() const { return spent_->events + spent_->futures * kEventsPerCopy < spare_ + extra_; }
  void set_extra_spare(std::uint64_t events) { extra_ = events; }
  /// From now on, it tries futures only while it has spare events. No answer after that finds anything.
  void keep_to_spare() { keeps_to_spare_ = true; }
  /// Forgets the probes. Neighbouring moments share their random choices, so they would mislead the next search in the same way.
  void change_luck() { probes_ = probes_.with_other_luck(); }

  /// Empty: the futures ran out.
  std::optional<bool> is_above(std::uint64_t moment, Threshold threshold) { return test(probes_, moment, threshold); }
  std::optional<bool> starts_above(Threshold threshold) { return test(risks_, 0, threshold); }

  /// An event at which the risk seems to cross the threshold, usually the last one.
  std::optional<std::uint64_t> crossing(Threshold threshold) {
    std::uint64_t above = risks_.times().size() - 2;  // just before the violation
    if (is_above(above, threshold) != true) return std::nullopt;
    std::optional<std::uint64_t> below;
    std::uint64_t step = 1;
    while (above > 0 && below != above - 1) {
      step = below ? (above - *below) / 2 : std::min(4 * step, above);
      const std::optional<bool> is_high = is_above(above - step, threshold);
      if (!is_high) return std::nullopt;
      if (*is_high) {
        above -= step;
      } else {
        below = above - step;
      }
    }
    return below ? std::optional(above) : std::nullopt;
  }

  /// Measures the risk before and after an event. Empty: it does not rise significantly.
  std::optional<Turn> confirm(std::uint64_t event) {
    constexpr std::uint64_t kEnough = 9;      // futures
    constexpr std::uint64_t kDoubtful = 28;   // futures; more must be spare ones
    constexpr std::int64_t kSmallRise = 120;  // thousandths
    assert(event > 0);
    for (std::uint64_t futures = 6; futures <= kMostPerMoment; futures += futures / 2) {
      if (futures > kDoubtful && !has_spare()) break;
      if (!ask(risks_, {event - 1, event}, futures)) break;
      const Risks::Gap gap = risks_.gap(event - 1, event);
      if (gap.significant && gap.futures >= kEnough) return turn_at(event);
      if (gap.rise < kSmallRise) break;
    }
    return std::nullopt;
  }

  /// The same turn with as many futures as can be spared. Empty: they show that its rise was chance.
  std::optional<Turn> refined(const Turn& turn) {
    const std::uint64_t event = index(turn.event);
    keep_to_spare();
    for (std::uint64_t futures = turn.after.tried; futures < kMostPerMoment;) {
      futures = std::min(futures + futures / 4, kMostPerMoment);
      if (!ask(risks_, {event - 1, event}, futures)) break;
    }
    if (!risks_.gap(event - 1, event).significant) return std::nullopt;
    return turn_at(event);
  }

 private:
  bool ask(Risks& risks, const std::vector<std::uint64_t>& moments, std::uint64_t futures) {
    if (is_cut_short_ || (keeps_to_spare_ && !has_spare())) return false;
    is_cut_short_ = !risks.ask(moments, futures);
    return !is_cut_short_;
  }

  std::optional<bool> test(Risks& risks, std::uint64_t moment, Threshold threshold) {
    constexpr std::uint64_t kMost = 24;  // futures; the risk is then so near the threshold that either answer will do
    for (std::uint64_t futures = 1; ask(risks, {moment}, futures); ++futures) {
      const Risk risk = risks.at(moment);
      const std::int64_t expected = threshold.percent * static_cast<std::int64_t>(risk.tried);
      const std::int64_t lead = 100 * static_cast<std::int64_t>(risk.failed) - expected;
      if (lead >= threshold.margin || -lead >= threshold.margin || risk.tried >= kMost) return lead > 0;
    }
    return std::nullopt;
  }

  Turn turn_at(std::uint64_t event) const {
    return {.event = EventId{event}, .before = risks_.at(event - 1), .after = risks_.at(event)};
  }

  Risks probes_;  // they choose the candidates, so they cannot also confirm them
  Risks risks_;
  std::uint64_t spare_;
  std::uint64_t extra_ = 0;
  const Reasons* spent_;
  bool keeps_to_spare_ = false;
  bool is_cut_short_ = false;
};

/// The greatest rise among the crossings of all thresholds.
std::optional<Turn> greatest_crossing(BriefSearch& search) {
  constexpr std::size_t kAlwaysTried = 2;  // crossings, unless one is confirmed
  std::optional<Turn> best;
  std::size_t tried = 0;
  for (const Threshold& threshold : kThresholds) {
    if (points_of(best) >= kGreatRise) break;
    if (best || tried == kAlwaysTried) search.keep_to_spare();
    if (tried > 0 && search.starts_above({.percent = threshold.percent}) != false) continue;
    ++tried;
    const std::optional<std::uint64_t> event = search.crossing(threshold);
    const std::optional<Turn> turn = event ? search.confirm(*event) : std::nullopt;
    // Random choices at the start of a node are not a useful answer, unless they explain the failure.
    const bool is_weak_birth = turn && turn->after.at == Time{} && points_of(turn) < kGreatRise;
    if (!is_weak_birth && points_of(turn) > points_of(best)) best = turn;
    if (best) search.set_extra_spare(0);
    search.change_luck();
  }
  return best;
}

}  // namespace

bool answer_briefly(Risks risks, std::uint64_t too_often, std::uint64_t spare, Reasons& out) {
  constexpr std::uint64_t kNearlyAll = 90;  // percent
  const bool is_last_question = too_often >= kNearlyAll;
  out.sought = risks.sought();
  out.turns.clear();
  BriefSearch search(std::move(risks), spare, out);
  if (points_of(out.fault) >= kGreatRise) search.keep_to_spare();
  const auto percent = static_cast<std::int64_t>(too_often);
  bool is_too_often = search.starts_above({.percent = percent, .margin = 80}) == true;
  // This decides which failures count, or that nothing is searched at all, so it deserves a closer look.
  const std::int64_t wide_margin = is_last_question ? 160 : 300;
  if (search.has_spare()) is_too_often = search.starts_above({.percent = percent, .margin = wide_margin}) == true;
  out.inevitable = is_too_often && is_last_question;
  if (!out.fault) search.set_extra_spare(kForAnyAnswer);
  std::optional<Turn> turn = is_too_often ? std::nullopt : greatest_crossing(search);
  out.complete = !search.is_cut_short();
  if (turn) turn = search.refined(*turn);
  if (turn) out.turns.push_back(*turn);
  // If the start was misjudged, the narrower question may still have an answer.
  const bool tries_narrower = !turn && !is_last_question && search.has_spare();
  return !is_too_often && !tries_narrower;
}

std::optional<Turn> fault_briefly(Risks risks, const std::vector<std::uint64_t>& onsets, std::uint64_t spare,
                                  const Reasons& spent) {
  constexpr std::size_t kMost = 8;  // faults
  BriefSearch search(std::move(risks), spare, spent);
  for (std::size_t back = 1; back <= std::min(kMost, onsets.size()); ++back) {
    const std::uint64_t event = onsets[onsets.size() - back];
    const bool was_likely = search.is_above(event - 1, {.percent = 40}) == true;
    if (was_likely) continue;
    const std::optional<Turn> turn = search.confirm(event);
    return turn ? search.refined(*turn) : std::nullopt;
  }
  return std::nullopt;
}

}  // namespace sim::explore
