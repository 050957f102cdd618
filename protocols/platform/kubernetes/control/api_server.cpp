#include "protocols/platform/kubernetes/control/api_server.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "protocols/platform/kubernetes/control/istio.hpp"
#include "protocols/platform/kubernetes/ports.hpp"

namespace protocols::kubernetes {

namespace {

constexpr std::size_t kMostHeld = 10'000;
constexpr Duration kFirstTakeOver = 1_s;  // the kubelets register meanwhile, so that the first pods can go to any of them
constexpr std::array kTraffic{Kind::service, Kind::endpoint_slice};

bool is_traffic(const Ref& object) { return std::find(kTraffic.begin(), kTraffic.end(), kind_of(*object)) != kTraffic.end(); }

}  // namespace

ApiServer::ApiServer(const Config& settings, Mutant bug) : config(with_resolved_ports(with_sidecars(settings))), mutant(bug) {
  const auto calls = [](const ImageRule& rule) { return !rule.callees().empty(); };
  facts = Facts{.images = settings.images,
                .endpoint_lag = settings.endpoint_lag,
                .mesh = settings.mesh,
                .pods_call = std::any_of(settings.images.begin(), settings.images.end(), calls)};
  store.mutant = bug;
}

// The members of a system that runs as a StatefulSet have their addresses from the start, so that its clients find them.
void ApiServer::start(sim::Ctx& ctx) {
  log.open(ctx, config->log, log::settings_of(*config));
  for (const Ref& object : config->objects.objects) {
    const auto* set = as<StatefulSet>(object);
    if (set == nullptr || ctx.now() > Time{} + kFirstTakeOver) continue;
    const std::string workload = key_of(*object).text();
    const PodSpec& spec = *set->pod.spec;
    const Image image = behaviour_of(config->images, spec.containers[spec.server()].image, workload, true).image;
    if (!image.protocol.empty())
      ctx.declare(image.group(workload), static_cast<std::size_t>(set->replicas.value_or(1)), image.program());
  }
}

// ---- clients --------------------------------------------------------------------------------------------------------

void ApiServer::on(sim::Ctx& ctx, NodeId from, const Submit& message) {
  if (message.watch) {
    const auto known = streams.find(from);
    if (known != streams.end() && known->second.connection.number > message.connection.number) return;
    if (known != streams.end() && known->second.connection != message.connection) ctx.close(known->second.connection);
    forget(from);
    streams[from] = {.connection = message.connection, .watch = *message.watch};
  }
  submit(ctx, {.writes = message.writes, .origin = Origin{ctx.self(), message.connection, message.sequence}});
}

void ApiServer::on(sim::Ctx& ctx, NodeId, const Batch& batch) {
  if (log.leads) submit(ctx, batch);
}

void ApiServer::submit(sim::Ctx& ctx, Batch batch) {
  batch.now = ctx.now();
  if (log.leads) return log.propose(ctx, std::move(batch));
  if (log.leader) return ctx.send_at_once(*log.leader, std::move(batch));
  if (held.size() < kMostHeld) held.push_back(std::move(batch));
}

void ApiServer::on(sim::Ctx&, NodeId, const sim::tcp::Disconnected& news) {
  const auto stream = streams.find(news.connection.opener);
  if (stream != streams.end() && stream->second.connection == news.connection) forget(news.connection.opener);
}

void ApiServer::forget(NodeId client) {
  const auto stream = streams.find(client);
  if (stream == streams.end()) return;
  if (const auto at = kubelets.find(stream->second.watch.node); at != kubelets.end() && at->second == client) kubelets.erase(at);
  proxies.erase(client);
  streams.erase(stream);
}

// ---- list and watch -------------------------------------------------------------------------------------------------

bool ApiServer::watches(const Watch& watch, const Ref& object) const {
  if (const auto* pod = as<Pod>(object)) return !watch.node.empty() && pod->node == watch.node;
  return watch.node.empty() || facts->pods_call;
}

Events ApiServer::list(const Watch& watch) const {
  Events out{.revision = store.position.revision, .listed = facts};
  for (const Kind kind : kTraffic) {
    if (!watch.node.empty() && !facts->pods_call) break;
    for (const Ref* object : store.all(kind)) out.events.push_back({*object});
  }
  for (const Ref* pod : store.pods_on(watch.node)) out.events.push_back({*pod});
  return out;
}

void ApiServer::acknowledge(sim::Ctx& ctx, const Origin& origin, Outbox& outbox) {
  const NodeId client = origin.connection.opener;
  const auto known = streams.find(client);
  if (known == streams.end() || known->second.connection != origin.connection) return;
  Stream& stream = known->second;
  if (!stream.open) {
    bool too_old = stream.watch.after != 0 && (stream.watch.after < forgotten || stream.watch.after > store.position.revision);
    BUG(too_old_ignored) too_old = false;
    if (too_old) return ctx.send_on(stream.connection, TooOld{});
    Events& events = outbox[client] = stream.watch.after == 0 ? list(stream.watch) : Events{};
    for (const Change& change : history) {
      if (!events.listed && change.revision > stream.watch.after && watches(stream.watch, change.object()))
        events.events.push_back({change.object(), !change.after});
    }
    stream.open = true;
    if (!stream.watch.node.empty()) kubelets[stream.watch.node] = client;
    if (stream.watch.node.empty() || facts->pods_call) proxies.insert(client);
  }
  outbox[client].acknowledged = std::max(outbox[client].acknowledged, origin.sequence);
}

void ApiServer::publish(const Change& change, Outbox& outbox) {
  const Event event{change.object(), !change.after};
  if (concerns_mesh(kind_of(*event.object))) routed = change.revision;
  if (const auto* pod = as<Pod>(event.object); pod != nullptr && !pod->node.empty()) {
    if (const auto kubelet = kubelets.find(pod->node); kubelet != kubelets.end()) outbox[kubelet->second].events.push_back(event);
  } else if (is_traffic(event.object)) {
    for (const NodeId proxy : proxies) outbox[proxy].events.push_back(event);
  } else {
    return;
  }
  if (history.size() >= std::size_t{2} * config->watch_history) {
    forgotten = history[config->watch_history - 1].revision;
    history.erase(history.begin(), history.begin() + config->watch_history);
  }
  history.push_back(change);
}

// Only the leader answers: another server may lag behind what a restarted control plane of the mesh has already pushed.
void ApiServer::on(sim::Ctx& ctx, NodeId from, const mesh::Discover& known) const {
  if (!controllers || std::max<std::uint64_t>(routed, 1) <= known.revision) return;
  ctx.send_at_once(from, declared_by(store));
}

// ---- the log --------------------------------------------------------------------------------------------------------

void ApiServer::on(sim::Ctx& ctx, NodeId, const log::Committed& next) {
  Outbox outbox;
  applied = next.first + next.commands.size() - 1;
  for (const sim::Payload& command : next.commands) {
    log.committed(command);
    if (const auto* batch = command.as<Batch>()) apply(ctx, *batch, outbox);
  }
  for (auto& [client, events] : outbox) {
    events.revision = store.position.revision;
    ctx.send_on(streams.at(client).connection, std::move(events));
  }
  if (controllers) controllers->plan(ctx);
}

void ApiServer::apply(sim::Ctx& ctx, const Batch& batch, Outbox& outbox) {
  Position& position = store.position;
  if (batch.takes_over && batch.epoch >= position.epoch) {
    position.epoch = batch.epoch;
    position.holder = batch.takes_over;
    if (log.leads && log.epoch == batch.epoch) controllers.emplace().take_over(ctx, store);
    return;
  }
  if (batch.epoch != 0 && batch.epoch != position.epoch) return;
  Controllers* own = controllers && batch.epoch != 0 ? &*controllers : nullptr;
  std::vector<Change> changes;
  for (const Write& write : batch.writes) {
    changes.clear();
    const Verdict verdict = store.write(write, batch.now, changes);
    if (own != nullptr && verdict != Verdict::done) own->failed(ctx, store, write, verdict);
    for (Change& change : changes) {
      change.seen = batch.seen;
      publish(change, outbox);
      if (controllers) controllers->notice(ctx, store, change);
      ctx.tell(std::move(change));
    }
  }
  position.actions += batch.action ? 1 : 0;
  if (own != nullptr) own->writing = false;
  if (batch.origin && batch.origin->server == ctx.self()) acknowledge(ctx, *batch.origin, outbox);
}

void ApiServer::on(sim::Ctx& ctx, NodeId, const log::Leadership& news) {
  log.led_by(ctx, news);
  controllers.reset();
  const bool foreign = store.position.holder && store.position.holder != ctx.self();
  if (log.leads) ctx.set_timer(TakeOver{}, foreign ? config->takeover : kFirstTakeOver);
  if (!log.leader) return;
  for (Batch& batch : std::exchange(held, {})) submit(ctx, std::move(batch));
}

void ApiServer::on(sim::Ctx& ctx, NodeId, const log::SnapshotWanted&) {
  ctx.send_at_once(log.node, log::Snapshot{applied, ctx.share(store.snapshot())});
}

// The changes before it are unknown here, so every watcher needs a list.
void ApiServer::on(sim::Ctx& ctx, NodeId, const log::Snapshot& snapshot) {
  applied = snapshot.index;
  store.restore(*snapshot.state.as<StoreSnapshot>());
  history.clear();
  forgotten = routed = store.position.revision;
  for (const auto& [client, stream] : streams) {
    if (stream.open) ctx.send_on(stream.connection, list(stream.watch));
  }
}

// ---- the controllers ------------------------------------------------------------------------------------------------

void ApiServer::on(sim::Ctx& ctx, const TakeOver&) {
  if (log.leads) submit(ctx, {.epoch = log.epoch, .takes_over = ctx.self()});
}

void ApiServer::on(sim::Ctx& ctx, const NextRound&) {
  if (!controllers) return;
  if (std::optional<Batch> batch = controllers->round(ctx, store, *config)) submit(ctx, std::move(*batch));
  controllers->plan(ctx);
}

void ApiServer::on(sim::Ctx& ctx, const Resync& timer) {
  if (!controllers) return;
  controllers->dirty.insert(timer.key);
  controllers->plan(ctx);
}

void ApiServer::on(sim::Ctx&, NodeId, const Samples& samples) {
  if (!controllers) return;
  for (const auto& [uid, sample] : samples.by_pod) controllers->samples[uid] = sample;
}

void ApiServer::on(sim::Ctx& ctx, NodeId from, const AskCapacity&) {
  if (controllers) ctx.send_at_once(from, capacity_of(store));
}

void ApiServer::on(sim::Ctx& ctx, NodeId, const DrainNode& wish) {
  if (!controllers) return;
  Drain drain;
  drain.meta.name = "of-" + wish.name;
  drain.nodes = {wish.name};
  const Ref object{drain};
  submit(ctx, {.writes = {{.verb = Verb::create, .key = key_of(*object), .object = object}}});
}

void ApiServer::on(sim::Ctx& ctx, NodeId, const MachineGone& news) {
  if (!controllers) return;
  for (const Ref* node : store.all(Kind::node)) {
    if (as<Node>(*node)->kubelet == news.kubelet)
      submit(ctx, {.writes = {{.verb = Verb::remove, .key = key_of(**node), .uid = meta_of(**node).uid}}});
  }
}

}  // namespace protocols::kubernetes
