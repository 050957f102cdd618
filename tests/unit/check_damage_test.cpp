// No false "valid". For each model and format: a right history is valid without options, and after one of its answers is damaged
// so that a brute-force checker rejects it, it is not. The same operations get the same verdict in every format.
#include <functional>
#include <map>
#include <numeric>
#include <set>

#include "catch.hpp"
#include "check_damage_support.hpp"
#include "sim/history/examine.hpp"

namespace check_damage {
namespace {

using List = Value::List;
using State = std::map<std::string, List>;  // every object is a list; a register is its last element

Value number(std::int64_t n) { return {n}; }
// For clang++, List{List{...}} is a copy of the inner list.
List one_step(List step) { return {Value(std::move(step))}; }

class Dice {
 public:
  explicit Dice(std::uint64_t seed) : state_(seed) {}
  std::int64_t below(std::size_t n) {
    state_ = state_ * 6364136223846793005U + 1442695040888963407U;
    return static_cast<std::int64_t>((state_ >> 33U) % n);
  }
  template <class T>
  T one_of(const std::vector<T>& all) {
    return all[static_cast<std::size_t>(below(all.size()))];
  }

 private:
  std::uint64_t state_;
};

// ---- The objects, one operation at a time.

Value last_of(const List& list) { return list.empty() ? Value() : list.back(); }
bool holds(const List& list, const Value& value) { return std::find(list.begin(), list.end(), value) != list.end(); }

Value transaction(State& state, const Op& op, bool lists) {
  List out = *op.in.list();
  for (Value& step : out) {
    List parts = *step.list();
    List& object = state[parts[1].to_json()];
    if (parts[0].text()->front() != 'r') object.push_back(parts[2]);
    if (parts[0].text()->front() == 'r') parts[2] = lists && !object.empty() ? Value(object) : last_of(object);
    step = parts;
  }
  return out;
}

std::optional<Value> collection(List& held, const Op& op) {
  if (op.f == "contains") return Value(holds(held, op.in));
  if (op.f == "remove") return Value(std::erase(held, op.in) > 0);
  if (op.f == "peek") return last_of(held);
  if (op.f == "drain") return Value(std::exchange(held, {}));
  if (held.empty()) return Value();
  if (op.f == "dequeue") std::rotate(held.begin(), held.begin() + 1, held.end());
  Value out = held.back();
  held.pop_back();
  return out;
}

Value whole_read(const std::string& model, const List& held) {
  std::int64_t sum = 0;
  for (const Value& value : held) sum += value.integer() != nullptr ? *value.integer() : 0;
  if (model == "bank") return Value::Map{{"0", number(50 - sum)}, {"1", number(50 + sum)}};
  if (model.ends_with("counter")) return number(sum);
  return model.find("register") != std::string::npos || model == "lin-kv" ? last_of(held) : Value(held);
}

// The answer of a correct object. Empty: the operation cannot succeed now.
std::optional<Value> perform(const std::string& model, State& state, const Op& op) {
  if (op.f == "txn" || model == "long-fork") return transaction(state, op, model == "list-append");
  List& held = state[op.key.value_or("")];
  if (op.f == "echo") return Value::Map{{"type", Value("echo_ok")}, {"echo", op.in}};
  if (op.f == "read") return whole_read(model, held);
  if (op.f == "get") return std::accumulate(held.begin(), held.end(), std::string(), [](auto a, auto& b) { return a + *b.text(); });
  if (op.f == "acquire" || op.f == "release") {
    if (held.empty() != (op.f == "acquire")) return std::nullopt;
    held.resize(1 - held.size());
    return Value();
  }
  if (op.f != "generate" && (op.in.is_nil() || op.f == "contains" || op.f == "remove")) return collection(held, op);
  if (op.f == "cas" && last_of(held) != op.in.list()->front()) return std::nullopt;
  if (op.f == "insert" && model == "set" && holds(held, op.in)) return Value(false);
  if (op.f == "put") held.clear();
  held.push_back(op.f == "cas" ? op.in.list()->back() : op.f == "transfer" ? *op.in.find("amount") : op.in);
  if (model == "priority-queue") std::sort(held.begin(), held.end(), [](auto& a, auto& b) { return *a.integer() < *b.integer(); });
  return op.f == "generate" ? number(std::ssize(held)) : op.f == "insert" && model == "set" ? Value(true) : op.in;
}

// ---- Right histories.

Op steps(Dice& dice, const std::string& read, const std::string& write, std::int64_t fresh) {
  List all{List{Value(write), number(dice.below(2)), number(fresh)}, List{Value(read), number(dice.below(2)), Value()}};
  if (dice.below(2) == 0) std::swap(all[0], all[1]);
  return {"txn", all};
}

// The nth operation. The first ones show the model's functions, as any real history does.
Op draw(const std::string& model, Dice& dice, std::size_t nth) {
  const auto fresh = static_cast<std::int64_t>(nth) + 1;
  const Value value = number(fresh);
  const auto of = [&](const Ops& all) { return nth < all.size() ? all[nth] : dice.one_of(all); };
  const std::string key = std::to_string(dice.below(2));
  const Value swap = List{number(1 + dice.below(nth + 1)), value};
  const Value element = number(dice.below(3));
  if (model == "register" || model == "comments") return of({{"write", value}, {"read"}});
  if (model == "register of lists") return of({{"write", List{number(1), value}}, {"read"}});
  if (model == "cas-register") return of({{"write", value}, {"cas", swap}, {"read"}});
  if (model == "lin-kv") return of({{"write", value, {}, key}, {"cas", swap, {}, key}, {"read", {}, {}, key}});
  if (model == "kv")
    return of({{"put", "P" + value.to_json(), {}, key}, {"get", {}, {}, key}, {"append", "A" + value.to_json(), {}, key}});
  if (model == "mutex") return of({{"acquire"}, {"release"}});
  if (model == "multi-register") return steps(dice, "read", "write", fresh);
  if (model == "list-append") return steps(dice, "r", "append", fresh);
  if (model == "rw-register") return steps(dice, "r", "w", fresh);
  if (model == "set") return of({{"insert", element}, {"contains", element}, {"remove", element}});
  if (model == "queue" || model == "total-queue") return of({{"enqueue", value}, {"dequeue"}});
  if (model == "stack") return of({{"push", value}, {"pop"}, {"peek"}});
  if (model == "priority-queue") return of({{"insert", number(fresh * 5 % 11)}, {"poll"}, {"peek"}});
  if (model == "bank") return of({{"transfer", Value::Map{{"from", number(0)}, {"to", number(1)}, {"amount", value}}}, {"read"}});
  if (model == "pn-counter") return of({{"add", number(-fresh)}, {"add", value}, {"read"}});
  if (model == "broadcast") return of({{"broadcast", value}, {"read"}});
  if (model == "set read once") return {"add", value};
  if (model == "unique-ids") return {"generate"};
  if (model == "echo") return {"echo", "Please echo " + value.to_json()};
  if (model != "long-fork") return of({{"add", value}, {"read"}});
  if (nth == 1 || nth == 4) return {"write", one_step({Value("w"), number(nth == 1 ? 0 : 1), number(1)})};
  return {"read", List{List{Value("r"), number(0), Value()}, List{Value("r"), number(1), Value()}}};
}

Ops log_of_messages(Dice& dice) {
  Ops out;
  List messages;
  for (std::int64_t offset = 0, n = 2 + dice.below(3); offset < n; ++offset) {
    messages.emplace_back(List{number(offset), number(10 + offset)});
    out.push_back({"send", one_step({Value("send"), Value("7"), number(10 + offset)}),
                   one_step({Value("send"), Value("7"), messages.back()})});
  }
  out.push_back({.f = "crash", .end = "info"});
  out.push_back({.f = "assign", .in = List{Value("7")}, .out = List{Value("7")}, .mark = "seek-to-beginning?"});
  out.push_back({"poll", one_step({Value("poll")}), one_step({Value("poll"), Value::Map{{"7", messages}}})});
  return out;
}

Ops right_history(const std::string& model, Dice& dice) {
  constexpr std::size_t kDrawn = 6;
  Ops ops = model == "kafka" ? log_of_messages(dice) : Ops();
  if (model != "kafka") {
    for (std::size_t i = 0; i < kDrawn; ++i) ops.push_back(draw(model, dice, i));
    const std::set<std::string> read_last{"bank",     "counter",       "g-counter", "pn-counter",
                                          "set-full", "set read once", "broadcast", "comments"};
    if (read_last.contains(model)) ops.push_back({.f = "read", .mark = model.ends_with("-counter") ? "final?" : ""});
    if (model == "total-queue") ops.push_back({"drain"});
    State state;
    for (Op& op : ops) {
      const auto answer = perform(model, state, op);
      op.out = answer.value_or(op.in);
      if (!answer) op.end = "fail";
    }
  }
  const bool overlaps = model != "kafka" && dice.below(3) > 0;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    ops[i].process = static_cast<int>(i);
    ops[i].call = static_cast<int>(2 * i);
    ops[i].ret = ops[i].call + 1;
    if (overlaps && i > 0 && i < kDrawn && dice.below(2) == 0) std::swap(ops[i - 1].ret, ops[i].call);
  }
  return ops;
}

// ---- Brute force.

// Whether the answer says what a correct one says. That of a write says nothing.
bool agrees(const Op& op, const Value& right) {
  if (op.f == "get") return (op.out.is_nil() ? Value("") : op.out) == right;
  if (op.f == "txn" && op.out.list() != nullptr) {  // a list that nobody appended to is nil or empty
    std::string text = op.out.to_json();
    for (std::size_t at = 0; (at = text.find(",[]]")) != std::string::npos;) text.replace(at, 4, ",null]");
    return text == right.to_json();
  }
  if (right.boolean() != nullptr) return op.out == right || (op.f != "contains" && op.out.boolean() == nullptr);
  return op.out == right || (op.f != "txn" && !op.in.is_nil()) || op.f == "acquire" || op.f == "release";
}

bool some_order(const std::string& model, const Ops& left, const State& state) {
  if (std::none_of(left.begin(), left.end(), [](const Op& op) { return op.ok(); })) return true;
  for (std::size_t i = 0; i < left.size(); ++i) {
    const Op& op = left[i];
    if (!op.ok() || std::any_of(left.begin(), left.end(), [&](const Op& o) { return o.ok() && o.ret < op.call; })) continue;
    State next = state;
    const auto answer = perform(model, next, op);
    Ops rest = left;
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
    if (answer && agrees(op, *answer) && some_order(model, rest, next)) return true;
  }
  return false;
}

// Whether the rule holds for every two operations that succeeded, and for each with itself.
bool for_all(const Ops& ops, const std::function<bool(const Op&, const Op&)>& rule) {
  return std::all_of(ops.begin(), ops.end(), [&](const Op& a) {
    return !a.ok() || std::all_of(ops.begin(), ops.end(), [&](const Op& b) { return !b.ok() || rule(a, b); });
  });
}

List elements(const Value& value) { return value.list() != nullptr ? *value.list() : value.is_nil() ? List() : List{value}; }

bool nothing_invented(const Ops& ops, bool failed_too) {
  return for_all(ops, [&](const Op& read, const Op&) {
    const List got = read.in.is_nil() ? elements(read.out) : List();
    return std::all_of(got.begin(), got.end(), [&](const Value& v) {
      return std::any_of(ops.begin(), ops.end(), [&](const Op& put) { return put.in == v && (failed_too || put.ok()); });
    });
  });
}

bool sums_fit(const Ops& ops, bool only_final) {
  return for_all(ops, [&](const Op& read, const Op&) {
    if (read.f != "read" || (only_final && read.mark.empty())) return true;
    std::int64_t least = 0;
    std::int64_t most = 0;
    for (const Op& add : ops) {
      least += add.f == "add" && add.ok() && add.ret < read.call ? *add.in.integer() : 0;
      most += add.f == "add" && add.ok() && add.call < read.ret ? *add.in.integer() : 0;
    }
    return read.out.integer() != nullptr && least <= *read.out.integer() && *read.out.integer() <= most;
  });
}

std::optional<std::int64_t> total_of(const Value& balances) {
  if (balances.find("0") == nullptr || balances.find("1") == nullptr) return std::nullopt;
  if (balances.find("0")->integer() == nullptr || balances.find("1")->integer() == nullptr) return std::nullopt;
  return *balances.find("0")->integer() + *balances.find("1")->integer();
}

bool accepted(const std::string& model, const Ops& ops) {
  const auto reads = [](const Op& a, const Op& b) { return a.f == "read" && b.f == "read"; };
  if (model == "echo") {
    return std::all_of(ops.begin(), ops.end(),
                       [](const Op& op) { return op.ok() && op.out.find("echo") && *op.out.find("echo") == op.in; });
  }
  if (model == "unique-ids") return for_all(ops, [](const Op& a, const Op& b) { return &a == &b || a.out != b.out; });
  if (model.ends_with("counter")) return sums_fit(ops, model != "counter");
  if (model == "bank")
    return for_all(ops, [&](const Op& a, const Op& b) { return !reads(a, b) || total_of(a.out) == total_of(b.out); });
  if (model == "set-full" || model == "set read once" || model == "broadcast") {
    const auto kept = [&](const Op& add, const Op& b) {
      return &b != &ops.back() || add.f == "read" || holds(elements(b.out), add.in);
    };
    return nothing_invented(ops, false) && for_all(ops, kept);
  }
  if (model == "total-queue") {
    const auto came_out = [&](const Op& put, const Op& b) {
      return put.f != "enqueue" || b.f != "drain" ||
             !for_all(ops, [&](const Op& take, const Op&) { return !take.in.is_nil() || !holds(elements(take.out), put.in); });
    };
    return nothing_invented(ops, true) && for_all(ops, came_out);
  }
  if (model == "comments") {
    return nothing_invented(ops, false) && for_all(ops, [&](const Op& first, const Op& then) {
             return first.f != "write" || then.f != "write" || first.ret > then.call ||
                    for_all(ops, [&](const Op& read, const Op&) {
                      return read.f != "read" || !holds(elements(read.out), then.in) || holds(elements(read.out), first.in);
                    });
           });
  }
  if (model == "long-fork") {
    const auto sees = [](const Op& read, std::int64_t key, const Value& v) {
      return holds(elements(read.out), List{Value("r"), number(key), v});
    };
    return for_all(ops, [&](const Op& a, const Op& b) {
      const bool known = (sees(a, 0, {}) || sees(a, 0, number(1))) && (sees(a, 1, {}) || sees(a, 1, number(1)));
      return !reads(a, b) || (known && !(sees(a, 0, number(1)) && sees(a, 1, {}) && sees(b, 0, {}) && sees(b, 1, number(1))));
    });
  }
  if (model != "kafka") return some_order(model, ops, {});
  // The last poll has every message that was confirmed with an offset, and none whose send failed.
  const std::string polled = ops.back().out.to_json();
  return !ops.back().ok() || std::all_of(ops.begin(), ops.end(), [&](const Op& op) {
    if (op.f != "send") return true;
    const Value sent = op.in.list()->front().list()->back();
    const Value message = List{number(*sent.integer() - 10), sent};
    if (!op.ok()) return polled.find(message.to_json()) == std::string::npos;
    return op.out != Value(one_step({Value("send"), Value("7"), message})) ||
           polled.find("," + sent.to_json() + "]") != std::string::npos;
  });
}

// ---- Damage.

Value damaged(const Value& value, Dice& dice) {
  if (value.list() != nullptr && !value.list()->empty() && dice.below(8) > 0) {
    List out = *value.list();
    const auto at = dice.below(2) == 0 ? out.end() - 1 : out.begin() + dice.below(out.size());
    if (dice.below(5) == 0 && out.front().text() == nullptr) {  // ["r", key] would still be a read of nil
      out.erase(at);
    } else {
      *at = damaged(*at, dice);
    }
    return out;
  }
  if (value.map() != nullptr && dice.below(8) > 0) {
    Value::Map out = *value.map();
    out.back().second = damaged(out.back().second, dice);
    return out;
  }
  if (value.boolean() != nullptr) return {!*value.boolean()};
  const Value other = number(1 + dice.below(8));
  return dice.one_of<Value>({Value(), other, other, other, Value(other.to_json()), List(), List{number(99)}});
}

void damage(Ops& ops, Dice& dice) {
  Op& op = ops[static_cast<std::size_t>(dice.below(ops.size()))];
  const std::int64_t how = dice.below(6);
  if (op.end == "info") return;
  if (how == 0 || !op.ok()) {
    op.end = op.ok() ? "fail" : "ok";
  } else if (op.out != op.in || op.in.is_nil() || op.f == "txn" || op.f == "read") {
    const Op other = dice.one_of(ops);
    op.out = how == 1 && other.f == op.f ? other.out : damaged(op.out, dice);
  }
}

// What `simulate check` says of the text without options.
std::string verdict_of(Format format, const std::string& text) {
  sim::check::formats::Window window(text);
  const auto recognized = sim::check::recognize(window);
  REQUIRE(recognized.ok());
  REQUIRE(*recognized == format);
  auto reading = sim::check::read_history(format, window);
  if (!reading.ok()) return "refused";
  const auto examined = sim::check::examine(*std::move(reading));
  return examined.ok() ? std::string(to_text(examined->judgement.verdict)) : "refused";
}

}  // namespace

TEST_CASE("a damaged history is never valid, and has one verdict in all formats", "[check]") {
  std::set<Format> formats;
  for (const std::string model : {"register",
                                  "register of lists",
                                  "cas-register",
                                  "lin-kv",
                                  "kv",
                                  "mutex",
                                  "multi-register",
                                  "set",
                                  "queue",
                                  "stack",
                                  "priority-queue",
                                  "list-append",
                                  "rw-register",
                                  "bank",
                                  "counter",
                                  "g-counter",
                                  "pn-counter",
                                  "set-full",
                                  "set read once",
                                  "broadcast",
                                  "total-queue",
                                  "unique-ids",
                                  "long-fork",
                                  "kafka",
                                  "comments",
                                  "echo"}) {
    std::size_t rejected = 0;
    for (std::uint64_t seed = 0; seed < 400; ++seed) {
      Dice dice(seed);
      Ops ops = right_history(model, dice);
      const bool right = seed % 8 == 0;
      if (!right) damage(ops, dice);
      INFO(model << ", seed " << seed << "\n" << *text_in(Format::jsonl, model, ops));
      const bool wrong = !accepted(model, ops);
      REQUIRE(!(right && wrong));
      rejected += wrong ? 1 : 0;
      const std::string first = verdict_of(Format::jsonl, *text_in(Format::jsonl, model, ops));
      if (right) REQUIRE(first == "valid");
      if (wrong) REQUIRE(first != "valid");
      const bool failures_decide = !wrong && first == "undecided" && std::ranges::count(ops, "fail", &Op::end) > 0;
      for (const Format format : sim::check::all_formats()) {
        const auto text = text_in(format, model, ops);
        // history.txt cannot mark a read as final, so all its reads are judged.
        if (!text || (format == Format::txt && model.ends_with("-counter") && !right && !wrong)) continue;
        INFO(*text);
        const std::string verdict = verdict_of(format, *text);
        if (format == Format::txt && model.ends_with("-counter") && wrong) {
          REQUIRE(verdict != "valid");
        } else if (failures_decide && text->find("fail") == std::string::npos) {
          REQUIRE(verdict != "invalid");  // the format leaves failed operations out
        } else {
          REQUIRE(verdict == first);
        }
        if (wrong) formats.insert(format);
      }
    }
    INFO(model);
    CHECK(rejected >= 10);
  }
  CHECK(formats.size() == sim::check::all_formats().size());
}

}  // namespace check_damage
