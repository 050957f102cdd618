#include "protocols/platform/container/node.hpp"

#include <algorithm>
#include <utility>

#include "protocols/platform/container/stand_in.hpp"

namespace protocols::container {

namespace {

/// Docker takes a container that has run for so long as started successfully.
constexpr Duration kGoodRun = 10_s;

sim::Launch::Program program_of(const Service& service) { return {service.protocol, service.settings.json, service.mutant}; }

}  // namespace

Daemon::Daemon(Config c, Mutant m) : config(std::move(c)), mutant(m) {
  store.mutant = m;
  std::stable_sort(config.commands.begin(), config.commands.end(), [](const Command& a, const Command& b) { return a.at < b.at; });
}

void Daemon::start(sim::Ctx& ctx) {
  store.stored = ctx.saved<Stored>();
  commands_done = ctx.saved<CommandsDone>().count;
  declare(ctx);
  mishaps.resize(containers.size());
  restore(ctx);
  for (const Container& c : containers) {
    if (c.state != State::removed) store.pull(ctx, config, service_of(c).image);
  }
  up(ctx);
  await_command(ctx);
}

// Each host runs all services. Their containers are numbered through the hosts, and are peers.
void Daemon::declare(sim::Ctx& ctx) {
  const auto hosts = ctx.peers();
  const auto place = static_cast<std::size_t>(std::find(hosts.begin(), hosts.end(), ctx.self()) - hosts.begin());
  for (std::uint32_t s = 0; s < config.services.size(); ++s) {
    const Service& service = config.services[s];
    if (!config.enabled(service)) continue;
    const std::size_t count = service.replicas * hosts.size();
    std::vector<NodeId> seats;
    if (service.name != ctx.group()) {
      seats = service.protocol.empty() ? ctx.declare(service.name, count, StandIn(service, ctx.self()))
                                       : ctx.declare(service.name, count, program_of(service));
    }
    for (std::size_t i = place * service.replicas; i < (place + 1) * service.replicas; ++i) {
      Container& c = containers.emplace_back();
      c.name = service.name + "-" + std::to_string(i);
      c.service = s;
      c.address = i < seats.size() ? seats[i] : ctx.self();
      if (i >= seats.size())
        c.error = service.name == ctx.group() ? "it has the name of the daemon's system"
                                              : service.protocol + " refuses its settings or its mutant";
    }
  }
}

void Daemon::restore(sim::Ctx& ctx) {
  const auto log = ctx.log<Container>("containers");
  std::map<std::string, std::uint64_t> latest;
  for (std::uint64_t i = log.first(); i <= log.last(); ++i) latest[log.at(i).name] = i;
  for (Container& c : containers) {
    if (!latest.contains(c.name) || !c.error.empty()) continue;
    const auto [service, address] = std::pair(c.service, c.address);
    c = log.at(latest.at(c.name));
    c.service = service;
    c.address = address;
    c.delay = {};
    c.probe = 0;
    c.start_after_stop = false;
    if (c.state == State::created || c.state == State::removed) continue;
    if (c.state == State::starting || c.state == State::running) {
      ctx.stop(c.address);  // it lives if only the daemon was killed
      c.exit_code = 255;
      c.ended = ctx.steady_now();
    }
    c.state = State::exited;
    if (service_of(c).restart == Policy::always) c.stopped_by_user = false;
    if (wants_restart(c)) launch(ctx, c, Did::started_at_boot);
  }
}

void Daemon::record(sim::Ctx& ctx, const Container& c) const {
  Container durable = c;
  BUG(stop_not_persisted) durable.stopped_by_user = false;
  ctx.log<Container>("containers").append(std::move(durable));
}

Container* Daemon::at_address(NodeId address) {
  const auto found = std::find_if(containers.begin(), containers.end(), [&](const Container& c) { return c.address == address; });
  return found == containers.end() || found->state != State::running ? nullptr : &*found;
}

// ---- up -------------------------------------------------------------------------------------------------------------

void Daemon::on(sim::Ctx& ctx, NodeId, const Manifest& manifest) {
  store.on(ctx, config, manifest);
  up(ctx);
}

void Daemon::on(sim::Ctx& ctx, NodeId, const Chunk& chunk) {
  store.on(ctx, config, chunk);
  up(ctx);
}

void Daemon::on(sim::Ctx& ctx, NodeId, const Unpacked& done) {
  store.on(ctx, config, done);
  up(ctx);
}

Daemon::Met Daemon::met(const Dependency& on) const {
  Met worst = Met::yes;
  for (const Container& c : containers) {
    if (service_of(c).name != on.service) continue;
    bool holds = c.first_started.has_value();
    bool lost = !c.error.empty() || c.state == State::exited || c.state == State::removed;
    if (on.condition == Condition::healthy) {
      holds = c.state == State::running && c.health == Health::healthy;
      BUG(started_taken_for_healthy) holds = c.state == State::running;
      lost = lost || c.state == State::restarting || c.health == Health::unhealthy;
    }
    // Compose polls for the state "exited". A container that its policy restarts goes from "running" to "restarting".
    if (on.condition == Condition::completed) holds = holds && c.exit_code == 0 && c.state == State::exited;
    if (!holds) worst = std::max(worst, lost ? Met::never : Met::not_yet);
  }
  return worst == Met::never && !on.required ? Met::yes : worst;
}

// As Compose does, it starts nothing before all pulls have ended, and does not wait again for a dependency that has failed.
void Daemon::up(sim::Ctx& ctx) {
  for (bool again = !store.busy(); std::exchange(again, false);) {
    std::optional<std::uint32_t> waiting;  // the replicas of a service wait together
    for (Container& c : containers) {
      if (c.state != State::created || !c.error.empty() || waiting == c.service) continue;
      const Service& service = service_of(c);
      if (const auto pull = store.failed.find(service.image); pull != store.failed.end()) c.error = pull->second;
      for (const Dependency& on : service.depends_on) {
        const Met state = waits_over[c.service].contains(on.service) ? Met::yes : met(on);
        if (state == Met::yes) waits_over[c.service].insert(on.service);
        if (state == Met::not_yet) waiting = c.service;
        if (state != Met::yes && c.error.empty()) mishaps[number(c)].awaits = on.service;
        if (state == Met::never && c.error.empty())
          c.error = "dependency failed to start: " + on.service + " is not " + sim::enum_name(on.condition);
      }
      if (!c.error.empty()) {
        ctx.note(c.name + ": " + c.error);
        again = true;
      } else if (waiting != c.service) {
        launch(ctx, c, Did::brought_up);
      }
    }
  }
}

// ---- one process ----------------------------------------------------------------------------------------------------

void Daemon::launch(sim::Ctx& ctx, Container& c, Did why) {
  ctx.expect("runtime-states", runtime.create(c.name));
  c.state = State::starting;
  c.health = Health::starting;
  c.failing_streak = 0;
  c.error.clear();
  ++c.launches;
  mishaps[number(c)].awaits.clear();
  ctx.cancel_timer(Due{Step::restart, number(c)});
  ctx.set_timer(Due{Step::create, number(c)}, config.create_takes);
  ctx.tell(Deed{why, number(c)});
}

void Daemon::on(sim::Ctx& ctx, const Due& due) {
  Container& c = containers[due.container];
  switch (due.step) {
    case Step::restart: return launch(ctx, c, Did::started_by_policy);
    case Step::create: record(ctx, c); return ctx.send(ctx.self(), Prepared{due.container, c.launches});
    case Step::probe: return probe(ctx, c);
    case Step::probe_timeout: return conclude_probe(ctx, c, false);
    case Step::grace:
      ctx.tell(Deed{Did::killed_after_grace, due.container});
      ctx.mark("grace-ran-out");
      return ctx.stop(c.address);
  }
}

void Daemon::on(sim::Ctx& ctx, NodeId, const Prepared& prepared) {
  Container& c = containers[prepared.container];
  if (c.state != State::starting || c.launches != prepared.launch) return;
  const Service& service = service_of(c);
  if (!runtime.finish_creating(c.name, service.failing_hook) || !runtime.start(c.name, service.failing_hook)) {
    c.error = "its " + sim::enum_name(service.failing_hook) + " hook failed";
    return end(ctx, c, 128);
  }
  const sim::Launch how{.volume = c.name,
                        .limits = service.limits.limits(),
                        .seat = c.address,
                        .version = service.image,
                        .oom_score_adj = service.oom_score_adj};
  service.protocol.empty() ? ctx.spawn(StandIn(service, ctx.self()), how) : ctx.spawn(program_of(service), how);
  c.state = State::running;
  c.signal = kSigTerm;
  mishaps[number(c)].lacks.clear();
  c.started = ctx.steady_now();
  if (!c.first_started) c.first_started = c.started;
  record(ctx, c);
  ctx.tell(Deed{Did::ran, number(c)});
  schedule_probe(ctx, c);
  up(ctx);
}

void Daemon::on(sim::Ctx& ctx, NodeId from, const ChildKilled&) {
  if (Container* c = at_address(from)) ++c->oom_kills;
  ctx.mark("oom-killed");
}

void Daemon::on(sim::Ctx& ctx, NodeId from, const sim::Exited& exited) {
  Container* c = at_address(from);
  if (c == nullptr) return;
  if (exited.how == sim::Ending::out_of_memory) on(ctx, from, ChildKilled{});
  Mishaps& seen = mishaps[number(*c)];
  const Duration age = ctx.steady_now() - c->started;
  const bool by_itself = exited.how == sim::Ending::exited && !c->stopped_by_user;
  const bool failed = exited.code != 0 || age < kGoodRun;
  seen.fails_after.reset();
  if (by_itself && failed) seen.fails_after = seen.lacks.empty() ? age : Duration{};
  end(ctx, *c, exited.how == sim::Ending::stopped ? 128 + c->signal : exited.code);
}

bool Daemon::wants_restart(const Container& c) const {
  const Service& service = service_of(c);
  if (c.stopped_by_user || !c.error.empty()) return false;
  if (service.restart != Policy::on_failure) return service.restart != Policy::no;
  return c.exit_code != 0 && (service.max_restarts == 0 || c.restarts < service.max_restarts);
}

void Daemon::end(sim::Ctx& ctx, Container& c, std::int32_t code) {
  runtime.reap(c.name);
  if (runtime.destroy(c.name) && service_of(c).failing_hook == Hook::poststop)
    ctx.note("warning: the poststop hook of " + c.name + " failed");
  for (const Step step : {Step::restart, Step::create, Step::probe, Step::probe_timeout}) ctx.cancel_timer(Due{step, number(c)});
  UNLESS_BUG(grace_of_earlier_stop) ctx.cancel_timer(Due{Step::grace, number(c)});
  c.probe = 0;
  c.exit_code = code;
  c.ended = ctx.steady_now();
  c.state = wants_restart(c) ? State::restarting : State::exited;
  if (c.state == State::restarting) {
    UNLESS_BUG(delay_never_resets)
      if (c.ended - c.started >= kGoodRun) c.delay = {};
    c.delay = std::clamp(c.delay * 2, 100_ms, 60_s);
    ++c.restarts;
    ctx.set_timer(Due{Step::restart, number(c)}, c.delay);
    ctx.mark("restarted");
  }
  record(ctx, c);
  ctx.tell(Deed{Did::exited, number(c), code, c.state == State::restarting ? c.delay : Duration{}});
  break_connections(ctx, service_of(c).name);
  if (std::exchange(c.start_after_stop, false)) start_by_user(ctx, c);
  up(ctx);
}

}  // namespace protocols::container
