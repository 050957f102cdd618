#include "protocols/platform/serverless/front.hpp"

#include <algorithm>
#include <utility>

#include "protocols/parts/clients/lives.hpp"
#include "sim/core/random.hpp"

namespace protocols::serverless {

namespace {

sim::Duration draw_duration(const Config& c, sim::Rng& rng) {
  switch (c.duration_distribution) {
    case Distribution::constant: break;
    case Distribution::exponential: return sim::exponential(rng, c.duration);
    case Distribution::log_normal: return sim::log_normal(rng, c.duration, c.sigma);
  }
  return c.duration;
}

}  // namespace

void Front::start(sim::Ctx& ctx) {
  const std::uint64_t lives = ctx.saved<clients::Lives>().count;
  ctx.save(clients::Lives{lives + 1});
  last_number = lives << 44U;
  ticked = ctx.steady_now();
  unreserved = config().account_concurrency;
  ctx.tell(Restarted{});
  watch_workers(ctx, true);
  std::map<std::string, std::size_t> places;
  for (const auto& [name, kind] : plan->functions) {
    const Config& c = plan->kinds[kind];
    const auto [place, fresh] = places.emplace(c.route.empty() ? name : c.route, routes.size());
    if (fresh) routes.push_back({place->first, {}});
    const std::uint32_t function = function_named(name, kind);
    routes[place->second].second.push_back(function);
    if (lives > 0 || !c.knative()) continue;
    functions[function].revision->initial = c.initial_scale;
    scale(ctx, function, 0, false);
  }
  if (lives == 0 && !config().knative()) provision(ctx);  // a later life first hears what the workers have
  recover_events(ctx);
  start_triggers(ctx);
  ctx.set_timer(Tick{}, 1_s);
}

void Front::on(sim::Ctx& ctx, const Tick&) {
  ++second;
  watch_workers(ctx, false);
  if (config().knative()) {
    for (std::uint32_t function = 0; function < functions.size(); ++function) sample(ctx, function);
  } else {
    provision(ctx);
  }
  add_pollers(ctx);
  ticked = ctx.steady_now();
  ctx.set_timer(Tick{}, 1_s);
}

// ---- functions and requests -----------------------------------------------------------------------------------------

std::uint32_t Front::function_named(const std::string& name, std::uint32_t kind) {
  const auto [at, fresh] = by_name.try_emplace(name, static_cast<std::uint32_t>(functions.size()));
  if (!fresh) return at->second;
  const Config& c = plan->kinds[kind];
  functions.push_back({.name = name, .kind = kind});
  if (c.knative()) functions.back().revision = Revision{.autoscaler = Autoscaler::of(c, mutant)};
  unreserved -= std::max<std::int64_t>(c.reserved_concurrency, c.provisioned_concurrency);
  return at->second;
}

std::uint32_t Front::function_for(sim::Ctx& ctx, const Invoke& invoke) {
  if (const auto known = by_name.find(invoke.function); known != by_name.end() && settings(known->second).route != invoke.function)
    return known->second;
  auto chosen = routes.end();
  if (!invoke.function.empty()) {
    chosen = std::find_if(routes.begin(), routes.end(), [&](const auto& r) { return r.first == invoke.function; });
  } else if (!routes.empty()) {
    chosen = routes.begin() + static_cast<std::ptrdiff_t>(invoke.key % routes.size());
  }
  if (chosen == routes.end()) return function_named(invoke.function.empty() ? "f1" : invoke.function);
  std::uint64_t point = chosen->second.size() == 1 ? 0 : ctx.choose("route", 100);
  for (const std::uint32_t function : chosen->second) {
    if (point < settings(function).percent) return function;
    point -= settings(function).percent;
  }
  return chosen->second.back();
}

void Front::on(sim::Ctx& ctx, sim::NodeId from, const Invoke& call) {
  if (call.async) return accept(ctx, from, call);
  invoke(ctx, {.source = Source::client, .client = from, .id = call.id, .function = function_for(ctx, call)}, call.takes);
}

void Front::invoke(sim::Ctx& ctx, Request request, std::optional<sim::Duration> takes) {
  request.takes = takes ? *takes : draw_duration(settings(request.function), ctx.stream("duration"));
  request.arrived = ctx.steady_now();
  const std::uint64_t id = ++last_number;
  requests.emplace_hint(requests.end(), id, std::move(request));
  config().knative() ? route(ctx, id) : place(ctx, id);
}

void Front::dispatch(sim::Ctx& ctx, std::uint64_t id, std::uint64_t to) {
  Request& request = requests.at(id);
  Instance& instance = instances.at(to);
  const Config& c = settings(request.function);
  request.instance = to;
  request.waited = request.waited + (ctx.steady_now() - request.arrived);
  ++instance.busy;
  const bool fails = ctx.stream("failures").chance(c.failures);
  const sim::tcp::Connection& link = *links.at(instance.worker).connection;
  ctx.send_on(link, Run{.link = link.number,
                        .instance = to,
                        .request = id,
                        .takes = std::min(request.takes, c.time_limit()),
                        .outcome = request.takes > c.time_limit() ? Status::timeout
                                   : fails                        ? Status::error
                                                                  : Status::ok,
                        .events = request.events});
}

void Front::on(sim::Ctx& ctx, const Done& done) {
  if (requests.contains(done.request)) finish(ctx, done);
}

void Front::finish(sim::Ctx& ctx, const Done& done) {
  const Request request = std::move(requests.extract(done.request).mapped());
  const bool dispatched = request.instance != 0;
  ctx.tell(Ended{.function = request.function,
                 .status = done.status,
                 .dispatched = dispatched,
                 .provisioned = dispatched && instances.at(request.instance).provisioned,
                 .cold = request.cold,
                 .waited = dispatched ? request.waited + done.waited : ctx.steady_now() - request.arrived,
                 .billed = request.init + done.ran});
  if (dispatched) --instances.at(request.instance).busy;
  if (request.activated) --instances.at(request.instance).activated;
  if (auto& revision = functions[request.function].revision) {
    revision->meter.advance(ctx.steady_now());
    --revision->meter.open;
    if (dispatched) remove_if_idle(ctx, request.instance);
    if (dispatched) drain_activator(ctx, request.function);
  } else if (dispatched) {
    release(ctx, request.instance, done.status);
  }
  switch (request.source) {
    case Source::client: return ctx.send_at_once(request.client, Result{.id = request.id, .status = done.status});
    case Source::event: return attempted(ctx, request, done.status);
    case Source::queue: return queue_batch_ended(ctx, request, done.status);
    case Source::broker: return broker_batch_ended(ctx, request, done.status);
  }
}

// ---- instances ------------------------------------------------------------------------------------------------------

std::optional<std::uint64_t> Front::launch(sim::Ctx& ctx, std::uint32_t function, bool provisioned) {
  const auto emptier = [](const auto& a, const auto& b) {
    return std::pair(!a.second.usable, a.second.instances) < std::pair(!b.second.usable, b.second.instances);
  };
  const auto worker = std::min_element(links.begin(), links.end(), emptier);
  if (worker == links.end() || !worker->second.usable) return std::nullopt;
  const Config& c = settings(function);
  const std::uint64_t id = ++last_number;
  const sim::tcp::Connection& link = *worker->second.connection;
  ctx.send_on(link, Start{.link = link.number,
                          .label = {id, functions[function].name, provisioned},
                          .takes = c.cold_start + (c.knative() || provisioned ? c.init : std::min(c.init, kInitLimit)),
                          .fails = ctx.stream("init-failures").chance(c.init_failures),
                          .concurrency = c.instance_concurrency()});
  add(ctx, id, {.function = function, .worker = worker->first, .provisioned = provisioned});
  return id;
}

void Front::add(sim::Ctx& ctx, std::uint64_t id, const Instance& instance) {
  instances.emplace(id, instance);
  ++links.at(instance.worker).instances;
  Function& function = functions[instance.function];
  if (function.revision) function.revision->pods.push_back(id);
  if (instance.provisioned) ++function.pool.provisioned;
  ctx.tell(Counted{instance.function, instance.ready ? Change::adopted : Change::started, instance.provisioned});
}

void Front::on(sim::Ctx& ctx, const Started& started) {
  const auto at = instances.find(started.instance);
  if (at == instances.end() || at->second.leaves) return;
  if (started.failed) {
    ctx.mark("init-failed");
    return retire(ctx, started.instance, Change::stopped);
  }
  Instance& instance = at->second;
  instance.ready = true;
  if (auto& revision = functions[instance.function].revision) {
    if (++revision->ready >= revision->initial) revision->initial = 0;
    return drain_activator(ctx, instance.function);
  }
  BUG(cold_instance_offered) return offer(ctx, started.instance);
  if (instance.busy == 0) offer(ctx, started.instance);
}

// From now on it gets no request, and does not count.
void Front::retire(sim::Ctx& ctx, std::uint64_t id, Change why) {
  Instance& instance = instances.at(id);
  if (std::exchange(instance.leaves, true)) return;
  Function& function = functions[instance.function];
  std::erase(instance.provisioned ? function.pool.ahead : function.pool.idle, id);
  if (instance.provisioned) --function.pool.provisioned;
  if (auto& revision = function.revision) {
    std::erase(revision->pods, id);
    if (instance.ready) --revision->ready;
    if (revision->ready == 0) revision->path.set(true, ctx.steady_now(), settings(instance.function).route_delay);
  }
  ctx.tell(Counted{instance.function, why, instance.provisioned});
  remove_if_idle(ctx, id);
}

void Front::remove_if_idle(sim::Ctx& ctx, std::uint64_t id) {
  const auto at = instances.find(id);
  if (!at->second.leaves || at->second.busy > 0) return;
  Link& link = links.at(at->second.worker);
  if (link.connection) ctx.send_on(*link.connection, Stop{link.connection->number, id});
  --link.instances;
  instances.erase(at);
}

// ---- workers --------------------------------------------------------------------------------------------------------

// `trusted`: instances may be placed before the worker has answered.
void Front::watch_workers(sim::Ctx& ctx, bool trusted) {
  for (const sim::NodeId peer : ctx.peers()) {
    if (peer != ctx.self()) links.try_emplace(peer);
  }
  for (auto& [worker, link] : links) {
    if (link.connection && second - link.heard > whole_seconds(config().worker_timeout)) {
      ctx.close(*link.connection);
      lose(ctx, worker);
    }
    if (link.connection) continue;
    link = {.connection = ctx.connect(worker), .usable = trusted, .heard = second};
    ctx.send_on(*link.connection, Hello{*link.connection});
  }
}

void Front::on(sim::Ctx&, sim::NodeId from, const Alive&) { links.at(from).heard = second; }

void Front::on(sim::Ctx& ctx, sim::NodeId from, const Inventory& inventory) {
  Link& link = links.at(from);
  link.usable = link.connection.has_value();
  link.heard = second;
  if (!link.usable) return;
  for (const Label& label : inventory.ready) {
    if (instances.contains(label.instance)) continue;
    ctx.mark("adopted");
    const std::uint32_t function = function_named(label.function);
    add(ctx, label.instance, {.function = function, .worker = from, .provisioned = label.provisioned, .ready = true});
    if (auto& revision = functions[function].revision) {
      revision->autoscaler.adopt(second, ++revision->ready);
      revision->active = revision->active.value_or(ctx.steady_now());
      drain_activator(ctx, function);
    } else if (functions[function].pool.provisioned > settings(function).provisioned_concurrency) {
      retire(ctx, label.instance, Change::stopped);  // it was replaced meanwhile
    } else {
      offer(ctx, label.instance);
    }
  }
}

void Front::on(sim::Ctx& ctx, const sim::tcp::Disconnected& end) {
  const auto at = links.find(end.connection.acceptor);
  if (at != links.end() && at->second.connection == end.connection) lose(ctx, at->first);
}

void Front::lose(sim::Ctx& ctx, sim::NodeId worker) {
  Link& link = links.at(worker);
  link.connection.reset();
  link.usable = false;
  std::vector<std::uint64_t> gone;
  for (const auto& [id, instance] : instances) {
    if (instance.worker == worker) gone.push_back(id);
  }
  std::vector<std::uint64_t> broken;
  for (const auto& [id, request] : requests) {
    if (std::binary_search(gone.begin(), gone.end(), request.instance)) broken.push_back(id);
  }
  if (!gone.empty()) ctx.mark("instances-lost");
  for (const std::uint64_t id : gone) retire(ctx, id, Change::lost);
  for (const std::uint64_t id : broken) finish(ctx, {.request = id, .status = Status::crashed});
}

}  // namespace protocols::serverless
