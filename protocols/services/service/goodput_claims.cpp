// The claim goodput-recovers: it tells a Goodput what the servers do, and puts its verdict into words.
#include <string>

#include "protocols/services/service/claims.hpp"
#include "sim/check/no_evidence.hpp"

namespace protocols::services {

namespace {

/// The deadline of a request that has just arrived, by the true time. It is the newest job, unless it was answered at once.
sim::Time deadline_of(const Node& node, std::uint64_t span, sim::Time now) {
  for (const auto* jobs : {&node.jobs, &node.queue}) {
    if (jobs->empty()) continue;
    const Job& newest = jobs->rbegin()->second;
    if (newest.span == span && !newest.deadline.none()) return now + newest.call.body.left;
  }
  return sim::Time::max();
}

/// Refusals by business rules and by rate limiters are what the settings ask for, and a cancelled request is not wanted any more.
Goodput::Answer answer_of(const sim::SpanEvent& served) {
  if (served.status.empty()) return Goodput::Answer::ok;
  return served.error && served.status != sim::enum_name(Status::limited) ? Goodput::Answer::error : Goodput::Answer::left_out;
}

/// For a message: the breakers that keep a server from calling.
std::string open_breakers(const Cluster& cluster, sim::NodeId server) {
  std::string out;
  const Node& node = cluster.node(server);
  for (const Dependency& to : node.dependencies) {
    if (to.breaker.state != BreakerState::open) continue;
    const sim::Time opened = cluster.now() - (cluster.steady_clock(server) - to.breaker.since);
    out += "; its breaker for " + to.name + " is open since " + to_text(sim::check::in_whole_ms(opened - sim::Time{})) +
           ", and breaker_open_for is " + to_text(node.config.breaker_open_for);
  }
  return out;
}

Violation in_words(const Cluster& cluster, const Goodput::Verdict& verdict) {
  switch (verdict.finding) {
    case Goodput::Finding::good: return {};
    case Goodput::Finding::idle: return sim::check::no_evidence("no request succeeded or failed in the quiet time");
    case Goodput::Finding::unclear: return sim::check::no_evidence("its requests show neither a recovery nor a lasting failure");
    case Goodput::Finding::failing: break;
  }
  return std::to_string(verdict.count.failed) + " of the last " + std::to_string(verdict.count.good + verdict.count.failed) +
         " requests at " + cluster.name(verdict.server) + " have failed or missed their deadline" +
         open_breakers(cluster, verdict.server);
}

}  // namespace

void GoodputRecovers::see(const Cluster& cluster, sim::NodeId changed) {
  if (restarts_.noticed(cluster, changed)) goodput_.forget(changed);
  for (const sim::SpanEvent& e : cluster.told<sim::SpanEvent>()) {
    if (e.phase == Phase::arrived)
      goodput_.arrive(changed, e.job, cluster.now(), deadline_of(cluster.node(changed), e.job, cluster.now()));
    if (e.phase == Phase::served) goodput_.answer(changed, e.job, cluster.now(), answer_of(e));
  }
}

Violation GoodputRecovers::operator()(const Cluster& cluster, sim::NodeId) {
  // Until it holds, the claim is asked after every event, and a verdict reads all open requests of all servers.
  constexpr sim::Duration kFreshFor = 100_ms;
  if (cluster.now() >= stale_from_) {
    for (const sim::NodeId id : cluster.members()) {
      if (restarts_.noticed(cluster, id)) goodput_.forget(id);
    }
    verdict_ = goodput_.judge(cluster.now());
    stale_from_ = cluster.now() + kFreshFor;
  }
  return in_words(cluster, verdict_);
}

}  // namespace protocols::services
