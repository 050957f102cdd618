#include "tools/programs/maelstrom/ledger.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>

#include "sim/core/parse_json.hpp"
#include "sim/history/trial.hpp"
#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::maelstrom {

namespace {

using Lines = std::vector<std::shared_ptr<const Ledger::Line>>;

bool succeeded(const Op& op) { return op.outcome == check::Outcome::ok; }

/// A final read of a set that lacks acknowledged elements.
struct Lack {
  const Ledger::Line* read = nullptr;
  const Ledger::Line* add = nullptr;  ///< the first of them
  std::ptrdiff_t more = 0;
  bool by_chance = false;  ///< another final read lacks none, and Jepsen looks only at the very last one
};

std::optional<Lack> first_lack(const Lines& lines) {
  std::optional<Lack> out;
  bool any_complete = false;
  std::vector<const Ledger::Line*> added;
  for (const auto& line : lines) {
    const Op& op = line->op;
    if (succeeded(op) && op.f != "read") added.push_back(line.get());
    if (!succeeded(op) || !op.final) continue;
    const std::vector<std::string_view> elements = json::elements(op.value);
    const std::set<std::string_view> read(elements.begin(), elements.end());
    const auto lacks = [&](const Ledger::Line* add) { return !read.contains(add->op.value); };
    const auto first = std::find_if(added.begin(), added.end(), lacks);
    any_complete = any_complete || first == added.end();
    if (first != added.end() && !out)
      out = {.read = line.get(), .add = *first, .more = std::count_if(first + 1, added.end(), lacks)};
  }
  if (out) out->by_chance = any_complete;
  return out;
}

std::string lack_text(const Lack& lack, const std::vector<std::string>& names) {
  return fmt::format(
      "the final read at {} lacks {}, which {} had acknowledged at {}{}{}", names[index(lack.read->op.server)], lack.add->op.value,
      names[index(lack.add->op.server)], to_text(Time{lack.add->at.ns / 1'000'000 * 1'000'000}),
      lack.more == 0 ? "" : fmt::format(", and {} more", lack.more),
      lack.by_chance ? " (Maelstrom lets this pass unless that read is its last: --without complete-final-reads)" : "");
}

Value value_of(const Op& op) {
  if (const auto numbers = json::naturals(op.value)) return Value::List(numbers->begin(), numbers->end());
  auto parsed = parse_json(op.value);
  return parsed ? *std::move(parsed) : Value(op.value);
}

/// Numbers the elements of a set, from 0.
class ElementNumbers {
 public:
  std::size_t add(std::string_view element) {
    const std::size_t number = by_text_.try_emplace(element, by_text_.size()).first->second;
    if (const auto integer = json::integer(element)) by_integer_.emplace(*integer, number);
    return number;
  }
  /// Of those elements of a list that were added.
  std::vector<std::size_t> in(std::string_view list) const {
    const auto integers = json::naturals(list);
    return integers ? look_up(*integers, by_integer_) : look_up(json::elements(list), by_text_);
  }

 private:
  template <class Key>
  static std::vector<std::size_t> look_up(const std::vector<Key>& keys, const std::unordered_map<Key, std::size_t>& numbers) {
    std::vector<std::size_t> out;
    for (const Key& key : keys) {
      if (const auto found = numbers.find(key); found != numbers.end()) out.push_back(found->second);
    }
    return out;
  }

  std::unordered_map<std::string_view, std::size_t> by_text_;
  std::unordered_map<std::int64_t, std::size_t> by_integer_;  // the same, and much faster
};

check::Judgement invalid(std::string why) {
  check::Judgement out;
  out.verdict = check::Verdict::invalid;
  out.explanation = std::move(why);
  return out;
}

}  // namespace

Lines Ledger::with_worst_read_last() const {
  Lines out = lines_;
  const std::optional<Lack> lack = first_lack(lines_);
  if (!lack) return out;
  const auto begins_final = [](const auto& line) { return line->op.final && !line->op.outcome; };
  const auto is_worst = [&](const auto& line) { return begins_final(line) && line->op.process == lack->read->op.process; };
  const auto worst = std::find_if(out.begin(), out.end(), is_worst);
  assert(worst != out.end());
  const auto at_once = [&](const auto& line) { return begins_final(line) && line->at == (*worst)->at; };
  std::rotate(worst, worst + 1, std::find_if_not(worst, out.end(), at_once));
  return out;
}

std::vector<Ledger::Count> Ledger::counts() const {
  std::map<std::string, Count> all;
  for (const auto& line : lines_) {
    const Op& op = line->op;
    if (op.f == "crash") continue;  // it asks no node
    Count& count = all[op.f];
    count.f = op.f;
    count.invoked += op.outcome ? 0 : 1;
    count.ok += succeeded(op) ? 1 : 0;
    count.failed += op.outcome == check::Outcome::fail ? 1 : 0;
    count.declined += op.code == kNoSuchKey || op.code == kPreconditionFailed ? 1 : 0;
  }
  std::vector<Count> out;
  out.reserve(all.size());
  for (const auto& [f, count] : all) out.push_back(count);
  return out;
}

Ledger::Count Ledger::total() const {
  Count out;
  for (const Count& count : counts()) {
    out.invoked += count.invoked;
    out.ok += count.ok;
    out.failed += count.failed;
    out.declined += count.declined;
  }
  return out;
}

check::History Ledger::history() const {
  check::HistoryBuilder builder;
  for (const auto& line : lines_) {
    const Op& op = line->op;
    Value value = value_of(op);
    const auto added =
        op.outcome ? builder.complete({.process = op.process, .time = line->at, .outcome = *op.outcome, .value = std::move(value)})
                   : builder.invoke({.process = op.process, .time = line->at, .f = op.f, .value = std::move(value)});
    assert(added.ok());
  }
  return std::move(builder).finish();
}

// Maelstrom wants one success of each function. In a sweep that would fail by chance, so a function needs some attempts first: more
// if it is declined, as most compare-and-sets are.
std::optional<std::string> Ledger::unavailable(Ratio least) const {
  constexpr std::uint64_t attempts = 8;
  constexpr std::uint64_t attempts_if_declined = 128;
  const Count all = total();
  if (all.ok == 0 && all.invoked > all.declined) return fmt::format("none of {} operations has succeeded", all.invoked);
  for (const Count& count : counts()) {
    if (count.ok == 0 && count.invoked >= (count.declined == 0 ? attempts : attempts_if_declined))
      return fmt::format("none of {} operations {} has succeeded", count.invoked, json::quoted(count.f));
  }
  if (all.ok * Ratio::kOne >= all.invoked * least.billionths) return std::nullopt;
  const auto first = std::find_if(lines_.begin(), lines_.end(), [](const auto& line) { return !line->op.error.empty(); });
  return fmt::format("{} of {} operations have succeeded, and {} must{}", all.ok, all.invoked, to_text(least),
                     first == lines_.end()
                         ? ""
                         : fmt::format(". The first other one ended at {} with {}", to_text((*first)->at), (*first)->op.error));
}

std::optional<std::string> Ledger::function_without_success(Load load) const {
  for (const Count& count : counts()) {
    const bool by_chance = load == Load::lin_kv && count.f != "write" && count.declined == count.invoked;
    if (count.ok == 0 && !by_chance)
      return fmt::format("none of {} operations {} has succeeded", count.invoked, json::quoted(count.f));
  }
  return std::nullopt;
}

bool Ledger::any_final_read() const {
  return std::any_of(lines_.begin(), lines_.end(),
                     [](const auto& line) { return line->op.final && succeeded(line->op) && line->op.f != "assign"; });
}

check::Judgement Ledger::convergence(Load load, bool complete, const std::vector<std::string>& names, bool strict,
                                     bool exact) const {
  const bool set = load == Load::broadcast || load == Load::g_set;
  std::vector<bool> closing;
  for (const auto& line : lines_) {
    if (!line->op.outcome) closing.push_back(line->op.final);
  }
  if (strict && !any_final_read() && !(load == Load::kafka && complete))
    return invalid("no final read has succeeded (Maelstrom may let this pass: --without complete-final-reads)");
  if (strict && set) {
    if (const auto lack = first_lack(lines_)) return invalid(lack_text(*lack, names));
  }
  if (load == Load::kafka && !complete) closing.assign(closing.size(), false);  // a message may be unseen because time ran out
  const check::Subject subject = *check::subject_named(enum_name(load));
  check::Recorded recorded(history());
  auto judged = check::hold({.subject = subject, .question = {.model = subject.model}}, recorded, closing);
  if (!judged) return invalid(judged.error().what);
  if (set && !judged->findings.empty()) {  // Jepsen's set-full fails only for lost elements
    const auto is_loss = [](const check::Finding& finding) { return finding.name == "lost"; };
    const auto loss = std::find_if(judged->findings.begin(), judged->findings.end(), is_loss);
    if (loss != judged->findings.end()) {
      judged->explanation = loss->explanation;
    } else if (exact) {
      judged->explanation += " (Maelstrom lets this pass: --without exact-elements)";
    } else {
      judged->verdict = check::Verdict::valid;
    }
  }
  check::ProcessNames clients;
  for (const auto& line : lines_) {
    if (judged->verdict == check::Verdict::invalid && !line->op.outcome)
      clients.add(line->op.process, names[index(line->op.server)] + "'s client");
  }
  judged->explanation = clients.in(judged->explanation);
  return *std::move(judged);
}

std::vector<Duration> Ledger::stable_latencies() const {
  struct Element {
    std::optional<Time> known;
    Time last_absent{};  // when that read began
    Time last_present{};
    std::size_t read = 0;  // the last one with it
  };
  std::vector<Element> elements;
  ElementNumbers numbers;
  std::map<std::int64_t, Time> begun;  // by process
  std::size_t reads = 0;
  for (const auto& line : lines_) {
    const Op& op = line->op;
    if (!op.outcome) begun[op.process] = line->at;
    if (op.f != "read") {
      const std::size_t number = numbers.add(op.value);
      if (number == elements.size()) elements.emplace_back();
      if (Element& element = elements[number]; succeeded(op) && !element.known) element.known = line->at;
    } else if (succeeded(op)) {
      ++reads;
      for (const std::size_t number : numbers.in(op.value)) elements[number].read = reads;
      const Time read_begun = begun[op.process];
      for (Element& element : elements) {
        Time& last = element.read == reads ? element.last_present : element.last_absent;
        last = std::max(last, read_begun);
        if (element.read == reads && !element.known) element.known = line->at;
      }
    }
  }
  std::vector<Duration> out;
  for (const Element& element : elements) {
    if (element.read != 0 && element.last_present > element.last_absent)
      out.push_back(std::max(element.last_absent, *element.known) - *element.known);
  }
  std::sort(out.begin(), out.end());
  return out;
}

}  // namespace sim::maelstrom
