#include "protocols/platform/serverless/worker.hpp"

#include <algorithm>
#include <utility>

namespace protocols::serverless {

// Nobody waits for the answers any more, so the requests are cancelled. Ready instances stay for the next connection.
void Worker::disconnect(sim::Ctx& ctx) {
  if (std::exchange(connected, false)) ctx.close(link);
  std::erase_if(sandboxes, [](const auto& entry) { return !entry.second.ready; });
  for (auto& [id, sandbox] : sandboxes) {
    sandbox.running.clear();
    sandbox.waiting.clear();
  }
}

void Worker::on(sim::Ctx& ctx, const sim::tcp::Disconnected& end) {
  if (!current(end.connection.number)) return;
  connected = false;
  disconnect(ctx);
}

void Worker::on(sim::Ctx& ctx, const Hello& hello) {
  if (hello.connection.number < link.number) return ctx.close(hello.connection);
  disconnect(ctx);
  link = hello.connection;
  connected = true;
  Inventory inventory;
  for (const auto& [id, sandbox] : sandboxes) inventory.ready.push_back(sandbox.start.label);
  ctx.send_on(link, std::move(inventory));
  ctx.set_timer(Beat{}, 1_s);
}

void Worker::on(sim::Ctx& ctx, const Beat&) {
  if (!connected) return;
  ctx.send_on(link, Alive{});
  ctx.set_timer(Beat{}, 1_s);
}

void Worker::on(sim::Ctx& ctx, const Start& start) {
  if (!current(start.link)) return;
  sandboxes[start.label.instance].start = start;
  ctx.set_timer(Initialized{start.label.instance}, start.takes);
}

void Worker::on(sim::Ctx&, const Stop& stop) {
  if (current(stop.link)) sandboxes.erase(stop.instance);
}

void Worker::on(sim::Ctx& ctx, const Initialized& timer) {
  const auto at = sandboxes.find(timer.instance);
  if (at == sandboxes.end()) return;
  Sandbox& sandbox = at->second;
  ctx.send_on(link, Started{timer.instance, sandbox.start.fails});
  sandbox.ready = !sandbox.start.fails;
  if (sandbox.ready) return admit(ctx, sandbox, room(sandbox));
  for (Job& job : sandbox.waiting) {
    job.waited = ctx.steady_now() - job.arrived;
    end(ctx, job, Status::error, {});
  }
  sandboxes.erase(at);
}

std::size_t Worker::room(const Sandbox& sandbox) const {
  const std::size_t limit = sandbox.start.concurrency;
  if (!sandbox.ready) return 0;
  return has_proxies && limit > 0 ? limit - std::min(limit, sandbox.running.size()) : sandbox.waiting.size();
}

void Worker::on(sim::Ctx& ctx, const Run& run) {
  constexpr std::size_t kQueuedPerSlot = 10;  // the depth of the queue-proxy
  if (!current(run.link)) return;
  const auto at = sandboxes.find(run.instance);
  if (at == sandboxes.end()) return ctx.send_on(link, Done{.request = run.request, .status = Status::crashed});
  Sandbox& sandbox = at->second;
  if (!sandbox.waiting.empty() && sandbox.waiting.size() >= kQueuedPerSlot * sandbox.start.concurrency)
    return ctx.send_on(link, Done{.request = run.request, .status = Status::overloaded});
  sandbox.waiting.push_back({.run = run, .arrived = ctx.steady_now()});
  admit(ctx, sandbox, room(sandbox));
}

void Worker::admit(sim::Ctx& ctx, Sandbox& sandbox, std::size_t most) {
  for (; most > 0 && !sandbox.waiting.empty(); --most) {
    Job& job = sandbox.running.emplace_back(std::move(sandbox.waiting.front()));
    sandbox.waiting.erase(sandbox.waiting.begin());
    job.waited = ctx.steady_now() - job.arrived;
    ctx.set_timer(Returns{job.run.instance, job.run.request}, job.run.takes);
    ctx.tell(Began{job.run.instance});
  }
}

void Worker::on(sim::Ctx& ctx, const Returns& timer) {
  const auto at = sandboxes.find(timer.instance);
  if (at == sandboxes.end()) return;
  Sandbox& sandbox = at->second;
  const auto job =
      std::find_if(sandbox.running.begin(), sandbox.running.end(), [&](const Job& j) { return j.run.request == timer.request; });
  if (job == sandbox.running.end()) return;
  end(ctx, *job, job->run.outcome, job->run.takes);
  sandbox.running.erase(job);
  BUG(proxy_admits_all) admit(ctx, sandbox, sandbox.waiting.size());
  admit(ctx, sandbox, room(sandbox));
}

void Worker::end(sim::Ctx& ctx, const Job& job, Status status, sim::Duration ran) const {
  if (!job.run.events.empty())
    ctx.tell(Progress{.step = status == Status::ok ? Step::succeeded : Step::failed, .events = job.run.events});
  ctx.send_on(link, Done{.request = job.run.request, .status = status, .waited = job.waited, .ran = ran});
}

}  // namespace protocols::serverless
