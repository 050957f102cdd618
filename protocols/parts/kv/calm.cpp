#include "protocols/parts/kv/calm.hpp"

#include <array>
#include <functional>
#include <utility>

namespace protocols {

namespace {

using Servers = std::span<const sim::NodeId>;

constexpr sim::Duration kBetweenLooks{100'000'000};  // at the clients
// A few delays of this length in a row look like a failure.
constexpr sim::Duration kLongDelay{100'000'000};
// On a link that loses messages, fewer attempts may all be lost.
constexpr std::int64_t kLeastAttempts = 8;
// Besides one for each server, as in a chain: to a server that does not lead and back, then to the leader and back.
constexpr std::int64_t kMoreSteps = 4;

void add_passage(sim::Passage& worst, const sim::Passage& one) {
  worst.proxied = worst.proxied || one.proxied;
  worst.lossy = worst.lossy || one.lossy;
  worst.takes = std::max(worst.takes, one.takes);
}

/// Adds the passages between one node and all servers, in both directions.
void add_passages(sim::Passage& worst, const sim::View& view, sim::NodeId node, Servers servers) {
  for (const sim::NodeId server : servers) {
    if (server == node) continue;
    add_passage(worst, view.passage(node, server));
    add_passage(worst, view.passage(server, node));
  }
}

sim::Passage slowest_among(const sim::View& view, Servers servers) {
  sim::Passage worst;
  for (std::size_t i = 1; i < servers.size(); ++i) add_passages(worst, view, servers[i], servers.first(i));
  return worst;
}

/// Whether the servers owe this client an answer to a request that it makes now. `worst`: of the passages among them.
bool is_owed_answer(const sim::View& view, sim::NodeId client, const sim::check::Workload& workload, Servers servers,
                    sim::Passage worst) {
  const auto in_touch = [&](sim::NodeId server) { return view.in_touch(client, server); };
  if (!std::all_of(servers.begin(), servers.end(), in_touch)) return false;
  add_passages(worst, view, client, servers);
  // A proxy may hold a request, refuse it, or pass it to a server that cannot serve it. Only clients.progress judges that.
  if (worst.proxied) return false;
  if (worst.lossy && workload.give_up_after / kLeastAttempts < workload.retry_after) return false;
  const std::int64_t steps = static_cast<std::int64_t>(servers.size()) + kMoreSteps;
  return workload.give_up_after / steps >= worst.takes;
}

/// Whether a session has given up a request since `known`, which is renewed.
bool has_given_up(const kv::Client& client, std::vector<std::uint64_t>& known) {
  known.resize(client.sessions.size());
  bool out = false;
  for (std::size_t slot = 0; slot < known.size(); ++slot) {
    const std::uint64_t now = client.sessions[slot].generation;
    const std::uint64_t before = std::exchange(known[slot], now);
    if (now == before + 1) out = true;  // a restart changes it by more
  }
  return out;
}

}  // namespace

void CalmServers::look(const sim::View& view, Servers servers) {
  // A queue that matters lasts, so it need not be asked for at each look.
  const bool asks_queues = view.now().ns / kLongDelay.ns != looked_.ns / kLongDelay.ns;
  const bool held_back = view.held_back(looked_, view.now()).longest >= kLongDelay;
  looked_ = view.now();
  if (servers.size() > kMost) {
    excuse_ = "it does not judge more than 50 servers";
    return;
  }
  std::array<bool, kMost> up{};
  std::array<bool, kMost> troubled{};
  for (std::size_t i = 0; i < servers.size(); ++i) {
    up[i] = view.up(servers[i]);
    troubled[i] = held_back || !up[i];
    for (std::size_t j = 0; j < i; ++j) {
      if (!up[i] || !up[j] || (troubled[i] && troubled[j]) || view.in_touch(servers[i], servers[j])) continue;
      troubled[i] = true;
      troubled[j] = true;
    }
  }
  const bool any_calm = !std::ranges::all_of(std::span(troubled).first(servers.size()), std::identity{});
  const bool is_judged = any_calm && (servers.size() == 1 || std::ranges::count(up, true) > 1);
  excuse_ = is_judged ? nullptr : "it needs servers without faults, on links with less than 5 % of loss and 100 ms of delay";
  const bool queued = asks_queues && any_calm && slowest_among(view, servers).takes >= kLongDelay;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    if (queued || troubled[i]) troubled_[servers[i]] = looked_;
  }
}

bool CalmServers::at(const sim::View& view, Servers servers, sim::NodeId id) {
  return servers.size() <= kMost && view.now() - std::max(troubled_[id], view.since(id)) > kLong;
}

bool CalmServers::everywhere(const sim::View& view, Servers servers) {
  return std::all_of(servers.begin(), servers.end(), [&](sim::NodeId id) { return at(view, servers, id); });
}

sim::check::Violation WaitingClients::look(const sim::View& view, Servers servers, sim::Duration needed) {
  calm_.look(view, servers);
  if (view.now() - looked_ < kBetweenLooks) return {};
  looked_ = view.now();
  const bool calm = calm_.everywhere(view, servers);
  const sim::Passage among_servers = calm ? slowest_among(view, servers) : sim::Passage();
  for (const sim::NodeId id : view.directory().members("clients")) {
    const auto* client = view.node(id).as<kv::Client>();
    if (client == nullptr || client->workload.has_steps()) continue;  // a step may insist on a server that never serves
    const sim::check::Workload& workload = client->workload;
    if (workload.give_up_after >= CalmServers::kLong || workload.give_up_after < needed) continue;
    const Servers called = view.directory().members(workload.target);
    if (called.empty() || called.front() != servers.front()) continue;

    Seen& seen = clients_[id];
    if (!calm || !is_owed_answer(view, id, workload, called, among_servers)) seen.excused = looked_;
    const bool gave_up = has_given_up(*client, seen.generations);
    if (gave_up && looked_ - seen.excused > workload.give_up_after) {
      return view.directory().node_names[index(id)] + " has waited " + to_text(workload.give_up_after) +
             " without an answer, though all servers could work with each other";
    }
  }
  return {};
}

}  // namespace protocols
