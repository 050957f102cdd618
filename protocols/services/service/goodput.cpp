#include "protocols/services/service/goodput.hpp"

#include <algorithm>

namespace protocols::services {

namespace {

using Count = Goodput::Count;

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::int64_t kGoodForEachFailure = 4;

/// At the goal, its mean is 0 and its variance 4 for each request.
std::int64_t surplus(std::int64_t good, std::int64_t failed) { return good - kGoodForEachFailure * failed; }

/// 1.7 standard deviations above the goal, such as twelve good requests in a row.
bool clearly_above(std::int64_t good, std::int64_t failed) {
  const std::int64_t lead = surplus(good, failed);
  return lead > 0 && lead * lead >= 12 * (good + failed);
}

/// 4.5 standard deviations below it, such as six failures in a row. An accusation must stand in a sweep of many seeds.
bool clearly_below(std::int64_t good, std::int64_t failed) {
  const std::int64_t lead = surplus(good, failed);
  return lead < 0 && lead * lead >= 81 * (good + failed);
}

/// A stretch of time that ends now.
class Stretch {
 public:
  using Seconds = std::map<std::int64_t, Count>;
  /// The shortest one.
  Stretch(const Seconds& seconds, sim::Time now) : next_(seconds.rbegin()), end_(seconds.rend()) {
    for (; next_ != end_ && next_->first >= now.ns / kSecond - 1; ++next_) count_.add(next_->second);
  }
  /// Goes back by one second in which a request has ended. False: there is none.
  bool grow() {
    if (next_ == end_) return false;
    count_.add(next_->second);
    ++next_;
    return true;
  }
  const Count& count() const { return count_; }

 private:
  Seconds::const_reverse_iterator next_;
  Seconds::const_reverse_iterator end_;
  Count count_;
};

/// Grows to the shortest stretch that is clear, or else as far as it can. Returns whether that one meets the goal.
bool meets_goal(Stretch& stretch) {
  const Count& count = stretch.count();
  while (!clearly_above(count.good, count.failed) && !clearly_below(count.good, count.failed) && stretch.grow()) {
  }
  return surplus(count.good, count.failed) >= 0;
}

/// Grows to the shortest stretch that proves a failure. A shorter one that meets the goal may be a recovery, and ends the search.
bool is_failing(Stretch& stretch, std::int64_t open) {
  const Count& count = stretch.count();
  while (surplus(count.good, count.charged) < 0) {
    if (clearly_below(count.good, count.charged) && surplus(count.good + open, count.charged) < 0) return true;
    if (!stretch.grow()) break;
  }
  return false;
}

}  // namespace

void Goodput::Count::add(const Count& more) {
  good += more.good;
  failed += more.failed;
  charged += more.charged;
}

void Goodput::arrive(sim::NodeId server, std::uint64_t request, sim::Time now, sim::Time deadline) {
  auto& open = servers_[server].open;
  open.emplace_hint(open.end(), request, Open{.arrived = now, .deadline = deadline});
}

void Goodput::answer(sim::NodeId server, std::uint64_t request, sim::Time now, Answer answer) {
  Server& own = servers_[server];
  const auto found = own.open.extract(request);
  if (found.empty()) return;  // it has expired
  const Open& open = found.mapped();
  // A caller that gives up cancels its call at the deadline, and that is no excuse.
  const bool in_time = answer == Answer::ok ? now <= open.deadline : now < open.deadline;
  if (!in_time || answer == Answer::error) return fail(own, open, std::min(now, open.deadline));
  if (answer == Answer::ok) record(own, now, {.good = 1});
}

void Goodput::record(Server& server, sim::Time at, const Count& count) {
  for (Seconds* seconds : {&server.ended, &together_}) {
    const std::int64_t second = at.ns / kSecond;
    const bool is_newest = !seconds->empty() && seconds->rbegin()->first == second;
    Count& sum = is_newest ? seconds->rbegin()->second : (*seconds)[second];
    sum.add(count);
    if (seconds->size() > kMostSeconds) seconds->erase(seconds->begin());
  }
  if (quiet_ && at >= *quiet_) in_quiet_.add(count);
}

void Goodput::fail(Server& server, const Open& request, sim::Time at) {
  record(server, at, {.failed = 1, .charged = quiet_ && request.arrived >= *quiet_ ? 1 : 0});
}

void Goodput::expire(Server& server, sim::Time now) {
  for (auto at = server.open.begin(); at != server.open.end();) {
    if (at->second.deadline >= now) {
      ++at;
      continue;
    }
    fail(server, at->second, at->second.deadline);
    at = server.open.erase(at);
  }
}

// The servers together must meet the goal, because each alone may have too few requests to show it. And none may be in doubt.
Goodput::Verdict Goodput::judge(sim::Time now) {
  std::int64_t open = 0;
  for (auto& [id, server] : servers_) {
    expire(server, now);
    open += static_cast<std::int64_t>(server.open.size());
  }
  if (!quiet_) {
    quiet_ = now;
    open_before_ = open;
  }
  if (in_quiet_.good + in_quiet_.failed == 0) return {.finding = Finding::idle};
  // A backlog that grows has no failures until its deadlines come.
  bool in_doubt = in_quiet_.good == 0 || clearly_below(in_quiet_.good, std::max<std::int64_t>(open - open_before_, 0));
  for (const auto& [id, server] : servers_) {
    Stretch proof(server.ended, now);
    if (is_failing(proof, static_cast<std::int64_t>(server.open.size())))
      return {.finding = Finding::failing, .server = id, .count = proof.count()};
    Stretch own(server.ended, now);
    if (!meets_goal(own) && own.count().charged > 0) in_doubt = true;
  }
  Stretch all(together_, now);
  return {.finding = !in_doubt && meets_goal(all) ? Finding::good : Finding::unclear};
}

}  // namespace protocols::services
