#include "sim/scenario/judges/storms.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/check/referee.hpp"
#include "sim/core/numerals.hpp"

namespace sim::verdicts {

namespace {

constexpr std::uint64_t kStepsBetweenLooks = 256;  // of a calm run
constexpr std::uint64_t kCalmMessages = 256;       // under way, and a few more for each node
constexpr std::uint64_t kCalmMessagesPerNode = 4;
constexpr std::uint64_t kCalmEventsAtOnce = 1'024;
/// A token may pass each node of a network without latency, several times.
constexpr std::uint64_t kEventsAtOncePerNode = 16;

/// A timer that sets itself again after a nanosecond stops the clock as well. The more nodes, the more events a run rightly has.
constexpr std::uint64_t kStillNanosecondsPerEvent = 16;
/// Growth is exponential if so many doublings take about as long as the same number before them. Linear growth takes eight times.
constexpr std::size_t kDoublingsCompared = 3;

/// No request passes so many nodes.
constexpr std::uint8_t kLongChain = 64;
/// What doubles at every few steps is a flood before its chains are long. It shows by how little timers and clients have sent.
constexpr std::uint8_t kAmplifiedChain = 8;
constexpr std::uint64_t kAmplification = 32;
/// Where each message is answered by a hundred, the memory is full even before that.
constexpr std::uint8_t kShortChain = 3;
/// A round in which all nodes write to all has one message on each link, however many that makes.
constexpr std::uint64_t kMessagesOnCrowdedLink = 8;
/// With this many times the limit under way, a storm need not crowd its links.
constexpr std::uint64_t kBeyondAnyRound = 16;

/// The length from which a chain is out of control. `paced`: the messages that timers and clients have sent.
std::uint8_t runaway_length(std::uint64_t backlog, std::uint64_t paced, std::uint64_t limit) {
  if (backlog >= limit) return kShortChain;
  return backlog / kAmplification >= paced ? kAmplifiedChain : kLongChain;
}

/// A chain must be known for as long as its message waits, and a wide storm overshoots a low limit by far.
std::uint64_t capacity_for(std::uint64_t limit) { return std::clamp(limit, std::uint64_t{1} << 20U, std::uint64_t{1} << 28U) * 4; }

/// The messages under way, by the counters. It may be too high: a crash drops those that wait at a busy node without counting them.
std::uint64_t backlog_of(const Counters& n) {
  const std::uint64_t begun = n.sent + n.duplicated + n.within;
  const std::uint64_t ended = n.delivered + n.lost + n.cut + n.omitted + n.to_down + n.corrupt;
  return begun - std::min(begun, ended);
}

/// The events that have happened, and those that messages will make.
std::uint64_t work_of(const Counters& counters) { return counters.events + backlog_of(counters); }

/// The messages under way that runaway chains have sent, if they are the most, and crowd their links.
std::optional<Culprits> storm_among_messages(const World& world, const Chains& chains, std::uint64_t paced, std::uint64_t limit) {
  const std::vector<const Event*> messages = world.pending_messages();
  const std::uint8_t runaway = runaway_length(messages.size(), paced, limit);
  Culprits culprits;
  std::vector<std::pair<NodeId, NodeId>> links;
  for (const Event* message : messages) {
    if (chains.length_at(message->cause) + 1 < runaway) continue;
    culprits.add(message->what.type().name, message->from);
    links.emplace_back(message->from, message->to);
  }
  if (culprits.total() < kCalmMessages || culprits.total() * 2 < messages.size()) return std::nullopt;
  std::ranges::sort(links);
  const auto distinct = static_cast<std::uint64_t>(std::unique(links.begin(), links.end()) - links.begin());
  const bool is_crowded = culprits.total() >= distinct * kMessagesOnCrowdedLink || culprits.total() / kBeyondAnyRound >= limit;
  return is_crowded ? std::optional(std::move(culprits)) : std::nullopt;
}

Culprits pending_messages_and_timers(const World& world) {
  Culprits out;
  for (const Event* message : world.pending_messages()) out.add(message->what.type().name, message->from);
  for (std::uint32_t node = 0; node < world.size(); ++node)
    world.for_each_timer(NodeId{node}, [&](const Payload& timer, Time) { out.add(timer.type().name, NodeId{node}); });
  return out;
}

bool is_exponential(std::span<const Time> doublings) {
  if (doublings.size() <= 2 * kDoublingsCompared) return false;
  const std::span<const Time> last = doublings.last(2 * kDoublingsCompared + 1);
  const Duration earlier = last[kDoublingsCompared] - last.front();
  const Duration later = last.back() - last[kDoublingsCompared];
  return later > Duration{} && later <= earlier * 2 && earlier <= later * 2;
}

Undecided storm(const World& world, const std::string& what, std::uint64_t limit) {
  return {.limit = Limit::storm,
          .reason = what + R"(. The run was stopped; "storm_limit" is )" + std::to_string(limit) + " events, pending ones included",
          .where = {.at = world.now(), .event = world.last().event}};
}

/// The keys with the greatest counts first.
template <class Map, class Count>
auto by_count(const Map& map, Count count_of) {
  std::vector<std::pair<std::uint64_t, typename Map::key_type>> out;
  out.reserve(map.size());
  for (const auto& [key, value] : map) out.emplace_back(count_of(value), key);
  std::stable_sort(out.begin(), out.end(), [](const auto& a, const auto& b) { return a.first > b.first; });
  return out;
}

std::string senders_text(const std::map<NodeId, std::uint64_t>& senders, const Directory& directory) {
  constexpr std::size_t kMaxSenders = 3;
  const auto sorted = by_count(senders, std::identity());
  std::string out;
  for (std::size_t i = 0; i < std::min(sorted.size(), kMaxSenders); ++i) {
    if (i > 0) out += i + 1 == sorted.size() ? " and " : ", ";
    out += directory.node_names[index(sorted[i].second)];
  }
  return sorted.size() > kMaxSenders ? out + " and " + std::to_string(sorted.size() - kMaxSenders) + " more" : out;
}

}  // namespace

std::uint8_t Chains::length_at(EventId event) const {
  if (index(event) < first_) return 0;
  const std::uint64_t number = index(event) - first_;
  return number < count_ && count_ - number <= capacity_ ? lengths_[number % capacity_] : 0;
}

std::uint8_t Chains::add(const Step& step, bool continues) {
  if (index(step.event) != first_ + count_) {  // a program has stepped or replaced the world of its run
    first_ = index(step.event);
    count_ = 0;
    lengths_.clear();
  }
  const auto length = static_cast<std::uint8_t>(continues ? std::min<unsigned>(length_at(step.cause) + 1U, kLongChain) : 0U);
  if (count_ < capacity_) lengths_.emplace_back();
  lengths_[count_ % capacity_] = length;
  ++count_;
  return length;
}

void Culprits::add(std::string_view type, NodeId sender) {
  OfType& of_type = types_[type];
  ++of_type.count;
  ++of_type.senders[sender];
  ++total_;
}

std::string Culprits::text(const Directory& directory) const {
  constexpr std::size_t kMaxTypes = 3;
  const auto sorted = by_count(types_, [](const OfType& type) { return type.count; });
  std::string out;
  for (const auto& [count, type] : std::span(sorted).first(std::min(sorted.size(), kMaxTypes))) {
    const std::uint64_t percent = count * 100 / total_;
    if (percent == 0 && !out.empty()) break;
    if (!out.empty()) out += ", ";
    out += std::string(type) + " (" + std::to_string(percent) + "%, from " + senders_text(types_.at(type).senders, directory) + ")";
  }
  return out;
}

std::optional<Undecided> StormJudge::see(const World& world, std::uint64_t limit) {
  std::optional<Undecided> found = see_time(world, limit);
  if (!found) found = see_messages(world, limit);
  if (!found) found = see_queue(world, limit);
  next_look_ = steps_of(world) + (surge_ || standstill_ ? 1 : kStepsBetweenLooks);
  return found;
}

// A storm is a backlog that runaway chains double again and again. Beyond the messages that it adds, one doubling counts for at
// most half of the limit. So steady traffic, however long, does not become a storm by one burst.
std::optional<Undecided> StormJudge::see_messages(const World& world, std::uint64_t limit) {
  const std::uint64_t backlog = backlog_of(world.counters());
  const std::uint64_t observations = world.observations().last();
  if (surge_ && backlog < surge_->level / 4) surge_.reset();
  if (!surge_) {
    if (backlog <= kCalmMessages + kCalmMessagesPerNode * world.size()) return std::nullopt;
    surge_ = {.began = world.now(),
              .chains = Chains(world, capacity_for(limit)),
              .level = backlog,
              .work = work_of(world.counters()),
              .observations = observations};
    return std::nullopt;
  }
  // A client that gets an answer and asks again paces its messages as a timer does.
  const bool is_paced = world.last().kind != EventKind::message || observations != surge_->observations;
  const std::uint8_t chain = surge_->chains.add(world.last(), !is_paced);
  surge_->observations = observations;
  if (chain == 1) ++surge_->paced;
  if (backlog < surge_->level * 2) return std::nullopt;

  const std::optional<Culprits> culprits = storm_among_messages(world, surge_->chains, surge_->paced, limit);
  const std::uint64_t work = work_of(world.counters());
  const std::uint64_t counted = std::min(work - surge_->work, std::max(limit - limit / 2, backlog - surge_->level));
  surge_->stormy_work = culprits ? surge_->stormy_work + counted : 0;
  surge_->level = backlog;
  surge_->work = work;
  if (surge_->stormy_work < limit) return std::nullopt;
  return storm(world,
               "a storm of messages began at " + to_text(check::in_whole_ms(surge_->began - Time{})) + ", and " +
                   grouped(culprits->total()) + " are under way. These multiply: " + culprits->text(world.directory()),
               limit);
}

// A message may set a timer that sends more, and a timer may set two. No chain shows that, since most timers are harmless.
std::optional<Undecided> StormJudge::see_queue(const World& world, std::uint64_t limit) {
  const std::uint64_t pending = world.pending();
  if (pending < queue_level_ / 4) {
    queue_level_ = 0;
    doublings_.clear();
  }
  if (pending < std::max(queue_level_ * 2, kCalmMessages + kCalmMessagesPerNode * world.size())) return std::nullopt;
  queue_level_ = pending;
  doublings_.push_back(world.now());
  if (pending < limit || !is_exponential(doublings_)) return std::nullopt;
  const Culprits culprits = pending_messages_and_timers(world);
  return storm(world,
               "a storm of messages or timers began at " + to_text(check::in_whole_ms(doublings_.front() - Time{})) + ", and " +
                   grouped(culprits.total()) + " are pending. These multiply: " + culprits.text(world.directory()),
               limit);
}

std::optional<Undecided> StormJudge::see_time(const World& world, std::uint64_t limit) {
  const std::uint64_t events = world.counters().events;
  const auto passed = static_cast<std::uint64_t>((world.now() - instant_).ns);
  if (events < instant_since_ || passed > (events - instant_since_) * kStillNanosecondsPerEvent / world.size()) {
    instant_ = world.now();
    instant_since_ = events;
    standstill_.reset();
  }
  if (!standstill_) {
    if (events - instant_since_ >= kCalmEventsAtOnce) standstill_ = {.chains = Chains(world, capacity_for(limit))};
    return std::nullopt;
  }
  const Step& step = world.last();
  const std::uint8_t chain = standstill_->chains.add(step, step.kind != EventKind::fault);
  if (chain < (world.pending() >= limit ? kShortChain : kLongChain)) return std::nullopt;
  Culprits& culprits = standstill_->culprits;
  culprits.add(step.what == nullptr ? "a start or a sync" : step.what->name,
               step.kind == EventKind::message ? step.from : step.node);
  // Where each event plans a hundred more, the memory is full before enough of them have happened.
  const std::uint64_t count = std::max<std::uint64_t>(culprits.total(), world.pending() / kBeyondAnyRound);
  if (count - std::min(count, kEventsAtOncePerNode * world.size()) < limit) return std::nullopt;
  return storm(world,
               std::string(passed == 0 ? "no" : "hardly any") + " time passes since " + to_text(instant_) + ", in " +
                   grouped(events - instant_since_) + " events. These repeat: " + culprits.text(world.directory()),
               limit);
}

}  // namespace sim::verdicts
