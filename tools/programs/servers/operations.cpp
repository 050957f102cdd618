#include "tools/programs/servers/operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/core/tree.hpp"

namespace sim::servers {

namespace {

using check::Function;
using check::Outcome;
using workloads::Operation;

constexpr std::uint64_t kLongestTransaction = 4;
constexpr std::uint64_t kFewValues = 5;

bool is_integers(const Value& value) {
  return value.list() != nullptr && std::ranges::all_of(*value.list(), [](const Value& it) { return it.integer() != nullptr; });
}

/// Whether an answer has the accesses of its transaction, with a list or null for each read.
bool answers(const Value& answer, const Value& asked) {
  const auto fits = [](const Value& given, const Value& access) {
    if (tree::items(access)[0] != Value("r")) return given == access;
    const Value::List& parts = tree::items(given);
    return parts.size() == 3 && parts[0] == Value("r") && parts[1] == tree::items(access)[1] &&
           (parts[2].is_nil() || is_integers(parts[2]));
  };
  return std::ranges::equal(tree::items(answer), tree::items(asked), fits);
}

std::uint64_t place_of(const Ctx& ctx) {
  return static_cast<std::uint64_t>(std::ranges::find(ctx.peers(), ctx.self()) - ctx.peers().begin());
}

}  // namespace

class Operations::Supply final : public workloads::Supply {
 public:
  explicit Supply(Operations& client) : client_(client), workload_(client.workload_) {}

  std::uint64_t draw_key(Ctx& ctx) override {
    if (client_.load_ != Load::keyed && client_.load_ != Load::list_append) return 0;
    slot_ = Zipf(workload_.keys, workload_.skew).draw(ctx.stream("key"));
    return client_.key_of(slot_, client_.generation_of(slot_));
  }

  std::vector<Function> changes_of(std::uint64_t) const override {
    if (client_.load_ != Load::keyed) return {client_.load_ == Load::list_append ? Function::append : Function::call};
    const bool kv = workload_.kind == check::WorkloadKind::kv;
    std::vector<Function> changes;
    if (workload_.puts) changes.push_back(Function::write);
    if (workload_.cas && workload_.kind != check::WorkloadKind::reg) changes.push_back(Function::cas);
    if (workload_.appends && kv) changes.push_back(Function::append);
    if (workload_.deletes && kv) changes.push_back(Function::erase);
    return changes;
  }

  bool draw_values(Ctx& ctx, Operation& change) override {
    client_.count_write(ctx, slot_);
    if (client_.load_ == Load::keyed) return draw_texts(ctx, change);
    change.value = client_.load_ == Load::counter ? 1 + draw_small_number(ctx) : client_.fresh_number(ctx);
    return true;
  }

 private:
  static std::int64_t draw_small_number(Ctx& ctx) { return static_cast<std::int64_t>(ctx.choose("value", kFewValues)); }

  bool draw_texts(Ctx& ctx, Operation& change) {
    if (change.function == Function::erase) return true;
    if (change.function == Function::cas) {
      const auto seen = client_.seen_.find(static_cast<std::uint32_t>(change.key));
      if (seen == client_.seen_.end()) return false;
      change.expected = seen->second;
    }
    const std::int64_t number = workload_.unique_values ? client_.fresh_number(ctx) : draw_small_number(ctx);
    change.value = fmt::format("{}{}", change.function == Function::append ? "+" : "v", number);
    return true;
  }

  Operations& client_;
  const check::Workload& workload_;
  std::uint32_t slot_ = 0;
};

std::uint64_t Operations::generation_of(std::uint32_t slot) const {
  const auto writes = writes_.find(slot);
  return workload_.writes_per_key == 0 || writes == writes_.end() ? 0 : writes->second / workload_.writes_per_key;
}

std::uint32_t Operations::key_of(std::uint32_t slot, std::uint64_t generation) const {
  return static_cast<std::uint32_t>(workload_.key_offset + slot + generation * workload_.keys);
}

// The first writes to a key take other paths than later ones, and they race only if all clients come to it at once.
void Operations::count_write(Ctx& ctx, std::uint32_t slot) {
  const std::uint64_t writes = ++writes_[slot];
  if (!shares_keys_ || workload_.writes_per_key == 0 || writes % workload_.writes_per_key != 0) return;
  for (const NodeId peer : ctx.peers()) {
    if (peer != ctx.self()) ctx.send_at_once(peer, FreshKey{.slot = slot, .generation = writes / workload_.writes_per_key});
  }
}

void Operations::follow(const FreshKey& key) {
  writes_[key.slot] = std::max(writes_[key.slot], key.generation * workload_.writes_per_key);
}

// No other client has it, and no earlier life of this one.
std::int64_t Operations::fresh_number(const Ctx& ctx) {
  return values_++ * std::ssize(ctx.peers()) + static_cast<std::int64_t>(place_of(ctx));
}

void Operations::begin_keyed(Ctx& ctx, const Operation& operation) {
  constexpr std::array<const char*, 5> names{"get", "put", "cas", "append", "delete"};
  invoked_ = {.process = process_,
              .function = operation.function,
              .key = static_cast<std::uint32_t>(operation.key),
              .value = tree::text(operation.value, ""),
              .expected = tree::text(operation.expected, "")};
  request_ = Value::Map{{"f", names.at(static_cast<std::size_t>(operation.function))}, {"key", std::to_string(operation.key)}};
  if (operation.function == Function::cas) {
    tree::put(request_, "value", Value::List{operation.expected, operation.value});
  } else if (!operation.value.is_nil()) {
    tree::put(request_, "value", operation.value);
  }
  ctx.observe(invoked_);
}

void Operations::begin_call(Ctx& ctx, const std::string& function, const Value& input) {
  request_ = Value::Map{{"f", function}};
  if (!input.is_nil()) tree::put(request_, "value", input);
  ctx.observe(check::Called{.process = process_, .function = function, .input = input.to_json()});
}

const check::ClientStep& Operations::take_step() {
  workload_.arrivals.take();
  return current_step(workload_);
}

void Operations::begin_step(Ctx& ctx) {
  const check::ClientStep& step = current_step(workload_);
  const Value& value = tree::at(step.arguments, "value");
  ctx.observe(step_began(workload_));
  if (load_ != Load::keyed) return begin_call(ctx, step.function, value);
  const check::Invoked keyed = keyed_operation(step, process_);
  begin_keyed(ctx, {.function = keyed.function, .key = keyed.key, .value = value, .expected = keyed.expected});
}

// An operation takes more than a microsecond, so the numbers of an earlier life are below these.
void Operations::start(const Ctx& ctx, bool shares_keys) {
  shares_keys_ = shares_keys;
  workload_.arrivals.skip_to(ctx.steady_now());
  values_ = ctx.steady_now().ns / 1000;
  process_ = place_of(ctx) + static_cast<std::uint64_t>(values_) * ctx.peers().size();
}

std::string Operations::begin(Ctx& ctx, bool must_read) {
  assert(!open() && load_ != Load::script);
  Supply supply(*this);
  workloads::Generator generator(ctx, supply, workload_.reads, {.is_read = "reads", .change = "function"});
  if (workload_.has_steps()) {
    begin_step(ctx);
  } else if (load_ == Load::unique_ids) {
    begin_call(ctx, "generate", {});
  } else if (load_ == Load::list_append) {
    begin_call(ctx, "txn", workloads::micro_operations(generator.draw_transaction(kLongestTransaction)));
  } else {
    const Operation operation = must_read ? generator.draw_read() : generator.draw_operation();
    if (load_ == Load::keyed) begin_keyed(ctx, operation);
    if (load_ != Load::keyed) begin_call(ctx, operation.function == Function::read ? "read" : "add", operation.value);
  }
  return request_.to_json();
}

std::string Operations::begin_read(Ctx& ctx, std::uint64_t key) {
  assert(!open());
  const Operation read{.function = Function::read, .key = key};
  if (load_ == Load::keyed) {
    begin_keyed(ctx, read);
  } else if (load_ == Load::list_append) {
    begin_call(ctx, "txn", workloads::micro_operations({read}));
  } else {
    begin_call(ctx, "read", {});
  }
  return request_.to_json();
}

bool Operations::writes() const {
  const std::string function = tree::text(request_, "f");
  const auto is_write = [](const Value& access) { return tree::items(access)[0] != Value("r"); };
  if (function == "txn") return std::ranges::any_of(tree::items(request_, "value"), is_write);
  return function != "get" && function != "read";
}

std::vector<std::uint64_t> Operations::newest_keys(std::size_t most) const {
  if (load_ != Load::keyed && load_ != Load::list_append) return {0};
  std::vector<std::uint64_t> keys;
  for (std::uint64_t age = 0; keys.size() < most; ++age) {
    const std::size_t before = keys.size();
    for (std::uint32_t slot = 0; slot < workload_.keys && keys.size() < most; ++slot) {
      const std::uint64_t generation = generation_of(slot);
      if (age <= generation) keys.push_back(key_of(slot, generation - age));
    }
    if (keys.size() == before) break;
  }
  return keys;
}

std::string Operations::wrong(const Value& value) const {
  const std::string function = tree::text(request_, "f");
  if (function == "get" && !value.is_nil() && value.text() == nullptr) return "a string, or null";
  if (function == "cas" && value.boolean() == nullptr) return "true, or false if the key had another value";
  if (function == "read" && load_ == Load::set && !is_integers(value)) return "the list of all elements, which are numbers";
  if (function == "read" && load_ == Load::counter && value.integer() == nullptr) return "an integer";
  if (function == "generate" && value.is_nil()) return "the id";
  if (function == "txn" && !answers(value, tree::at(request_, "value"))) return "the same accesses, with a list for each \"r\"";
  return {};
}

void Operations::end_keyed(Ctx& ctx, Outcome outcome, const Value& value) {
  check::Returned returned{.process = process_, .outcome = outcome, .found = false, .value = {}};
  if (outcome == Outcome::ok) {
    const Function function = invoked_.function;
    returned.found = function == Function::read ? !value.is_nil() : function == Function::cas && *value.boolean();
    if (function == Function::read && returned.found) returned.value = *value.text();
    if (returned.found || function == Function::write)
      seen_[invoked_.key] = function == Function::read ? returned.value : invoked_.value;
  }
  ctx.observe(std::move(returned));
}

void Operations::end(Ctx& ctx, Outcome outcome, const Value& value) {
  const Value request = std::exchange(request_, {});
  const std::string function = tree::text(request, "f");
  if (workload_.has_steps()) ctx.observe(step_ended(workload_, outcome, outcome == Outcome::ok ? value.to_json() : ""));
  if (outcome == Outcome::info && (function == "get" || function == "read")) outcome = Outcome::fail;  // they change nothing
  if (load_ == Load::keyed) {
    end_keyed(ctx, outcome, value);
  } else {
    const Value& output = outcome == Outcome::ok && function != "add" ? value : tree::at(request, "value");
    ctx.observe(check::Answered{.process = process_, .outcome = outcome, .output = output.to_json()});
  }
  if (outcome == Outcome::info) process_ += ctx.peers().size();
}

}  // namespace sim::servers
