// The kubelet's side of the API: registration, its lease, its watch, admission, and metrics.
#include "protocols/platform/kubernetes/machine/kubelet.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace protocols::kubernetes {

namespace {
constexpr Duration kLeasePeriod = 10_s;
}  // namespace

void Kubelet::start(sim::Ctx& ctx) {
  for (const NodeId child : ctx.saved<Children>().processes) ctx.stop(child);
  session.control = config.control;
  session.watch.node = ctx.name();
  on(ctx, Redial{});
  ctx.set_timer(Heartbeat{}, ctx.jitter(kLeasePeriod / 2, kLeasePeriod));
}

/// Its lease, and all that the store does not show yet.
std::vector<Write> Kubelet::heartbeat(sim::Ctx& ctx) const {
  std::vector<Write> out;
  if (!cache.facts) {
    Node node = config.node(ctx.name(), ctx.zone_of(ctx.self()), ctx.region_of(ctx.self()));
    node.kubelet = ctx.self();
    out.push_back({.verb = Verb::join, .key = {Kind::node, "", ctx.name()}, .object = Object(std::move(node))});
  }
  Lease lease;
  lease.meta.name = ctx.name();
  out.push_back({.verb = Verb::renew, .key = {Kind::lease, lease.meta.space, ctx.name()}, .object = Object(lease)});
  for (const auto& [uid, worker] : workers) {
    if (std::optional<Write> report = report_of(worker)) out.push_back(std::move(*report));
  }
  return out;
}

void Kubelet::on(sim::Ctx& ctx, const Redial&) { session.dial(ctx, heartbeat(ctx)); }

void Kubelet::on(sim::Ctx& ctx, const Heartbeat& timer) {
  session.write(ctx, heartbeat(ctx));
  ctx.set_timer(timer, kLeasePeriod);
}

void Kubelet::flush(sim::Ctx& ctx) {
  if (!unsent.empty()) session.write(ctx, std::exchange(unsent, {}));
}

void Kubelet::on(sim::Ctx& ctx, NodeId, const Events& events) {
  session.on(ctx, events);
  cache.on(ctx, events);
  std::map<std::uint64_t, Event> latest;
  for (const auto& [uid, worker] : workers) {
    if (events.listed) latest[uid] = {worker.object, true};
  }
  for (const Event& event : events.events) {
    if (const auto* pod = as<Pod>(event.object)) latest[pod->meta.uid] = event;
  }
  for (const auto& [uid, event] : latest) learn(ctx, event);
  flush(ctx);
}

void Kubelet::learn(sim::Ctx& ctx, const Event& event) {
  const Meta& meta = meta_of(*event.object);
  if (!workers.contains(meta.uid)) {
    if (event.deleted) return;
    workers.emplace(meta.uid, admit(ctx, event.object));
  }
  Worker& worker = workers.at(meta.uid);
  worker.object = event.object;
  worker.removed = event.deleted;
  if (meta.deleted || event.deleted)
    worker.end = std::min(worker.end.value_or(Time::max()), ctx.steady_now() + (event.deleted ? Duration{} : meta.grace));
  sync(ctx, meta.uid);
}

void Kubelet::check_fit(Worker& worker) const {
  const auto reject = [&](const char* reason, Obstacle obstacle) {
    worker.rejected = reason;
    worker.lacks->insert(obstacle);
  };
  const PodSpec& spec = *worker.pod().spec;
  const std::vector<HostPort> wanted = spec.host_ports();
  Resources used = spec.requests();
  for (const auto& [uid, other] : workers) {
    if (other.status.phase >= Phase::succeeded) continue;
    used += other.pod().spec->requests();
    for (const HostPort& taken : other.pod().spec->host_ports()) {
      const auto conflicts = [&](const HostPort& port) { return port.conflicts_with(taken); };
      if (std::any_of(wanted.begin(), wanted.end(), conflicts)) reject("NodePorts", Obstacle::host_port);
    }
  }
  if (used.cpu > config.millicores) reject("OutOfcpu", Obstacle::cpu);
  if (used.memory > std::int64_t{config.memory_mib} << 20) reject("OutOfmemory", Obstacle::memory);
}

Worker Kubelet::admit(sim::Ctx& ctx, const Ref& object) const {
  Worker worker;
  worker.object = object;
  worker.scraped = ctx.steady_now();
  const Pod& pod = worker.pod();
  worker.status = pod.status;
  const bool ran = pod.status.phase == Phase::running;  // before this kubelet's restart
  worker.earlier_restarts = pod.status.restarts + (ran && pod.spec->restart != Restart::never ? 1 : 0);
  if (ran && pod.spec->restart == Restart::never) worker.rejected = "ContainerStatusUnknown";
  if (!pod.spec->node_name.empty() && !pod.status.started) check_fit(worker);  // no scheduler has looked at it
  worker.boxes.resize(worker.inits() + pod.spec->containers.size());
  for (std::size_t n = 0; n < worker.boxes.size(); ++n) {
    const std::string& image = worker.container(n).image;
    const bool sidecar = cache.facts->mesh && n == 0 && worker.container(n).sidecar && image == kSidecar;
    worker.boxes[n].behaviour = sidecar ? sidecar_behaviour(cache.facts->images, pod.workload)
                                        : behaviour_of(cache.facts->images, image, pod.workload, n == worker.server());
    if (pod.finished() || !worker.rejected.empty()) worker.boxes[n].life = Life::done;
  }
  return worker;
}

void Kubelet::on(sim::Ctx& ctx, const Lagged& timer) {
  cache.on(timer);
  sim::Payload table;
  for (const auto& [uid, worker] : workers) {
    const Box& box = worker.boxes[worker.server()];
    if (!box.alive() || worker.meshed() || !box.behaviour->image.protocol.empty() || box.behaviour->service.callees().empty())
      continue;
    if (!table) table = ctx.share(cache.table);
    ctx.send_at_once(*box.process, table);
  }
}

void Kubelet::on(sim::Ctx& ctx, NodeId from, const Scrape& scrape) {
  Samples samples;
  for (const std::uint64_t uid : scrape.pods) {
    const auto found = workers.find(uid);
    if (found == workers.end()) continue;
    Worker& worker = found->second;
    Sample sample{.at = ctx.now(), .window = ctx.steady_now() - std::exchange(worker.scraped, ctx.steady_now())};
    Duration used{};
    for (Box& box : worker.boxes) {
      if (!box.alive()) continue;
      const Duration total = std::max(ctx.cpu_use(*box.process).used, box.cpu);
      used = used + total - std::exchange(box.cpu, total);
      sample.memory += static_cast<std::int64_t>(box.behaviour->service.memory_base);
    }
    if (sample.window < 1_s || !worker.boxes[worker.server()].alive()) continue;
    sample.cpu = used.ns / (sample.window.ns / 1000);
    samples.by_pod[uid] = sample;
  }
  ctx.send_at_once(from, std::move(samples));
}

}  // namespace protocols::kubernetes
