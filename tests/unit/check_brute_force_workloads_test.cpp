// The workloads against the definitions in docs/reference/history.md, word for word, on small random histories with values of any
// kind. Counters, sets and queues are read while others change them.
#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "check_brute_force.hpp"
#include "sim/consistency/question.hpp"
#include "sim/history/formats/formats.hpp"

using namespace brute_force;
using check_support::Lcg;

namespace {

Value n(std::int64_t number) { return Value(number); }

std::vector<Value> some_values(Lcg& random) {
  const std::vector<std::vector<Value>> palettes{
      {n(1), n(10), n(100), n(11), n(2)},
      {n(-1), n(1), n(0), n(-10), n(-11)},
      {Value("a"), Value("ab"), Value(""), Value("b"), Value("1")},
      {n(1), Value("1"), Value(true), Value("true"), n(3'000'000'000)},
  };
  return palettes[random.below(palettes.size())];
}

// The operations of clients and their results.
struct Clients {
  std::function<Invocation()> call;
  std::function<Value(const Operation&)> answer;
};

History run(Lcg& random, const Clients& clients) {
  HistoryBuilder builder;
  const std::uint64_t processes = 1 + random.below(3);
  for (std::uint64_t steps = 4 + random.below(14); steps > 0; --steps) {
    const auto process = static_cast<std::int64_t>(random.below(processes));
    const Operation* open = builder.open(process);
    if (open == nullptr) {
      Invocation call = clients.call();
      call.process = process;
      REQUIRE(builder.invoke(std::move(call)).ok());
      continue;
    }
    const std::uint64_t end = random.below(12);
    const Outcome outcome = end == 0 ? Outcome::fail : end == 1 ? Outcome::info : Outcome::ok;
    Value answer = outcome == Outcome::ok ? clients.answer(*open) : Value();
    REQUIRE(builder.complete({.process = process, .outcome = outcome, .value = std::move(answer)}).ok());
  }
  return std::move(builder).finish();
}

bool ok(const Operation& op, const char* f) { return op.f == f && op.outcome == Outcome::ok; }
bool has(const Value& list, const Value& value) {
  return std::find(list.list()->begin(), list.list()->end(), value) != list.list()->end();
}

using Definition = std::function<Verdict(const History&)>;

void compare(const Question& question, const std::function<Clients(Lcg&)>& system, const Definition& definition) {
  const std::uint64_t histories = brute_force::cases(1500);
  std::map<Verdict, std::uint64_t> counts;
  for (std::uint64_t seed = 1; seed <= histories; ++seed) {
    Lcg random(seed);
    const History history = run(random, system(random));
    const std::string text = to_jsonl(history);
    INFO(to_text(question) << ", seed " << seed << "\n" << text);
    formats::Window window(text);
    const auto recorded = read_recorded(Format::jsonl, window, question.model);
    REQUIRE(recorded.ok());
    const auto judged = judge(question, *recorded);
    INFO((judged.ok() ? judged->explanation : judged.error().where + ": " + judged.error().what));
    REQUIRE(judged.ok());
    const Verdict expected = definition(history);
    REQUIRE(to_text(judged->verdict) == to_text(expected));
    ++counts[expected];
    if (expected != Verdict::invalid) continue;
    REQUIRE(definition(check_support::part_of(history, judged->core)) == Verdict::invalid);
  }
  INFO(to_text(question) << ": " << counts[Verdict::valid] << " valid, " << counts[Verdict::invalid] << " invalid");
  CHECK(counts[Verdict::valid] > histories / 20);
  CHECK(counts[Verdict::invalid] > histories / 20);
}

Verdict invalid_if(bool wrong) { return wrong ? Verdict::invalid : Verdict::valid; }

}  // namespace

TEST_CASE("banks are judged as they are defined", "[check][brute]") {
  const auto system = [](Lcg& random) -> Clients {
    const bool negative = random.below(3) == 0;
    return {[&] { return Invocation{.f = random.below(2) == 0 ? "read" : "transfer", .value = Value()}; },
            [&random, negative](const Operation& op) {
              if (op.f != "read") return Value();
              const std::int64_t a = static_cast<std::int64_t>(random.below(11)) - (negative ? 3 : 0);
              Value::Map balances{{"-1", n(a)}, {"10", n(10 - a)}};
              if (random.below(12) == 0) balances[1].second = n(11 - a);
              if (random.below(24) == 0) balances.emplace_back("1", n(0));
              if (random.below(24) == 0) balances[0].second = Value();
              return Value(std::move(balances));
            }};
  };
  for (const bool negative : {false, true}) {
    compare({.model = ModelName::bank, .total = 10, .negative_balances = negative}, system, [&](const History& history) {
      const Operation* first = nullptr;  // it names the accounts
      for (const Operation& op : history.operations) {
        if (ok(op, "read") && (first == nullptr || op.returned < first->returned)) first = &op;
      }
      return invalid_if(std::any_of(history.operations.begin(), history.operations.end(), [&](const Operation& op) {
        if (!ok(op, "read")) return false;
        std::int64_t total = 0;
        for (const auto& [account, balance] : *op.output.map()) {
          if (first->output.find(account) == nullptr || balance.is_nil()) return true;
          if (*balance.integer() < 0 && !negative) return true;
          total += *balance.integer();
        }
        return total != 10;
      }));
    });
  }
}

TEST_CASE("counters are judged as they are defined", "[check][brute]") {
  const auto system = [](Lcg& random) -> Clients {
    const std::vector<std::int64_t> steps =
        random.below(2) == 0 ? std::vector<std::int64_t>{1, 10, 0, 100} : std::vector<std::int64_t>{-1, 1, 2, -10};
    return {[&random, steps] {
              const bool adds = random.below(2) == 0;
              return Invocation{.f = adds ? "add" : "read", .value = adds ? n(steps[random.below(4)]) : Value()};
            },
            [&random, steps, sum = std::int64_t{0}](const Operation& op) mutable {
              if (op.f == "add") sum += *op.input.integer();
              return n(sum + (random.below(6) == 0 ? steps[random.below(4)] : 0));
            }};
  };
  compare({.model = ModelName::counter}, system, [](const History& history) {
    return invalid_if(std::any_of(history.operations.begin(), history.operations.end(), [&](const Operation& read) {
      if (!ok(read, "read")) return false;
      std::int64_t least = 0;
      std::int64_t most = 0;
      for (const Operation& add : history.operations) {
        if (add.f != "add" || add.outcome == Outcome::fail || add.invoked > read.returned) continue;
        const std::int64_t by = *add.input.integer();
        const bool surely = add.outcome == Outcome::ok && add.returned < read.invoked;
        least += surely ? by : std::min<std::int64_t>(by, 0);
        most += surely ? by : std::max<std::int64_t>(by, 0);
      }
      return *read.output.integer() < least || *read.output.integer() > most;
    }));
  });
}

namespace {

// Elements are added. Reads return all of them, except for mistakes.
Clients adders(Lcg& random, const char* add) {
  return {[&random, add, values = some_values(random)] {
            const bool adds = random.below(3) != 0;
            return Invocation{.f = adds ? add : "read", .value = adds ? values[random.below(values.size())] : Value()};
          },
          [&random, add, held = Value::List()](const Operation& op) mutable {
            if (op.f == add) {
              if (!has(Value(held), op.input)) held.push_back(op.input);
              return op.input;
            }
            Value::List seen = held;
            if (!seen.empty() && random.below(4) == 0)
              seen.erase(seen.begin() + static_cast<std::ptrdiff_t>(random.below(seen.size())));
            if (random.below(30) == 0) seen.emplace_back("unheard of");
            return Value(std::move(seen));
          }};
}

}  // namespace

TEST_CASE("sets that are read once are judged as they are defined", "[check][brute]") {
  const auto system = [](Lcg& random) { return adders(random, "add"); };
  compare({.model = ModelName::set}, system, [](const History& history) {
    const Operation* last = nullptr;
    for (const Operation& op : history.operations) {
      if (ok(op, "read") && (last == nullptr || op.returned > last->returned)) last = &op;
    }
    if (last == nullptr) return Verdict::undecided;
    bool wrong = false;
    for (const Operation& op : history.operations) wrong = wrong || (ok(op, "add") && !has(last->output, op.input));
    for (const Value& value : *last->output.list()) {
      wrong = wrong || std::none_of(history.operations.begin(), history.operations.end(),
                                    [&](const Operation& op) { return op.f == "add" && op.input == value; });
    }
    return invalid_if(wrong);
  });
}

TEST_CASE("comments are judged as they are defined", "[check][brute]") {
  const auto system = [](Lcg& random) { return adders(random, "write"); };
  compare({.model = ModelName::comments}, system, [](const History& history) {
    for (const Operation& read : history.operations) {
      if (!ok(read, "read")) continue;
      for (const Operation& seen : history.operations) {
        // Of several writes of a value, any that did not fail may be the one that was seen. So the first of them counts.
        const bool earlier = std::any_of(history.operations.begin(), history.operations.end(), [&](const Operation& op) {
          return op.f == "write" && op.input == seen.input && op.outcome != Outcome::fail &&
                 (seen.outcome == Outcome::fail || op.invoked < seen.invoked);
        });
        for (const Operation& missed : history.operations) {
          const bool before = ok(missed, "write") && seen.f == "write" && !earlier && missed.returned < seen.invoked;
          if (before && has(read.output, seen.input) && !has(read.output, missed.input)) return Verdict::invalid;
        }
      }
    }
    return Verdict::valid;
  });
}

TEST_CASE("unique ids are judged as they are defined", "[check][brute]") {
  const auto system = [](Lcg& random) -> Clients {
    return {[] { return Invocation{.f = "generate", .value = Value()}; },
            [&random, values = some_values(random), next = std::size_t{0}](const Operation&) mutable {
              return random.below(8) == 0   ? values[random.below(values.size())]
                     : next < values.size() ? values[next++]
                                            : n(1000 + static_cast<std::int64_t>(next++));
            }};
  };
  compare({.model = ModelName::unique_ids}, system, [](const History& history) {
    for (const Operation& a : history.operations) {
      for (const Operation& b : history.operations) {
        if (&a != &b && ok(a, "generate") && ok(b, "generate") && a.output == b.output) return Verdict::invalid;
      }
    }
    return Verdict::valid;
  });
}

TEST_CASE("queues that lose nothing are judged as they are defined", "[check][brute]") {
  const auto system = [](Lcg& random) -> Clients {
    const bool drains = random.below(2) == 0;
    return {[&random, drains, values = some_values(random)] {
              const std::uint64_t what = random.below(5);
              if (what < 2) return Invocation{.f = "enqueue", .value = values[random.below(values.size())]};
              return Invocation{.f = drains && what == 2 ? "drain" : "dequeue", .value = Value()};
            },
            [&random, held = Value::List()](const Operation& op) mutable {
              if (op.f == "enqueue") {
                if (random.below(10) != 0) held.push_back(op.input);
                return op.input;
              }
              if (op.f == "drain") return Value(std::exchange(held, {}));
              if (random.below(20) == 0) return Value("unheard of");
              if (held.empty()) return Value();
              Value out = held.front();
              held.erase(held.begin());
              return out;
            }};
  };
  compare({.model = ModelName::total_queue}, system, [](const History& history) {
    const auto& all = history.operations;
    Value::List out;
    std::uint64_t last_drain = 0;
    std::size_t perhaps = 0;
    bool drains = false;
    bool unknown_drain = false;  // it may have taken everything that did not come out
    for (const Operation& op : all) {
      drains = drains || op.f == "drain";
      unknown_drain = unknown_drain || (op.f == "drain" && op.outcome == Outcome::info);
      perhaps += op.f == "dequeue" && op.outcome == Outcome::info ? 1 : 0;
      if (ok(op, "dequeue") && !op.output.is_nil()) out.push_back(op.output);
      if (!ok(op, "drain")) continue;
      last_drain = std::max(last_drain, op.invoked);
      out.insert(out.end(), op.output.list()->begin(), op.output.list()->end());
    }
    for (const Value& value : out) {
      if (std::none_of(all.begin(), all.end(), [&](const Operation& op) { return op.f == "enqueue" && op.input == value; })) {
        return Verdict::invalid;
      }
    }
    // Each result is matched with the earliest equal input. The others are missing, unless the last drain may have missed them.
    std::vector<const Operation*> in;
    for (const Operation& op : all) {
      if (ok(op, "enqueue")) in.push_back(&op);
    }
    std::sort(in.begin(), in.end(), [](const Operation* a, const Operation* b) { return a->returned < b->returned; });
    std::size_t missing = 0;
    for (const Operation* op : in) {
      const auto at = std::find(out.begin(), out.end(), op->input);
      if (at != out.end()) {
        out.erase(at);
      } else if (unknown_drain) {
        return Verdict::undecided;
      } else if (!drains || op->returned < last_drain) {
        ++missing;
      }
    }
    return invalid_if(missing > perhaps);
  });
}

TEST_CASE("long forks are judged as they are defined", "[check][brute]") {
  const auto system = [](Lcg& random) -> Clients {
    return {[&random, next = std::int64_t{0}]() mutable {
              if (random.below(3) == 0 && next < 4) {
                const Value access(Value::List{Value("w"), n(next++), n(-1)});
                return Invocation{.f = "write", .value = Value(Value::List{access})};
              }
              Value::List reads;
              for (std::int64_t key = 0; key < 4; ++key) {
                if (random.below(3) != 0) reads.emplace_back(Value::List{Value("r"), n(key), Value()});
              }
              if (reads.empty()) reads.emplace_back(Value::List{Value("r"), n(0), Value()});
              return Invocation{.f = "read", .value = Value(std::move(reads))};
            },
            [&random](const Operation& op) {
              Value::List out = *op.input.list();
              for (Value& access : out) {
                Value::List parts = *access.list();
                // Writes become visible in the order of their objects, mostly.
                if (op.f == "read")
                  parts[2] =
                      random.below(8) == 0 || *parts[1].integer() < static_cast<std::int64_t>(random.below(3)) ? n(-1) : Value();
                access = Value(std::move(parts));
              }
              return Value(std::move(out));
            }};
  };
  compare({.model = ModelName::long_fork}, system, [](const History& history) {
    const auto read = [](const Operation& op, std::int64_t key) -> const Value* {
      for (const Value& access : *op.output.list()) {
        if ((*access.list())[1] == n(key)) return &(*access.list())[2];
      }
      return nullptr;
    };
    // Whether a reader saw one write and not another one.
    const auto forks = [&](const Operation& op, std::int64_t seen, std::int64_t missed) {
      const Value* one = read(op, seen);
      const Value* other = read(op, missed);
      return one != nullptr && other != nullptr && !one->is_nil() && other->is_nil();
    };
    for (const Operation& a : history.operations) {
      if (!ok(a, "read")) continue;
      for (const Operation& failed : history.operations) {
        if (failed.f != "write" || failed.outcome != Outcome::fail) continue;
        const Value* seen = read(a, *(*failed.input.list()->front().list())[1].integer());
        if (seen != nullptr && !seen->is_nil()) return Verdict::invalid;
      }
      for (const Operation& b : history.operations) {
        for (std::int64_t pair = 0; pair < 16 && ok(b, "read"); ++pair) {
          if (forks(a, pair / 4, pair % 4) && forks(b, pair % 4, pair / 4)) return Verdict::invalid;
        }
      }
    }
    return Verdict::valid;
  });
}

namespace {

// Logs that are mostly right. A value is sent once, unless its first send failed.
class Logs {
 public:
  explicit Logs(Lcg& random) : random_(&random), values_(some_values(random)) {}

  Invocation call() {
    const char* key = random_->below(3) == 0 ? "b" : "a";
    if (random_->below(2) == 0) return {.f = "poll", .value = Value()};
    const std::size_t next = sent_++;
    Value value = next < values_.size() ? values_[next] : n(1000 + static_cast<std::int64_t>(next));
    return {.f = "send", .value = Value(Value::List{Value(key), std::move(value)})};
  }

  Value answer(const Operation& op) {
    if (op.f == "send") {
      Value::List& log = logs_[*op.input.list()->front().text()];
      const auto offset = static_cast<std::int64_t>(log.size());
      const std::uint64_t luck = random_->below(24);
      if (luck != 0) log.push_back(op.input.list()->back());
      if (luck == 1) log.push_back(op.input.list()->back());
      return n(offset * 3);  // offsets may leave holes
    }
    Value::Map polled;
    for (const auto& [key, log] : logs_) {
      std::size_t& at = next_[{op.process, key}];
      const std::uint64_t luck = random_->below(24);
      if (luck == 0 && at > 0) --at;
      if (luck == 1) ++at;
      Value::List messages;
      for (std::uint64_t count = random_->below(3); count > 0 && at < log.size(); --count, ++at) {
        messages.emplace_back(Value::List{n(static_cast<std::int64_t>(at) * 3), log[at]});
      }
      if (!messages.empty()) polled.emplace_back(key, Value(std::move(messages)));
    }
    return Value(std::move(polled));
  }

 private:
  Lcg* random_;
  std::vector<Value> values_;
  std::size_t sent_ = 0;
  std::map<std::string, Value::List> logs_;
  std::map<std::pair<std::int64_t, std::string>, std::size_t> next_;
};

// One key of a history of logs, judged by the definitions of the page.
bool log_is_wrong(const History& history, const std::string& key) {
  struct Message {
    std::int64_t offset;
    Value value;
  };
  std::vector<Message> known;
  std::map<std::int64_t, std::vector<std::vector<Message>>> polls;  // by process
  std::map<std::int64_t, std::vector<std::int64_t>> sends;
  const auto sent = [&](const Value& value, bool failed) {
    return std::any_of(history.operations.begin(), history.operations.end(), [&](const Operation& op) {
      return op.f == "send" && (op.outcome != Outcome::fail || failed) && op.input == Value(Value::List{Value(key), value});
    });
  };
  std::vector<const Operation*> order;
  for (const Operation& op : history.operations) {
    if (op.outcome == Outcome::ok) order.push_back(&op);
  }
  std::sort(order.begin(), order.end(), [](const Operation* a, const Operation* b) { return a->returned < b->returned; });
  for (const Operation* op : order) {
    if (op->f == "send" && op->input.list()->front() == Value(key)) {
      known.push_back({*op->output.integer(), op->input.list()->back()});
      sends[op->process].push_back(*op->output.integer());
    }
    const Value* messages = op->f == "poll" ? op->output.find(key) : nullptr;
    if (messages == nullptr) continue;
    std::vector<Message>& poll = polls[op->process].emplace_back();
    for (const Value& message : *messages->list()) {
      poll.push_back({*message.list()->front().integer(), message.list()->back()});
      if (!sent(poll.back().value, false)) return true;  // aborted, or never sent
    }
    known.insert(known.end(), poll.begin(), poll.end());
  }
  std::map<std::int64_t, Value> log;
  for (const Message& a : known) {
    for (const Message& b : known) {
      if ((a.offset == b.offset) != (a.value == b.value)) return true;
    }
    log.emplace(a.offset, a.value);
  }
  std::map<std::int64_t, bool> seen;
  for (const auto& [process, all] : polls) {
    const Message* before = nullptr;
    for (const auto& poll : all) {
      for (const Message& message : poll) {
        seen[message.offset] = true;
        // Each message is the next one that is known after the one before it.
        if (before != nullptr && log.upper_bound(before->offset) != log.find(message.offset)) return true;
        before = &message;
      }
    }
  }
  for (const auto& [process, offsets] : sends) {
    if (!std::is_sorted(offsets.begin(), offsets.end())) return true;
  }
  // Somebody saw a later message, and nobody saw this one.
  return std::any_of(log.begin(), log.end(),
                     [&](const auto& entry) { return !seen.empty() && entry.first < seen.rbegin()->first && !seen[entry.first]; });
}

}  // namespace

TEST_CASE("logs with offsets are judged as they are defined", "[check][brute]") {
  const auto system = [](Lcg& random) -> Clients {
    const auto logs = std::make_shared<Logs>(random);
    return {[logs] { return logs->call(); }, [logs](const Operation& op) { return logs->answer(op); }};
  };
  compare({.model = ModelName::kafka}, system,
          [](const History& history) { return invalid_if(log_is_wrong(history, "a") || log_is_wrong(history, "b")); });
}
