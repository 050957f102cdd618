// Autoscaling groups: their size, the health of their instances, their balance over zones, and their balancers.
#include <algorithm>
#include <utility>

#include "protocols/platform/cloud/node.hpp"

namespace protocols::cloud {

namespace {

/// The instances of a group by zone, oldest first.
using Spread = std::map<std::string, std::vector<std::uint32_t>>;

std::vector<std::string> emptiest_first(const Spread& spread) {
  std::vector<std::string> out;
  out.reserve(spread.size());
  for (const auto& [zone, instances] : spread) out.push_back(zone);
  std::stable_sort(out.begin(), out.end(), [&](const auto& a, const auto& b) { return spread.at(a).size() < spread.at(b).size(); });
  return out;
}

Ratio share_of(std::uint64_t part, std::uint64_t whole) {
  __extension__ using Wide = unsigned __int128;
  return {static_cast<std::uint64_t>(Wide{part} * Ratio::kOne / whole)};
}

}  // namespace

std::vector<std::string> Node::zones_of(const Group& group) const {
  return group.zones.empty() ? std::vector<std::string>(zones.begin(), zones.end()) : group.zones;
}

// A run begins with its groups in place, and does not wait for them to boot.
void Node::found(sim::Ctx& ctx) {
  fleet.put(Size{.group = kFounding});
  for (std::uint32_t group = 0; group < config.groups.size(); ++group) {
    fleet.put(Size{.group = group, .desired = config.groups[group].desired});
    reconcile(ctx, group, true);
  }
}

void Node::on(sim::Ctx& ctx, const Tick& timer) {
  if (!founded()) found(ctx);
  for (const NodeId rack : racks(ctx)) {
    const auto known = fleet.racks.find(rack);
    if (known == fleet.racks.end() || ctx.steady_now() - known->second.heard > config.patience()) send_plan(ctx, rack);
  }
  for (std::uint32_t group = 0; group < config.groups.size(); ++group) {
    replace_unhealthy(ctx, group);
    scale(ctx, group);
    reconcile(ctx, group);
  }
  commit(ctx);
  register_targets(ctx);
  ctx.set_timer(timer, config.heartbeat);
}

// ---- the size -------------------------------------------------------------------------------------------------------

bool Node::warm(const Instance& instance, Time now) const {
  if (instance.state() != State::running || !instance.stays()) return false;
  return instance.booted || now - instance.since() >= config.groups[*instance.group].warmup;
}

void Node::scale(sim::Ctx& ctx, std::uint32_t number) {
  const Group& group = config.groups[number];
  const Time now = ctx.steady_now();
  Metrics& seen = metrics[number];
  if (now - seen.began < group.period) return;
  Sample sample;
  if (seen.offered_us > 0) sample.cpu = share_of(seen.used_us, seen.offered_us);
  const std::uint64_t targets = group.balancer.empty() ? 0 : targets_of(group.balancer).size();
  if (targets > 0)
    sample.requests = share_of(seen.requests * 1000, targets * static_cast<std::uint64_t>((now - seen.began).ns / 1'000'000));
  seen = {.began = now, .samples = std::move(seen.samples)};
  if (seen.samples.size() >= std::max(group.high_periods, group.low_periods)) seen.samples.erase(seen.samples.begin());
  seen.samples.push_back(sample);

  Size size = fleet.sizes.at(number);
  Census census{.desired = size.desired};
  for (const std::uint32_t member : fleet.members[number]) {
    if (fleet[member].stays()) ++(warm(fleet[member], now) ? census.warm : census.warming);
  }
  size.desired = tracked_size(group, census, seen.samples);
  bool cooling = size.stepped && now - *size.stepped < group.cooldown;
  BUG(cooldown_ignored) cooling = false;
  const std::uint32_t stepped = cooling ? census.desired : stepped_size(group, census.desired, seen.samples);
  if (size.desired == census.desired && stepped != census.desired) {
    size = {.group = number, .desired = stepped, .stepped = now};
    ctx.tell(Stepped{number});
  }
  if (size.desired == census.desired) return;
  ctx.expect("sizes-within-bounds", size.desired >= group.min && size.desired <= group.max);
  ctx.mark(size.desired > census.desired ? "scaled-out" : "scaled-in");
  ctx.note(group.name + " should have " + std::to_string(size.desired) + " instances");
  if (size.desired < census.desired) seen.samples.clear();  // they describe a larger group
  fleet.put(size);
}

// An instance that no longer runs is replaced at once. One that only fails the balancer's check waits until less than a tenth of
// the group is missing or warms up, so that a short trouble or a wrong check does not end them all (EC2 Auto Scaling, "How Amazon
// EC2 Auto Scaling minimizes downtime").
void Node::replace_unhealthy(sim::Ctx& ctx, std::uint32_t number) {
  const Group& group = config.groups[number];
  const Time now = ctx.steady_now();
  const auto replace = [&](std::uint32_t member) {
    ctx.mark("replaced");
    move(ctx, fleet[member], State::shutting_down);
  };
  std::vector<std::uint32_t> refused;
  for (const std::uint32_t member : std::set<std::uint32_t>(fleet.members[number])) {
    const Instance& instance = fleet[member];
    const auto last = vitals.find(member);
    bool judged = last != vitals.end() && now - instance.since() >= group.grace;
    BUG(impaired_kept) judged = false;
    const bool silent = now - fleet.racks.at(instance.rack).heard > config.patience();
    if (silent || (judged && last->second.failed)) {
      replace(member);
    } else if (judged && last->second.refused && group.health == Health::balancer) {
      refused.push_back(member);
    }
  }
  const std::int64_t desired = fleet.sizes.at(number).desired;
  const std::int64_t batch = std::max<std::int64_t>(desired / 10, 1);
  for (const std::uint32_t member : refused) {
    const auto is_warm = [&](std::uint32_t other) { return warm(fleet[other], now); };
    if (desired - std::count_if(fleet.members[number].begin(), fleet.members[number].end(), is_warm) >= batch) return;
    replace(member);
  }
}

// Instances leave only when none boots, so that a replacement serves before the one that it replaces has gone.
void Node::reconcile(sim::Ctx& ctx, std::uint32_t number, bool booted) {
  const Group& group = config.groups[number];
  const std::uint32_t desired = fleet.sizes.at(number).desired;
  Spread spread;
  for (const std::string& zone : zones_of(group)) spread[zone];
  std::uint32_t size = 0;
  bool boots = false;
  std::vector<std::uint32_t> noticed;
  for (const std::uint32_t member : fleet.members[number]) {
    const Instance& instance = fleet[member];
    if (instance.noticed && !instance.draining) noticed.push_back(member);
    if (!instance.stays()) continue;
    spread[instance.zone].push_back(member);
    boots = boots || instance.state() == State::pending;
    ++size;
  }
  const std::uint32_t image = *config.image(group.image);
  for (; size < desired; ++size) {
    std::vector<std::string> choices = emptiest_first(spread);
    BUG(full_zone_blocks) choices.resize(1);
    const auto zone = std::find_if(choices.begin(), choices.end(), [&](const std::string& one) {
      return launch(ctx, {.name = group.name, .image = image, .group = number, .zone = one, .booted = booted}) == Code::ok;
    });
    if (zone == choices.end()) return;
    spread[*zone].push_back(static_cast<std::uint32_t>(fleet.instances.size()));
    boots = true;
  }
  if (boots) return;
  for (const std::uint32_t member : noticed) leave(ctx, fleet[member]);
  if (size == desired) return rebalance(ctx, number, spread);
  for (; size > desired; --size) {
    std::vector<std::uint32_t>& fullest = spread[emptiest_first(spread).back()];
    leave(ctx, fleet[fullest.front()]);
    fullest.erase(fullest.begin());
  }
}

// One instance at a time moves, by a launch before the termination if an address is free. Volumes cannot leave their zone.
void Node::rebalance(sim::Ctx& ctx, std::uint32_t number, Spread& spread) {
  const Group& group = config.groups[number];
  const std::uint32_t image = *config.image(group.image);
  const std::vector<std::string> order = emptiest_first(spread);
  const std::vector<std::uint32_t>& fullest = spread[order.back()];
  if (config.images[image].volume > 0) return;
  for (const std::string& zone : order) {
    if (spread[zone].size() + 1 >= fullest.size()) return;
    if (!room_for(ctx, image, zone)) continue;
    ctx.mark("rebalanced");
    if (launch(ctx, {.name = group.name, .image = image, .group = number, .zone = zone}) != Code::ok)
      leave(ctx, fleet[fullest.front()]);
    return;
  }
}

void Node::leave(sim::Ctx& ctx, Instance instance) {
  const Group& group = config.groups[*instance.group];
  if (group.balancer.empty() || !instance.serving) return move(ctx, std::move(instance), State::shutting_down);
  instance.draining = true;
  instance.due = std::min(instance.noticed ? *instance.due : Time::max(), ctx.steady_now() + group.drain);
  arm(ctx, instance);
  fleet.put(std::move(instance));
}

// ---- balancers ------------------------------------------------------------------------------------------------------

std::vector<NodeId> Node::targets_of(const std::string& balancer) const {
  std::vector<NodeId> out;
  for (std::uint32_t group = 0; group < config.groups.size(); ++group) {
    if (config.groups[group].balancer != balancer) continue;
    for (const std::uint32_t member : fleet.members[group]) {
      const Instance& instance = fleet[member];
      if (instance.serving && !instance.draining) out.push_back(fleet.subnets[instance.image].addresses[*instance.address]);
    }
  }
  std::sort(out.begin(), out.end());
  return out;
}

void Node::register_targets(sim::Ctx& ctx) const {
  std::set<std::string> balancers;
  for (const Group& group : config.groups) {
    if (group.balancer.empty() || !balancers.insert(group.balancer).second) continue;
    const balancer::Targets targets{fleet.version, targets_of(group.balancer)};
    for (const NodeId node : ctx.members(group.balancer)) ctx.send(node, targets);
  }
}

// A verdict counts for an instance only if the balancer knew of it: the address may have been another's.
void Node::on(sim::Ctx& ctx, NodeId from, const balancer::TargetHealth& health) {
  const auto [last, first] = requests.try_emplace(from, health.requests);
  const std::uint64_t more = health.requests - std::min(health.requests, std::exchange(last->second, health.requests));
  for (std::uint32_t group = 0; group < config.groups.size(); ++group) {
    if (config.groups[group].balancer != ctx.group_of(from)) continue;
    metrics[group].requests += more;
    for (const std::uint32_t member : fleet.members[group]) {
      const Instance& instance = fleet[member];
      if (!instance.serving || health.version <= instance.version) continue;
      const NodeId address = fleet.subnets[instance.image].addresses[*instance.address];
      vitals[member].refused = std::find(health.failing.begin(), health.failing.end(), address) != health.failing.end();
    }
  }
}

}  // namespace protocols::cloud
