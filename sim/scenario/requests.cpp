#include "sim/scenario/requests.hpp"

#include <algorithm>

#include "sim/check/dropped.hpp"
#include "sim/scenario/client_end.hpp"
#include "sim/scenario/client_requests.hpp"

namespace sim {

namespace {

using How = SeenRequest::End;

constexpr std::string_view kTimedOut = "late";  // the status of a call that its caller has given up

How how_of(check::Outcome outcome) {
  switch (outcome) {
    case check::Outcome::ok: return How::ok;
    case check::Outcome::fail: return How::failed;
    case check::Outcome::info: break;
  }
  return How::unanswered;
}

How how_of(const SpanEvent& heard) {
  if (!heard.error) return How::ok;
  return heard.status == kTimedOut ? How::unanswered : How::failed;
}

/// By node: the system that it is a client of, or nullptr.
std::vector<const std::string*> targets_of(const World& world, const Scenario& scenario) {
  std::vector<const std::string*> out(world.size());
  for (const ClientPlan& group : scenario.clients) {
    for (const NodeId client : group.members) out[index(client)] = &group.workload.target;
  }
  return out;
}

/// Adds the operations of the clients that `counts`.
void add_operations(std::vector<SeenRequest>& out, const World& world, const std::vector<bool>& counts) {
  for (const ClientRequest& it : client_requests(world)) {
    const bool client_crashed = !it.outcome && it.ended < world.now();
    if (!counts[index(it.client)] || client_crashed) continue;
    out.push_back({.begin = it.began, .end = it.ended, .how = it.outcome ? how_of(*it.outcome) : How::open, .event = it.event});
  }
}

bool promises_errors(const Scenario& scenario, const std::string& callee) {
  return std::any_of(scenario.promises.begin(), scenario.promises.end(), [&](const Promise& it) {
    const bool of_errors = it.figure == Promise::Figure::errors || it.figure == Promise::Figure::failed_attempts;
    const bool whole_run = it.from == Time{} && it.until >= scenario.duration;
    return of_errors && whole_run && it.is_upper_bound() && (it.subject == callee || it.subject == "clients");
  });
}

}  // namespace

void RequestLog::see(const World& world) {
  const Step& step = world.last();
  if (index(step.node) >= callers_.size()) callers_.resize(world.size());
  Caller& caller = callers_[index(step.node)];
  for (const Payload& told : world.told()) {
    if (const auto* event = told.as<SpanEvent>()) see(world, *event, caller);
    if (told.as<check::RequestDropped>() == nullptr) continue;
    ++caller.dropped;
    if (keeps_)
      dropped_.append({step.node, {.begin = world.now(), .end = world.now(), .how = How::unanswered, .event = step.event}});
  }
}

void RequestLog::see(const World& world, const SpanEvent& event, Caller& caller) {
  const Step& step = world.last();
  if (event.phase == SpanEvent::Phase::arrived) caller.serves = true;
  if (caller.serves && !keeps_) return;
  if (event.phase == SpanEvent::Phase::asked) {
    if (callees_.empty() || callees_[caller.callee] != event.peer) caller.callee = number_of(event.peer);
    const SeenRequest request{.begin = world.now(), .end = {}, .how = How::open, .event = step.event};
    if (keeps_) open_[{step.node, event.call}] = {step.node, world.incarnation(step.node), caller.callee, request};
  } else if (event.phase == SpanEvent::Phase::heard) {
    caller.calls.add({.ended = 1, .failed = event.error ? 1U : 0U});
    const auto open = open_.extract({step.node, event.call});
    if (open.empty()) return;
    Call& call = open.mapped();
    call.request = {.begin = call.request.begin, .end = world.now(), .how = how_of(event), .event = step.event};
    ended_.append(call);
  }
}

std::uint32_t RequestLog::number_of(const std::string& callee) {
  const auto number = static_cast<std::uint32_t>(std::find(callees_.begin(), callees_.end(), callee) - callees_.begin());
  if (number == callees_.size()) callees_.push_back(callee);
  return number;
}

std::vector<SeenRequest> RequestLog::to(const std::string& subject, bool attempts, const World& world,
                                        const Scenario& scenario) const {
  assert(keeps_);
  const bool from_outside = subject == "clients";
  const std::vector<const std::string*> targets = targets_of(world, scenario);
  // By node: whether its operations count. A client that tells no attempts has only these.
  std::vector<bool> by_operations(world.size());
  for (std::size_t node = 0; node < targets.size(); ++node) {
    const bool tells = node < callers_.size() && callers_[node].calls.ended > 0;
    by_operations[node] = targets[node] != nullptr && (from_outside || *targets[node] == subject) && !(attempts && tells);
  }
  const auto counts = [&](const Call& call) {
    if (by_operations[index(call.caller)]) return false;
    return from_outside ? !callers_[index(call.caller)].serves : callees_[call.callee] == subject;
  };

  std::vector<SeenRequest> out;
  add_operations(out, world, by_operations);
  for (std::uint64_t i = dropped_.first(); i <= dropped_.last(); ++i) {
    if (by_operations[index(dropped_.at(i).first)]) out.push_back(dropped_.at(i).second);
  }
  for (std::uint64_t i = ended_.first(); i <= ended_.last(); ++i) {
    if (counts(ended_.at(i))) out.push_back(ended_.at(i).request);
  }
  for (const auto& [id, call] : open_) {
    const bool waits = world.up(call.caller) && world.incarnation(call.caller) == call.life;
    if (waits && counts(call)) out.push_back({call.request.begin, world.now(), How::open, call.request.event});
  }
  std::stable_sort(out.begin(), out.end(), [](const SeenRequest& a, const SeenRequest& b) { return a.end < b.end; });
  return out;
}

Unpromised RequestLog::unpromised(const World& world, const Scenario& scenario) const {
  const std::vector<const std::string*> targets = targets_of(world, scenario);
  std::vector<FailureCount> operations(world.size());
  const CowLog<Observation>& seen = world.observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    const std::optional<End> end = end_of(seen.at(i).what);
    if (end && !end->begins) operations[index(seen.at(i).node)].add({1, end->outcome == check::Outcome::ok ? 0U : 1U});
  }
  Unpromised out;
  for (std::size_t node = 0; node < world.size(); ++node) {
    const Caller caller = node < callers_.size() ? callers_[node] : Caller();
    if (targets[node] != nullptr) {
      if (promises_errors(scenario, *targets[node])) continue;
      out.requests.add(operations[node]);
      out.requests.add({.ended = caller.dropped, .failed = caller.dropped});
      out.attempts.add(caller.calls);
    } else if (!caller.serves && caller.calls.ended > 0 && !callees_.empty()) {
      if (!promises_errors(scenario, callees_[caller.callee])) out.requests.add(caller.calls);
    }
  }
  return out;
}

}  // namespace sim
