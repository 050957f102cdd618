// What the clients of each workload ask, and what they take from the answers. Kafka has a file of its own.
//
// Clients share nothing. So keys change with the time, and each client has its own share of the values.
#include <fmt/format.h>

#include <algorithm>

#include "tools/programs/maelstrom/client.hpp"
#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/workloads/generator.hpp"

namespace sim::maelstrom {

namespace {

constexpr std::uint64_t kOperationsOnRegister = 32;
constexpr std::uint64_t kRarestSlot = 16;

using workloads::Function;
using workloads::Operation;

constexpr workloads::Streams kStreams{.is_read = "read", .change = "write"};
constexpr std::int64_t kFewValues = 5;

Value draw_small_value(Ctx& ctx, std::int64_t least = 0) {
  return least + static_cast<std::int64_t>(ctx.choose("value", static_cast<std::uint64_t>(kFewValues - least)));
}

class Registers final : public workloads::Supply {
 public:
  explicit Registers(const Client& client) : client_(client) {}

  std::uint64_t draw_key(Ctx& ctx) override { return client_.key_in(ctx, ctx.choose("slot", client_.workload.keys)); }
  std::vector<Function> changes_of(std::uint64_t) const override {
    return client_.workload.cas ? std::vector{Function::write, Function::cas, Function::cas} : std::vector{Function::write};
  }
  bool draw_values(Ctx& ctx, Operation& change) override {
    change.expected = draw_small_value(ctx);
    change.value = draw_small_value(ctx);
    return true;
  }

 private:
  const Client& client_;
};

/// Keys that get each value at most once.
class Slots final : public workloads::Supply {
 public:
  explicit Slots(Client& client) : client_(client) {}

  std::uint64_t draw_key(Ctx& ctx) override {
    slot_ = client_.draw_slot(ctx);
    return client_.key_in(ctx, slot_);
  }
  std::vector<Function> changes_of(std::uint64_t) const override {
    return {client_.load == Load::txn_list_append ? Function::append : Function::write};
  }
  bool draw_values(Ctx& ctx, Operation& change) override {
    const std::optional<std::uint64_t> value = client_.fresh_value(ctx, slot_);
    if (value) change.value = static_cast<std::int64_t>(*value);
    return value.has_value();
  }

 private:
  Client& client_;
  std::uint64_t slot_ = 0;
};

/// A set or a counter.
class Collection final : public workloads::Supply {
 public:
  explicit Collection(Value addend) : addend_(std::move(addend)) {}

  std::uint64_t draw_key(Ctx&) override { return 0; }
  std::vector<Function> changes_of(std::uint64_t) const override { return {Function::call}; }
  bool draw_values(Ctx&, Operation& change) override {
    change.value = addend_;
    return true;
  }

 private:
  Value addend_;
};

void begin_on_register(Client& client, Ctx& ctx) {
  Registers registers(client);
  const Operation operation = workloads::Generator(ctx, registers, client.workload.reads, kStreams).draw_operation();
  const std::uint64_t key = operation.key;
  const std::string from = operation.expected.to_json();
  const std::string to = operation.value.to_json();
  if (operation.function == Function::read)
    return client.invoke(ctx, "read", fmt::format("[{},null]", key), {"read", fmt::format("\"key\":{}", key)});
  if (operation.function == Function::write)
    return client.invoke(ctx, "write", fmt::format("[{},{}]", key, to), {"write", fmt::format(R"("key":{},"value":{})", key, to)});
  client.invoke(ctx, "cas", fmt::format("[{},[{},{}]]", key, from, to),
                {"cas", fmt::format(R"("key":{},"from":{},"to":{})", key, from, to)});
}

void begin_transaction(Client& client, Ctx& ctx) {
  Slots slots(client);
  workloads::Generator generator(ctx, slots, client.workload.reads, kStreams);
  const std::string steps = workloads::micro_operations(generator.draw_transaction(client.workload.in_flight)).to_json();
  client.invoke(ctx, "txn", steps, {"txn", "\"txn\":" + steps});
}

/// `member` is the name of the addend in a request of that `type`.
void begin_on_collection(Client& client, Ctx& ctx, const char* type, const char* member, Value addend) {
  Collection collection(std::move(addend));
  const Operation operation = workloads::Generator(ctx, collection, client.workload.reads, kStreams).draw_operation();
  if (operation.function == Function::read) return client.invoke(ctx, "read", "null", {"read"});
  const std::string value = operation.value.to_json();
  client.invoke(ctx, type, value, {type, fmt::format("\"{}\":{}", member, value)});
}

/// Whether the answer has the steps of the request, with values only for its reads.
bool same_steps(std::string_view request, std::string_view answer, bool lists) {
  const std::vector<std::string_view> asked = json::elements(request);
  const std::vector<std::string_view> done = json::elements(answer);
  return std::equal(asked.begin(), asked.end(), done.begin(), done.end(), [&](std::string_view a, std::string_view b) {
    const std::vector<std::string_view> step = json::elements(a);
    const std::vector<std::string_view> result = json::elements(b);
    if (step[0] != "\"r\"") return a == b;
    const bool fits = result.size() == 3 && result[0] == step[0] && result[1] == step[1];
    return fits && (!lists || result[2] == "null" || result[2].starts_with('['));
  });
}

/// As a double, an id of 64 or 128 bits would lose its last digits, and two of them would seem equal.
std::string exact_id(std::string_view id) {
  constexpr std::size_t safe_digits = 15;
  std::size_t digits = 0;
  const bool has_long_number =
      std::any_of(id.begin(), id.end(), [&](char c) { return (digits = c >= '0' && c <= '9' ? digits + 1 : 0) > safe_digits; });
  const bool safe = !has_long_number || id.starts_with('"') || json::integer(id);
  return safe ? json::canonical(id) : json::quoted(json::canonical(id));
}

}  // namespace

// As in Jepsen, each slot is used half as often as the one before.
std::uint64_t Client::draw_slot(Ctx& ctx) const {
  std::uint64_t slot = 0;
  while (slot + 1 < workload.keys && ctx.choose("slot", 2) == 0) ++slot;
  return slot;
}

// A slot gets a new key when all clients together have made about half of the writes that a key may get.
std::uint64_t Client::key_in(const Ctx& ctx, std::uint64_t slot) const {
  const std::uint64_t first = workload.key_offset + slot;
  if (workload.writes_per_key == 0 && load != Load::lin_kv) return first;
  const std::uint64_t steps = load == Load::kafka ? 1 : (workload.in_flight + 2) / 2;
  const std::uint64_t between_all =
      static_cast<std::uint64_t>(std::max({workload.interval, workload.think, 1_ms}).ns) / count_of_clients(ctx);
  const std::uint64_t rarity = std::uint64_t{1} << std::min({slot + 1, std::uint64_t{workload.keys} - 1, kRarestSlot});
  const std::uint64_t each =
      load == Load::lin_kv ? kOperationsOnRegister * workload.keys : workload.writes_per_key * rarity / steps;
  const auto now = static_cast<std::uint64_t>((final ? schedule.quiet : ctx.steady_now()).ns);
  return first + now / std::max<std::uint64_t>(1, between_all) / std::max<std::uint64_t>(1, each) * workload.keys;
}

// The values of a key are 1, 2, 3 and so on, and the clients have them by turns. Empty: this one has used up its share.
std::optional<std::uint64_t> Client::fresh_value(const Ctx& ctx, std::uint64_t slot) {
  const std::uint64_t key = key_in(ctx, slot);
  const auto [at, fresh] = slots.try_emplace(slot, Slot{key, 0});
  if (fresh && born != Time{})
    at->second.writes = static_cast<std::uint64_t>(born.ns / 1000);  // it may have written that key before
  if (at->second.key != key) at->second = {key, 0};
  const std::uint64_t clients = count_of_clients(ctx);
  const std::uint64_t value = (index_of_client(ctx) + key / workload.keys) % clients + at->second.writes * clients + 1;
  if (workload.writes_per_key != 0 && value > workload.writes_per_key) return std::nullopt;
  ++at->second.writes;
  return value;
}

void Client::begin_operation(Ctx& ctx) {
  const auto unique = static_cast<std::int64_t>(msg_id * count_of_clients(ctx) + index_of_client(ctx));
  switch (load) {
    case Load::echo: {
      const std::string text = fmt::format("\"Please echo {}\"", ctx.choose("value", 128));
      return invoke(ctx, "echo", text, {"echo", "\"echo\":" + text});
    }
    case Load::unique_ids: return invoke(ctx, "generate", "null", {"generate"});
    case Load::broadcast: return begin_on_collection(*this, ctx, "broadcast", "message", unique);
    case Load::g_set: return begin_on_collection(*this, ctx, "add", "element", unique);
    case Load::g_counter: return begin_on_collection(*this, ctx, "add", "delta", draw_small_value(ctx));
    case Load::pn_counter: return begin_on_collection(*this, ctx, "add", "delta", draw_small_value(ctx, -kFewValues));
    case Load::lin_kv: return begin_on_register(*this, ctx);
    case Load::kafka: return begin_log_operation(ctx);
    case Load::txn_list_append:
    case Load::txn_rw_register: return begin_transaction(*this, ctx);
  }
}

void Client::take_answer(Ctx& ctx, const Message& reply) {
  const auto done = [&](std::string value) { complete(ctx, check::Outcome::ok, std::move(value)); };
  const std::string_view name = asked == "generate"       ? "id"
                                : asked != "read"         ? std::string_view(asked)
                                : load == Load::broadcast ? "messages"
                                                          : "value";
  if (asked != "read" && asked != "echo" && asked != "generate" && asked != "txn") return done(open->value);
  const std::string_view value = json::member(reply.body, name);
  if (value.empty()) return malformed(ctx, reply, fmt::format("the member {}", name));
  switch (load) {
    case Load::echo:
      ctx.expect(kEchoes, json::text(value) == json::text(open->value),
                 [&] { return fmt::format("{} has answered the echo {} with {}", reply.src, open->value, clipped(value)); });
      return done(std::string(value));
    case Load::unique_ids: return done(exact_id(value));
    case Load::lin_kv: return done(fmt::format("[{},{}]", json::elements(open->value)[0], value));
    case Load::broadcast:
    case Load::g_set:  // Go writes null for an empty list
      if (value != "null" && !value.starts_with('[')) return malformed(ctx, reply, fmt::format("a list as {}", name));
      return done(std::string(value == "null" ? "[]" : value));
    case Load::g_counter:
    case Load::pn_counter: return json::integer(value) ? done(std::string(value)) : malformed(ctx, reply, "an integer as value");
    default:
      if (same_steps(open->value, value, load == Load::txn_list_append)) return done(std::string(value));
      malformed(ctx, reply, "the steps " + open->value + ", with the value of each read");
  }
}

}  // namespace sim::maelstrom
