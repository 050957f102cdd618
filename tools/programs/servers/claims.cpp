#include "tools/programs/servers/claims.hpp"

#include <fmt/format.h>

#include "tools/programs/servers/composer.hpp"
#include "tools/programs/servers/http_client.hpp"

namespace sim::servers {

namespace {

Failure with_first_clause(Failure failure, std::string clause) {
  failure.circumstances.insert(failure.circumstances.begin(), std::move(clause));
  return failure;
}

verdicts::Finding http_returns(const Servers& servers, const std::vector<NodeId>& clients) {
  bool is_shown = true;
  for (const NodeId id : clients) {
    const HttpClient& client = *servers.other<HttpClient>(id);
    for (const NodeId server : servers.members()) {
      if (!servers.up(server)) continue;
      if (const auto failing = servers.up(id) ? client.failing_at(server) : std::nullopt) {
        const std::string what = servers.name(server) + " " + failing->predicate;
        return with_first_clause(servers.node(server).failure(FailureKind::not_served, what), failing->how_often);
      }
      is_shown = is_shown && client.is_served_by(server);
    }
  }
  if (is_shown) return verdicts::Holds{};
  return verdicts::NotJudged{"requests must succeed for " + to_text(http::kStableFor) +
                             " of the quiet time, and they ended sooner"};
}

/// Such a server is ready, and no client can reach it.
bool listens_only_on_loopback(const Server& server) {
  const auto is_of_port = [&](kernel::Endpoint at) { return at.port == server.config().port; };
  const auto is_for_others = [&](kernel::Endpoint at) { return is_of_port(at) && !at.address.is_loopback(); };
  return std::ranges::any_of(server.listeners(), is_of_port) && std::ranges::none_of(server.listeners(), is_for_others);
}

verdicts::Finding service_returns(const Servers& servers, NodeId) {
  const std::vector<NodeId> clients = clients_of(servers);
  bool evidence = std::ranges::any_of(clients, [&](NodeId id) { return !servers.other<Client>(id)->has_steps(); });
  for (const NodeId id : servers.members()) {
    if (!servers.up(id)) continue;  // a fault has left it down
    const Server& server = servers.node(id);
    if (std::optional<Failure> end = server.last_end()) {
      end->what = fmt::format("{} {}: it {}", servers.name(id),
                              server.is_given_up() ? "is not restarted any more" : "still ends and is restarted", end->what);
      return *std::move(end);
    }
    if (const std::optional<Unready> unready = server.why_not_ready(server.quiet_from()))
      return server.failure(unready->kind, servers.name(id) + " " + unready->predicate);
    if (const std::optional<Partner> lost = server.lost_partner(servers.steady_clock(id))) {
      Failure silence = server.failure(FailureKind::not_served, servers.name(id) + " " + lost->lack());
      const Topic server_port{.system = lost->topic.system, .port = lost->topic.port};
      if (lost->topic.says.empty() && server.open_connections(servers.view().directory()).contains(server_port))
        silence = with_first_clause(std::move(silence),
                                    "it holds a silent connection, whose loss only a timeout or keep-alive would show");
      return with_first_clause(std::move(silence), "without faults it does so at least every " + to_text(lost->every));
    }
    const Config& config = server.config();
    evidence = evidence || !config.talks_to.empty() || config.says_when_ready() || config.on_exit == OnExit::done;
  }
  for (const NodeId id : clients) {
    const Client& client = *servers.other<Client>(id);
    const std::string lacks = client.why_not_served();
    if (!servers.up(id) || lacks.empty()) continue;
    const std::span<const NodeId> all = servers.members("clients");
    const NodeId server =
        servers.members()[static_cast<std::size_t>(std::ranges::find(all, id) - all.begin()) % servers.members().size()];
    std::string clause = "its server is " + servers.name(server);
    if (listens_only_on_loopback(servers.node(server))) clause += ", which listens only on loopback";
    return with_first_clause(servers.node(server).failure(FailureKind::not_served, servers.name(id) + " " + lacks), clause);
  }
  if (const auto senders = clients_of<HttpClient>(servers); !senders.empty()) return http_returns(servers, senders);
  if (evidence) return verdicts::Holds{};
  return verdicts::NotJudged{"no running server has a port or a healthcheck, and there are no clients" +
                             std::string(clients.empty() ? "" : " without steps")};
}

template <class Kind>
std::string pending_client(const Servers& servers) {
  for (const NodeId id : clients_of<Kind>(servers)) {
    const std::string pending = servers.up(id) ? servers.other<Kind>(id)->pending(servers.steady_clock(id)) : "is down";
    if (!pending.empty()) return servers.name(id) + " " + pending + "\n";
  }
  return {};
}

}  // namespace

std::vector<NodeId> hosts_of(const Servers& servers) {
  std::vector<NodeId> out(servers.members().begin(), servers.members().end());
  std::ranges::copy(clients_of(servers), std::back_inserter(out));
  std::ranges::copy(clients_of<Composer>(servers), std::back_inserter(out));
  return out;
}

void ServiceReturns::see(const Servers& servers, NodeId changed) {
  if (ready_once_.contains(changed) || std::ranges::count(servers.members(), changed) == 0) return;
  if (!servers.node(changed).why_not_ready({})) ready_once_.insert(changed);
}

verdicts::Finding ServiceReturns::operator()(const Servers& servers, NodeId changed) const {
  if (!servers.at_rest()) return service_returns(servers, changed);
  for (const NodeId id : servers.members()) {
    const Server& server = servers.node(id);
    const std::optional<Unready> unready = ready_once_.contains(id) ? std::nullopt : server.why_not_ready({});
    if (unready) return server.failure(unready->kind, servers.name(id) + " has never been ready: it " + unready->predicate);
  }
  return verdicts::Holds{};
}

std::string pending_of(const Servers& servers) {
  for (const NodeId id : hosts_of(servers)) {
    if (!servers.up(id)) return servers.name(id) + " is down\n";
    if (servers.saved<PersistentState>(id).crash_report) return servers.name(id) + " is reporting a crash\n";
  }
  for (const NodeId id : servers.members()) {
    const Server& server = servers.node(id);
    if (server.runs() && server.health().failing_streak() > 0) return servers.name(id) + " has failed its last health check\n";
  }
  const verdicts::Finding service = service_returns(servers, {});
  if (const auto* failure = service.as<Failure>()) return failure->what + "\n";
  // Without a port, a health check or a client, only an exit can show that a server has not recovered. It gets the usual time.
  const bool has_had_its_time =
      servers.members().empty() || servers.now() >= servers.node(servers.members().front()).schedule().quiet + kRecovery;
  const auto* unobserved = service.as<verdicts::NotJudged>();
  if (unobserved != nullptr && !(has_had_its_time && clients_of<HttpClient>(servers).empty())) return unobserved->reason + "\n";
  return pending_client<Client>(servers) + pending_client<Composer>(servers) + pending_client<HttpClient>(servers);
}

}  // namespace sim::servers
