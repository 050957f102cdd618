// How a client finds a node that answers.
#include "tools/programs/project/client.hpp"

#include <fmt/format.h>

#include <cassert>

#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::project {

namespace {

constexpr std::int64_t kNotNow = 11;  // Maelstrom's temporarily-unavailable
constexpr std::int64_t kWrongGroup = 1001;
/// Without a pause, a client would go round the nodes some hundred times in each election.
constexpr Duration kPauseAfterRefusal = 30_ms;
/// One request in so many goes to a random group first, as from a client with an old configuration.
constexpr std::uint64_t kStrayOneIn = 8;

}  // namespace

void plan_request(Ctx& ctx, const check::Workload& workload, std::uint64_t made) {
  if (workload.operations != 0 && made >= workload.operations) return;
  const Duration usual = ctx.jitter({}, std::max({workload.think, workload.interval, 1_ms}) * 2);
  if (const auto wait = workload.wait(ctx.steady_now(), usual)) ctx.set_timer(Next{}, *wait);
}

void Client::start(Ctx& ctx) {
  msg_id = static_cast<std::uint64_t>(ctx.steady_now().ns / 1000);  // after a restart, it uses no number of its earlier life
  if (load == Load::shards) ask_controller(ctx);
  plan_request(ctx, workload, msg_id);
}

void Client::on(Ctx& ctx, const Next&) {
  ++msg_id;
  open = load == Load::log ? begin_proposal(ctx) : begin_on_key(ctx);
  ctx.set_timer(TooLate{}, workload.give_up_after);
  ask(ctx, true);
}

void Client::ask(Ctx& ctx, bool may_stray) {
  assert(open);
  ctx.set_timer(Retry{}, workload.retry_after);
  std::string group = workload.target;
  if (load == Load::shards) {
    if (owners.empty()) return ask_controller(ctx);
    const bool strays = may_stray && ctx.choose("stray", kStrayOneIn) == 0;
    group = owners[strays ? ctx.choose("shard", kShards) : open->key % kShards];
  }
  const std::span<const NodeId> nodes = ctx.members(group);
  if (!turns.contains(group)) turns[group] = ctx.choose("node", nodes.size());
  asked = nodes[turns[group] % nodes.size()];
  maelstrom::post(ctx, *asked, open->message);
}

void Client::ask_controller(Ctx& ctx) const {
  maelstrom::post(ctx, ctx.members(workload.target).front(), maelstrom::message_of(ctx.name(), "config", ""));
}

void Client::on(Ctx& ctx, const Retry&) {
  const bool silent = asked.has_value();
  if (silent) ++turns[ctx.group_of(*asked)];
  if (silent && load == Load::shards) ask_controller(ctx);
  ask(ctx, false);
}

void Client::on(Ctx& ctx, const TooLate&) {
  ctx.expect(kAnswersInTime, false, [&] {
    return fmt::format("{} has had no answer to {} for {}", ctx.name(), open->message.body, to_text(workload.give_up_after));
  });
}

void Client::on(Ctx& ctx, NodeId from, const maelstrom::Message& answer) {
  namespace json = maelstrom::json;
  if (load == Load::shards && ctx.group_of(from) == workload.target) return take_configuration(answer);
  const auto malformed = [&](std::string_view expected) {
    ctx.expect(maelstrom::kSpeaksTheProtocol, false, [&] {
      return fmt::format("{} has sent {} {}. Expected: {}", ctx.name_of(from), ctx.name(), maelstrom::clipped(answer.body),
                         expected);
    });
  };
  const auto id = json::integer(json::member(answer.body, "in_reply_to"));
  if (!id) return malformed("the msg_id of a request as in_reply_to");
  if (!open || static_cast<std::uint64_t>(*id) != msg_id) return;
  const auto code = answer.type == "error" ? json::integer(json::member(answer.body, "code")) : std::nullopt;
  if (code == kNotNow || (code == kWrongGroup && load == Load::shards)) return take_refusal(ctx, from, answer, *code);
  const std::string expected = load == Load::log ? end_proposal(ctx, answer) : end_on_key(ctx, answer, code);
  if (!expected.empty()) return malformed(expected + ", or an error with the code 11");
  open.reset();
  ctx.cancel_timer(Retry{});
  ctx.cancel_timer(TooLate{});
  asked.reset();
  plan_request(ctx, workload, msg_id);
}

void Client::take_refusal(Ctx& ctx, NodeId from, const maelstrom::Message& answer, std::int64_t code) {
  namespace json = maelstrom::json;
  if (asked != from) return;  // a second copy, or the answer to an earlier attempt
  asked.reset();
  ctx.set_timer(Retry{}, kPauseAfterRefusal);
  if (code == kWrongGroup) return ask_controller(ctx);
  const std::string& group = ctx.group_of(from);
  const std::span<const NodeId> nodes = ctx.members(group);
  const std::optional<std::string> hint = json::text(json::member(answer.body, "leader"));
  ++turns[group];
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (ctx.name_of(nodes[i]) == hint) turns[group] = i;
  }
}

void Client::take_configuration(const maelstrom::Message& answer) {
  namespace json = maelstrom::json;
  const auto number = static_cast<std::uint64_t>(json::integer(json::member(answer.body, "number")).value_or(0));
  if (number < configuration) return;
  configuration = number;
  owners.clear();
  for (const std::string_view owner : json::elements(json::member(answer.body, "owners")))
    owners.push_back(json::text(owner).value_or(""));
}

}  // namespace sim::project
