// What a client asks, and how the answers get into the history.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/project/broadcaster.hpp"
#include "tools/programs/project/client.hpp"
#include "tools/programs/project/node.hpp"
#include "tools/programs/workloads/generator.hpp"

namespace sim::project {

namespace {

using check::Function;

/// "b7" is of the seventh request of the second client. Several of them in a row can still be told apart.
std::string value_of(const Ctx& ctx, std::uint64_t msg_id) {
  constexpr std::ptrdiff_t letters = 26;
  const std::ptrdiff_t place = std::find(ctx.peers().begin(), ctx.peers().end(), ctx.self()) - ctx.peers().begin();
  return fmt::format("{}{}", static_cast<char>('a' + place % letters), msg_id);
}

class Store final : public workloads::Supply {
 public:
  explicit Store(const Client& client) : client_(client) {}

  std::uint64_t draw_key(Ctx& ctx) override { return client_.workload.key_offset + ctx.choose("key", client_.workload.keys); }
  // Half are appends: an append that is done twice shows in the next read, and a write only if another came between.
  std::vector<Function> changes_of(std::uint64_t key) const override {
    std::vector<Function> changes;
    if (client_.workload.appends) changes = {Function::append, Function::append};
    if (client_.workload.puts) changes.push_back(Function::write);
    if (client_.workload.cas && client_.seen.contains(static_cast<std::uint32_t>(key))) changes.push_back(Function::cas);
    return changes;
  }
  bool draw_values(Ctx& ctx, workloads::Operation& change) override {
    change.value = value_of(ctx, client_.msg_id);
    if (change.function == Function::cas) change.expected = client_.seen.at(static_cast<std::uint32_t>(change.key));
    return true;
  }

 private:
  const Client& client_;
};

Message proposal(Ctx& ctx, const std::string& value, std::uint64_t msg_id) {
  ctx.tell(Proposed{value});
  return maelstrom::message_of(ctx.name(), "propose", fmt::format(R"("value":{},"msg_id":{})", value, msg_id));
}

/// Empty: the answer is something else.
std::optional<std::uint64_t> index_in(const Message& answer) {
  const auto place = maelstrom::json::integer(maelstrom::json::member(answer.body, "index"));
  if (answer.type != "propose_ok" || !place || *place < 1) return std::nullopt;
  return static_cast<std::uint64_t>(*place);
}

}  // namespace

void Broadcaster::on(Ctx& ctx, const Next&) {
  ++msg_id;
  const Message request = proposal(ctx, maelstrom::json::quoted(value_of(ctx, msg_id)), msg_id);
  for (const NodeId node : ctx.members(workload.target)) maelstrom::post(ctx, node, request);
  plan_request(ctx, workload, msg_id);
}

// The clients that wait judge the form of answers.
void Broadcaster::on(Ctx& ctx, NodeId, const Message& answer) const {
  const auto id = maelstrom::json::integer(maelstrom::json::member(answer.body, "in_reply_to"));
  const auto place = index_in(answer);
  if (id && place) ctx.tell(Committed{*place, maelstrom::json::quoted(value_of(ctx, static_cast<std::uint64_t>(*id)))});
}

Client::Request Client::begin_proposal(Ctx& ctx) const {
  const std::string value = maelstrom::json::quoted(value_of(ctx, msg_id));
  ctx.observe(check::Called{.process = index(ctx.self()), .function = "propose", .input = value});
  return {.message = proposal(ctx, value, msg_id), .value = value};
}

std::string Client::end_proposal(Ctx& ctx, const maelstrom::Message& answer) const {
  const auto place = index_in(answer);
  if (!place) return "propose_ok with an index of 1 or more";
  ctx.observe(check::Answered{.process = index(ctx.self()), .outcome = check::Outcome::ok, .output = std::to_string(*place)});
  ctx.tell(Committed{*place, open->value});
  return {};
}

Client::Request Client::begin_on_key(Ctx& ctx) const {
  namespace json = maelstrom::json;
  Store store(*this);
  const workloads::Operation operation =
      workloads::Generator(ctx, store, workload.reads, {.is_read = "read", .change = "change"}).draw_operation();
  const auto key = static_cast<std::uint32_t>(operation.key);
  const Function function = operation.function;
  const std::string value = tree::text(operation.value, "");
  const std::string expected = tree::text(operation.expected, "");
  ctx.observe(check::Invoked{.process = index(ctx.self()), .function = function, .key = key, .value = value, .expected = expected});
  std::string members = fmt::format("\"key\":{}", key);
  if (function == Function::cas) members += fmt::format(R"(,"from":{},"to":{})", json::quoted(expected), json::quoted(value));
  if (function == Function::write || function == Function::append) members += ",\"value\":" + json::quoted(value);
  if (load == Load::shards) members += fmt::format(",\"shard\":{}", key % kShards);
  members += fmt::format(",\"msg_id\":{}", msg_id);
  return {.message = maelstrom::message_of(ctx.name(), std::string(enum_name(function)), members), .key = key, .value = value};
}

std::string Client::end_on_key(Ctx& ctx, const maelstrom::Message& answer, std::optional<std::int64_t> code) {
  const std::string& type = open->message.type;
  const bool succeeded = answer.type == type + "_ok";
  check::Returned result{.process = index(ctx.self()), .outcome = check::Outcome::ok, .found = false, .value = {}};
  if (type == "read") {
    const auto value = maelstrom::json::text(maelstrom::json::member(answer.body, "value"));
    result.found = succeeded && value;
    if (!result.found && code != maelstrom::kNoSuchKey) return "read_ok with a string as value, the error 20";
    if (result.found) result.value = *value;
    if (result.found) seen[open->key] = *value;
  } else if (type == "cas") {
    result.found = succeeded;
    if (!succeeded && code != maelstrom::kPreconditionFailed && code != maelstrom::kNoSuchKey) return "cas_ok, the error 20 or 22";
  } else if (!succeeded) {
    return type + "_ok";
  }
  if (succeeded && (type == "write" || type == "cas")) seen[open->key] = open->value;
  ctx.observe(result);
  return {};
}

}  // namespace sim::project
