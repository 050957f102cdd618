// Small histories as plain data, and their text in every format. It shares no code with the readers.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/consistency/format.hpp"
#include "sim/core/value.hpp"

namespace check_damage {

using sim::Value;
using sim::check::Format;

struct Op {
  std::string f;
  Value in{};
  Value out{};
  std::optional<std::string> key{};
  std::string end = "ok";  // or "fail", "info"
  std::string mark{};      // a member that is true, such as "final?"
  int process = 0;
  int call = 0;  // positions of its events
  int ret = 0;

  bool ok() const { return end == "ok"; }
};
using Ops = std::vector<Op>;

inline std::string edn_of(const Value& value) {
  if (value.is_nil()) return "nil";
  std::string out;
  if (value.list() != nullptr) {
    for (const Value& item : *value.list()) {
      const bool step = out.empty() && item.text() != nullptr && item.text()->front() >= 'a';
      out += (out.empty() ? "" : " ") + (step ? ":" + *item.text() : edn_of(item));
    }
    return "[" + out + "]";
  }
  if (value.map() == nullptr) return value.to_json();
  for (const auto& [name, held] : *value.map()) out += Value(name).to_json() + " " + edn_of(held) + ", ";
  return "{" + out + "}";
}

// One event in a format that has events. Empty: the format cannot say this.
inline std::optional<std::string> event_in(Format format, const Op& op, bool call) {
  const std::string type = call ? "invoke" : op.end;
  const std::string process = std::to_string(op.process);
  Value value = call || !op.ok() ? op.in : op.out;
  if (format == Format::jsonl || format == Format::json) {
    Value::Map members{{"process", Value(std::int64_t{op.process})}, {"type", Value(type)}, {"f", Value(op.f)}, {"value", value}};
    if (op.key) members.emplace_back("key", Value(*op.key));
    if (!op.mark.empty()) members.emplace_back(op.mark, Value(true));
    return Value(members).to_json();
  }
  if (format == Format::etcd) {
    // It has only numbers, and takes a failed cas for an observation.
    const bool fits = op.f == "cas" ? op.end != "fail" && value == op.in && !op.in.list()->front().is_nil()
                                    : (op.f == "read" || op.f == "write") && (value.integer() != nullptr || value.is_nil());
    if (!fits || op.key || (op.f == "write" && value != op.in)) return std::nullopt;
    return "INFO  jepsen.util - " + process + " :" + type + " :" + op.f + " " + edn_of(value);
  }
  if (format == Format::kv && !op.key) return std::nullopt;
  if (op.key && format != Format::kv) {
    if (op.f == "append") return std::nullopt;
    value = Value::List{Value(*op.key), value};  // as jepsen.independent does
  }
  if (format == Format::txt)
    return process + "\t:" + type + "\t:" + op.f + "\t" + edn_of(value) + (op.ok() || call ? "" : "\t:timeout");
  return "{:process " + process + ", :type :" + type + ", :f :" + op.f + ", :value " + edn_of(value) +
         (format == Format::kv ? ", :key " + Value(*op.key).to_json() : "") + (op.mark.empty() ? "" : ", :" + op.mark + " true") +
         "}";
}

inline std::optional<std::string> events_in(Format format, const Ops& ops) {
  std::vector<std::string> lines(2 * ops.size());
  for (const Op& op : ops) {
    for (const bool call : {true, false}) {
      const auto line = event_in(format, op, call);
      if (!line) return std::nullopt;
      lines[static_cast<std::size_t>(call ? op.call : op.ret)] = *line;
    }
  }
  std::string out;
  for (const std::string& line : lines) out += (format == Format::json && !out.empty() ? "," : "") + line + "\n";
  return format == Format::json ? "[" + out + "]" : out;
}

inline std::optional<std::string> porcupine_of(const Ops& ops) {
  Value::List all;
  for (const Op& op : ops) {
    if (op.f != "get" && op.f != "put" && op.f != "append") return std::nullopt;
    if (op.end == "fail") continue;
    const Value number(std::int64_t{op.f == "get" ? 0 : op.f == "put" ? 1 : 2});
    all.emplace_back(Value::Map{{"ClientId", Value(std::int64_t{op.process})},
                                {"Input", Value::Map{{"Op", number}, {"Key", Value(*op.key)}, {"Value", op.in}}},
                                {"Call", Value(std::int64_t{op.call})},
                                {"Output", Value::Map{{"Value", op.out}}},
                                {"Return", op.ok() ? Value(std::int64_t{op.ret}) : Value()}});
  }
  std::reverse(all.begin(), all.end());
  return Value(all).to_json();
}

inline std::optional<std::string> fastlin_of(const std::string& model, const Ops& ops) {
  if (model != "queue" && model != "stack" && model != "priority-queue") return std::nullopt;
  std::string out = "# " + (model == "priority-queue" ? "priorityqueue" : model) + "\n";
  for (const Op& op : ops) {
    const Value value = !op.in.is_nil() ? op.in : op.out.is_nil() ? Value(std::int64_t{-1}) : op.out;
    if (!op.ok() || value.integer() == nullptr || op.out.boolean() != nullptr) return std::nullopt;
    out += (model == "queue" ? op.f.substr(0, 3) : op.f) + " " + value.to_json() + " " + std::to_string(op.call + 1) + " " +
           std::to_string(op.ret + 1) + "\n";
  }
  return out;
}

// All transactions are in one session, in the order of their calls, because these formats have no real time.
inline std::optional<std::string> accesses_in(Format format, const std::string& model, const Ops& ops) {
  if (model != "rw-register") return std::nullopt;
  std::string out = format == Format::awdit ? "w 0 0\nw 1 0\n" : "";
  for (std::size_t i = 0; i < ops.size(); ++i) {
    const Op& op = ops[i];
    if (!op.ok() || op.ret != op.call + 1 || op.out.list() == nullptr || op.out.list()->size() != op.in.list()->size())
      return std::nullopt;
    if (format == Format::awdit) out += "-----\n";
    for (std::size_t a = 0; a < op.in.list()->size(); ++a) {
      const Value::List& asked = *(*op.in.list())[a].list();
      const Value::List* got = (*op.out.list())[a].list();
      if (got == nullptr || got->size() != 3 || (*got)[0] != asked[0] || (*got)[1] != asked[1]) return std::nullopt;
      const Value& value = got->back();
      if (asked[0] == Value("w") ? value != asked[2] : !value.is_nil() && (value.integer() == nullptr || *value.integer() == 0)) {
        return std::nullopt;
      }
      const std::string number = value.is_nil() ? "0" : value.to_json();
      out += *asked[0].text();
      out += format == Format::awdit ? " " + asked[1].to_json() + " " + number + "\n"
                                     : "(" + asked[1].to_json() + "," + number + ",0," + std::to_string(i) + ")\n";
    }
  }
  return out;
}

/// Empty: the format cannot hold these operations.
inline std::optional<std::string> text_in(Format format, const std::string& model, const Ops& ops) {
  if (format == Format::porcupine) return porcupine_of(ops);
  if (format == Format::fastlin) return fastlin_of(model, ops);
  if (format == Format::awdit || format == Format::plume) return accesses_in(format, model, ops);
  return events_in(format, ops);
}

}  // namespace check_damage
