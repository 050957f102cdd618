#include "tools/programs/maelstrom/results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::cli {

namespace {

namespace text_json = maelstrom::json;
using maelstrom::Ledger;

constexpr std::array<std::pair<const char*, std::size_t>, 5> kStableQuantiles{
    {{"0", 0}, {"0.5", 50}, {"0.95", 95}, {"0.99", 99}, {"1", 100}}};

double share(std::uint64_t part, std::uint64_t whole, double of_nothing) {
  return whole == 0 ? of_nothing : static_cast<double>(part) / static_cast<double>(whole);
}

Value::Map counts_of(const Ledger::Count& it) {
  return {{"count", count(it.invoked)},
          {"ok-count", count(it.ok)},
          {"fail-count", count(it.failed)},
          {"info-count", count(it.invoked - it.ok - it.failed)}};
}

/// In milliseconds. Empty if the workload has no set.
Value::Map stable_latencies_of(const MaelstromResults& results) {
  const bool set = results.load == maelstrom::Load::broadcast || results.load == maelstrom::Load::g_set;
  const std::vector<Duration> all = set ? results.ledger.stable_latencies() : std::vector<Duration>();
  Value::Map out;
  for (const auto& [name, percent] : kStableQuantiles) {
    if (!all.empty()) out.emplace_back(name, all[std::min(all.size() - 1, all.size() * percent / 100)].ns / 1'000'000);
  }
  return out;
}

/// JSON as EDN. With `keywords`, the keys of maps that are words become keywords.
std::string edn_of(std::string_view value, bool keywords) {
  if (value == "null") return "nil";
  if (!value.starts_with('{') && !value.starts_with('[')) return std::string(value);
  std::string out;
  if (value.find('"') == std::string_view::npos && value.find('n') == std::string_view::npos) {  // no string, key or null
    out = value;
    for (char& sign : out) sign = sign == ',' ? ' ' : sign;
    return out;
  }
  for (const auto& [key, member] : text_json::members(value)) {
    const std::string_view word = key.substr(1, key.size() - 2);
    const std::string name = !keywords ? std::string(key) : fmt::format("{}{}", word.front() <= '9' ? "" : ":", word);
    out += fmt::format("{}{} {}", out.empty() ? "" : ", ", name, edn_of(member, keywords));
  }
  for (const std::string_view element : text_json::elements(value)) out += (out.empty() ? "" : " ") + edn_of(element, keywords);
  return value.front() + out + value.back();
}

/// The steps of transactions and logs begin with a keyword.
std::string value_edn(const maelstrom::Op& op) {
  if (op.f != "txn" && op.f != "send" && op.f != "poll") return edn_of(op.value, false);
  std::string out;
  for (const std::string_view step : text_json::elements(op.value)) {
    std::string edn = edn_of(step, false);
    edn.erase(edn.find('"', 2), 1);
    edn[1] = ':';
    out += (out.empty() ? "" : " ") + edn;
  }
  return "[" + out + "]";
}

/// An operation or a fault, with its parts as EDN.
struct HistoryLine {
  Time at{};
  std::string process;
  std::string_view type;
  std::string_view f;
  std::string value;
  std::string_view mark{};
  std::string error{};
};

/// Whether the checker of the workload cannot find this violation in the operations.
bool is_beyond_model(const ClaimReport& violation, const MaelstromResults& results) {
  const std::string_view name = std::string_view(violation.name).substr(violation.name.find('.') + 1);
  if (name == "converges") return !results.ledger.any_final_read();
  return name == "available" || name == maelstrom::kKeepsRunning || name == maelstrom::kSpeaksTheProtocol ||
         name == maelstrom::kEchoes;
}

/// What `simulate check` needs besides the operations. Other readers pass over lines of the nemesis.
void add_signs(const MaelstromResults& results, std::vector<HistoryLine>& out) {
  const Time end = std::max(Time{} + results.report.virtual_time, out.empty() ? Time{} : out.back().at);
  const auto sign = [&](std::string_view f, const std::string& text) {
    out.push_back({.at = end, .process = ":nemesis", .type = "info", .f = f, .value = text_json::quoted(text)});
  };
  if (!results.exact_elements) sign("faultline-without", "exact-elements");
  const ClaimReport* violation = results.report.violation();
  if (violation == nullptr) return;
  const std::string sentence = violation->name + ": " + violation->message.substr(0, violation->message.find('\n'));
  if (violation->name.ends_with(maelstrom::kCanBeSimulated)) sign("faultline-stopped", sentence);
  if (is_beyond_model(*violation, results)) sign("faultline-violated", sentence);
}

std::vector<HistoryLine> history_lines(const MaelstromResults& results) {
  std::vector<HistoryLine> out;
  auto fault = results.report.faults.begin();
  const auto faults_until = [&](Time time) {
    for (; fault != results.report.faults.end() && fault->at <= time; ++fault)
      out.push_back(
          {.at = fault->at, .process = ":nemesis", .type = "info", .f = "fault", .value = text_json::quoted(fault->text)});
  };
  const bool set = results.load == maelstrom::Load::broadcast || results.load == maelstrom::Load::g_set;
  for (const auto& line : set&& results.complete_final_reads ? results.ledger.with_worst_read_last() : results.ledger.lines()) {
    faults_until(line->at);
    const maelstrom::Op& op = line->op;
    const bool marked = op.final && op.f != "poll" && op.f != "crash";
    out.push_back({.at = line->at,
                   .process = std::to_string(op.process),
                   .type = op.outcome ? check::to_text(*op.outcome) : "invoke",
                   .f = op.f,
                   .value = value_edn(op),
                   .mark = !marked            ? ""
                           : op.f == "assign" ? ", :seek-to-beginning? true"
                                              : ", :final? true",
                   .error = op.error});
  }
  faults_until(Time::max());
  add_signs(results, out);
  return out;
}

}  // namespace

Value maelstrom_figures(const MaelstromResults& results) {
  const Ledger::Count all = results.ledger.total();
  Value::Map stats = counts_of(all);
  Value::Map by_function;
  for (const Ledger::Count& it : results.ledger.counts()) by_function.emplace_back(it.f, counts_of(it));
  stats.emplace_back("by-f", std::move(by_function));
  const auto net = [&](std::uint64_t messages) {
    return Value::Map{{"msg-count", count(messages)}, {"msgs-per-op", share(messages, all.invoked, 0)}};
  };
  const std::string verdict = results.report.verdict();
  const ClaimReport* violation = results.report.violation();
  Value::Map workload;
  if (Value::Map stable = stable_latencies_of(results); !stable.empty())
    workload.emplace_back("stable-latencies", std::move(stable));
  if (violation != nullptr) workload.insert(workload.end(), {{"claim", violation->name}, {"error", violation->message}});
  if (!results.stricter.empty()) workload.emplace_back("stricter", results.stricter);
  return Value::Map{{"valid?", verdict == "undecided" ? Value("unknown") : Value(verdict == "ok")},
                    {"stats", std::move(stats)},
                    {"availability", Value::Map{{"ok-fraction", share(all.ok, all.invoked, 1)}}},
                    {"net", Value::Map{{"all", net(results.client_messages + results.server_messages)},
                                       {"clients", net(results.client_messages)},
                                       {"servers", net(results.server_messages)}}},
                    {"workload", std::move(workload)}};
}

std::string maelstrom_line(std::string_view label, std::string_view text) {
  constexpr std::size_t indent = 18;
  const std::size_t end = std::min(text.find('\n'), text.size());
  std::string out = fmt::format("{:<{}}{}", label, indent, wrapped(text.substr(0, end), 100, indent, indent));
  for (const char c : text.substr(end)) out += c == '\n' ? "\n" + std::string(indent, ' ') : std::string(1, c);
  return out + "\n";
}

std::string maelstrom_figures_text(const MaelstromResults& results) {
  const Ledger::Count all = results.ledger.total();
  std::string functions;
  for (const Ledger::Count& it : results.ledger.counts())
    functions += fmt::format("{}{} {} of {}", functions.empty() ? "" : ", ", it.f, grouped(it.ok), grouped(it.invoked));
  std::string out =
      maelstrom_line("operations", fmt::format("{}: {} ok, {} failed, {} unknown", grouped(all.invoked), grouped(all.ok),
                                               grouped(all.failed), grouped(all.invoked - all.ok - all.failed)));
  if (all.invoked == 0) return out;
  out += maelstrom_line("availability", fmt::format("{:.4f} ({})", share(all.ok, all.invoked, 1), functions));
  out += maelstrom_line("msgs-per-op", fmt::format("{:.2f} between servers ({} messages), {:.2f} in all",
                                                   share(results.server_messages, all.invoked, 0), grouped(results.server_messages),
                                                   share(results.server_messages + results.client_messages, all.invoked, 0)));
  if (const Value::Map stable = stable_latencies_of(results); !stable.empty()) {
    const auto at = [&](std::size_t i) { return *stable[i].second.integer(); };
    out += maelstrom_line("stable-latencies",
                          fmt::format("median {} ms, 95% {} ms, 99% {} ms, longest {} ms", at(1), at(2), at(3), at(4)));
  }
  return out;
}

std::string history_edn(const MaelstromResults& results) {
  std::string out;
  std::size_t number = 0;
  for (const HistoryLine& line : history_lines(results)) {
    out += fmt::format("{{:index {}, :time {}, :type :{}, :process {}, :f :{}, :value {}{}{}}}\n", number++, line.at.ns, line.type,
                       line.process, line.f, line.value, line.mark, line.error.empty() ? "" : ", :error :" + line.error);
  }
  return out;
}

std::string history_txt(const MaelstromResults& results) {
  std::string out;
  for (const HistoryLine& line : history_lines(results)) {
    out += fmt::format("{}\t:{}\t:{}\t{}{}\n", line.process, line.type, line.f, line.value,
                       line.error.empty() ? "" : "\t:" + line.error);
  }
  return out;
}

std::string results_edn(const Value& figures) {
  std::string out;
  for (const auto& [name, value] : *figures.map())
    out += fmt::format("{}:{} {}", out.empty() ? "{" : ",\n ", name,
                       value == Value("unknown") ? ":unknown" : edn_of(value.to_json(), true));
  return out + "}\n";
}

}  // namespace sim::cli
