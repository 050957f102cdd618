// Every model of objects that `simulate check` has, against every order of small random histories, from the text to the verdict.
// Values repeat, begin each other, are negative, texts or empty. Operations fail, never end, or end without an answer.
#include <string>
#include <vector>

#include "catch.hpp"
#include "check_brute_force.hpp"
#include "sim/consistency/question.hpp"
#include "sim/history/formats/formats.hpp"

using namespace brute_force;
using check_support::Lcg;

namespace {

Value n(std::int64_t number) { return Value(number); }

const std::vector<std::vector<Value>>& palettes() {
  static const std::vector<std::vector<Value>> all{
      {n(0), n(1)},
      {n(1), n(10), n(101), n(100), n(11), n(2)},
      {n(-1), n(1), n(-10), n(-11), n(10), n(0)},
      {n(1'000'000'007), n(3'000'000'000), n(INT64_MAX), n(-3'000'000'000), n(300), n(30)},
      {Value("a"), Value("ab"), Value("abc"), Value("b"), Value("c"), Value("ba")},
      {Value(""), Value("a"), Value("aa"), Value("\""), Value("1")},
      {n(1), Value("1"), Value("null"), Value(true), Value(Value::List{}), Value(Value::List{n(1)}), Value("[1]")},
      {Value(Value::Map{{"a", n(1)}, {"b", n(2)}}), Value(Value::Map{}), Value("{}"), Value(Value::Map{{"a", n(1)}})},
  };
  return all;
}

// Clients of one system that keeps its objects right. Sometimes a client gets a wrong answer.
class System {
 public:
  System(ModelName model, std::uint64_t seed) : model_(model), random_(seed) {
    const bool numbers = model == ModelName::priority_queue;
    values_ = palettes()[random_.below(numbers ? 4 : palettes().size())];
    if (random_.below(3) == 0) values_.resize(2);
    if (random_.below(4) == 0 && model <= ModelName::multi_register) values_.emplace_back();
    keyed_ = model == ModelName::kv || random_.below(3) == 0;
    fresh_ = random_.below(2) == 0;
    silent_ = model == ModelName::set && random_.below(4) == 0;
    if (random_.below(3) == 0 && model <= ModelName::multi_register) builder_.history().initial = value();
    builder_.history().nil_reads_match_any = random_.below(6) == 0;
    if (fresh_ && random_.below(2) == 0) builder_.history().initial = Value();
  }

  History run() {
    const std::int64_t clients = 1 + static_cast<std::int64_t>(random_.below(4));
    const std::uint64_t most = 2 + random_.below(6);
    std::map<std::int64_t, Value> results;  // results of open operations that took effect
    Objects objects(model_, builder_.history());
    for (std::uint64_t begun = 0, turns = 0; turns < 60; ++turns) {
      const auto process = static_cast<std::int64_t>(random_.below(static_cast<std::uint64_t>(clients)));
      const Operation* open = builder_.open(process);
      if (open == nullptr) {
        if (begun++ == most) break;
        (void)builder_.invoke(call(process));
      } else if (!results.contains(process)) {
        if (random_.below(12) == 0) {
          (void)builder_.complete({.process = process, .outcome = random_.below(2) == 0 ? Outcome::fail : Outcome::info});
        } else if (const auto result = objects.perform(*open)) {
          results[process] = *result;
        } else if (random_.below(6) == 0) {
          results[process] = Value(true);  // two hold one lock
        }
      } else {
        const bool lost = random_.below(8) == 0;
        Value output = lost ? Value() : told(*open, results[process]);
        (void)builder_.complete({.process = process, .outcome = lost ? Outcome::info : Outcome::ok, .value = std::move(output)});
        results.erase(process);
      }
    }
    return std::move(builder_).finish();
  }

 private:
  // Half of all histories write every value once, as long as there are some.
  Value value() {
    if (fresh_ && next_ < values_.size()) return values_[next_++];
    return values_[random_.below(values_.size())];
  }
  std::string pick(std::initializer_list<const char*> names) { return *(names.begin() + random_.below(names.size())); }

  Invocation call(std::int64_t process) {
    Invocation out{.process = process, .f = ""};
    if (keyed_) out.key = pick({"k", "k", "", "5"});
    switch (model_) {
      case ModelName::reg: out.f = pick({"read", "write"}); break;
      case ModelName::cas_register: out.f = pick({"read", "read", "write", "cas"}); break;
      case ModelName::kv: out.f = pick({"get", "get", "get", "put", "append", "append", "cas", "delete"}); break;
      case ModelName::mutex: out.f = pick({"acquire", "release"}); break;
      case ModelName::set: out.f = pick({"insert", "remove", "contains"}); break;
      case ModelName::queue: out.f = pick({"enqueue", "enqueue", "dequeue", "dequeue", "peek"}); break;
      case ModelName::stack: out.f = pick({"push", "push", "pop", "pop", "peek"}); break;
      case ModelName::priority_queue: out.f = pick({"insert", "insert", "poll", "poll", "peek"}); break;
      default: out.f = "txn"; break;
    }
    if (out.f == "txn") {
      out.key.reset();
      out.value = Value(accesses());
    } else if (out.f == "cas") {
      Value expected = values_[random_.below(values_.size())];
      out.value = Value(Value::List{std::move(expected), value()});
    } else if (one_of(out.f, {"write", "put", "append", "enqueue", "push", "insert", "remove", "contains"})) {
      out.value = one_of(out.f, {"remove", "contains"}) ? values_[random_.below(values_.size())] : value();
    }
    return out;
  }

  Value::List accesses() {
    Value::List out;
    for (std::uint64_t count = 1 + random_.below(3); count > 0; --count) {
      const std::string f = pick({"read", "write"});
      const std::string key = pick({"x", "y", ""});
      out.emplace_back(Value::List{Value(f), Value(key), f == "read" ? Value() : value()});
    }
    return out;
  }

  // The answer for the client of an operation.
  Value told(const Operation& op, Value result) {
    const bool lie = random_.below(7) == 0;
    if (op.f == "txn") {
      Value::List out = *op.input.list();
      for (std::size_t i = 0; i < out.size(); ++i) {
        Value::List parts = *out[i].list();
        parts[2] = lie && parts[0] == Value("read") ? values_[random_.below(values_.size())] : (*result.list())[i];
        out[i] = Value(std::move(parts));
      }
      return Value(std::move(out));
    }
    if (one_of(op.f, {"read", "get", "dequeue", "pop", "poll", "peek"})) {
      if (!lie) return result;
      return random_.below(4) == 0 ? Value() : values_[random_.below(values_.size())];
    }
    if (model_ == ModelName::set && op.f != "contains" && silent_) return Value();
    if (op.f == "cas" || model_ == ModelName::set) return Value((result == Value(true)) != lie);
    return random_.below(2) == 0 ? Value() : op.input;  // some systems repeat the input
  }

  ModelName model_;
  Lcg random_;
  HistoryBuilder builder_;
  std::vector<Value> values_;
  std::size_t next_ = 0;
  bool keyed_ = false;
  bool fresh_ = false;
  bool silent_ = false;  // clients do not hear whether an insert or a remove changed the set
};

Recorded read_back(const History& history, ModelName model) {
  const std::string text = to_jsonl(history);
  formats::Window window(text);
  auto recorded = read_recorded(Format::jsonl, window, model);
  INFO((recorded.ok() ? "" : recorded.error().where + ": " + recorded.error().what));
  REQUIRE(recorded.ok());
  return *std::move(recorded);
}

void compare(ModelName model, Consistency consistency, std::uint64_t histories) {
  const bool realtime = consistency == Consistency::linearizable;
  std::uint64_t valid = 0;
  for (std::uint64_t seed = 1; seed <= histories; ++seed) {
    const History history = System(model, seed * 64 + static_cast<std::uint64_t>(model)).run();
    INFO(to_text(consistency) << "-" << to_text(model) << ", seed " << seed << "\n" << to_jsonl(history));
    const auto judged = judge({.model = model, .consistency = consistency}, read_back(history, model));
    INFO((judged.ok() ? judged->explanation : judged.error().where + ": " + judged.error().what));
    REQUIRE(judged.ok());
    const bool expected = EveryOrder(model, history, realtime).exists();
    REQUIRE(std::string(to_text(judged->verdict)) == (expected ? "valid" : "invalid"));
    valid += expected ? 1 : 0;
    if (expected) {
      REQUIRE(EveryOrder(model, history, realtime).is(judged->order));
    } else {
      // The named reason must be one.
      REQUIRE_FALSE(judged->explanation.empty());
      const History core = check_support::part_of(history, judged->core);
      REQUIRE_FALSE(EveryOrder(model, core, realtime, history).exists());
    }
  }
  INFO(to_text(consistency) << "-" << to_text(model) << ": " << valid << " of " << histories << " are valid");
  CHECK(valid > histories / 20);  // if nearly all verdicts are the same, the comparison shows little
  CHECK(valid < histories - histories / 20);
}

}  // namespace

TEST_CASE("objects are judged as every order has it, whatever their values are", "[check][brute]") {
  for (const ModelInfo& model : all_models()) {
    if (model.name > ModelName::priority_queue) continue;  // transactions and workloads have tests of their own
    compare(model.name, Consistency::linearizable, brute_force::cases(1000));
  }
}

TEST_CASE("objects are sequential as every order of the processes has it, whatever their values are", "[check][brute]") {
  for (const ModelInfo& model : all_models()) {
    const auto may = askable(model.name);
    if (model.name > ModelName::priority_queue || std::find(may.begin(), may.end(), Consistency::sequential) == may.end()) continue;
    compare(model.name, Consistency::sequential, brute_force::cases(500));
  }
}
