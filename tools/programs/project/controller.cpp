#include "tools/programs/project/controller.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::project {

Owners first_owners(const std::vector<std::string>& groups) {
  Owners out;
  for (std::size_t shard = 0; shard < kShards; ++shard) out.push_back(groups[shard % groups.size()]);
  return out;
}

std::string ControllerConfig::wrong(std::size_t nodes) const {
  if (nodes != 1) return "there is one controller";
  return groups.size() < 2 ? "\"groups\" names at least two systems" : "";
}

void Controller::start(Ctx& ctx) {
  configurations = {first_owners(config.groups)};
  plan_move(ctx);
}

// One or two shards get another owner. So two groups may also hand shards to each other at once.
void Controller::plan_move(Ctx& ctx) const {
  if (configurations.size() > config.moves) return;
  Owners next = configurations.back();
  const std::uint64_t first = ctx.choose("shard", kShards);
  const std::uint64_t count = 1 + ctx.choose("count", 2);
  for (std::uint64_t i = 0; i < count; ++i) {
    std::string& owner = next[(first + i) % kShards];
    std::vector<std::string> others = config.groups;
    others.erase(std::find(others.begin(), others.end(), owner));
    owner = others[ctx.choose("group", others.size())];
  }
  ctx.set_timer(Move{configurations.size(), std::move(next)}, ctx.jitter(config.every / 2, config.every * 3 / 2));
}

void Controller::on(Ctx& ctx, const Move& move) {
  configurations.push_back(move.owners);
  plan_move(ctx);
}

void Controller::on(Ctx& ctx, NodeId from, const maelstrom::Message& request) {
  namespace json = maelstrom::json;
  const std::uint64_t latest = configurations.size() - 1;
  const std::string_view asked = json::member(request.body, "number");
  const auto wanted = asked.empty() ? static_cast<std::int64_t>(latest) : json::integer(asked).value_or(-1);
  if (request.type != "config" || wanted < 0) {
    return ctx.expect(maelstrom::kSpeaksTheProtocol, false, [&] {
      return fmt::format("{} has sent the controller {}. Expected: the type config, with an integer as number", ctx.name_of(from),
                         maelstrom::clipped(request.body));
    });
  }
  const std::uint64_t number = std::min(static_cast<std::uint64_t>(wanted), latest);
  std::string members = fmt::format(R"("number":{},"owners":{})", number, to_json(configurations[number]));
  if (const std::string_view id = json::member(request.body, "msg_id"); !id.empty())
    members += fmt::format(",\"in_reply_to\":{}", id);
  maelstrom::post(ctx, from, maelstrom::message_of(ctx.name(), "config_ok", members));
}

}  // namespace sim::project
