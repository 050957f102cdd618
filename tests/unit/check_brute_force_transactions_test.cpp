// Transactions at every level against the definitions, from the text to the verdict. The same small random histories are written
// in several formats. Their values and objects are negative, large, texts, empty, or begin each other.
#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "check_brute_force.hpp"
#include "check_transactions_oracle.hpp"
#include "check_transactions_random.hpp"
#include "sim/consistency/question.hpp"
#include "sim/history/formats/formats.hpp"

using namespace txn_support;

namespace {

// Different values for the numbers from 1 on.
Value disguised(std::int64_t number, std::uint64_t style) {
  switch (style % 7) {
    case 0: return Value(number);
    case 1: return Value(std::string(static_cast<std::size_t>(number - 1), '1'));  // "", "1", "11"
    case 2: return Value(-number);
    case 3: return Value((std::int64_t{1} << 31U) - 3 + number);
    case 4: return number % 2 == 0 ? Value(number / 2) : Value(std::to_string(number / 2));  // 1 and "1"
    case 5: {
      std::int64_t out = 1;  // 1, 10, 100, 1000
      for (; number > 1; --number) out *= 10;
      return Value(out);
    }
    default: return Value(Value::List{Value(number)});  // an element of a list; registers hold no lists
  }
}

class Disguise {
 public:
  // `plain`: objects are the keys of operations; then 1 and "1" are the same key.
  Disguise(std::uint64_t seed, bool lists, bool plain) : values_(seed % (lists ? 7 : 6)), keys_(seed / 7 % (plain ? 4 : 5)) {}

  // Accesses under other names. Values of different objects may be the same.
  Value accesses(const Value& from) {
    if (from.is_nil()) return {};
    Value::List out;
    for (const Value& access : *from.list()) {
      const Value::List& parts = *access.list();
      const std::int64_t key = *parts[1].integer();
      out.emplace_back(Value::List{parts[0], disguised(key + 1, keys_), value(key, parts[2])});
    }
    return Value(std::move(out));
  }

 private:
  Value value(std::int64_t key, const Value& from) {
    if (from.list() != nullptr) {
      Value::List out;
      for (const Value& element : *from.list()) out.push_back(value(key, element));
      return Value(std::move(out));
    }
    if (from.is_nil()) return {};
    std::map<std::int64_t, std::int64_t>& numbers = numbers_[key];
    const auto fresh = static_cast<std::int64_t>(numbers.size()) + 1;
    const std::int64_t number = numbers.emplace(*from.integer(), fresh).first->second;
    return disguised(number, values_);
  }

  std::uint64_t values_;
  std::uint64_t keys_;
  std::map<std::int64_t, std::map<std::int64_t, std::int64_t>> numbers_;  // by object: a value's number
};

// The log as clients saw it. Transactions of one access may be written as operations on registers.
History history_of(const Log& log, std::uint64_t seed, bool plain) {
  Disguise disguise(seed, log.appends, plain);
  History out;
  for (std::size_t t = 0; t < log.size(); ++t) {
    Operation op = log.operation(t);
    op.invoked *= 2;
    op.returned = op.outcome == Outcome::ok ? op.returned * 2 : op.invoked + 1;
    op.input = disguise.accesses(op.input);
    op.output = disguise.accesses(op.output);
    if (plain) {
      const Value::List in = *op.input.list()->front().list();
      const bool reads = in[0] == Value("r");
      op.f = reads ? "read" : "write";
      op.key = in[1].text() != nullptr ? *in[1].text() : in[1].to_json();
      if (reads && op.outcome == Outcome::ok) op.output = Value((*op.output.list()->front().list())[2]);
      if (!reads) op.output = Value();
      op.input = in[2];
    }
    out.operations.push_back(std::move(op));
  }
  return out;
}

std::string edn_of(const Value& value) {
  if (value.is_nil()) return "nil";
  if (value.list() == nullptr) return value.to_json();
  std::string out = "[";
  for (const Value& item : *value.list()) out += edn_of(item) + " ";
  return out + "]";
}

// The events of our own format in another one.
std::string translated(const std::string& lines, Format format) {
  if (format == Format::jsonl) return lines;
  std::string out = format == Format::json ? "[" : "";
  std::istringstream in(lines);
  std::string line;
  std::getline(in, line);  // the header
  for (bool first = true; std::getline(in, line); first = false) {
    if (format == Format::json) {
      out += (first ? "" : ",\n") + line;
      continue;
    }
    const Value event = *formats::Reader(line, formats::Syntax::json).read();
    out += "{:process " + edn_of(*event.find("process")) + " :type :" + *event.find("type")->text() +
           " :f :" + *event.find("f")->text() + " :value " + edn_of(*event.find("value")) + "}\n";
  }
  return out + (format == Format::json ? "]" : "");
}

Recorded read_as(Format format, const std::string& text) {
  formats::Window window(text);
  auto recorded = read_recorded(format, window);
  INFO((recorded.ok() ? "" : recorded.error().where + ": " + recorded.error().what));
  REQUIRE(recorded.ok());
  return *std::move(recorded);
}

bool expected(Oracle& oracle, Kind kind, Consistency level) {
  using enum Consistency;
  switch (level) {
    case read_uncommitted: return oracle.isolated(false);
    case read_committed: return kind == Kind::list_append ? oracle.isolated(true) : oracle.weak(level);
    case repeatable_read:  // differs from serializable in predicates, of which there are none
    case serializable: return oracle.serializable(Beyond::data);
    case strong_session_serializable:
    case sequential: return oracle.serializable(Beyond::session);
    case strict_serializable:
    case linearizable: return oracle.serializable(Beyond::realtime);
    case snapshot_isolation: return oracle.snapshot(Beyond::data);
    case strong_session_snapshot_isolation: return oracle.snapshot(Beyond::session);
    case strong_snapshot_isolation: return oracle.snapshot(Beyond::realtime);
    default: return oracle.weak(level);
  }
}

// Weaker levels are defined only for transactions that do not contradict themselves and read committed values. The others are
// found separately.
bool odd(const Log& log, Kind kind) {
  const auto strict = judge(log, kind);
  REQUIRE(strict.ok());
  const auto any = [&](std::initializer_list<const char*> names) {
    return std::any_of(names.begin(), names.end(), [&](const char* name) { return has(*strict, name); });
  };
  return any({"internal", "G1b", "future-read", "incompatible-order", "duplicate-elements"});
}

void compare(Shape shape, ModelName model, std::uint64_t histories) {
  const bool plain = model == ModelName::reg;
  std::map<Consistency, std::pair<std::uint64_t, std::uint64_t>> counts;
  for (std::uint64_t seed = 1; seed <= histories; ++seed) {
    shape.processes = 2 + seed % 3;
    shape.keys = 1 + seed / 3 % 3;
    const Log log = Random(shape, seed).log();
    const std::string lines = to_jsonl(history_of(log, seed, plain));
    const Format format = plain ? Format::jsonl : std::vector{Format::jsonl, Format::edn, Format::json}[seed % 3];
    const std::string text = translated(lines, format);
    INFO(to_text(model) << ", seed " << seed << "\n" << shown(log) << text);
    const Recorded recorded = read_as(format, text);
    const bool contradicts_itself = odd(log, shape.kind);
    Oracle oracle(log, shape.kind);
    for (const Consistency level : askable(model)) {
      const bool strong = implies(level, Consistency::snapshot_isolation) || implies(level, Consistency::repeatable_read);
      if (contradicts_itself && !strong) continue;
      const auto judged = judge({.model = model, .consistency = level}, recorded);
      INFO(to_text(level) << ": " << (judged.ok() ? judged->explanation : judged.error().where + ": " + judged.error().what));
      REQUIRE(judged.ok());
      const bool holds = expected(oracle, shape.kind, level);
      REQUIRE(std::string(to_text(judged->verdict)) == (holds ? "valid" : "invalid"));
      (holds ? counts[level].first : counts[level].second) += 1;
    }
  }
  for (const auto& [level, count] : counts) {
    INFO(to_text(model) << " " << to_text(level) << ": " << count.first << " valid, " << count.second << " invalid");
    CHECK(count.first > 0);
    // For the value of a single register, some order of the writes always exists.
    CHECK((count.second > 0 || (shape.kind == Kind::rw_register && level == Consistency::read_uncommitted)));
  }
}

}  // namespace

TEST_CASE("transactions on lists are judged at every level as its definition has it, whatever their values are", "[check][brute]") {
  compare({Kind::list_append, 5, 3, 2, 4, true, true}, ModelName::list_append, brute_force::cases(300));
}

TEST_CASE("transactions on registers are judged at every level as its definition has it, whatever their values are",
          "[check][brute]") {
  compare({Kind::rw_register, 5, 3, 2, 4, true, true}, ModelName::rw_register, brute_force::cases(300));
}

TEST_CASE("reads and writes are judged at every level as its definition has it, whatever their values are", "[check][brute]") {
  compare({Kind::rw_register, 6, 3, 2, 1, true, true}, ModelName::reg, brute_force::cases(300));
}
