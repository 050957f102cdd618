#include "sim/shrink/risks.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace sim::explore {

Risks::Risks(const std::vector<Time>& times, Sought sought, const Fates& fates, Reasons& out, Budget budget)
    : times_(&times), sought_(std::move(sought)), fates_(&fates), out_(&out), budget_(budget) {}

Risks Risks::with_other_luck() const {
  constexpr std::uint64_t kApart = 1'000'000;  // more futures than any moment gets
  Risks other(*times_, sought_, *fates_, *out_, budget_);
  other.first_luck_ = first_luck_ + kApart;
  return other;
}

bool Risks::ask(const std::vector<std::uint64_t>& moments, std::uint64_t futures) {
  std::vector<Future> wanted;
  for (const std::uint64_t moment : moments) {
    for (std::uint64_t i = known_[moment].size(); i < futures; ++i) wanted.push_back({.after = moment, .luck = first_luck_ + i});
  }
  std::sort(wanted.begin(), wanted.end(),
            [](const Future& a, const Future& b) { return a.after != b.after ? a.after < b.after : a.luck < b.luck; });
  wanted.erase(std::unique(wanted.begin(), wanted.end(),
                           [](const Future& a, const Future& b) { return a.after == b.after && a.luck == b.luck; }),
               wanted.end());
  if (wanted.empty()) return true;
  if (out_->events >= budget_.work || (out_->futures + wanted.size()) * budget_.price > budget_.work) return false;
  const auto answers = (*fates_)(sought_, times_->size() - 1, wanted);
  if (!answers) return false;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    known_[wanted[i].after].push_back((*answers)[i].fails);
    out_->events += (*answers)[i].events;
  }
  out_->futures += wanted.size();
  return true;
}

Risk Risks::at(std::uint64_t moment) const {
  const std::vector<bool>& fates = known_.at(moment);
  return {moment, (*times_)[moment], static_cast<std::uint64_t>(std::count(fates.begin(), fates.end(), true)), fates.size()};
}

std::uint64_t Risks::known_until(std::uint64_t moment) const { return std::prev(known_.upper_bound(moment))->first; }

Risks::Gap Risks::gap(std::uint64_t from, std::uint64_t to) const {
  assert(from < to);
  const std::vector<bool>& before = known_.at(from);
  const std::vector<bool>& after = known_.at(to);
  const std::size_t both = std::min(before.size(), after.size());
  std::int64_t worse = 0;
  std::int64_t better = 0;
  for (std::size_t i = 0; i < both; ++i) {
    worse += !before[i] && after[i] ? 1 : 0;
    better += before[i] && !after[i] ? 1 : 0;
  }
  const std::int64_t rise = worse - better;
  if (rise <= 0) return {.from = from, .to = to, .futures = both};
  return {.from = from,
          .to = to,
          .futures = both,
          .rise = 1000 * rise / static_cast<std::int64_t>(both),
          .significant = 4 * rise * rise >= 25 * (worse + better)};
}

std::vector<Risks::Gap> Risks::gaps() const {
  std::vector<Gap> out;
  for (auto to = known_.begin(); to != known_.end(); ++to) {
    if (to == known_.begin()) continue;
    const Gap between = gap(std::prev(to)->first, to->first);
    if (between.rise > 0) out.push_back(between);
  }
  std::stable_sort(out.begin(), out.end(), [](const Gap& a, const Gap& b) { return a.rise > b.rise; });
  return out;
}

}  // namespace sim::explore
