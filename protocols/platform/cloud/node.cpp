// The life cycle of instances, as the control plane and its racks agree on it.
#include "protocols/platform/cloud/node.hpp"

#include <algorithm>
#include <utility>

namespace protocols::cloud {

namespace {

/// On the disk: the settings that the records refer to by number.
struct Layout {
  std::uint64_t digest = 0;
  SIM_DESCRIBE(Layout, digest)
};

}  // namespace

void Node::start(sim::Ctx& ctx) {
  const Layout layout{sim::digest_of(std::pair(fleet.types, std::pair(config.images, config.groups)))};
  const auto before = ctx.saved<Layout>();
  ctx.expect("layout-is-fixed", before == layout || before == Layout{});
  if (before != layout && before != Layout{}) return;
  ctx.save(layout);
  prefix = ctx.group() == "cloud" ? "i-" : ctx.group() + "-i-";
  launches = resilience::TokenBucket({.burst = config.launch_burst, .count = config.launch_rate});
  for (const NodeId rack : racks(ctx)) zones.emplace(ctx.zone_of(rack));
  for (std::size_t i = 0; i < config.images.size(); ++i) {
    const Runs& runs = config.images[i].runs;
    Subnet& subnet = fleet.subnets[i];
    if (!runs.system.empty()) subnet.addresses = ctx.declare(runs.system, subnet.holders.size(), runs.program);
    ctx.expect("images-run", subnet.addresses.size() == subnet.holders.size(), [&] {
      return "the settings of " + runs.system + " do not go with " + std::to_string(subnet.holders.size()) + " addresses";
    });
    if (subnet.addresses.size() != subnet.holders.size()) subnet = {};
  }
  for (const Group& group : config.groups) {
    for (const std::string& zone : group.zones) {
      ctx.expect("zones-have-racks", zones.contains(zone), [&] { return group.name + " names " + zone + ", which has no rack"; });
    }
  }
  const auto log = ctx.log<Change>("fleet");
  for (std::uint64_t i = log.first(); i <= log.last(); ++i) fleet.replay(log.at(i));
  for (auto& [node, rack] : fleet.racks) rack.heard = ctx.steady_now();
  for (Metrics& one : metrics) one.began = ctx.steady_now();
  for (const Instance& instance : fleet.instances) arm(ctx, instance);
  for (const NodeId rack : racks(ctx)) send_plan(ctx, rack);
  register_targets(ctx);
  ctx.set_timer(Tick{}, 1_s);
}

std::vector<NodeId> Node::racks(const sim::Ctx& ctx) const {
  std::vector<NodeId> out;
  for (const std::string& system : config.racks) out.insert(out.end(), ctx.members(system).begin(), ctx.members(system).end());
  return out;
}

// Every handler that may change a record ends with this.
void Node::commit(sim::Ctx& ctx) {
  if (fleet.change == Change{}) return;
  Change change = fleet.take();
  std::set<NodeId> touched;
  for (const Instance& instance : change.instances) {
    if (instance.on_rack()) touched.insert(instance.rack);
  }
  ctx.log<Change>("fleet").append(std::move(change));
  for (const NodeId rack : touched) send_plan(ctx, rack);
  if (!touched.empty()) register_targets(ctx);
}

void Node::send_plan(sim::Ctx& ctx, NodeId rack) const {
  Plan plan{.heartbeat = config.heartbeat, .orders = {}};
  if (const auto known = fleet.racks.find(rack); known != fleet.racks.end()) {
    plan.life = known->second.site.life;
    plan.version = known->second.version;
    for (const std::uint32_t number : known->second.instances) {
      if (fleet[number].wanted()) plan.orders.push_back(order_of(ctx, fleet[number]));
    }
  }
  ctx.send(rack, std::move(plan));
}

Order Node::order_of(const sim::Ctx& ctx, const Instance& instance) const {
  const Image& image = config.images[instance.image];
  Order out{.instance = instance.number,
            .start = instance.start,
            .version = instance.version,
            .id = id_of(instance.number),
            .host = instance.host,
            .type = fleet.types[instance.image],
            .spot = image.spot,
            .booted = instance.booted,
            .stoppable = !instance.group,
            .credits = instance.credits,
            .address = {},
            .program = image.runs.program,
            .volume = {}};
  if (instance.address && !instance.detached) out.address = fleet.subnets[instance.image].addresses[*instance.address];
  if (instance.volume.empty()) return out;
  const Volume& volume = fleet.volumes.at(instance.volume);
  out.volume = Attachment{ctx.members(config.storage).front(), volume.disk, volume.gib, volume.epoch};
  return out;
}

void Node::on(sim::Ctx& ctx, NodeId from, const Report& report) {
  if (prefix.empty()) return;  // it has refused to start
  RackView& rack = fleet.racks[from];
  if (std::pair(report.life, report.number) <= std::pair(rack.site.life, rack.report)) return;
  const std::set<std::uint32_t> before = rack.instances;
  const bool restarted = report.life > rack.site.life;
  if (restarted) fleet.put(Site{from, std::string(ctx.zone_of(from)), report.life, report.hardware});
  rack.report = report.number;
  rack.heard = ctx.steady_now();
  if (report.version < rack.version) send_plan(ctx, from);
  auto status = report.instances.begin();
  for (const std::uint32_t number : before) {
    const Instance& instance = fleet[number];
    while (status != report.instances.end() && status->instance < number) ++status;
    if (status != report.instances.end() && status->instance == number) {
      if (status->start == instance.start && instance.wanted()) follow(ctx, instance, *status, report.at);
    } else if (restarted || (!instance.wanted() && report.version >= instance.version)) {
      if (instance.wanted()) ctx.mark("instance-lost");
      move(ctx, instance, instance.group || instance.state() == State::shutting_down ? State::terminated : State::stopped);
    }
  }
  if (!founded() && fleet.racks.size() == racks(ctx).size()) found(ctx);
  commit(ctx);
}

void Node::follow(sim::Ctx& ctx, Instance instance, const Status& status, Time at) {
  if (status.state != State::running) return;
  Vitals& last = vitals[instance.number];
  if (last.at && at > *last.at && instance.group && warm(instance, ctx.steady_now())) {
    Metrics& of_group = metrics[*instance.group];
    of_group.used_us += static_cast<std::uint64_t>((status.cpu - last.cpu).ns / 1000);
    of_group.offered_us += static_cast<std::uint64_t>((at - *last.at).ns / 1000) * fleet.types[instance.image].vcpus;
  }
  last = {.cpu = status.cpu, .at = at, .failed = status.reading.failed, .refused = last.refused, .credits = status.reading.credits};
  if (status.reading.slowed) ctx.mark("credits-spent");
  const bool changed = std::exchange(instance.serving, status.reading.serving) != status.reading.serving;
  if (instance.state() == State::pending) return move(ctx, std::move(instance), State::running);
  if (changed) fleet.put(std::move(instance));
}

void Node::move(sim::Ctx& ctx, Instance instance, State state) {
  instance.past.emplace_back(ctx.steady_now(), state);
  if (const auto last = vitals.find(instance.number); last != vitals.end() && !instance.wanted()) {
    instance.credits = std::max<std::int64_t>(0, last->second.credits);
    vitals.erase(last);
  }
  if (!instance.wanted()) {
    instance.serving = false;
    instance.due.reset();
  }
  // The storage fences the instance, so its volume need not wait for a rack that may never answer.
  if (!instance.volume.empty() && (state == State::shutting_down || state == State::terminated)) {
    Volume volume = fleet.volumes.at(std::exchange(instance.volume, {}));
    volume.holder = 0;
    fleet.put(volume);
  }
  ctx.note(id_of(instance.number) + " is " + sim::enum_name(state));
  arm(ctx, instance);
  fleet.put(std::move(instance));
}

void Node::arm(sim::Ctx& ctx, const Instance& instance) const {
  if (instance.due) ctx.set_timer(Due{instance.number}, std::max(*instance.due - ctx.steady_now(), Duration{}));
}

void Node::notice(sim::Ctx& ctx, Instance instance) {
  ctx.mark("spot-notice");
  ctx.note(id_of(instance.number) + " will be taken back in " + to_text(config.spot_notice));
  instance.noticed = true;
  instance.due = ctx.steady_now() + config.spot_notice;
  arm(ctx, instance);
  fleet.put(std::move(instance));
}

void Node::on(sim::Ctx& ctx, const Due& timer) {
  const Instance instance = fleet[timer.instance];
  if (!instance.due) return;
  instance.stays() ? notice(ctx, instance) : move(ctx, instance, State::shutting_down);
  if (instance.group) reconcile(ctx, *instance.group);
  commit(ctx);
}

}  // namespace protocols::cloud
