#include "sim/consistency/format.hpp"

#include <algorithm>
#include <array>

namespace sim::check {

namespace {

struct NamedFormat {
  Format format;
  std::string_view text;
};
constexpr std::array<NamedFormat, 10> kFormatNames{{{Format::etcd, "etcd"},
                                                    {Format::kv, "kv"},
                                                    {Format::edn, "edn"},
                                                    {Format::json, "json"},
                                                    {Format::jsonl, "jsonl"},
                                                    {Format::fastlin, "fastlin"},
                                                    {Format::awdit, "awdit"},
                                                    {Format::plume, "plume"},
                                                    {Format::txt, "txt"},
                                                    {Format::porcupine, "porcupine"}}};
constexpr std::array<Format, 10> kFormats{Format::etcd,    Format::kv,    Format::edn,   Format::json, Format::jsonl,
                                          Format::fastlin, Format::awdit, Format::plume, Format::txt,  Format::porcupine};

void append_event(std::string& out, const Operation& op, std::string_view type, const Value& value,
                  const std::optional<Time>& time) {
  out += "{\"process\":" + std::to_string(op.process) + ",\"type\":\"";
  out += type;
  out += "\",\"f\":";
  append_json_string(out, op.f);
  if (op.key) {
    out += ",\"key\":";
    append_json_string(out, *op.key);
  }
  out += ",\"value\":" + value.to_json();
  if (time) out += ",\"time\":\"" + to_text(*time) + "\"";
  out += "}\n";
}

void append_fault(std::string& out, const FaultNote& fault) {
  out += "{\"process\":\"nemesis\",\"type\":\"info\",\"f\":";
  append_json_string(out, fault.f);
  out += ",\"value\":" + fault.value.to_json();
  if (fault.time) out += ",\"time\":\"" + to_text(*fault.time) + "\"";
  out += "}\n";
}

std::string header(const History& history) {
  std::string out = "{\"faultline\":{\"history\":1,\"format\":" + std::to_string(kHistoryFormat) +
                    ",\"initial\":" + history.initial.to_json() + ",\"nil_reads\":\"" +
                    (history.nil_reads_match_any ? "any" : "nil") + "\"";
  std::string_view before = ",\"clients\":{";
  for (const auto& [process, name] : history.names.all()) {
    out.append(before).append("\"").append(std::to_string(process)).append("\":");
    append_json_string(out, name);
    before = ",";
  }
  return out + (history.names.all().empty() ? "}}\n" : "}}}\n");
}

}  // namespace

std::string_view to_text(Format format) { return kFormatNames.at(static_cast<std::size_t>(format)).text; }

std::span<const Format> all_formats() { return kFormats; }

std::optional<Format> format_named(std::string_view name) {
  for (const NamedFormat& named : kFormatNames) {
    if (named.text == name) return named.format;
  }
  return std::nullopt;
}

std::string to_jsonl(const History& history) {
  struct Event {
    std::uint64_t position;
    const Operation* op;
  };
  std::vector<Event> events;
  for (const Operation& op : history.operations) {
    events.push_back({op.invoked, &op});
    if (op.returned != Operation::kNever) events.push_back({op.returned, &op});
  }
  std::sort(events.begin(), events.end(), [](const Event& a, const Event& b) { return a.position < b.position; });
  std::string out = header(history);
  auto fault = history.faults.begin();
  for (const auto& [position, op] : events) {
    for (; fault != history.faults.end() && fault->position <= position; ++fault) append_fault(out, *fault);
    if (position == op->invoked) {
      append_event(out, *op, "invoke", op->input, op->call_time);
    } else {
      append_event(out, *op, to_text(op->outcome), op->output, op->return_time);
    }
  }
  for (; fault != history.faults.end(); ++fault) append_fault(out, *fault);
  return out;
}

}  // namespace sim::check
