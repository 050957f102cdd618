#include "protocols/platform/serverless/client.hpp"

#include "protocols/parts/clients/lives.hpp"
#include "sim/check/dropped.hpp"

namespace protocols::serverless {

namespace {

/// Requests overlap, so each is a process of the history.
std::uint64_t process_of(const sim::Ctx& ctx, std::uint64_t id) { return id * 100'000 + index(ctx.self()) % 100'000; }

}  // namespace

Client::Client(const sim::check::Workload& w, Calls how) : workload(w), calls(how) {
  if (w.skew > sim::Ratio{}) popularity.zipf = sim::Rc<sim::Zipf>::make(w.keys, w.skew);
}

void Client::start(sim::Ctx& ctx) {
  const std::uint64_t lives = ctx.saved<clients::Lives>().count;
  ctx.save(clients::Lives{lives + 1});
  first = lives << 32U;
  workload.arrivals.skip_to(ctx.steady_now());
  ctx.send(ctx.self(), clients::Begin{});
}

void Client::arm_next(sim::Ctx& ctx) {
  if (workload.operations > 0 && issued >= workload.operations) return;
  const bool poisson = workload.interval > sim::Duration{};
  const auto after =
      workload.wait(ctx.steady_now(), poisson ? sim::exponential(ctx.stream("arrival"), workload.interval) : workload.think);
  if (after) ctx.set_timer(clients::Next{}, *after);
}

void Client::on(sim::Ctx& ctx, const clients::Next&) {
  const sim::check::Arrival* arrival = workload.arrivals.take();
  if (ctx.members(workload.target).empty()) return;
  if (open.empty() || open.size() < workload.in_flight) {
    begin(ctx, arrival);
  } else {
    ++shed;
    ctx.tell(sim::check::RequestDropped{});
  }
  if (workload.open_loop()) arm_next(ctx);
}

void Client::begin(sim::Ctx& ctx, const sim::check::Arrival* arrival) {
  sim::Rng& rng = ctx.stream("function");
  const auto key = popularity.zipf ? popularity.zipf->draw(rng) : static_cast<std::uint32_t>(rng.below(workload.keys));
  Invoke call{.id = first + ++issued, .key = workload.key_offset + key, .async = calls == Calls::events};
  if (arrival != nullptr) {
    const std::vector<std::string>& names = workload.arrivals.recording->functions;
    if (!names.empty()) call.function = names[arrival->function];
    call.takes = arrival->takes;
  }
  open.insert(call.id);
  if (calls != Calls::load)
    ctx.observe(sim::check::Invoked{process_of(ctx, call.id), sim::check::Function::call, call.key, call.function, {}});
  ctx.set_timer(GiveUp{call.id}, workload.give_up_after + (call.async ? sim::Duration{} : call.takes.value_or(sim::Duration{})));
  ctx.send(ctx.members(workload.target).front(), std::move(call));
}

void Client::on(sim::Ctx& ctx, sim::NodeId from, const Result& result) {
  using sim::check::Outcome;
  if (result.status == Status::accepted) ctx.tell(Confirmed{from, result.event});
  ctx.cancel_timer(GiveUp{result.id});
  const bool good = result.status == Status::ok || result.status == Status::accepted;
  finish(ctx, result.id, good ? Outcome::ok : Outcome::fail, result.status);
}

void Client::finish(sim::Ctx& ctx, std::uint64_t id, sim::check::Outcome outcome, Status status) {
  using sim::check::Outcome;
  if (open.erase(id) == 0) return;
  if (calls != Calls::load)
    ctx.observe(sim::check::Returned{process_of(ctx, id), outcome, outcome == Outcome::ok,
                                     outcome == Outcome::info ? "" : sim::enum_name(status)});
  if (!workload.open_loop()) arm_next(ctx);
}

}  // namespace protocols::serverless
