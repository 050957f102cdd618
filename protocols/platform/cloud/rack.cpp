#include "protocols/platform/cloud/rack.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "protocols/platform/cloud/agent.hpp"

namespace protocols::cloud {

std::string RackConfig::wrong() const {
  if (hosts == 0 || hosts > 100'000) return "\"hosts\" must be from 1 to 100000";
  if (vcpus == 0 || memory_mib == 0) return R"("vcpus" and "memory_mib" must be at least 1)";
  return shutdown == Duration{} ? "\"shutdown\" must be above 0s" : "";
}

void Rack::start(sim::Ctx& ctx) {
  meter = ctx.saved<Meter>();
  life = static_cast<std::uint64_t>(ctx.steady_now().ns) + 1;  // it rises even if the disk is lost
  if (meter.control) on(ctx, Beat{});
}

void Rack::on(sim::Ctx& ctx, NodeId from, const Plan& plan) {
  ctx.expect("one-control-plane", meter.control.value_or(from) == from);
  meter.control = from;
  meter.heartbeat = plan.heartbeat;
  hurry(ctx);
  if (plan.life != life || plan.version <= version) return;
  version = plan.version;
  std::set<std::uint32_t> wanted;
  for (const Order& order : plan.orders) wanted.insert(order.instance);
  for (auto at = guests.begin(); at != guests.end();) {
    Guest& guest = (at++)->second;
    if (!wanted.contains(guest.order.instance)) halt(ctx, guest);
  }
  for (const Order& order : plan.orders) admit(ctx, order);
  ctx.tell(Deed{Did::placed});
}

void Rack::admit(sim::Ctx& ctx, const Order& order) {
  const auto [at, fresh] = guests.try_emplace(order.instance);
  Guest& guest = at->second;
  if (!fresh && guest.order.version == order.version) return;
  if (guest.agent && guest.order.volume != order.volume) ctx.send(*guest.agent, order);
  guest.order = order;
  if (!fresh) return;
  guest.began = ctx.steady_now();
  ctx.set_timer(Switch{order.instance}, order.booted ? Duration{} : config.boot);
}

void Rack::on(sim::Ctx& ctx, const Switch& timer) {
  Guest& guest = guests.at(timer.instance);
  if (guest.state != State::pending) return remove(ctx, timer.instance);
  const InstanceType& type = guest.order.type;
  const sim::Launch::Machine machine{.cores = type.vcpus, .memory = std::uint64_t{type.memory_mib} << 20U};
  guest.agent = ctx.spawn(Agent(ctx.self(), meter.heartbeat, guest.order),
                          {.name = guest.order.id, .group = "instances", .machine = machine});
  agents[*guest.agent] = timer.instance;
  guest.state = State::running;
  guest.heard = ctx.steady_now();
  UNLESS_BUG(boot_is_billed) guest.began = ctx.steady_now();
  ctx.tell(Deed{Did::powered_on, timer.instance});
  hurry(ctx);
}

// The bill ends here, and the room is free when the machine is gone.
void Rack::halt(sim::Ctx& ctx, Guest& guest) {
  if (guest.state == State::pending) return remove(ctx, guest.order.instance);
  if (guest.state != State::running) return;
  charge(ctx, guest);
  guest.state = State::shutting_down;
  ctx.tell(Deed{Did::powered_off, guest.order.instance});
  if (!guest.agent) return remove(ctx, guest.order.instance);
  ctx.stop(*guest.agent, config.shutdown);
  ctx.set_timer(Switch{guest.order.instance}, config.shutdown);
}

void Rack::remove(sim::Ctx& ctx, std::uint32_t instance) {
  Guest& guest = guests.at(instance);
  guest.reading.surplus += std::max<std::int64_t>(0, -guest.reading.credits);  // what it has borrowed is due now
  charge(ctx, guest);
  if (guest.agent) agents.erase(*guest.agent);
  ctx.cancel_timer(Switch{instance});
  guests.erase(instance);
  hurry(ctx);
}

void Rack::on(sim::Ctx& ctx, NodeId from, const sim::Exited&) {
  const auto known = agents.find(from);
  if (known == agents.end()) return;
  Guest& guest = guests.at(known->second);
  if (guest.state != State::running) return remove(ctx, known->second);
  charge(ctx, guest);
  guest.agent.reset();
  guest.heard = Time{} - Duration::longest();
  agents.erase(known);
  hurry(ctx);
}

void Rack::on(sim::Ctx& ctx, NodeId from, const Reading& reading) {
  const auto known = agents.find(from);
  if (known == agents.end()) return ctx.stop(from);  // left over from an earlier life of this process
  Guest& guest = guests.at(known->second);
  if (reading.number <= guest.reading.number) return;
  if (reading.serving != guest.reading.serving || reading.failed != guest.reading.failed) hurry(ctx);
  guest.reading = reading;
  guest.heard = ctx.steady_now();
  if (reading.version < guest.order.version) ctx.send(from, guest.order);
}

// Changes that come close together share one report.
void Rack::hurry(sim::Ctx& ctx) {
  if (!std::exchange(hurried, true)) ctx.set_timer(Beat{}, 10_ms);
}

void Rack::on(sim::Ctx& ctx, const Beat& timer) {
  std::vector<Status> all;
  all.reserve(guests.size());
  for (auto& [instance, guest] : guests) {
    charge(ctx, guest);
    Status& status = all.emplace_back(Status{instance, guest.order.start, guest.state, guest.reading, guest.used.cpu});
    if (guest.state != State::running || ctx.steady_now() - guest.heard <= meter.heartbeat * 3) continue;
    status.reading.serving = false;
    status.reading.failed = true;
  }
  ctx.save(meter);
  ctx.tell(Deed{Did::metered});
  const Hardware hardware{.hosts = config.hosts, .vcpus = config.vcpus, .memory_mib = config.memory_mib};
  ctx.send(*meter.control, Report{life, ++reports, version, ctx.steady_now(), hardware, std::move(all)});
  hurried = false;
  ctx.set_timer(timer, meter.heartbeat);
}

void Rack::charge(sim::Ctx& ctx, Guest& guest) {
  guest.charge(meter.bill, ctx.steady_now(), config.minimum, guest.agent ? ctx.usage(*guest.agent) : guest.used);
}

void Guest::charge(billing::Bill& bill, Time now, Duration minimum, const sim::host::Usage& usage) {
  using billing::Item;
  if (state == State::running) {
    const std::uint64_t due = billing::started_seconds(std::max(now - began, minimum));
    bill.add(order.spot ? Item::spot : Item::instance, due - std::exchange(seconds, due), order.type.name);
  }
  const auto surplus = static_cast<std::uint64_t>(reading.surplus / 1'000'000);
  bill.add(Item::surplus_credits, surplus - std::exchange(surplus_ms, surplus));
  bill.add(Item::zone_traffic, usage.to_zones - used.to_zones);
  bill.add(Item::region_traffic, usage.to_regions - used.to_regions);
  used = usage;
}

}  // namespace protocols::cloud
