#include "tools/programs/servers/http_client.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/check/dropped.hpp"
#include "sim/check/finding.hpp"
#include "sim/node/disk_condition.hpp"
#include "tools/programs/servers/networks.hpp"
#include "tools/programs/servers/secrets.hpp"

namespace sim::servers {

namespace {

constexpr Duration kReadinessPoll = 200_ms;
constexpr Duration kMinPauseAfterError = 50_ms;
/// A container has minutes to come back. A request that has failed for so long of the quiet time is sent less often.
constexpr Duration kLongOutage = 30_s;
constexpr Duration kPauseInLongOutage = 2_s;
/// A quarter of a host's window. A request fits into that window, so the client never waits for one.
constexpr std::int64_t kWindowUpdateBytes = 64 << 10U;
/// As net.ipv4.ip_local_port_range.
constexpr std::uint64_t kFirstLocalPort = 32768;
constexpr std::uint64_t kLocalPorts = 28232;

/// Requests may overlap, so each is a process of the history. No other client has these numbers.
std::uint64_t history_process(const Ctx& ctx, std::uint64_t connection) {
  return index(ctx.self()) - index(ctx.peers().front()) + connection * ctx.peers().size();
}

/// A sidecar may serve a port that the container publishes.
NodeId listener_at(Ctx& ctx, NodeId container, std::uint16_t port) {
  const Bridge bridge = ctx.saved<Bridge>();
  for (const Port* sharer : sharers_of(bridge, *bridge.port_of(container))) {
    if (std::ranges::count(sharer->listening, port) > 0) return sharer->node;
  }
  return container;
}

std::vector<http::Request> requests_in(const Config& config) {
  std::vector<http::Request> requests;
  requests.reserve(config.requests.size());
  for (const std::string& text : config.requests) requests.push_back(*http::parse_request(text));
  if (requests.empty() && config.port != 0) requests.emplace_back();
  for (http::Request& request : requests) {
    if (request.port == 0) request.port = config.port;
  }
  return requests;
}

}  // namespace

void HttpClient::on(Ctx& ctx, const check::Roster& roster) {
  const std::shared_ptr<ProgramContext> context = cli::context_or_default(ctx.program_context());
  secrets_ = context->secrets;
  quiet_ = roster.schedule.quiet;
  const Config config = config_in(roster.settings.at(target()));
  requests_ = requests_in(config);
  resolved_ = requests_in(with_values(config, *context));
  has_containers_ = config.is_docker();
  explorer_ = Explorer(config.discovers);
}

void HttpClient::start(Ctx& ctx) {
  if (requests_.empty()) {
    return ctx.tell(verdicts::GaveUp{
        .claim = std::string(kCanBeSimulated),
        .limit = verdicts::Limit::not_simulated,
        .reason = fmt::format(R"({} has no request: the system {} needs "requests" or "port")", ctx.name(), target())});
  }
  ctx.save(DiskCondition{});  // so that it gets FaultRepaired
  ctx.disk().sync(ctx.disk().written());
  if (has_containers_) ctx.tell(own_kernel::Port{.node = ctx.self()});  // so that it sees which are up
  for (const NodeId server : ctx.members(target())) ctx.set_timer(NextRound{server}, kReadinessPoll);
}

void HttpClient::on(Ctx& ctx, NodeId server, const Ready&) {
  if (health_.contains(server)) return;
  health_[server].assign(requests_.size(), {.last_failure = quiet_, .stable_since = quiet_});
  ctx.cancel_timer(NextRound{server});
  plan_round(ctx, server, {});
}

// The quiet time begins anew.
void HttpClient::on(Ctx& ctx, NodeId, const requested::FaultRepaired&) {
  quiet_ = std::max(quiet_, ctx.steady_now());
  for (auto& [server, health] : health_) health.assign(requests_.size(), {.last_failure = quiet_, .stable_since = quiet_});
}

void HttpClient::plan_round(Ctx& ctx, NodeId server, Duration pause) {
  const auto has_only_failed = [](const Health& health) { return health.ended > 0 && health.failed == health.ended; };
  const bool is_late = has_containers_ && !workload_.open_loop() && ctx.steady_now() > quiet_ + kLongOutage;
  if (is_late && std::ranges::any_of(health_.at(server), has_only_failed)) pause = std::max(pause, kPauseInLongOutage);
  const std::optional<Duration> wait = workload_.wait(ctx.steady_now(), pause);
  if (!wait) has_left_ = true;
  if (wait) ctx.set_timer(NextRound{server}, *wait);
}

void HttpClient::on(Ctx& ctx, const NextRound& timer) {
  if (!health_.contains(timer.server)) {
    ctx.send_at_once(timer.server, AreYouReady{});
    return ctx.set_timer(timer, kReadinessPoll);
  }
  if (workload_.open_loop() && !has_left_) plan_round(ctx, timer.server, ctx.jitter({}, workload_.interval * 2));
  begin(ctx, timer.server, 0);
}

void HttpClient::begin(Ctx& ctx, NodeId server, std::size_t request) {
  if (workload_.operations != 0 && sent_ >= workload_.operations) {
    has_left_ = true;
    return;
  }
  if (workload_.open_loop() && open_.size() >= workload_.in_flight) return ctx.tell(check::RequestDropped{});
  while (request < requests_.size() && !explorer_.is_due(requests_[request], ctx.steady_now())) ++request;
  if (request == requests_.size()) {
    if (!workload_.open_loop()) plan_round(ctx, server, std::max(workload_.think, kMinPauseAfterError));
    return;
  }
  ++sent_;
  const std::string& method = requests_[request].method;
  const Exchange exchange{.server = server,
                          .connection = ctx.connect(has_containers_ ? listener_at(ctx, server, requests_[request].port) : server),
                          .request = request,
                          .began = ctx.steady_now(),
                          .response = http::ResponseReader(method, explorer_.needs_body(requests_[request]))};
  const std::uint64_t number = exchange.connection.number;
  open_.emplace(number, exchange);
  const Value url(target() + requests_[request].target());
  ctx.observe(check::Called{.process = history_process(ctx, number), .function = method, .input = url.to_json()});
  send(ctx, exchange, {.packet = Packet::open});
  ctx.set_timer(RequestTimeout{number}, workload_.give_up_after);
  // Docker closes a published port while its container is down.
  if (has_containers_ && !ctx.saved<own_kernel::Bridge>().port_of(server)->is_up) complete(ctx, number, kRefused);
}

void HttpClient::send(Ctx& ctx, const Exchange& exchange, Bytes bytes) const {
  bytes.connection = exchange.connection.number;
  bytes.from_port = static_cast<std::uint16_t>(kFirstLocalPort + bytes.connection % kLocalPorts);
  bytes.to_port = requests_[exchange.request].port;
  bytes.secrets = secrets_;
  bytes.is_from_opener = true;
  bytes.is_for_request = true;
  ctx.send_on(exchange.connection, std::move(bytes));
}

void HttpClient::on(Ctx& ctx, NodeId from, const Bytes& bytes) {
  // It listens on no port.
  if (bytes.packet == Packet::open) return ctx.close({.opener = from, .acceptor = ctx.self(), .number = bytes.connection});
  const auto found = open_.find(bytes.connection);
  if (found == open_.end()) return;
  Exchange& exchange = found->second;
  switch (bytes.packet) {
    case Packet::accept: return send(ctx, exchange, {.packet = Packet::data, .data = resolved_[exchange.request].wire()});
    case Packet::keep_alive: return send(ctx, exchange, {.packet = Packet::alive});
    case Packet::refuse: return complete(ctx, bytes.connection, kRefused);
    case Packet::reset: return complete(ctx, bytes.connection, "a reset connection");
    case Packet::fin: exchange.response.read_end(); break;
    case Packet::data: exchange.response.read(bytes.data); break;
    default: return;
  }
  if (exchange.response.is_done()) return complete(ctx, bytes.connection, exchange.response.error());
  exchange.unconfirmed += std::ssize(bytes.data);
  if (exchange.unconfirmed < kWindowUpdateBytes) return;
  send(ctx, exchange, {.packet = Packet::window, .window = exchange.unconfirmed});
  exchange.unconfirmed = 0;
}

void HttpClient::on(Ctx& ctx, NodeId from, const tcp::Disconnected& end) {
  const Packet packet = end.why == tcp::Why::closed ? Packet::fin : end.why == tcp::Why::refused ? Packet::refuse : Packet::reset;
  on(ctx, from, Bytes{.packet = packet, .connection = end.connection.number});
}

void HttpClient::on(Ctx& ctx, NodeId from, const own_kernel::HalfClosed& end) {
  on(ctx, from, Bytes{.packet = Packet::fin, .connection = end.connection.number});
}

void HttpClient::on(Ctx& ctx, const RequestTimeout& timer) {
  const char* const missing = open_.at(timer.connection).response.status() == 0 ? "no answer" : "no complete answer";
  complete(ctx, timer.connection, fmt::format("{} within {}", missing, to_text(workload_.give_up_after)), check::Outcome::info);
}

void HttpClient::complete(Ctx& ctx, std::uint64_t connection, std::string_view error, check::Outcome if_failed) {
  assert(open_.contains(connection));
  const Exchange exchange = std::move(open_.extract(connection).mapped());
  ctx.cancel_timer(RequestTimeout{connection});
  ctx.close(exchange.connection);
  const int status = exchange.response.status();
  const bool succeeded = error.empty() && requests_[exchange.request].accepts(status);
  last_answer_ = error.empty() ? fmt::format("status {}", status) : std::string(error);
  const Value output = error.empty() ? Value(std::int64_t{status}) : Value(last_answer_);
  ctx.observe(check::Answered{.process = history_process(ctx, connection),
                              .outcome = succeeded ? check::Outcome::ok : if_failed,
                              .output = output.to_json()});
  if (exchange.began >= quiet_) record(exchange, succeeded, ctx.steady_now());
  explore(exchange, error, ctx.steady_now());

  const NodeId server = exchange.server;
  if (exchange.request + 1 < requests_.size()) return begin(ctx, server, exchange.request + 1);
  if (!workload_.open_loop()) plan_round(ctx, server, succeeded ? workload_.think : std::max(workload_.think, kMinPauseAfterError));
}

// A path with a secret could be stored.
void HttpClient::explore(const Exchange& exchange, std::string_view error, Time now) {
  for (const http::Request& request : explorer_.learn(requests_[exchange.request], exchange.response, error == kRefused, now)) {
    if (secrets_->masked(request.path) != request.path) continue;
    requests_.push_back(request);
    resolved_.push_back(request);
    for (auto& [server, health] : health_) health.push_back({.last_failure = quiet_, .stable_since = quiet_});
  }
}

void HttpClient::record(const Exchange& exchange, bool succeeded, Time now) {
  Health& health = health_.at(exchange.server)[exchange.request];
  ++health.ended;
  if (!succeeded) {
    ++health.failed;
    health.stable_since = std::exchange(health.last_failure, now);
    health.last_error = last_answer_;
  }
  health.is_stable = (succeeded || health.is_stable) && now - health.stable_since >= http::kStableFor;
}

bool HttpClient::is_served_by(NodeId server) const {
  return health_.contains(server) && std::ranges::all_of(health_.at(server), &Health::is_stable);
}

std::optional<HttpClient::Failing> HttpClient::failing_at(NodeId server) const {
  if (has_left_ || !health_.contains(server)) return {};
  for (std::size_t i = 0; i < requests_.size(); ++i) {
    const Health& health = health_.at(server)[i];
    if (health.is_stable || health.failed < 2) continue;
    const http::Request& request = requests_[i];
    return Failing{.predicate = fmt::format("fails {} {} with {} (expected: {})", request.method, request.target(),
                                            health.last_error, fmt::join(request.statuses, ", ")),
                   .how_often = fmt::format("{} of {} such requests have failed in the quiet time", health.failed, health.ended)};
  }
  return {};
}

}  // namespace sim::servers
