// Asynchronous invocations. An event is on the disk before it is accepted, and stays there until it has run or is a dead letter.
#include <algorithm>

#include "protocols/platform/serverless/front.hpp"

namespace protocols::serverless {

namespace {

constexpr std::string_view kEventLog = "events";

/// After an attempt that has not reached the function: 1 s, doubling up to 5 min.
sim::Duration pause_after(std::uint32_t refusals) { return std::min(1_s * (std::int64_t{1} << std::min(refusals - 1, 9U)), 300_s); }

}  // namespace

void Front::recover_events(sim::Ctx& ctx) {
  const auto log = ctx.log<Event>(kEventLog);
  for (std::uint64_t i = log.first(); i <= log.last(); ++i) {
    const Event& event = log.at(i);
    events[event.number] = event;
    if (event.over) events.erase(event.number);
  }
  for (const auto& [number, event] : events) {
    ctx.mark("event-recovered");
    records.insert(event.record);
    ctx.set_timer(Attempt{number}, std::max(event.due - ctx.steady_now(), 0_s));
  }
}

void Front::store(sim::Ctx& ctx, Event& event) {
  auto log = ctx.log<Event>(kEventLog);
  records.erase(event.record);
  event.record = log.last() + 1;
  log.append(event);
  if (!event.over) records.insert(event.record);
  log.compact(records.empty() ? event.record : *records.begin());
}

void Front::accept(sim::Ctx& ctx, sim::NodeId from, const Invoke& call) {
  const std::uint32_t function = function_for(ctx, call);
  const std::uint64_t number = ++last_number;
  Event& event = events[number];
  event = {.number = number,
           .function = functions[function].name,
           .takes = call.takes,
           .accepted = ctx.steady_now(),
           .due = ctx.steady_now()};
  UNLESS_BUG(event_only_in_memory) store(ctx, event);
  ctx.tell(Progress{Step::taken, {EventId{.number = number}}, function});
  ctx.send(from, Result{.id = call.id, .status = Status::accepted, .event = number});
  on(ctx, Attempt{number});
}

void Front::on(sim::Ctx& ctx, const Attempt& timer) {
  Event& event = events.at(timer.event);
  event.running = true;
  invoke(ctx, {.source = Source::event, .events = {EventId{.number = event.number}}, .function = function_named(event.function)},
         event.takes);
}

void Front::attempted(sim::Ctx& ctx, const Request& request, Status status) {
  Event& event = events.at(request.events.front().number);
  const Config& c = settings(request.function);
  bool reached = status == Status::ok || status == Status::error || status == Status::timeout;
  BUG(throttle_is_attempt) reached = true;
  const sim::Duration pause = reached ? c.retry_delay * (std::int64_t{1} << event.attempts++) : pause_after(++event.refusals);
  event.running = false;
  event.due = ctx.steady_now() + pause;
  const bool used_up = event.attempts > c.retry_attempts;
  event.over = status == Status::ok || c.switched_off() || used_up || event.due > event.accepted + c.max_event_age;
  store(ctx, event);
  if (!event.over) {
    ctx.mark("event-retried");
    return ctx.set_timer(Attempt{event.number}, pause);
  }
  if (status != Status::ok) ctx.mark("dead-letter");
  Step step = used_up ? Step::buried : Step::expired;
  if (c.switched_off()) step = Step::refused;
  if (status == Status::ok) step = Step::finished;
  ctx.tell(Progress{step, request.events, request.function});
  events.erase(request.events.front().number);
}

}  // namespace protocols::serverless
