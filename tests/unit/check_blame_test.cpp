// The blame for a violation: the operation whose result is impossible, in a core that needs all of its operations.
#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "catch.hpp"
#include "check_support.hpp"
#include "corpus_support.hpp"
#include "sim/history/formats/formats.hpp"

using namespace sim::check;
using check_support::Exhaustive;
using check_support::Lcg;
using check_support::part_of;
using sim::Value;

namespace {

// An operation with the instants at which it began and ended; 0: it never did.
struct Row {
  std::int64_t process;
  std::string f;
  std::string input;   // JSON
  std::string output;  // JSON
  int call;
  int ret;
};

History history_of(const std::vector<Row>& rows) {
  std::vector<std::pair<int, std::size_t>> events;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    events.emplace_back(rows[i].call, i);
    if (rows[i].ret != 0) events.emplace_back(rows[i].ret, i);
  }
  std::sort(events.begin(), events.end());
  std::string text;
  for (const auto& [at, i] : events) {
    const bool call = at == rows[i].call;
    text += "{\"process\":" + std::to_string(rows[i].process) + ",\"type\":\"" + (call ? "invoke" : "ok") + "\",\"f\":\"" +
            rows[i].f + "\",\"value\":" + (call ? rows[i].input : rows[i].output) + "}\n";
  }
  auto history = parse(Format::jsonl, text);
  REQUIRE(history.ok());
  return *std::move(history);
}

Row write(std::int64_t process, int value, int call, int ret) {
  return {process, "write", std::to_string(value), "null", call, ret};
}
Row read(std::int64_t process, int value, int call, int ret) { return {process, "read", "null", std::to_string(value), call, ret}; }
Row cas(std::int64_t process, const std::string& pair, int call, int ret) { return {process, "cas", pair, "true", call, ret}; }
Row row(const std::string& f, int value, int call, int ret) {
  const bool takes = f == "dequeue" || f == "pop" || f == "poll";
  const std::string text = value < 0 ? "null" : std::to_string(value);
  return {call, f, takes ? "null" : text, takes ? text : "null", call, ret};
}

struct Case {
  std::string name;
  ModelName model;
  std::vector<Row> rows;
  int culprit;  // the instant at which it began
};

// Operations need values: a read, and a compare-and-set. Whether the others can have written them by then, in any order.
bool has_all_origins(const History& part) {
  const auto reached_by = [&](const Operation& by) {
    std::vector<Value> reached{part.initial};
    for (std::size_t i = 0; i < reached.size(); ++i) {
      for (const Operation& op : part.operations) {
        const bool swaps = op.f == "cas" && op.output != Value(false) && op.input.list()->front() == reached[i];
        if (&op == &by || op.invoked > by.returned || (op.f != "write" && !swaps)) continue;
        const Value next = swaps ? op.input.list()->back() : op.input;
        if (std::find(reached.begin(), reached.end(), next) == reached.end()) reached.push_back(next);
      }
    }
    return reached;
  };
  return std::all_of(part.operations.begin(), part.operations.end(), [&](const Operation& op) {
    if (op.outcome != Outcome::ok || op.f == "write") return true;
    const std::vector<Value> reached = reached_by(op);
    const Value& wanted = op.f == "read" ? op.output : op.input.list()->front();
    const bool there = std::find(reached.begin(), reached.end(), wanted) != reached.end();
    return op.output == Value(false) ? !there || reached.size() > 1 : there;
  });
}

// Every order of the operations of a history. The required ones have a place in it, and any other may have one.
class Partly {
 public:
  Partly(std::string model, const History& history, const std::vector<std::size_t>& required)
      : model_(std::move(model)), history_(history), required_(history.operations.size(), false) {
    for (const std::size_t i : required) required_[i] = history.operations[i].outcome == Outcome::ok;
  }
  bool exists() { return extend(std::vector<bool>(required_.size(), false), check_support::Sequential(model_, history_), 0); }

 private:
  bool extend(const std::vector<bool>& done, const check_support::Sequential& object, std::uint64_t latest_call) {
    std::uint64_t first_return = Operation::kNever;
    for (std::size_t i = 0; i < done.size(); ++i) {
      if (required_[i] && !done[i]) first_return = std::min(first_return, history_.operations[i].returned);
    }
    if (first_return == Operation::kNever) return true;
    for (std::size_t i = 0; i < done.size(); ++i) {
      const Operation& op = history_.operations[i];
      if (done[i] || op.outcome == Outcome::fail || op.invoked > first_return) continue;
      if (op.outcome == Outcome::ok && op.returned < latest_call) continue;
      if (!required_[i] && op.f == "read") continue;
      check_support::Sequential next = object;
      if (!next.apply(op)) continue;
      std::vector<bool> more = done;
      more[i] = true;
      if (extend(more, next, std::max(latest_call, op.invoked))) return true;
    }
    return false;
  }

  std::string model_;
  const History& history_;
  std::vector<bool> required_;
};

std::vector<std::size_t> without(const std::vector<std::size_t>& core, std::size_t out) {
  std::vector<std::size_t> rest;
  std::copy_if(core.begin(), core.end(), std::back_inserter(rest), [&](std::size_t i) { return i != out; });
  return rest;
}

// The results that clients of a register saw, with a few of them changed.
History random_history(std::uint64_t seed, bool with_cas) {
  Lcg rng(seed);
  HistoryBuilder builder;
  Value held;
  const std::size_t operations = 4 + rng.below(9);
  std::vector<int> phase(4, 0);  // 0: idle, 1: invoked, 2: took effect
  std::vector<Value> result(4);
  const auto value = [&] { return Value(static_cast<std::int64_t>(rng.below(4))); };
  for (std::size_t begun = 0; begun < operations || std::any_of(phase.begin(), phase.end(), [](int p) { return p != 0; });) {
    const std::size_t c = rng.below(4);
    const auto process = static_cast<std::int64_t>(c);
    if (phase[c] == 0) {
      if (begun++ >= operations) continue;
      Invocation call{.process = process, .f = rng.below(2) == 0 ? "read" : "write"};
      if (with_cas && rng.below(3) == 0) call.f = "cas";
      if (call.f == "write") call.value = value();
      if (call.f == "cas") {
        const Value from = rng.below(2) == 0 ? held : value();
        call.value = Value(Value::List{from, value()});
      }
      REQUIRE(builder.invoke(std::move(call)).ok());
      phase[c] = 1;
    } else if (phase[c] == 1) {
      const Operation& op = *builder.open(process);
      result[c] = Value();
      if (op.f == "read") result[c] = rng.below(8) == 0 ? value() : held;
      if (op.f == "write") held = op.input;
      if (op.f == "cas") {
        const bool fits = op.input.list()->front() == held;
        if (fits) held = op.input.list()->back();
        result[c] = Value(rng.below(8) == 0 ? !fits : fits);
      }
      phase[c] = 2;
    } else {
      REQUIRE(builder.complete({.process = process, .outcome = rng.below(8) == 0 ? Outcome::info : Outcome::ok, .value = result[c]})
                  .ok());
      phase[c] = 0;
    }
  }
  return std::move(builder).finish();
}

}  // namespace

TEST_CASE("the operation whose result is impossible is blamed, not its neighbour", "[check][blame]") {
  const std::vector<Case> cases{
      {"stale read",
       ModelName::reg,
       {write(0, 1, 1, 2), write(0, 2, 3, 4), read(1, 1, 5, 6), write(0, 3, 7, 8), read(1, 3, 9, 10)},
       5},
      {"stale read beside the next write",
       ModelName::reg,
       {write(0, 1, 1, 2), write(0, 2, 3, 4), read(1, 1, 5, 9), write(0, 3, 6, 7), read(2, 3, 8, 10)},
       5},
      {"new, old, new",
       ModelName::reg,
       {write(0, 1, 1, 2), write(0, 2, 3, 20), read(1, 2, 4, 5), read(1, 1, 6, 7), read(1, 2, 8, 9)},
       6},
      {"a read of what never came to be, and then the truth",
       ModelName::reg,
       {write(0, 1, 1, 2), write(3, 2, 3, 0), read(1, 2, 4, 5), read(1, 1, 6, 7), read(2, 1, 8, 9), read(1, 1, 10, 11)},
       4},
      {"a stale read that a write without an end seems to excuse",
       ModelName::cas_register,
       {write(3, 1, 1, 0), write(0, 2, 2, 3), read(1, 1, 4, 5), cas(0, "[2,3]", 6, 7), cas(0, "[3,4]", 8, 9), read(2, 4, 10, 11)},
       4},
      {"read of a value never written",
       ModelName::reg,
       {write(0, 1, 1, 2), read(1, 7, 3, 4), write(0, 2, 5, 6), read(1, 2, 7, 8)},
       3},
      {"read of a value written later",
       ModelName::reg,
       {write(0, 1, 1, 2), read(1, 2, 3, 4), write(0, 2, 5, 6), read(1, 2, 7, 8)},
       3},
      {"lost update",
       ModelName::cas_register,
       {write(0, 1, 1, 2), cas(0, "[1,2]", 3, 4), cas(1, "[1,3]", 5, 6), read(2, 3, 7, 8), write(0, 5, 9, 10)},
       5},
      {"lock held twice", ModelName::mutex, {{0, "acquire", "null", "null", 1, 2}, {1, "acquire", "null", "null", 3, 4}}, 3},
      {"double dequeue",
       ModelName::queue,
       {row("enqueue", 1, 1, 2), row("enqueue", 2, 3, 4), row("dequeue", 1, 5, 6), row("dequeue", 1, 7, 8),
        row("dequeue", 2, 9, 10)},
       7},
      {"dequeue out of turn",
       ModelName::queue,
       {row("enqueue", 1, 1, 2), row("enqueue", 2, 3, 4), row("dequeue", 2, 5, 6), row("dequeue", 1, 7, 8)},
       5},
      {"dequeue that found nothing",
       ModelName::queue,
       {row("enqueue", 1, 1, 2), row("dequeue", -1, 3, 4), row("dequeue", 1, 5, 6)},
       3},
      {"dequeue of what was never put in",
       ModelName::queue,
       {row("enqueue", 1, 1, 2), row("dequeue", 7, 3, 4), row("dequeue", 1, 5, 6)},
       3},
      {"pop out of turn",
       ModelName::stack,
       {row("push", 1, 1, 2), row("push", 2, 3, 4), row("pop", 1, 5, 6), row("pop", 2, 7, 8)},
       5},
      {"poll of the lesser",
       ModelName::priority_queue,
       {row("insert", 1, 1, 2), row("insert", 2, 3, 4), row("poll", 1, 5, 6), row("poll", 2, 7, 8)},
       5},
  };
  for (const Case& c : cases) {
    const History history = history_of(c.rows);
    const auto judged = judge({.model = c.model}, {history});
    INFO(c.name);
    REQUIRE(judged.ok());
    REQUIRE(judged->verdict == Verdict::invalid);
    INFO(judged->explanation);
    const auto culprit = std::find_if(c.rows.begin(), c.rows.end(), [&](const Row& r) { return r.call == c.culprit; });
    const Operation& blamed = history.operations.at(judged->failing);
    CHECK(blamed.process == culprit->process);
    CHECK(blamed.f == culprit->f);
    CHECK(blamed.output.to_json() == culprit->output);
    std::size_t earlier = 0;  // operations stand in the order of their invocations
    for (const Row& r : c.rows) earlier += r.call < c.culprit ? 1 : 0;
    CHECK(judged->failing == earlier);
  }
}

TEST_CASE("nothing of a core can be spared", "[check][blame]") {
  for (const std::string model : {"register", "cas-register"}) {
    std::size_t invalid = 0;
    std::size_t longest = 0;
    std::size_t alone = 0;  // operations that are needed only because one outside of the core could replace them
    for (std::uint64_t seed = 0; seed < 6000; ++seed) {
      const History history = random_history(seed, model == "cas-register");
      const auto judged = judge({.model = *model_named(model)}, {history});
      REQUIRE(judged.ok());
      if (judged->verdict != Verdict::invalid) continue;
      ++invalid;
      INFO(model << ", seed " << seed << "\n" << to_jsonl(history) << judged->explanation);
      CHECK_FALSE(Exhaustive(model, part_of(history, judged->core)).linearizable());
      CHECK_FALSE(Partly(model, history, judged->core).exists());  // it proves the violation, whatever the others did
      for (const std::size_t i : judged->core) {
        const std::vector<std::size_t> rest = without(judged->core, i);
        CHECK((Partly(model, history, rest).exists() || !has_all_origins(part_of(history, rest))));
        alone += Exhaustive(model, part_of(history, rest)).linearizable() || !has_all_origins(part_of(history, rest)) ? 0 : 1;
      }
      CHECK(std::find(judged->core.begin(), judged->core.end(), judged->failing) != judged->core.end());
      longest = std::max(longest, judged->core.size());
    }
    INFO(model << ": " << invalid << " invalid, " << longest << " in the longest core, " << alone);
    CHECK(invalid > 300);
    CHECK(alone <= invalid / 20);
  }
}

TEST_CASE("the core of a long history is as small as that of a short one", "[check][blame]") {
  // Three processes. Each writes, or changes the value that it finds, and reads. Operations of one overlap those of the next.
  const auto long_history = [](bool with_cas, int wrong) {
    constexpr int rounds = 8000;
    std::vector<Row> rows;
    for (int i = 1; i <= rounds; ++i) {
      const std::string pair = "[" + std::to_string(i - 1) + "," + std::to_string(i) + "]";
      const int at = 10 * i;
      rows.push_back(with_cas && i % 2 == 0 ? cas(i % 3, pair, at, at + 3) : write(i % 3, i, at, at + 3));
      rows.push_back(read(3 + i % 3, i == rounds - 5 ? wrong : i, at + 2, at + 8));
    }
    return history_of(rows);
  };
  for (const bool with_cas : {false, true}) {
    const ModelName model = with_cas ? ModelName::cas_register : ModelName::reg;
    for (const Consistency consistency : {Consistency::linearizable, Consistency::sequential}) {
      const auto unwritten = judge({.model = model, .consistency = consistency}, {long_history(with_cas, 1'000'000)});
      REQUIRE(unwritten->verdict == Verdict::invalid);
      INFO(unwritten->explanation);
      CHECK(unwritten->core.size() == 1);
    }
    const auto stale = judge({.model = model}, {long_history(with_cas, 4001)});
    REQUIRE(stale->verdict == Verdict::invalid);
    INFO(stale->explanation);
    CHECK(stale->core.size() == 3);
  }
}

TEST_CASE("a value that comes out twice convicts in any order", "[check][blame]") {
  std::vector<Row> rows;
  for (int i = 1; i <= 200; ++i) {
    rows.push_back({i % 3, "enqueue", std::to_string(i), "null", 10 * i, 10 * i + 3});
    rows.push_back({3 + i % 3, "dequeue", "null", std::to_string(i == 150 ? 70 : i), 10 * i + 2, 10 * i + 8});
  }
  const auto judged = judge({.model = ModelName::queue, .consistency = Consistency::sequential}, {history_of(rows)});
  REQUIRE(judged->verdict == Verdict::invalid);
  CHECK(judged->core.size() == 3);
}

TEST_CASE("nothing of the cores of recorded histories can be spared", "[check][blame]") {
  const std::filesystem::path folder = corpus_support::corpus() / "etcd";
  if (real_data::skipped_without(folder)) return;
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (entry.path().extension() == ".log") files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  std::size_t invalid = 0;
  std::size_t excused = 0;
  for (const auto& file : files) {
    const auto history = parse(Format::etcd, corpus_support::read(file));
    REQUIRE(history.ok());
    const auto judged = judge({.model = ModelName::cas_register}, {*history});
    if (judged->verdict != Verdict::invalid) continue;
    ++invalid;
    INFO(file.filename().string() << ": " << judged->explanation);
    const bool needed = std::all_of(judged->core.begin(), judged->core.end(), [&](std::size_t i) {
      const History rest = part_of(*history, without(judged->core, i));
      return !has_all_origins(rest) || Exhaustive("cas-register", rest).linearizable();
    });
    excused += needed ? 0 : 1;
  }
  INFO(invalid << " invalid, " << excused << " with operations that are needed only since one outside of the core could stand in");
  CHECK(excused * 5 <= invalid);
}
