#include "tools/programs/servers/operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/core/tree.hpp"

namespace sim::servers {

namespace {

using check::Function;
using check::Outcome;

constexpr std::uint64_t kLongestTransaction = 4;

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

std::uint32_t Operations::draw_key(Ctx& ctx, bool writes) {
  const std::uint32_t slot = Zipf(workload_.keys, workload_.skew).draw(ctx.stream("key"));
  const std::uint64_t generation = workload_.writes_per_key == 0 ? 0 : writes_[slot] / workload_.writes_per_key;
  if (writes) ++writes_[slot];
  return static_cast<std::uint32_t>(workload_.key_offset + slot + generation * workload_.keys);
}

// No other client has it, and no earlier life of this one.
std::int64_t Operations::fresh_number(const Ctx& ctx) {
  return values_++ * std::ssize(ctx.peers()) + static_cast<std::int64_t>(place_of(ctx));
}

void Operations::begin_keyed(Ctx& ctx, bool reads) {
  const bool kv = workload_.kind == check::WorkloadKind::kv;
  std::vector<Function> changes;
  if (workload_.puts) changes.push_back(Function::write);
  if (workload_.cas && workload_.kind != check::WorkloadKind::reg) changes.push_back(Function::cas);
  if (workload_.appends && kv) changes.push_back(Function::append);
  if (workload_.deletes && kv) changes.push_back(Function::erase);
  Function function = reads || changes.empty() ? Function::read : changes[ctx.choose("function", changes.size())];
  const std::uint32_t key = draw_key(ctx, function != Function::read);
  if (function == Function::cas && !seen_.contains(key)) function = Function::read;

  invoked_ = {.process = process_, .function = function, .key = key, .value = {}, .expected = {}};
  constexpr std::array<const char*, 5> names{"get", "put", "cas", "append", "delete"};
  Value::Map members{{"f", names.at(static_cast<std::size_t>(function))}, {"key", std::to_string(key)}};
  if (function != Function::read && function != Function::erase) {
    constexpr std::uint64_t few = 5;
    const auto number = workload_.unique_values ? fresh_number(ctx) : static_cast<std::int64_t>(ctx.choose("value", few));
    invoked_.value = fmt::format("{}{}", function == Function::append ? "+" : "v", number);
    if (function == Function::cas) invoked_.expected = seen_.at(key);
    members.emplace_back("value",
                         function == Function::cas ? Value(Value::List{invoked_.expected, invoked_.value}) : invoked_.value);
  }
  request_ = std::move(members);
  ctx.observe(invoked_);
}

Value Operations::transaction(Ctx& ctx) {
  Value::List accesses;
  for (std::uint64_t left = 1 + ctx.choose("length", kLongestTransaction); left > 0; --left) {
    const bool reads = ctx.stream("reads").chance(workload_.reads);
    const std::int64_t key = draw_key(ctx, !reads);
    accesses.emplace_back(Value::List{reads ? "r" : "append", key, reads ? Value() : Value(fresh_number(ctx))});
  }
  return accesses;
}

// An operation takes more than a microsecond, so the numbers of an earlier life are below these.
void Operations::start(const Ctx& ctx) {
  values_ = ctx.steady_now().ns / 1000;
  process_ = place_of(ctx) + static_cast<std::uint64_t>(values_) * ctx.peers().size();
}

std::string Operations::begin(Ctx& ctx, bool must_read) {
  assert(!open() && load_ != Load::script);
  const bool reads = must_read || ctx.stream("reads").chance(workload_.reads);
  if (load_ == Load::keyed) {
    begin_keyed(ctx, reads);
    return request_.to_json();
  }
  std::string function = reads ? "read" : "add";
  Value input;
  if (load_ == Load::unique_ids) {
    function = "generate";
  } else if (load_ == Load::list_append) {
    function = "txn";
    input = transaction(ctx);
  } else if (!reads) {
    input = load_ == Load::set ? fresh_number(ctx) : 1 + static_cast<std::int64_t>(ctx.choose("value", 5));
  }
  request_ = Value::Map{{"f", function}};
  if (!input.is_nil()) tree::put(request_, "value", input);
  ctx.observe(check::Called{.process = process_, .function = function, .input = input.to_json()});
  return request_.to_json();
}

std::string Operations::wrong(const Value& value) const {
  const std::string function = tree::text(request_, "f");
  if (function == "get" && !value.is_nil() && value.text() == nullptr) return "a text, or null";
  if (function == "cas" && value.boolean() == nullptr) return "true, or false if the key had another value";
  if (function == "read" && load_ == Load::set && !is_integers(value)) return "the list of all elements, which are numbers";
  if (function == "read" && load_ == Load::counter && value.integer() == nullptr) return "a whole number";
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
