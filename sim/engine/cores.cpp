#include "sim/engine/cores.hpp"

#include <algorithm>
#include <cassert>

namespace sim {

namespace {

constexpr std::int64_t kWhole = 1'000'000'000;  // a whole core, in billionths

std::int64_t part_of(std::int64_t length, std::uint64_t billionths) {
  __extension__ using Wide = __int128;
  return static_cast<std::int64_t>(static_cast<Wide>(length) * static_cast<std::int64_t>(billionths) / kWhole);
}

/// The time to get `amount` at this many billionths per nanosecond, rounded up.
std::int64_t length_for(std::int64_t amount, std::uint64_t billionths) {
  __extension__ using Wide = __int128;
  const auto rate = static_cast<std::int64_t>(billionths);
  const Wide length = (static_cast<Wide>(amount) * kWhole + rate - 1) / rate;
  return static_cast<std::int64_t>(std::min<Wide>(length, Duration::longest().ns));
}

}  // namespace

Cores::Share& Cores::find(NodeId process) {
  const auto at =
      std::lower_bound(shares_.begin(), shares_.end(), process, [](const Share& s, NodeId id) { return s.process < id; });
  if (at != shares_.end() && at->process == process) return *at;
  Share fresh;
  fresh.process = process;
  return *shares_.insert(at, std::move(fresh));
}

void Cores::set_speed(Time now, std::uint64_t speed) {
  advance(now);
  speed_ = speed;
  look_ahead();
}

void Cores::add(Time now, NodeId process, std::uint64_t number, Duration work) {
  assert(work > Duration{});
  advance(now);
  Share& share = find(process);
  share.waiting.push_back({work.ns, number});
  begin_work(share);
  refill(share);
  divide();
  look_ahead();
}

void Cores::halt(Time now, NodeId process, bool halted) {
  advance(now);
  Share& share = find(process);
  share.halted = halted;
  refill(share);  // periods may have begun while it stood still
  divide();
  look_ahead();
}

void Cores::drop(Time now, NodeId process) {
  advance(now);
  used_by_ended_ = used_by_ended_ + use(process).used;
  std::erase_if(shares_, [&](const Share& s) { return s.process == process; });
  std::erase_if(done_, [&](const auto& d) { return d.first == process; });
  divide();
  look_ahead();
}

bool Cores::take_done(Time now, NodeId& process, std::uint64_t& number) {
  advance(now);
  if (done_.empty()) return false;
  process = done_.front().first;
  number = done_.front().second;
  done_.erase(done_.begin());
  return true;
}

CpuUse Cores::use(NodeId process) const {
  const auto at = std::find_if(shares_.begin(), shares_.end(), [&](const Share& s) { return s.process == process; });
  return at == shares_.end() ? CpuUse{} : at->use;
}

Duration Cores::used() const {
  Duration out = used_by_ended_;
  for (const Share& share : shares_) out = out + share.use.used;
  return out;
}

// Goes from one change to the next, because all rates are constant in between.
void Cores::advance(Time now) {
  assert(now >= now_);
  while (next_ <= now) {
    const Time at = next_;
    for (Share& share : shares_) pass(share, at);
    now_ = at;
    for (Share& share : shares_) {
      while (!share.begun.empty() && share.begun.front().left <= share.served) {
        done_.emplace_back(share.process, share.begun.front().number);
        share.begun.erase(share.begun.begin());
      }
      begin_work(share);
      refill(share);
    }
    divide();
    look_ahead();
  }
  for (Share& share : shares_) pass(share, now);
  now_ = now;
}

void Cores::pass(Share& share, Time until) {
  const std::int64_t length = (until - now_).ns;
  if (share.throttled && !share.halted && !share.begun.empty())
    share.use.throttled_for = share.use.throttled_for + Duration{length};
  if (!share.wants()) return;
  const std::int64_t got = part_of(length, share.rate);
  const std::int64_t together = got * static_cast<std::int64_t>(share.begun.size());
  share.served += part_of(got, speed_);
  share.spent += together;
  share.use.used = share.use.used + Duration{together};
}

// Starts the next pieces in line on free cores, as if this process were alone.
void Cores::begin_work(Share& share) const {
  if (share.begun.empty()) share.served = 0;
  while (!share.waiting.empty() && (count_ == 0 || share.begun.size() < count_)) {
    Piece piece = share.waiting.front();
    share.waiting.pop_front();
    piece.left += share.served;
    const auto at = std::upper_bound(share.begun.begin(), share.begun.end(), piece,
                                     [](const Piece& a, const Piece& b) { return a.left < b.left; });
    share.begun.insert(at, piece);
  }
}

// A new period brings a new quota. A used-up quota stops the process.
void Cores::refill(Share& share) {
  if (share.limits.cpu_quota == Duration{}) return;
  const std::int64_t period = now_.ns / share.limits.cpu_period.ns;
  if (period != share.period && !share.begun.empty()) {
    share.period = period;
    share.spent = 0;
    share.throttled = false;
    ++share.use.periods;
  }
  if (!share.throttled && !share.begun.empty() && share.spent >= share.limits.cpu_quota.ns) {
    share.throttled = true;
    ++share.use.throttled;
  }
}

// A process that wants less than its share by weight gets all that it wants. The others divide the rest in the same way.
void Cores::divide() {
  std::uint64_t wanted = 0;
  for (const Share& share : shares_) wanted += share.wants() ? share.begun.size() : 0;
  for (Share& share : shares_) share.rate = share.wants() ? kWhole : 0;
  if (count_ == 0 || wanted <= count_) return;
  std::uint64_t weights = 0;
  std::vector<Share*> scarce;
  for (Share& share : shares_) {
    if (!share.wants()) continue;
    scarce.push_back(&share);
    weights += share.limits.cpu_weight;
  }
  std::uint64_t left = std::uint64_t{count_} * kWhole;
  const auto part = [&](const Share& share) { return left / weights * share.limits.cpu_weight; };
  for (bool settled = false; !settled;) {
    const auto modest =
        std::find_if(scarce.begin(), scarce.end(), [&](const Share* s) { return s->begun.size() * kWhole <= part(*s); });
    settled = modest == scarce.end();
    if (settled) break;
    left -= (*modest)->begun.size() * kWhole;
    weights -= (*modest)->limits.cpu_weight;
    scarce.erase(modest);
  }
  for (Share* share : scarce) share->rate = std::max<std::uint64_t>(1, part(*share) / share->begun.size());
}

void Cores::look_ahead() {
  next_ = Time::max();
  for (const Share& share : shares_) next_ = std::min(next_, due(share));
}

Time Cores::due(const Share& share) const {
  if (share.halted || share.begun.empty()) return Time::max();
  const bool limited = share.limits.cpu_quota > Duration{};
  const Time refill = limited ? Time{} + share.limits.cpu_period * (share.period + 1) : Time::max();
  if (share.throttled) return refill;
  const std::int64_t work = length_for(share.begun.front().left - share.served, speed_);
  const Time done = now_ + Duration{std::max<std::int64_t>(0, length_for(std::max<std::int64_t>(0, work), share.rate))};
  if (!limited) return done;
  const auto pieces = static_cast<std::int64_t>(share.begun.size());
  const std::int64_t quota = (share.limits.cpu_quota.ns - share.spent + pieces - 1) / pieces;
  return std::min({done, refill, now_ + Duration{length_for(std::max<std::int64_t>(0, quota), share.rate)}});
}

}  // namespace sim
