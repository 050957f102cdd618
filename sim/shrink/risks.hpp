// Risks: the futures that a search for reasons has tried, by moment.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/shrink/why.hpp"

namespace sim::explore {

/// A copy of a run takes about as long as this many events.
inline constexpr std::uint64_t kEventsPerCopy = 50;

/// The risk at the moments of one run. Every moment is tried with the same sets of random choices. So a message has the same
/// latency and loss after each moment. Two moments then differ only by the events between them.
class Risks {
 public:
  /// What a search may use.
  struct Budget {
    std::uint64_t work = 0;
    std::uint64_t price = 0;  ///< of each future; 0: a future costs its own events
    bool dear = false;
  };

  /// The risk seems to rise between two moments.
  struct Gap {
    std::uint64_t from = 0;
    std::uint64_t to = 0;
    std::uint64_t futures = 0;  ///< that both moments have
    std::int64_t rise = 0;      ///< in thousandths
    bool significant = false;   ///< two and a half standard deviations
  };

  /// `times` has the time of each event up to the violation. `out` counts the futures and their events.
  Risks(const std::vector<Time>& times, Sought sought, const Fates& fates, Reasons& out, Budget budget);

  const std::vector<Time>& times() const { return *times_; }
  const Sought& sought() const { return sought_; }
  std::uint64_t work() const { return budget_.work; }
  bool dear() const { return budget_.dear; }

  /// The same question with no future tried, and with random choices that this object never uses.
  Risks with_other_luck() const;

  /// Tries each moment with this number of futures. False: the budget ran out, or the search was stopped.
  bool ask(const std::vector<std::uint64_t>& moments, std::uint64_t futures);

  Risk at(std::uint64_t moment) const;
  /// The last moment that was tried, up to this one.
  std::uint64_t known_until(std::uint64_t moment) const;
  /// Both moments must have been tried.
  Gap gap(std::uint64_t from, std::uint64_t to) const;
  /// The gaps between neighbouring moments that have a rise, the greatest first.
  std::vector<Gap> gaps() const;

 private:
  const std::vector<Time>* times_;
  Sought sought_;
  const Fates* fates_;
  Reasons* out_;
  Budget budget_;
  std::uint64_t first_luck_ = 1;
  std::map<std::uint64_t, std::vector<bool>> known_;  // by moment: whether the run fails with each set of random choices
};

}  // namespace sim::explore
