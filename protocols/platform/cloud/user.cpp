#include "protocols/platform/cloud/user.hpp"

#include <algorithm>
#include <utility>

namespace protocols::cloud {

namespace {

std::string name_of(const Step& step) { return step.name.empty() ? step.image : step.name; }

std::string wrong_step(const Step& step) {
  const bool of_volume = step.action >= Action::create_volume && step.action <= Action::delete_volume;
  const bool runs = step.action == Action::run;
  if (runs == step.image.empty()) return R"("image" goes with "run", which needs one)";
  if (of_volume && step.volume.empty()) return "it needs \"volume\"";
  if (!runs && (!of_volume || step.action == Action::attach) && step.name.empty()) return "it needs \"name\"";
  if (!runs && (step.keep > Duration{} || step.token != "auto")) return R"("keep" and "token" go with "run")";
  if (step.shrink && step.action != Action::terminate) return R"("shrink" goes with "terminate")";
  return step.every == Duration{} && (step.times > 0 || step.poisson) ? R"("times" and "poisson" need "every")" : "";
}

}  // namespace

std::string UserConfig::wrong() const {
  if (timeout == Duration{} || attempts == 0) return R"("timeout" and "attempts" must be above 0)";
  for (std::size_t i = 0; i < calls.size(); ++i) {
    if (const std::string wrong = wrong_step(calls[i]); !wrong.empty()) return "/calls/" + std::to_string(i) + ": " + wrong;
  }
  return {};
}

// After a crash it leaves out the entries whose time has come.
void User::start(sim::Ctx& ctx) {
  calls.life = static_cast<std::uint64_t>(ctx.steady_now().ns);
  for (std::uint32_t i = 0; i < config.calls.size(); ++i) {
    const Duration wait = Time{} + config.calls[i].at - ctx.steady_now();
    if (wait >= Duration{}) ctx.set_timer(Turn{.step = i}, wait);
  }
}

sim::CallId User::ask(sim::Ctx& ctx, Request request) {
  return calls.ask(ctx, ctx.members(config.cloud).front(), std::move(request),
                   {.timeout = config.timeout, .attempts = config.attempts});
}

void User::on(sim::Ctx& ctx, const Turn& timer) {
  const Step& step = config.calls[timer.step];
  Request request{step.action, name_of(step), step.image, step.zone, step.volume, step.count, step.shrink, step.token};
  if (step.token == "auto") request.token = ctx.name() + "." + std::to_string(calls.life) + "." + std::to_string(calls.next);
  if (step.token == "none" || step.action != Action::run) request.token.clear();
  steps[ask(ctx, std::move(request))] = timer.step;
  if (step.every == Duration{} || timer.made + 1 == step.times) return;
  const Duration wait = step.poisson ? sim::exponential(ctx.stream("arrival"), step.every) : step.every;
  ctx.set_timer(Turn{.step = timer.step, .made = timer.made + 1}, wait);
}

void User::on(sim::Ctx& ctx, const Release& timer) { ask(ctx, {.action = Action::terminate, .name = timer.instance}); }

void User::on(sim::Ctx& ctx, NodeId, const sim::Answer& answer) {
  if (calls.answered(ctx, answer)) ended(ctx, answer.id, *answer.body.as<Reply>());
}

void User::on(sim::Ctx& ctx, const sim::Wake& timer) {
  if (calls.given_up(ctx, timer)) ended(ctx, timer.id, {Code::no_answer});
}

void User::ended(sim::Ctx& ctx, sim::CallId call, const Reply& reply) {
  const auto own = steps.extract(call);
  if (!own) return;
  const Step& step = config.calls[own.mapped()];
  ctx.expect("calls-are-valid", reply.code != Code::invalid,
             [&] { return "/calls/" + std::to_string(own.mapped()) + ": " + reply.why; });
  ++answers[reply.code];
  for (const Seen& instance : reply.instances) {
    if (step.keep > Duration{}) ctx.set_timer(Release{instance.id}, step.keep);
  }
  if (lines.size() == kMostLines) return;
  std::string& line = lines.emplace_back(to_text(Time{ctx.steady_now().ns / 100'000'000 * 100'000'000}));
  for (const std::string& word : {sim::enum_name(step.action), name_of(step), step.volume})
    line.append(word.empty() ? "" : " ").append(word);
  line.append(": ").append(sim::enum_name(reply.code));
  for (std::size_t i = 0; i < std::min<std::size_t>(reply.instances.size(), 4); ++i)
    line.append(", ").append(reply.instances[i].id).append(" ").append(sim::enum_name(reply.instances[i].state));
  if (reply.instances.size() > 4) line.append(" and ").append(std::to_string(reply.instances.size() - 4)).append(" more");
}

}  // namespace protocols::cloud
