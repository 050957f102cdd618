// The life of a pod on its machine: pulls, starts, restarts with back-off, termination, and its status.
#include <algorithm>
#include <charconv>
#include <utility>

#include "protocols/platform/kubernetes/machine/kubelet.hpp"
#include "protocols/platform/kubernetes/machine/stand_in.hpp"

namespace protocols::kubernetes {

namespace {

constexpr Duration kLeastGrace = 2_s;
constexpr Duration kFirstRestartDelay = 10_s;
constexpr Duration kLongestRestartDelay = 300_s;
constexpr Duration kBackoffReset = 600_s;

bool is_sidecar(const Worker& worker, std::size_t n) { return worker.container(n).sidecar; }

bool has_failed(const Box& box) { return box.life == Life::done && box.exit_code != 0; }

/// Whether an init container has failed for good, or all other containers have ended for good.
bool has_ended(const Worker& worker) {
  const auto mains = worker.boxes.begin() + static_cast<std::ptrdiff_t>(worker.inits());
  return std::any_of(worker.boxes.begin(), mains, has_failed) ||
         std::all_of(mains, worker.boxes.end(), [](const Box& box) { return box.life == Life::done; });
}

/// How many init containers have done their part.
std::size_t initialised(const Worker& worker) {
  if (worker.boxes.back().process) return worker.inits();
  const auto passed = [&](std::size_t n) {
    return is_sidecar(worker, n) ? worker.boxes[n].started : worker.boxes[n].life == Life::done && !has_failed(worker.boxes[n]);
  };
  std::size_t n = 0;
  while (n < worker.inits() && passed(n)) ++n;
  return n;
}

bool backs_off(const Box& box) { return box.life == Life::waiting && box.process; }

std::string trouble_of(const Box& box) {
  if (!box.behaviour->image.exists) return "ImagePullBackOff";
  if (backs_off(box)) return "CrashLoopBackOff";
  if (has_failed(box)) return box.cause == RestartCause::oom ? "OOMKilled" : "Error";
  return {};
}

/// The column STATUS of kubectl, unless that is the phase.
std::string reason_of(const Worker& worker, Phase phase) {
  if (!worker.rejected.empty()) return worker.rejected;
  if (const std::size_t n = initialised(worker); n < worker.inits()) {
    const std::string trouble = trouble_of(worker.boxes[n]);
    return "Init:" + (trouble.empty() ? std::to_string(n) + "/" + std::to_string(worker.inits()) : trouble);
  }
  for (std::size_t n = worker.inits(); n < worker.boxes.size(); ++n) {
    if (std::string trouble = trouble_of(worker.boxes[n]); !trouble.empty()) return trouble;
  }
  if (phase == Phase::pending) return worker.inits() == 0 ? "ContainerCreating" : "PodInitializing";
  return phase == Phase::succeeded ? "Completed" : "";
}

/// A change of these is always one of `reason` or `message` too, so it costs no report of its own.
void explain(PodStatus& status, const Worker& worker) {
  Obstacles& obstacles = *status.obstacles;
  obstacles = *worker.lacks;
  if (status.phase >= Phase::succeeded) return;
  if (!worker.pod().awaited->empty()) {
    obstacles.insert(Obstacle::volume_attached);
    status.reason = worker.inits() == 0 ? "ContainerCreating" : "Init:0/" + std::to_string(worker.inits());
    status.message = "Multi-Attach error for volume \"" + worker.pod().awaited->begin()->first +
                     "\" Volume is already exclusively attached to one node and can't be attached to another";
    return;
  }
  std::size_t n = initialised(worker);
  if (n < worker.inits()) obstacles.insert(Obstacle::init_container);
  while (n >= worker.inits() && n + 1 < worker.boxes.size() && trouble_of(worker.boxes[n]).empty()) ++n;
  if (!worker.boxes[n].behaviour->image.exists) obstacles.insert(Obstacle::image_pull);
  if (backs_off(worker.boxes[n])) obstacles.insert(Obstacle::crash_loop);
  for (n = 0; n < worker.boxes.size(); ++n) {
    const Container& container = worker.container(n);
    for (const std::optional<Probe>* probe : {&container.startup, &container.readiness}) {
      if (!*probe || container.port_of(**probe) || !obstacles.insert(Obstacle::probe_port).second) continue;
      status.message = "a probe of the container " + container.name + " names the port \"" + (*probe)->port->name +
                       "\", which that container does not declare";
    }
  }
}

PodStatus status_of(const Worker& worker, Time now) {
  if (worker.pod().finished()) return worker.pod().status;
  PodStatus out;
  out.started = worker.status.started.value_or(now);
  out.address = worker.boxes[worker.server()].process;
  out.restarts = worker.earlier_restarts;
  out.ready = true;
  bool begun = true;
  bool alive = false;
  bool failed = !worker.rejected.empty();
  for (std::size_t n = 0; n < worker.boxes.size(); ++n) {
    const Box& box = worker.boxes[n];
    out.restarts += box.restarts;
    alive = alive || box.alive();
    begun = begun && box.process;
    failed = failed || (has_failed(box) && !is_sidecar(worker, n));
    if (n < worker.inits() && !is_sidecar(worker, n)) continue;
    out.ready = out.ready && box.ready;
    out.ready_containers += box.ready ? 1 : 0;
  }
  out.phase = begun || worker.status.phase == Phase::running ? Phase::running : Phase::pending;
  if (has_ended(worker) && !alive) {
    out.phase = failed ? Phase::failed : Phase::succeeded;
    out.finished = worker.status.finished.value_or(now);
  }
  out.reason = reason_of(worker, out.phase);
  explain(out, worker);
  for (std::size_t n = 0; out.ready && n < worker.boxes.size(); ++n) {
    if (n != worker.server() && worker.gets_requests(n)) (*out.side_addresses)[worker.container(n).name] = *worker.boxes[n].process;
  }
  return out;
}

/// 0: for ever.
Duration run_time(const Worker& worker, std::size_t n) {
  const Duration given = worker.boxes[n].behaviour->image.run_for;
  if (given > Duration{} || is_sidecar(worker, n)) return given;
  return n < worker.inits() ? 1_s : worker.pod().spec->restart == Restart::always ? Duration{} : 5_s;
}

/// The seat of a member of a StatefulSet. Empty for other pods.
std::optional<NodeId> seat_of(sim::Ctx& ctx, const Pod& pod, const std::string& group, const sim::Launch::Program& program) {
  if (pod.replicas == 0) return std::nullopt;
  const std::string& name = pod.meta.name;
  std::size_t ordinal = 0;
  std::from_chars(name.data() + name.rfind('-') + 1, name.data() + name.size(), ordinal);
  const std::vector<NodeId> seats =
      ctx.declare(group, ctx.members(group).empty() ? static_cast<std::size_t>(pod.replicas) : ordinal + 1, program);
  return ordinal < seats.size() ? std::optional(seats[ordinal]) : std::nullopt;
}

}  // namespace

void Kubelet::on(sim::Ctx& ctx, const PodDue& timer) {
  if (workers.contains(timer.pod)) sync(ctx, timer.pod);
  flush(ctx);
}

void Kubelet::sync(sim::Ctx& ctx, std::uint64_t uid) {
  Worker& worker = workers.at(uid);
  const Time now = ctx.steady_now();
  const bool over = worker.end || has_ended(worker);
  if (!over && worker.pod().awaited->empty()) bring_up(ctx, worker);
  Time next = Time::max();
  bool others_alive = false;
  for (std::size_t n = worker.boxes.size(); n-- > 0;) {
    Box& box = worker.boxes[n];
    if (over && box.life == Life::waiting) {
      box.life = Life::done;
      box.exit_code = box.process ? box.exit_code : 137;
    }
    const bool its_turn = over && !(is_sidecar(worker, n) && others_alive);
    if (box.alive() && (its_turn || box.life == Life::hooked))
      stop(ctx, worker, n, its_turn ? worker.end.value_or(now + worker.pod().spec->grace) : box.deadline);
    others_alive = others_alive || box.alive();
    if ((box.life == Life::waiting || box.life == Life::hooked) && box.due > now) next = std::min(next, box.due);
  }
  if (next != Time::max()) ctx.set_timer(PodDue{uid}, next - now);
  if (worker.removed) return void(others_alive ? 0 : workers.erase(uid));
  PodStatus status = status_of(worker, ctx.now());
  const bool changed = status != worker.status;
  worker.status = std::move(status);
  if (std::optional<Write> report = changed || worker.end ? report_of(worker) : std::nullopt;
      report && (changed || report->verb == Verb::remove))
    unsent.push_back(std::move(*report));
}

/// What the store lacks.
std::optional<Write> Kubelet::report_of(const Worker& worker) {
  const Pod& pod = worker.pod();
  if (worker.removed) return std::nullopt;
  Write write{.verb = Verb::remove, .key = {Kind::pod, pod.meta.space, pod.meta.name}, .uid = pod.meta.uid, .at_once = true};
  if (pod.meta.deleted && pod.meta.grace > Duration{} && pod.finished()) return write;
  PodStatus status = worker.status;
  status.ready_changed = pod.status.ready_changed;
  if (status == pod.status) return std::nullopt;
  write.verb = Verb::report;
  write.status = std::move(status);
  return write;
}

// ---- up -------------------------------------------------------------------------------------------------------------

void Kubelet::bring_up(sim::Ctx& ctx, Worker& worker) {
  const Time now = ctx.steady_now();
  for (std::size_t n = 0; n < worker.boxes.size(); ++n) {
    Box& box = worker.boxes[n];
    const Image& image = box.behaviour->image;
    if (box.life != Life::waiting || !image.exists || std::min(n, worker.inits()) > initialised(worker)) continue;
    box.due = std::max(box.due, images.try_emplace(worker.container(n).image, now + image.pull).first->second);
    if (box.due <= now) launch(ctx, worker, n);
  }
}

sim::Launch Kubelet::options_for(const Worker& worker, std::size_t n) const {
  const Pod& pod = worker.pod();
  const Container& container = worker.container(n);
  sim::Launch how{.name = n == worker.server() ? pod.meta.name : pod.meta.name + "/" + container.name, .group = pod.workload};
  how.version = container.image;
  if (worker.gets_requests(n) && worker.meshed()) how.through = worker.boxes.front().process;
  const std::int64_t shares = std::clamp<std::int64_t>(container.requests.cpu * 1024 / 1000, 2, 262'144);
  how.limits.cpu_weight = static_cast<std::uint32_t>(1 + (shares - 2) * 9999 / 262'142);
  if (container.limits.cpu > 0)
    how.limits.cpu_quota = std::max(100_us * std::min<std::int64_t>(container.limits.cpu, 1'000'000'000), 1_ms);
  how.limits.memory = static_cast<std::uint64_t>(container.limits.memory);
  const auto guaranteed = [](const Container& c) {
    return c.limits.cpu > 0 && c.limits.memory > 0 && c.limits.cpu == c.requests.cpu && c.limits.memory == c.requests.memory;
  };
  const std::int64_t share = (container.requests.memory >> 20) * 1000 / std::max<std::int64_t>(config.memory_mib, 1);
  how.oom_score_adj = static_cast<std::int32_t>(std::clamp<std::int64_t>(1000 - share, 3, 1000));
  if (std::all_of(pod.spec->containers.begin(), pod.spec->containers.end(), guaranteed)) how.oom_score_adj = -997;
  if (n == worker.server() && !worker.boxes[n].behaviour->image.protocol.empty()) {
    // Without a claim, what it writes lasts as long as the pod, as in an emptyDir.
    how.volume_moves = !pod.claims.empty();
    how.volume = how.volume_moves ? pod.meta.space + "/" + pod.claims.front() : pod.meta.name + "/" + std::to_string(pod.meta.uid);
  }
  return how;
}

void Kubelet::launch(sim::Ctx& ctx, Worker& worker, std::size_t n) {
  Box& box = worker.boxes[n];
  const Pod& pod = worker.pod();
  const Image& image = box.behaviour->image;
  sim::Launch how = options_for(worker, n);
  const bool again = box.process.has_value();
  if (n == 0 && worker.meshed()) {
    how.group = image.protocol;
    how.takes = image.start;
    box.process = ctx.spawn(sidecar_program(image, pod.workload, pod.meta.labels), std::move(how));
    for (std::size_t other = 1; other < worker.boxes.size(); ++other) {
      const Box& served = worker.boxes[other];
      if (worker.gets_requests(other) && served.alive()) ctx.replace_sidecar(*served.process, *box.process);
    }
  } else if (image.protocol.empty()) {
    StandIn stand_in(*box.behaviour, pod, worker.meshed() ? Table() : cache.table, run_time(worker, n));
    *stand_in.probes_queue = worker.container(n).queues_any_probe();
    box.process = ctx.spawn(std::move(stand_in), std::move(how));
  } else {
    how.group = image.group(pod.workload);
    how.takes = image.start;
    if (n == worker.server()) how.seat = seat_of(ctx, pod, how.group, image.program());
    // A pod that was deleted by force may still hold the seat here. It must end first, or its end would be taken for this one's.
    if (how.seat && pods.contains(*how.seat)) return void(box.due = ctx.steady_now() + 1_s);
    box.process = ctx.spawn(image.program(), std::move(how));
  }
  box.restarts += again ? 1 : 0;
  pods[*box.process] = pod.meta.uid;
  save_children(ctx);
  box.life = Life::running;
  box.began = ctx.steady_now();
  box.cause = RestartCause::exit;
  box.cpu = {};
  box.started = !worker.container(n).startup;
  begin_probes(ctx, worker, n);
}

// Not seats: by the time of a restart they may belong to another machine, and their next holder ends them anyway.
void Kubelet::save_children(sim::Ctx& ctx) const {
  Children children;
  for (const auto& [process, uid] : pods) {
    const Worker& worker = workers.at(uid);
    const Box& server = worker.boxes[worker.server()];
    if (worker.pod().replicas == 0 || server.behaviour->image.protocol.empty() || process != server.process)
      children.processes.push_back(process);
  }
  ctx.save(std::move(children));
}

// ---- down -----------------------------------------------------------------------------------------------------------

// The hook counts against the grace period. TERM follows it, with at least two seconds until KILL.
void Kubelet::stop(sim::Ctx& ctx, Worker& worker, std::size_t n, Time deadline) {
  Box& box = worker.boxes[n];
  const Time now = ctx.steady_now();
  if (box.life == Life::running) {
    box.life = Life::hooked;
    box.due = now + worker.container(n).pre_stop;
    box.deadline = Time::max();
  }
  const bool sooner = deadline < box.deadline;
  box.deadline = std::min(box.deadline, deadline);
  box.due = std::min(box.due, box.deadline);
  if (box.life == Life::hooked ? box.due > now : !sooner) return;
  box.life = Life::signalled;
  ctx.stop(*box.process, std::max(box.deadline - now, kLeastGrace));
}

void Kubelet::on(sim::Ctx& ctx, NodeId from, const sim::Exited& news) {
  const auto child = pods.extract(from);
  if (child.empty()) return;
  Worker& worker = workers.at(child.mapped());
  const auto found = std::find_if(worker.boxes.begin(), worker.boxes.end(), [&](const Box& box) { return box.process == from; });
  const auto n = static_cast<std::size_t>(found - worker.boxes.begin());
  Box& box = *found;
  ctx.expect("images-run", news.how != sim::Ending::not_found, [&] {
    return "the image " + worker.container(n).image + " cannot start: the protocol " + box.behaviour->image.protocol +
           " refuses its \"settings\" or its \"mutant\", or its system has another protocol";
  });
  if (news.how == sim::Ending::out_of_memory) box.cause = RestartCause::oom;
  box.exit_code = news.code;
  box.ready = box.started = false;
  const Restart policy = worker.pod().spec->restart;
  const bool failed = news.code != 0 || box.cause != RestartCause::exit;
  const bool again =
      is_sidecar(worker, n) || (policy == Restart::always && n >= worker.inits()) || (policy != Restart::never && failed);
  if (is_sidecar(worker, n)) box.exit_code = 0;
  box.life = again && !worker.end && !has_ended(worker) ? Life::waiting : Life::done;
  if (box.life == Life::waiting) {
    ctx.mark("restarted");
    ctx.tell(Restarted{worker.pod().workload, box.cause});
    if (ctx.steady_now() - box.began > kBackoffReset) box.backoff = {};
    box.due = ctx.steady_now() + box.backoff;
    box.backoff = std::clamp(box.backoff * 2, kFirstRestartDelay, kLongestRestartDelay);
  }
  sync(ctx, child.mapped());
  flush(ctx);
}

}  // namespace protocols::kubernetes
