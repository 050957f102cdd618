#include "protocols/platform/serverless/sketch.hpp"

#include "protocols/parts/billing/bill.hpp"

namespace protocols::serverless {

using sim::check::Sketch;

namespace {

/// What an hour with these instances would cost, without the price of each invocation.
billing::Money hourly_cost(const Front& front) {
  constexpr std::uint64_t kSeconds = 3600;
  billing::Bill bill;
  for (const auto& [id, instance] : front.instances) {
    const Config& config = front.settings(instance.function);
    const std::uint64_t mib_seconds = config.memory * kSeconds;
    if (config.knative()) {
      bill.add(billing::Item::pod_cpu, config.millicores * kSeconds);
      bill.add(billing::Item::pod_memory, mib_seconds);
      continue;
    }
    if (instance.provisioned) bill.add(billing::Item::provisioned, mib_seconds);
    const billing::Item time = instance.provisioned ? billing::Item::provisioned_time : billing::Item::function_time;
    if (instance.busy > 0) bill.add(time, mib_seconds * 1000);
  }
  return bill.total(front.config().prices);
}

}  // namespace

void draw_state(const sim::check::Cluster<Node>& cluster, Sketch& out) {
  if (cluster.members().empty() || !cluster.up(cluster.members().front())) return;
  const Front& front = cluster.node(cluster.members().front()).front;

  std::size_t starting = 0;
  std::size_t busy = 0;
  for (const auto& [id, instance] : front.instances) {
    starting += instance.ready ? 0 : 1;
    busy += instance.ready && instance.busy > 0 ? 1 : 0;
  }
  out.gauge("instances", "all", front.instances.size());
  out.gauge("instances", "busy", busy);
  out.gauge("instances", "starting", starting);

  std::size_t waiting = 0;
  for (const auto& [id, request] : front.requests) {
    const auto instance = front.instances.find(request.instance);
    if (instance == front.instances.end() || !instance->second.ready) ++waiting;
  }
  out.gauge("queue", "requests without a ready instance", waiting);
  out.gauge("queue", "asynchronous events", front.events.size());
  out.gauge("cost per hour", "of the instances", static_cast<double>(hourly_cost(front).billionths) / 1e9);
}

}  // namespace protocols::serverless
