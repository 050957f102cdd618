// simulate check.
#include <fmt/format.h>

#include <algorithm>

#include "sim/check/caveats.hpp"
#include "sim/consistency/elle.hpp"
#include "sim/consistency/question.hpp"
#include "sim/core/numerals.hpp"
#include "sim/core/words.hpp"
#include "sim/history/examine.hpp"
#include "sim/history/explain/page.hpp"
#include "sim/history/explain/picture.hpp"
#include "sim/history/formats/formats.hpp"
#include "sim/history/values.hpp"
#include "tools/check/command.hpp"
#include "tools/check/signs.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

using Checked = check::Examined;

/// The number of the form of --json.
constexpr std::int64_t kReportFormat = 1;

/// The command's options in the checker's terms.
struct Asked {
  std::optional<check::Format> format;
  check::Request request;
};

class FileSource final : public check::Source {
 public:
  explicit FileSource(InputFile& file) : file_(file) {}
  std::size_t read(char* to, std::size_t room) override { return file_.read(to, room); }

 private:
  InputFile& file_;
};

Result<check::Reading> read_history(const std::string& path, const Asked& asked) {
  auto file = InputFile::open(path);
  if (!file) return Error{"", "cannot read it: " + file.error().what};
  FileSource source(*file);
  check::formats::Window window(source);
  std::optional<check::Format> format = asked.format;
  if (!format) {
    const auto recognized = check::recognize(window);
    if (!file->error().empty()) return Error{"", "cannot read it: " + file->error()};
    if (!recognized) return recognized.error();
    format = *recognized;
  }
  const std::optional<check::Subject>& subject = asked.request.subject;
  auto recorded = check::read_history(*format, window, subject ? std::optional(subject->model) : std::nullopt);
  if (!file->error().empty()) return Error{"", "cannot read it: " + file->error()};
  return recorded;
}

Result<Checked> check_one(const std::string& path, const Asked& asked) {
  const Waiting waiting("judging " + path);
  auto reading = read_history(path, asked);
  if (!reading) return reading.error();
  auto checked = check::examine(*std::move(reading), asked.request);
  if (checked) heed_signs(*checked);
  return checked;
}

std::string names_of(const std::vector<check::Consistency>& models) {
  std::string out;
  for (const check::Consistency model : models) {
    if (!out.empty()) out += ", ";
    out += check::to_text(model);
  }
  return out;
}

std::string paragraph(const std::string& text) { return "    " + wrapped(text, 76, 4) + "\n"; }

/// The names of the findings with their numbers. The explanation is about the first finding, so only the next few of its kind are
/// printed in full.
std::string findings_text(const std::vector<check::Finding>& findings) {
  if (findings.empty()) return {};
  constexpr std::size_t kInFull = 3;
  std::vector<std::pair<std::string, std::size_t>> kinds;
  for (const check::Finding& finding : findings) {
    const auto kind = std::find_if(kinds.begin(), kinds.end(), [&](const auto& k) { return k.first == finding.name; });
    if (kind == kinds.end()) {
      kinds.emplace_back(finding.name, 1);
    } else {
      ++kind->second;
    }
  }
  const auto& [name, count] = kinds.front();
  std::string summary = count == 1 ? name : fmt::format("{}, the first of {}", name, count);
  for (std::size_t i = 1; i < kinds.size(); ++i) {
    summary += i == 1 ? "; also " : ", ";
    summary += kinds[i].second == 1 ? kinds[i].first : fmt::format("{} ({})", kinds[i].first, kinds[i].second);
  }
  if (kinds.size() > 1 || count > kInFull) summary += " (--html or --json tell all)";
  std::string out = paragraph(summary);
  std::size_t nth = 0;
  for (const check::Finding& finding : findings) {
    if (finding.name != name || ++nth == 1 || nth > kInFull) continue;
    out += paragraph(fmt::format("{}, number {}: {}", name, nth, finding.explanation));
  }
  return out;
}

std::string line_text(const std::string& path, const Checked& checked) {
  const check::Judgement& judgement = checked.judgement;
  const std::string verdict(check::to_text(judgement.verdict));
  const std::string shown = judgement.verdict == check::Verdict::valid     ? green(verdict)
                            : judgement.verdict == check::Verdict::invalid ? red(verdict)
                                                                           : yellow(verdict);
  const std::size_t size = check::size(checked.recorded);
  std::string out = fmt::format("{}  {}  ({}, {})\n", shown, path, checked.label, plural(size, "operation"));
  if (!judgement.explanation.empty()) out += paragraph(judgement.explanation);
  out += findings_text(judgement.findings);
  if (judgement.verdict != check::Verdict::valid && !judgement.satisfied.empty()) {
    out += paragraph("not contradicted: " + names_of(check::strongest(judgement.satisfied)));
  }
  for (const std::string& note : judgement.notes) out += paragraph(note);
  return out;
}

Value indices(const std::vector<std::size_t>& operations) {
  Value::List out;
  for (const std::size_t i : operations) out.emplace_back(static_cast<std::int64_t>(i));
  return Value(std::move(out));
}

check::Caveats caveats_of(const Checked& checked) {
  check::Caveats out;
  for (const std::string& what : checked.judgement.assumed) out.add_assumed({.what = what});
  if (checked.judgement.verdict == check::Verdict::undecided)
    out.add_not_checked({.what = checked.label, .why = checked.judgement.explanation, .asked_for = true});
  return out;
}

std::string line_json(const std::string& path, const Checked& checked) {
  const check::Judgement& judgement = checked.judgement;
  Value::List findings;
  for (const check::Finding& finding : judgement.findings) {
    Value::List links;
    for (const check::Link& link : finding.links) {
      links.emplace_back(Value::Map{{"from", Value(static_cast<std::int64_t>(link.from))},
                                    {"to", Value(static_cast<std::int64_t>(link.to))},
                                    {"kind", Value(link.kind)},
                                    {"why", Value(link.why)}});
    }
    findings.emplace_back(Value::Map{{"name", Value(finding.name)},
                                     {"explanation", Value(finding.explanation)},
                                     {"operations", indices(finding.operations)},
                                     {"links", Value(std::move(links))}});
  }
  Value::List satisfied;
  for (const check::Consistency model : judgement.satisfied) satisfied.emplace_back(check::to_text(model));
  Value::List notes;
  for (const std::string& note : judgement.notes) notes.emplace_back(note);
  Value::Map out{{"format", Value(kReportFormat)},
                 {"file", Value(path)},
                 {"verdict", Value(check::to_text(judgement.verdict))},
                 {"model", checked.subject ? Value(checked.subject->name) : Value()},
                 {"consistency",
                  checked.subject && checked.question.consistency ? Value(check::to_text(*checked.question.consistency)) : Value()},
                 {"operations", Value(static_cast<std::int64_t>(check::size(checked.recorded)))},
                 {"steps", Value(static_cast<std::int64_t>(judgement.steps))},
                 {"explanation", Value(judgement.explanation)},
                 {"core", indices(judgement.core)},
                 {"findings", Value(std::move(findings))},
                 {"satisfied", Value(std::move(satisfied))},
                 {"notes", Value(std::move(notes))}};
  return Value(caveats_of(checked).added_to(std::move(out))).to_json() + "\n";
}

/// The order of a valid history, with one operation per line.
std::string witness_text(const check::History& history, const std::vector<std::size_t>& order) {
  std::string out;
  for (const std::size_t i : order) {
    const check::Operation& op = history.operations[i];
    Value::Map members{{"operation", Value(static_cast<std::int64_t>(i))}, {"process", Value(op.process)}, {"f", Value(op.f)}};
    if (op.key) members.emplace_back("key", Value(*op.key));
    members.emplace_back("value", op.input);
    members.emplace_back("type", Value(check::to_text(op.outcome)));
    members.emplace_back("returned", op.output);
    if (op.call_line != 0) members.emplace_back("line", Value(std::int64_t{op.call_line}));
    out += Value(std::move(members)).to_json() + "\n";
  }
  return out;
}

/// An order of the core without the blamed operation, for pictures. Empty if there is none.
std::vector<std::size_t> order_of_the_others(const Checked& checked, const check::History& history) {
  constexpr std::size_t kMost = 64;
  const check::Judgement& judgement = checked.judgement;
  if (judgement.verdict != check::Verdict::invalid || judgement.core.empty() || judgement.core.size() > kMost ||
      checked.subject->rule != check::OwnRule::none)
    return {};
  check::History part;
  part.initial = history.initial;
  part.nil_reads_match_any = history.nil_reads_match_any;
  std::vector<std::size_t> places;
  for (const std::size_t i : judgement.core) {
    if (i == judgement.failing) continue;
    part.operations.push_back(history.operations[i]);
    places.push_back(i);
  }
  if (places.empty()) return {};
  const auto judged = check::judge(checked.question, part, {.steps = 1'000'000});
  if (!judged.ok() || judged->verdict != check::Verdict::valid) return {};
  std::vector<std::size_t> out;
  for (const std::size_t i : judged->order) out.push_back(places[i]);
  return out;
}

/// Writes the files for `--witness`, `--svg` and `--html`. False: one of them could not be written.
bool write_files(const CheckOptions& options, const std::string& path, const Checked& checked) {
  if (options.witness.empty() && options.svg.empty() && options.html.empty()) return true;
  const check::History history = check::to_history(checked.recorded);
  const auto write = [](const std::string& to, const std::string& text) { return to.empty() || write_output(to, text); };
  bool good = true;
  if (!options.witness.empty()) {
    if (checked.judgement.order.empty() && checked.judgement.verdict == check::Verdict::valid &&
        std::any_of(history.operations.begin(), history.operations.end(),
                    [](const check::Operation& op) { return op.outcome == check::Outcome::ok; })) {
      complain(fmt::format("--witness: no single order stands behind a valid {}; nothing is written", checked.label));
    } else if (checked.judgement.verdict == check::Verdict::valid) {
      good = write(options.witness, witness_text(history, checked.judgement.order)) && good;
    } else {
      complain("--witness: only a valid history has an order; nothing is written");
    }
  }
  if (options.svg.empty() && options.html.empty()) return good;
  check::Judgement shown = checked.judgement;
  if (shown.verdict == check::Verdict::invalid) shown.order = order_of_the_others(checked, history);
  const check::Picture picture =
      check::lay_out(history, shown, fmt::format("{}: {}, {}", check::to_text(checked.judgement.verdict), path, checked.label));
  good = write(options.svg, options.svg.empty() ? "" : check::to_svg(picture)) && good;
  return write(options.html, options.html.empty() ? "" : check::to_html(picture, history, shown)) && good;
}

std::vector<std::string> format_names() {
  std::vector<std::string> out;
  for (const check::Format f : check::all_formats()) out.emplace_back(check::to_text(f));
  return out;
}

/// Reads the value of an option. If it is unknown, reports an error with the nearest word.
template <class T, class Named>
bool named(const std::string& option, const std::string& text, Named find, const std::vector<std::string>& names,
           std::optional<T>& out) {
  if (text.empty()) return true;
  out = find(text);
  if (!out) complain(fmt::format("{}: found \"{}\", {}", option, text, expected_one_of(text, names)));
  return out.has_value();
}

std::optional<bool> fits_any_value(std::string_view nil_reads) {
  return nil_reads == "any" || nil_reads == "nil" ? std::optional(nil_reads == "any") : std::nullopt;
}

/// Reads the value of --initial. If it is malformed, reports an error.
bool take_initial(const std::string& text, std::optional<Value>& out) {
  using check::formats::Syntax;
  for (const Syntax syntax : {Syntax::json, Syntax::edn}) {
    check::formats::Reader reader(text, syntax);
    if (syntax == Syntax::edn) reader.spell(check::formats::Spelling::exact);
    const auto value = reader.read_operand();
    const bool symbol = syntax == Syntax::edn && value.ok() && value->text() != nullptr && value->text()->starts_with('\'');
    if (!value.ok() || !reader.at_end() || symbol) continue;
    out = check::with_sorted_members(*value);
    return true;
  }
  complain(fmt::format(R"(--initial: found "{}", expected one value in JSON or EDN, such as 0, nil or '"a text"')", text));
  return false;
}

std::optional<Asked> understood(const CheckOptions& options) {
  Asked asked;
  check::Request& request = asked.request;
  std::vector<std::string> consistencies;
  for (const check::ConsistencyInfo& c : check::all_consistencies()) consistencies.emplace_back(c.text);
  for (const check::ElleModel& model : check::elle_models()) consistencies.emplace_back(model.text);
  if (!named("--format", options.format, check::format_named, format_names(), asked.format)) return std::nullopt;
  if (!named("--model", options.model, check::subject_named, check::subject_names(), request.subject)) return std::nullopt;
  if (!named("--consistency", options.consistency, check::consistency_named, consistencies, request.consistency))
    return std::nullopt;
  if (!named("--nil-reads", options.nil_reads, fits_any_value, {"nil", "any"}, request.nil_reads_match_any)) return std::nullopt;
  if (!options.initial.empty() && !take_initial(options.initial, request.initial)) return std::nullopt;
  request.total = options.total;
  request.negative_balances = options.negative_balances;
  const bool writes = !options.witness.empty() || !options.svg.empty() || !options.html.empty();
  if (writes && options.paths.size() > 1) {
    complain("--witness, --svg and --html are for one history at a time");
    return std::nullopt;
  }
  if (!all_writable({options.witness, options.svg, options.html})) return std::nullopt;
  if (options.steps > 0) request.limits.steps = options.steps;
  if (options.memory_mib > 0) request.limits.bytes = options.memory_mib << 20U;
  return asked;
}

}  // namespace

Exit check_histories(const CheckOptions& options) {
  const std::optional<Asked> asked = understood(options);
  if (!asked) return Exit::usage;
  Exit worst = Exit::ok;
  const auto worsen = [&](Exit to) {  // bad input is worse than a violation, and that is worse than an exceeded budget
    const auto rank = [](Exit e) { return e == Exit::usage ? 3 : e == Exit::violated ? 2 : e == Exit::undecided ? 1 : 0; };
    if (rank(to) > rank(worst)) worst = to;
  };
  for (const std::string& path : options.paths) {
    const auto checked = check_one(path, *asked);
    if (!checked) {
      complain_all(path, {checked.error()});
      worsen(Exit::usage);
      continue;
    }
    print(options.json ? line_json(path, *checked) : line_text(path, *checked));
    if (!write_files(options, path, *checked)) worsen(Exit::usage);
    if (checked->judgement.verdict == check::Verdict::invalid) worsen(Exit::violated);
    if (checked->judgement.verdict == check::Verdict::undecided) worsen(Exit::undecided);
  }
  return worst;
}

}  // namespace sim::cli
