#include "protocols/services/balancer/router.hpp"

#include <algorithm>
#include <utility>

#include "protocols/parts/balancing/hashes.hpp"

namespace protocols::balancer {

namespace {

using services::Status;

constexpr std::size_t kMostHeld = 1024;

bool is_connection(const Exchange& e) { return e.tag.dialect == Dialect::opaque; }

/// nginx's proxy_read_timeout and HAProxy's "timeout server" begin when the connection is open.
bool connects_before_timing(const Config& config) { return config.preset != Preset::envoy; }

}  // namespace

Router::Router(std::uint32_t number, const Config& c, Mutant mutant) : retry_bits(c.retry_bits()) {
  pool.router = number;
  pool.config = c;
  pool.mutant = mutant;
}

Exchange* Router::find(const Tag& tag) {
  const auto at = ids.find(tag);
  return at == ids.end() ? nullptr : &exchanges.at(at->second);
}

Exchange* Router::waiting_at(const Tag& tag, NodeId host) {
  Exchange* e = find(tag);
  return e != nullptr && e->link && pool.hosts[e->tried.back()].node == host ? e : nullptr;
}

// ---- from the caller ------------------------------------------------------------------------------------------------

void Router::take(sim::Ctx& ctx, const Tag& tag, const sim::Intercepted& message) {
  if (Exchange* known = find(tag); known != nullptr) {
    const bool old = config().max_connection_age > Duration{} && ctx.steady_now() - known->began >= config().max_connection_age;
    if (is_connection(*known) && !(old && known->wait == Wait::idle)) return relay(ctx, *known, message);
    end(ctx, *known, {});  // a caller that asks again has given up its first request
  }
  begin(ctx, tag, message);
}

void Router::begin(sim::Ctx& ctx, const Tag& tag, const sim::Intercepted& message) {
  const bool room = config().max_requests == 0 || exchanges.size() < config().max_requests;
  Exchange& e = exchanges[++next];
  ids.emplace(tag, next);
  e.id = next;
  e.tag = tag;
  e.first = message;
  if (const auto* named = message.what.as<Named>()) {
    e.first.what = named->request;
    e.hangs_up = named->deadline;
  }
  e.began = ctx.steady_now();
  if (config().hashes()) {
    const auto key = config().hash_on == HashOn::key && !is_connection(e) ? key_hash(message.what) : std::nullopt;
    e.hash = key ? *key : balancing::xxhash64(ctx.name_of(tag.caller));
  }
  ctx.tell(Deed{.did = Did::began, .router = pool.router, .tag = tag});
  if (room) return attempt_or_queue(ctx, e);
  ctx.mark("overflow");
  give_up(ctx, e, Flag::overflow);
}

void Router::relay(sim::Ctx& ctx, Exchange& e, const sim::Intercepted& message) {
  if (e.wait != Wait::idle) return e.held.size() < kMostHeld ? e.held.push_back(message) : ctx.mark("overflow");
  e.sent = ctx.steady_now();
  ctx.forward(message, *e.link);
  ctx.set_timer(Due{pool.router, e.id}, config().idle_timeout);
}

// ---- attempts -------------------------------------------------------------------------------------------------------

void Router::attempt_or_queue(sim::Ctx& ctx, Exchange& e) {
  if (attempt(ctx, e)) return;
  if (pending.size() >= config().max_pending) {
    ctx.mark("overflow");
    return give_up(ctx, e, Flag::overflow);
  }
  ctx.mark("queued");
  pending.insert(e.id);
  await(ctx, e, Wait::host, config().longest_queueing());
}

void Router::pump(sim::Ctx& ctx) {
  // Only if an exchange is bound to one host can a younger one pass it.
  const bool bound = config().sticky || config().policy == Policy::original;
  for (auto at = pending.begin(); at != pending.end();) {
    const std::uint64_t id = *at;
    Exchange& e = exchanges.at(id);
    const bool first = e.tried.empty();
    if (attempt(ctx, e)) {
      pending.erase(id);
    } else if (first && !bound) {
      return;
    }
    at = pending.upper_bound(id);
  }
}

// False: every host that would do is full.
bool Router::attempt(sim::Ctx& ctx, Exchange& e) {
  const Wish wish{.caller = e.tag.caller, .addressed = e.first.to, .hash = e.hash, .tried = e.tried};
  const Choice choice = e.keeps_host ? Choice{.host = e.tried.back()} : pool.choose(ctx, wish);
  leave_kept_host(e);
  if (choice.busy) return false;
  if (!choice.host) {
    if (e.tried.empty()) ctx.tell(Deed{.did = Did::no_host, .router = pool.router, .tag = e.tag});
    ctx.mark("no-host");
    give_up(ctx, e, Flag::no_host);
    return true;
  }
  Host& host = pool.hosts[*choice.host];
  ++host.active;
  ++host.served;
  tally.retries += e.tried.empty() ? 0 : 1;
  e.tried.push_back(*choice.host);
  e.sent = ctx.steady_now();
  e.link = link_to(ctx, *choice.host, is_connection(e) || !config().reuse_connections);
  ctx.expect("attempts-are-bounded", e.tried.size() <= config().max_attempts(pool.hosts.size()));
  ctx.expect("hosts-are-not-overfilled", config().max_per_host == 0 || host.active <= config().max_per_host);
  ctx.tell(
      Deed{.did = Did::sent, .router = pool.router, .tag = e.tag, .host = *choice.host, .plain = choice.plain, .hash = e.hash});
  pool.attempted(ctx, *choice.host);
  const bool connects_first = connects_before_timing(config()) && !links.at(*e.link).open;
  await(ctx, e, Wait::answer, connects_first ? Duration{} : config().try_timeout);
  if (is_connection(e)) return true;
  if (e.link->acceptor == host.node) {
    ctx.forward(e.first, *e.link);
  } else {
    ctx.send_on(*e.link,
                Tunnel{certificate, {.from = e.first.from, .to = host.node, .what = e.first.what, .cause = e.first.cause}});
  }
  return true;
}

// Requests share one connection to each host, as with HTTP/2.
Connection Router::link_to(sim::Ctx& ctx, std::uint32_t host, bool own) {
  if (const auto known = shared.find(host); !own && known != shared.end()) {
    ++links.at(known->second).users;
    return known->second;
  }
  const NodeId node = pool.hosts[host].node;
  const Connection fresh = ctx.connect(certificate ? ctx.sidecar_of(node).value_or(node) : node);
  links[fresh].users = 1;
  if (!own) shared[host] = fresh;
  ctx.set_timer(Opening{pool.router, fresh}, config().connect_timeout);
  return fresh;
}

// `timeout` covers all attempts and the waits between them.
Time Router::deadline_of(const Exchange& e) const {
  return std::min(config().timeout > Duration{} ? e.began + config().timeout : Time::max(), e.hangs_up.value_or(Time::max()));
}

// A `longest` of 0 is no limit, except for a backoff.
void Router::await(sim::Ctx& ctx, Exchange& e, Wait what, Duration longest) {
  const Duration left = std::max(deadline_of(e) - ctx.steady_now(), Duration{});
  const bool endless = longest == Duration{} && what != Wait::backoff;
  const bool last = deadline_of(e) != Time::max() && (endless || left <= longest);
  e.wait = last ? Wait::deadline : what;
  if (endless && !last) return ctx.cancel_timer(Due{pool.router, e.id});
  ctx.set_timer(Due{pool.router, e.id}, last ? left : longest);
}

void Router::on(sim::Ctx& ctx, const Due& timer) {
  Exchange& e = exchanges.at(timer.exchange);
  if (e.wait == Wait::idle) return end(ctx, e, {});
  if (e.wait == Wait::backoff) return attempt_or_queue(ctx, e);
  if (!e.link) return give_up(ctx, e, e.wait == Wait::host ? Flag::overflow : Flag::timeout);
  // The connection may be half-open, so the next request gets a new one.
  if (const auto own = shared.find(e.tried.back()); own != shared.end() && own->second == *e.link) shared.erase(own);
  ctx.mark("timed-out");
  if (e.wait == Wait::answer) return fail(ctx, e, Flag::timeout);
  // A caller that hangs up tells nothing about the host.
  if (deadline_of(e) != e.hangs_up) pool.learn(ctx, e.tried.back(), Result::timeout, true, ctx.steady_now() - e.sent);
  release(ctx, e, Result::timeout);
  give_up(ctx, e, Flag::timeout);
}

// ---- connections to hosts -------------------------------------------------------------------------------------------

void Router::drop_link(sim::Ctx& ctx, const Connection& connection) {
  ctx.cancel_timer(Opening{pool.router, connection});
  ctx.close(connection);
  links.erase(connection);
}

std::vector<std::uint64_t> Router::users_of(const Connection& connection) const {
  std::vector<std::uint64_t> out;
  for (const auto& [id, e] : exchanges) {
    if (e.link == connection) out.push_back(id);
  }
  return out;
}

void Router::on(sim::Ctx& ctx, const sim::tcp::Connected& news) {
  const auto link = links.find(news.connection);
  if (link == links.end()) return;
  link->second.open = true;
  ctx.cancel_timer(Opening{pool.router, news.connection});
  for (const std::uint64_t id : users_of(news.connection)) {
    Exchange& e = exchanges.at(id);
    if (!is_connection(e)) {
      if (connects_before_timing(config())) await(ctx, e, Wait::answer, config().try_timeout);
      continue;
    }
    pool.learn(ctx, e.tried.back(), Result::ok, false, ctx.steady_now() - e.sent);
    retrying -= std::exchange(e.retried, false) ? 1 : 0;
    ctx.tell(Deed{.did = Did::accepted, .router = pool.router, .tag = e.tag});
    e.wait = Wait::idle;
    relay(ctx, e, e.first);
    for (const sim::Intercepted& message : std::exchange(e.held, {})) relay(ctx, e, message);
  }
}

void Router::on(sim::Ctx& ctx, const sim::tcp::Disconnected& news) {
  const auto link = links.find(news.connection);
  if (link != links.end()) break_link(ctx, news.connection, link->second.open ? Flag::reset : Flag::refused);
}

// What waits for a connection that never opened has not left this host, so it is safe to send it elsewhere.
void Router::on(sim::Ctx& ctx, const Opening& timer) { break_link(ctx, timer.connection, Flag::unreachable); }

void Router::break_link(sim::Ctx& ctx, Connection connection, Flag flag) {
  ctx.mark(flag == Flag::reset ? "connection-reset" : "connect-failed");
  drop_link(ctx, connection);
  std::erase_if(shared, [&](const auto& entry) { return entry.second == connection; });
  for (const std::uint64_t id : users_of(connection)) {
    Exchange& e = exchanges.at(id);
    e.wait == Wait::idle ? end(ctx, e, {}) : fail(ctx, e, flag);
  }
}

void Router::shut_down(sim::Ctx& ctx, std::uint32_t host) {
  std::vector<Connection> doomed;
  for (const auto& [connection, link] : links) {
    if (connection.acceptor == pool.hosts[host].node) doomed.push_back(connection);
  }
  for (const Connection& connection : doomed) break_link(ctx, connection, Flag::reset);
}

void Router::retire(sim::Ctx& ctx) {
  for (const auto& [host, connection] : std::exchange(shared, {})) drop_link(ctx, connection);
  ctx.cancel_timer(Sweep{pool.router});
}

// ---- from the host --------------------------------------------------------------------------------------------------

bool Router::answered(sim::Ctx& ctx, const Verdict& verdict, const sim::Intercepted& answer) {
  const Mutant mutant = pool.mutant;
  // In a store another node may answer than the one that was asked, as the tail of a chain does.
  const bool any_host = verdict.tag.dialect == Dialect::kv && verdict.result == Result::ok;
  Exchange* e = any_host ? find(verdict.tag) : waiting_at(verdict.tag, answer.from);
  if (e != nullptr && !e->link) e = nullptr;
  BUG(late_answer_passed_on)
    if (find(verdict.tag) == nullptr) reply(ctx, {.tag = verdict.tag}, answer);
  if (e != nullptr) settle(ctx, *e, verdict.result, &answer);
  return e != nullptr;
}

void Router::turned_away(sim::Ctx& ctx, const Tag& tag, NodeId host) {
  if (Exchange* e = waiting_at(tag, host); e != nullptr) fail(ctx, *e, Flag::refused);
}

void Router::pass_back(sim::Ctx& ctx, sim::Intercepted message) {
  const Exchange* latest = nullptr;
  const Tag first{.caller = message.to};
  for (auto at = ids.lower_bound(first); at != ids.end() && at->first.caller == first.caller && at->first.dialect == first.dialect;
       ++at) {
    const Exchange* e = waiting_at(at->first, message.from);
    if (e != nullptr && e->wait == Wait::idle && (latest == nullptr || e->sent > latest->sent)) latest = e;
  }
  if (latest != nullptr) {
    message.from = latest->first.to;
    ctx.set_timer(Due{pool.router, latest->id}, config().idle_timeout);
  }
  ctx.forward(message);
}

// ---- the end of an attempt ------------------------------------------------------------------------------------------

void Router::fail(sim::Ctx& ctx, Exchange& e, Flag flag) {
  e.flag = flag;
  settle(ctx, e, flag == Flag::timeout ? Result::timeout : flag == Flag::reset ? Result::reset : Result::connect_failure, nullptr);
}

void Router::settle(sim::Ctx& ctx, Exchange& e, Result result, const sim::Intercepted* answer) {
  const bool listed = (retry_bits >> static_cast<unsigned>(result) & 1U) != 0;
  const bool wanted = listed && e.tried.size() < config().max_attempts(pool.hosts.size());
  pool.learn(ctx, e.tried.back(), result, wanted, ctx.steady_now() - e.sent);
  release(ctx, e, result);
  if (wanted && within_budget(ctx, e)) return retry(ctx, e, result);
  if (answer == nullptr) return give_up(ctx, e, e.flag);
  e.flag = Flag::none;
  end(ctx, e, {.from = e.first.to, .to = answer->to, .what = answer->what, .cause = answer->cause});
}

// The attempt no longer counts at its host. A link that nobody needs is closed.
void Router::release(sim::Ctx& ctx, Exchange& e, Result result) {
  const Mutant mutant = pool.mutant;
  const std::uint32_t host = e.tried.back();
  const Connection connection = *std::exchange(e.link, std::nullopt);
  --pool.hosts[host].active;
  BUG(failures_stay_counted) pool.hosts[host].active += result == Result::ok ? 0 : 1;
  const auto link = links.find(connection);
  if (link == links.end() || --link->second.users > 0) return;
  if (const auto own = shared.find(host); own == shared.end() || own->second != connection) drop_link(ctx, connection);
}

void Router::leave_kept_host(Exchange& e) {
  if (std::exchange(e.keeps_host, false)) --pool.hosts[e.tried.back()].active;
}

void Router::give_up(sim::Ctx& ctx, Exchange& e, Flag flag) {
  ++tally.failed;
  e.flag = flag;
  const Status status = flag == Flag::timeout ? Status::late : Status::unavailable;
  end(ctx, e, {.from = e.first.to, .to = e.first.from, .what = local_answer(ctx, e.tag, status)});
}

void Router::end(sim::Ctx& ctx, Exchange& e, const sim::Intercepted& answer) {
  if (e.link) release(ctx, e, Result::ok);
  leave_kept_host(e);
  reply(ctx, e, answer);
  const std::uint64_t id = e.id;
  retrying -= e.retried ? 1 : 0;
  ctx.cancel_timer(Due{pool.router, id});
  pending.erase(id);
  ids.erase(e.tag);
  exchanges.erase(id);
}

void Router::reply(sim::Ctx& ctx, const Exchange& e, const sim::Intercepted& answer) const {
  ctx.tell(Deed{.did = Did::ended, .router = pool.router, .tag = e.tag, .plain = answer.what && !shadow});
  if (!answer.what || shadow) return;
  if (!e.hangs_up) return ctx.forward(answer);
  const std::optional<NodeId> host = e.tried.empty() ? std::nullopt : std::optional(pool.hosts[e.tried.back()].node);
  ctx.send_at_once(e.tag.caller, Returned{answer.what, e.flag, host});
}

}  // namespace protocols::balancer
