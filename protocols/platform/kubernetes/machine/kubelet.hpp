// Kubelet: runs the pods that are bound to its node, and reports their status. It also stands for the machine's kube-proxy.
//
// It is level-triggered too. Whatever happens to a pod, sync() compares its containers with its spec and takes the next step. A
// status that the store does not show is sent again with each heartbeat, so no report has to arrive.
//
//   start   pull -> init containers, one after another -> containers -> startup probe -> readiness and liveness probes
//   end     preStop -> TERM -> KILL at the end of the grace period; sidecars last; then the pod is removed from the store
//
// Without the control plane its pods run on, and restart. Deliberately left out: eviction under pressure, and adopting containers
// after its own restart: it starts them anew.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocols/platform/kubernetes/machine/endpoints.hpp"
#include "protocols/platform/kubernetes/machine/session.hpp"
#include "sim/node/calls.hpp"
#include "sim/node/node.hpp"

namespace protocols::kubernetes {

enum class Check : std::uint8_t { startup, readiness, liveness };
SIM_DESCRIBE_ENUM(Check, startup, readiness, liveness)

/// Timer: a probe is due, or has timed out.
struct Probing {
  std::uint64_t pod = 0;
  std::uint32_t container = 0;
  Check check{};
  SIM_DESCRIBE(Probing, pod, container, check)
};
/// Timer: a pull, a back-off or a preStop hook of this pod is over.
struct PodDue {
  std::uint64_t pod = 0;
  SIM_DESCRIBE(PodDue, pod)
};
/// On the disk, so that a kubelet that restarts alone can end what it had started.
struct Children {
  std::vector<NodeId> processes;
  SIM_DESCRIBE(Children, processes)
};

struct Prober {
  std::int32_t streak = 0;  ///< results in a row; below 0: failures
  std::uint32_t call = 0;   ///< the number of the probe that is under way; 0: none
  Time next{};
  SIM_DESCRIBE(Prober, streak, call, next)
};

enum class Life : std::uint8_t { waiting, running, hooked, signalled, done };
SIM_DESCRIBE_ENUM(Life, waiting, running, hooked, signalled, done)

/// One container. It is `hooked` while its preStop hook runs, and `signalled` after TERM.
struct Box {
  Frozen<Behaviour> behaviour;
  Life life{};
  std::optional<NodeId> process;  ///< its latest
  Time began{};
  Time due{};       ///< the end of its back-off, or of its hook
  Time deadline{};  ///< of KILL
  Duration backoff{};
  std::int32_t restarts = 0;
  std::int32_t exit_code = 0;
  RestartCause cause{};  ///< of its end
  bool started = false;  ///< by its startup probe
  bool ready = false;
  std::array<Prober, 3> probers{};  ///< by Check
  Duration cpu{};                   ///< what it had used at the last scrape
  SIM_DESCRIBE(Box, behaviour, life, process, began, due, deadline, backoff, restarts, exit_code, cause, started, ready, probers,
               cpu)

  bool alive() const { return life != Life::waiting && life != Life::done; }
};

struct Worker {
  Ref object;               ///< as the store last had it
  std::vector<Box> boxes;   ///< the init containers, then the others
  std::optional<Time> end;  ///< it is terminating, and this is the end of its grace period
  bool removed = false;     ///< the store has it no more
  std::string rejected;     ///< why it never ran
  std::int32_t earlier_restarts = 0;
  Time scraped{};
  PodStatus status;             ///< as last reported
  Unhashed<Obstacles> lacks{};  ///< `rejected` as data
  SIM_DESCRIBE(Worker, object, boxes, end, removed, rejected, earlier_restarts, scraped, status, lacks)

  const Pod& pod() const { return *as<Pod>(object); }
  std::size_t inits() const { return pod().spec->init_containers.size(); }
  const Container& container(std::size_t n) const {
    return n < inits() ? pod().spec->init_containers[n] : pod().spec->containers[n - inits()];
  }
  std::size_t server() const {
    const ContainerPlace place = pod().spec->serving();
    return place.init ? place.index : inits() + place.index;
  }
  bool gets_requests(std::size_t n) const { return n == server() || container(n).served->has_value(); }
  /// Whether its first container is the sidecar of the mesh.
  bool meshed() const { return boxes.front().behaviour->image.protocol == "mesh" && inits() > 0; }
};

struct Kubelet {
  explicit Kubelet(KubeletConfig settings) : config(std::move(settings)) {}

  Session session;
  EndpointCache cache;
  std::map<std::uint64_t, Worker> workers;  ///< by uid
  std::map<NodeId, std::uint64_t> pods;     ///< by process
  std::map<std::string, Time> images;       ///< when each is there
  std::vector<Write> unsent;
  std::uint32_t probes = 0;
  KubeletConfig config;
  SIM_DESCRIBE(Kubelet, session, cache, workers, pods, images, unsent, probes, config)

  using Inbox = sim::Accepts<Probing, sim::Answer, Events, Heartbeat, PodDue, sim::Exited, Lagged, Redial, TooOld, Scrape,
                             sim::tcp::Connected, sim::tcp::Disconnected>;
  // kubelet.cpp
  void start(sim::Ctx& ctx);
  void on(sim::Ctx& ctx, NodeId from, const Events& events);
  void on(sim::Ctx& ctx, const Heartbeat& timer);
  void on(sim::Ctx& ctx, const Redial&);
  void on(sim::Ctx& ctx, NodeId, const TooOld& news) { session.on(ctx, news); }
  void on(sim::Ctx&, NodeId, const sim::tcp::Connected&) {}
  void on(sim::Ctx& ctx, NodeId, const sim::tcp::Disconnected& news) { session.on(ctx, news); }
  void on(sim::Ctx& ctx, const Lagged& timer);
  void on(sim::Ctx& ctx, NodeId from, const Scrape& scrape);
  // pods.cpp
  void on(sim::Ctx& ctx, const PodDue& timer);
  void on(sim::Ctx& ctx, NodeId from, const sim::Exited& news);
  // probes.cpp
  void on(sim::Ctx& ctx, const Probing& timer);
  void on(sim::Ctx& ctx, NodeId from, const sim::Answer& answer);

 private:
  void learn(sim::Ctx& ctx, const Event& event);
  Worker admit(sim::Ctx& ctx, const Ref& object) const;
  void check_fit(Worker& worker) const;
  std::vector<Write> heartbeat(sim::Ctx& ctx) const;
  void flush(sim::Ctx& ctx);

  /// It may erase the worker.
  void sync(sim::Ctx& ctx, std::uint64_t uid);
  void bring_up(sim::Ctx& ctx, Worker& worker);
  void launch(sim::Ctx& ctx, Worker& worker, std::size_t n);
  sim::Launch options_for(const Worker& worker, std::size_t n) const;
  void save_children(sim::Ctx& ctx) const;
  static void stop(sim::Ctx& ctx, Worker& worker, std::size_t n, Time deadline);
  static std::optional<Write> report_of(const Worker& worker);

  static void begin_probes(sim::Ctx& ctx, Worker& worker, std::size_t n);
  void probed(sim::Ctx& ctx, const Probing& which, bool passed);
};

}  // namespace protocols::kubernetes
