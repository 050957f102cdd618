#include "tools/programs/compose/plain_fault.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/scenario/fault_classes.hpp"
#include "tools/programs/compose/words.hpp"
#include "tools/programs/servers/networks.hpp"

namespace sim::servers::compose {

namespace {

/// As long as a restart by hand takes.
constexpr Duration kDownTime = 5_s;
/// Beyond the usual timeouts of clients.
constexpr Duration kSilence = 10_s;

Config config_of(const Plan& plan, const PlannedService& service) {
  const auto place = static_cast<std::size_t>(&service - plan.services.data());
  return config_in(tree::at(tree::items(plan.scenario, "systems")[place], "config").to_json());
}

PlainFault fault_at(const Plan& plan, const PlannedService& service) {
  PlainFault fault{.service = &service};
  for (const PlannedService& other : plan.services) {
    if (other.is_job) continue;
    const bool shares_network =
        &other == &service || config_of(plan, other).network_mode == std::string(kSidecarOf) + service.system;
    (shares_network ? fault.side : fault.others).push_back(other.system);
  }
  return fault;
}

std::vector<NodeId> nodes_of(const std::vector<std::string>& systems, const World& world) {
  std::vector<NodeId> nodes;
  for (const std::string& system : systems) std::ranges::copy(world.directory().members(system), std::back_inserter(nodes));
  return nodes;
}

check::FaultClass class_of(Mishap mishap) {
  if (mishap == Mishap::pause) return check::FaultClass::pause;
  return mishap == Mishap::cut_off ? check::FaultClass::partition : check::FaultClass::kill;
}

}  // namespace

std::string PlainFault::text() const { return (mishap == Mishap::cut_off ? "cut off" : enum_name(mishap)) + " " + service->name; }

Value PlainFault::entry() const {
  Value out = Value::Map{{"at", to_text(at - Time{})}};
  if (mishap == Mishap::cut_off) {
    tree::put(out, "partition", list_of(side));
    tree::put(out, "against", list_of(others));
  } else {
    tree::put(out, mishap == Mishap::move ? "stop" : enum_name(mishap), service->system);
  }
  tree::put(out, "for", to_text(lasts));
  // A container ends by itself when its own grace period is over.
  if (mishap == Mishap::stop || mishap == Mishap::move) tree::put(out, "grace", "99%");
  if (mishap == Mishap::move) tree::put(out, "new_address", true);
  return out;
}

std::vector<PlainFault> plain_faults(const Plan& plan) {
  const auto selection = reading::FaultSelection::in(plan.scenario);
  std::vector<PlainFault> faults;
  for (const PlannedService& service : plan.services) {
    if (service.is_job) continue;
    const Config config = config_of(plan, service);
    PlainFault fault = fault_at(plan, service);
    for (const Mishap mishap : {Mishap::kill, Mishap::stop, Mishap::pause, Mishap::cut_off, Mishap::move}) {
      if (!selection.allows({class_of(mishap)})) continue;
      if (mishap == Mishap::cut_off && (!config.network_mode.empty() || fault.others.empty())) continue;
      if (mishap == Mishap::move && !can_move(config)) continue;
      fault.mishap = mishap;
      faults.push_back(fault);
    }
  }
  const auto clients_of = [&](const PlainFault& fault) {
    const auto is_client = [&](const PlannedService& other) { return other.habits.contacted.contains(fault.service->system); };
    return std::ranges::count_if(plan.services, is_client);
  };
  std::ranges::stable_sort(faults, std::greater(), clients_of);
  return faults;
}

Injection::Injection(PlainFault& fault, LiveRun& live) : fault_(&fault), live_(&live) {
  fault.at = live.now();
  Fault engine_fault;
  engine_fault.target.nodes = nodes_of({fault.service->system}, live.world());
  switch (fault.mishap) {
    case Mishap::kill:
      engine_fault.kind = FaultKind::kill;
      end_ = fault.at + kDownTime;
      break;
    case Mishap::pause:
      engine_fault.kind = FaultKind::pause;
      end_ = fault.at + kSilence;
      break;
    case Mishap::cut_off:
      engine_fault.kind = FaultKind::partition;
      engine_fault.target.nodes = nodes_of(fault.side, live.world());
      engine_fault.others.nodes = nodes_of(fault.others, live.world());
      end_ = fault.at + kSilence;
      break;
    case Mishap::stop:
    case Mishap::move:
      engine_fault.kind = FaultKind::stop;
      engine_fault.delay = live.server(engine_fault.target.nodes.front()).config().stop_grace_period + LiveRun::kTick;
      engine_fault.new_address = fault.mishap == Mishap::move;
      break;
  }
  number_ = live.world().schedule(fault.at, std::move(engine_fault));
}

void Injection::go_on() {
  const Time now = live_->now();
  const auto is_up = [&](NodeId node) { return live_->world().up(node); };
  if (!end_ && std::ranges::none_of(live_->nodes(*fault_->service), is_up)) end_ = now + kDownTime;
  if (is_over_ || !end_ || now < *end_) return;
  live_->world().schedule_end(now, number_);
  fault_->lasts = now - fault_->at;
  is_over_ = true;
}

}  // namespace sim::servers::compose
