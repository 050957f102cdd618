#include "protocols/basics/failure_detector/node.hpp"

#include <algorithm>

#include "sim/check/bugs.hpp"

namespace protocols::failure_detector {

namespace {

/// The next `count` of a ring after `who`, in steps of `step` places; all others if `count` is 0 or they are fewer.
std::vector<sim::NodeId> neighbours(sim::NodeId who, std::span<const sim::NodeId> ring, std::size_t count, std::size_t step) {
  const auto place = static_cast<std::size_t>(std::find(ring.begin(), ring.end(), who) - ring.begin());
  const std::size_t others = ring.size() - 1;
  std::vector<sim::NodeId> out;
  for (std::size_t i = 1; i <= (count == 0 ? others : std::min(count, others)); ++i) {
    out.push_back(ring[(place + i * step) % ring.size()]);
  }
  return out;
}

}  // namespace

std::vector<sim::NodeId> watchers_of(sim::NodeId who, std::span<const sim::NodeId> peers, std::uint32_t watchers) {
  return neighbours(who, peers, watchers, 1);
}

std::vector<sim::NodeId> watched_by(sim::NodeId who, std::span<const sim::NodeId> peers, std::uint32_t watchers) {
  return neighbours(who, peers, watchers, peers.size() - 1);  // one place back
}

detector::Settings Config::settings(Mutant mutant) const {
  return {.method = method,
          .interval = heartbeat_interval,
          .timeout = timeout,
          .raise_by = raise_by,
          .threshold = threshold,
          .pause = pause,
          .least_deviation = least_deviation,
          .window = window,
          .mutant = mutant};
}

std::string Config::wrong() const { return settings(Mutant::none).wrong(); }

Node::Node(const Config& c, Mutant mutant) : config(c), settings(c.settings(mutant)) {}

void Node::start(sim::Ctx& ctx) { on(ctx, Beat{}); }

void Node::on(sim::Ctx& ctx, const Beat&) {
  const Mutant mutant = settings.mutant;
  // Everybody has had an interval to be heard. Who was not is watched from now on, as if it had been heard now.
  bool watches_all = ++beats == 2;
  BUG(unheard_trusted) watches_all = false;
  if (watches_all) {
    for (const sim::NodeId who : watched_by(ctx.self(), ctx.peers(), config.watchers)) {
      if (monitors.count(who) == 0) on(ctx, who, Heartbeat{});
    }
  }
  const sim::Payload heartbeat = ctx.share(Heartbeat{});
  for (const sim::NodeId watcher : watchers_of(ctx.self(), ctx.peers(), config.watchers)) ctx.send(watcher, heartbeat);
  ctx.tell(Beats{});
  BUG(beats_too_often) return ctx.set_timer(Beat{}, config.heartbeat_interval / 10);
  ctx.set_timer(Beat{}, config.heartbeat_interval);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Heartbeat&) {
  detector::Monitor& monitor = monitors[from];
  if (!monitor.heard) {
    const std::vector<sim::NodeId> watched = watched_by(ctx.self(), ctx.peers(), config.watchers);
    ctx.expect("only-watchers-hear", std::find(watched.begin(), watched.end(), from) != watched.end());
  }
  // If a timeout grew more than this, crashes would be noticed later and later. If it grew less, false alarms would not end.
  sim::Duration earned = monitor.heard ? monitor.patience : config.timeout;
  if (monitor.suspected && config.method == Method::raised) earned = earned + config.raise_by;
  if (monitor.beat(settings, ctx.steady_now())) ctx.mark("suspicion-refuted");
  ctx.expect("patience-is-earned", config.method == Method::phi || monitor.patience == earned);
  ctx.set_timer(Silence{from}, monitor.patience);
}

void Node::on(sim::Ctx& ctx, const Silence& silence) {
  monitors[silence.who].suspected = true;
  ctx.tell(Suspected{silence.who});
}

bool Node::suspects(sim::NodeId who) const {
  const auto monitor = monitors.find(who);
  return monitor != monitors.end() && monitor->second.suspected;
}

// It never suspects itself, so there is one.
sim::NodeId Node::trusted(std::span<const sim::NodeId> peers) const {
  return *std::find_if(peers.begin(), peers.end(), [&](sim::NodeId who) { return !suspects(who); });
}

}  // namespace protocols::failure_detector
