#include "protocols/platform/kubernetes/machine/session.hpp"

#include <algorithm>
#include <utility>

namespace protocols::kubernetes {

namespace {
constexpr Duration kPatience = 5_s;
constexpr Duration kFirstBackoff = 200_ms;
constexpr Duration kLongestBackoff = 7_s;  // as a kubelet's for its lease
}  // namespace

void Session::dial(sim::Ctx& ctx, std::vector<Write> writes) {
  if (connection) ctx.close(*connection);
  const std::span<const NodeId> servers = ctx.members(control);
  if (servers.empty()) return;
  connection = ctx.connect(servers[(index(ctx.self()) + dialled++) % servers.size()]);
  waiting = false;
  submit(ctx, watch, std::move(writes));
}

void Session::hang_up(sim::Ctx& ctx) {
  if (connection) ctx.close(*std::exchange(connection, std::nullopt));
  ctx.cancel_timer(Redial{});
}

void Session::submit(sim::Ctx& ctx, std::optional<Watch> with, std::vector<Write> writes) {
  if (!connection) return;
  ctx.send_on(*connection, Submit{*connection, ++sent, std::move(with), std::move(writes)});
  if (!std::exchange(waiting, true)) ctx.set_timer(Redial{}, kPatience);
}

void Session::on(sim::Ctx& ctx, const Events& events) {
  watch.after = events.revision;
  if (events.acknowledged == 0) return;
  backoff = {};
  waiting = waiting && events.acknowledged != sent;
  waiting ? ctx.set_timer(Redial{}, kPatience) : ctx.cancel_timer(Redial{});
}

void Session::on(sim::Ctx& ctx, const TooOld&) {
  if (std::exchange(watch.after, 0) == 0) return;  // it has asked for a list already
  ctx.mark("too-old");
  submit(ctx, watch, {});
}

void Session::on(sim::Ctx& ctx, const sim::tcp::Disconnected& news) {
  if (connection != news.connection) return;
  connection.reset();
  backoff = std::clamp(backoff * 2, kFirstBackoff, kLongestBackoff);
  ctx.set_timer(Redial{}, ctx.jitter(backoff / 2, backoff));
}

}  // namespace protocols::kubernetes
