#include "sim/consistency/judge.hpp"

#include <algorithm>
#include <optional>

#include "sim/consistency/linearizability_blame.hpp"
#include "sim/consistency/linearizability_core.hpp"
#include "sim/consistency/linearizability_search.hpp"
#include "sim/consistency/processes.hpp"
#include "sim/core/scan.hpp"

namespace sim::check {

namespace {

// A value for a sentence. The middle of a long value is omitted.
std::string shown(const Value& value) {
  constexpr std::size_t most = 60;
  std::string text = value.is_nil() ? "nil" : value.to_json();
  if (text.size() > most) text = text.substr(0, most / 2) + "..." + text.substr(text.size() - most / 2);
  return text;
}

bool is_read(const Operation& op) { return op.f == "read" || op.f == "get"; }

bool refused(const Operation& op) { return op.output.boolean() != nullptr && !*op.output.boolean(); }

// "the write of 2 to k by process 1"
std::string named(const Operation& op) {
  std::string out = "the " + op.f;
  const Value::List* pair = op.input.list();
  if (op.f == "cas" && pair != nullptr && pair->size() == 2) {
    out += " from " + shown((*pair)[0]) + " to " + shown((*pair)[1]);
  } else if (op.f == "txn") {
    out += " " + shown(op.input);
  } else if (!is_read(op) && !op.input.is_nil()) {
    out += " of " + shown(op.input);
  }
  if (op.key) out += " on key " + shown(Value(*op.key));
  return out + by_process(op.process);
}

// The end of an operation: " at 4.2s", " on line 12" or " (operation 5)".
std::string when(const History& history, std::size_t index) {
  const Operation& op = history.operations[index];
  if (op.return_time) return " at " + to_text(*op.return_time);
  if (op.return_line != 0) return " on line " + std::to_string(op.return_line);
  return " (operation " + std::to_string(index) + ")";
}

// The result of an operation: "returned 1", "succeeded", "found another value" or "completed".
std::string ended(const Operation& op) {
  if (is_read(op)) return "returned " + shown(op.output);
  if (op.f == "txn" || op.f == "contains") return "returned " + shown(op.output);
  if (op.f == "cas") return refused(op) ? "found another value" : "succeeded";
  return op.f == "acquire" || op.f == "release" ? "succeeded" : "completed";
}

std::string places(const History& history, const std::vector<std::size_t>& core) {
  constexpr std::size_t most = 8;
  const bool lines = history.operations[core.front()].call_line != 0;
  std::string out = lines ? "lines " : "operations ";
  for (std::size_t i = 0; i < std::min(core.size(), most); ++i) {
    if (i > 0) out += i + 1 == core.size() ? " and " : ", ";
    out += std::to_string(lines ? history.operations[core[i]].call_line : core[i]);
  }
  if (core.size() > most) out += " and " + std::to_string(core.size() - most) + " more";
  return out;
}

/// Whether what a read has returned has what an append or an add has put there. "+2" is not within "+21".
bool has_element(const Value& whole, const Value& element) {
  if (whole.list() != nullptr) return std::ranges::count(*whole.list(), element) > 0;
  if (whole.text() == nullptr || element.text() == nullptr || element.text()->empty()) return whole == element;
  const std::string& text = *whole.text();
  const std::string& part = *element.text();
  const auto splits_number = [&](std::size_t at) {
    return at > 0 && at < text.size() && scan::is_digit(text[at - 1]) && scan::is_digit(text[at]);
  };
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) {
    if (!splits_number(at) && !splits_number(at + part.size())) return true;
  }
  return false;
}

/// The last operation of the core that has added something before the read began, and that the read lacks.
std::optional<std::size_t> missing_from(const History& history, const std::vector<std::size_t>& core, const Operation& read) {
  std::optional<std::size_t> missing;
  for (const std::size_t i : core) {
    const Operation& op = history.operations[i];
    const bool has_added = (op.f == "append" || op.f == "add") && op.outcome == Outcome::ok && op.returned < read.invoked;
    const bool is_collection = read.output.integer() == nullptr;  // a counter has no elements
    if (!has_added || !is_collection || has_element(read.output, op.input)) continue;
    if (!missing || op.returned > history.operations[*missing].returned) missing = i;
  }
  return missing;
}

using detail::Placed;

// Places the linearization of one partition: each operation gets the earliest possible position. `order` has indices into `ops`.
void place_order(const std::vector<CompactOp>& ops, const std::vector<std::uint32_t>& order, std::vector<Placed>& out) {
  std::uint64_t point = 0;
  for (const std::uint32_t op : order) {
    point = std::max(point, ops[op].call);
    out.push_back({point, ops[op].origin});
  }
}

std::string describe_shortage(const SearchResult& result, const Operation& example, const Limits& limits) {
  std::string out = "after " + std::to_string(result.steps) + " steps " + std::to_string(result.passed) + " of " +
                    std::to_string(result.completions) + " completions";
  if (example.key) out += " on key " + shown(Value(*example.key));
  out += " are explained; ";
  switch (result.shortage) {
    case Shortage::memory: return out + "the limit on memory, " + std::to_string(limits.bytes >> 20U) + " MiB, is reached";
    case Shortage::slots: return out + "more than " + std::to_string(kMaxSlots) + " operations are open at once";
    case Shortage::none:
    case Shortage::steps: break;
  }
  return out + "the limit on steps, " + std::to_string(limits.steps) + ", is reached";
}

// The limit for the work on a core. It grows with the history, because every operation is examined several times.
std::uint64_t core_steps(const Limits& limits, std::size_t operations) {
  constexpr std::uint64_t looks = 64;
  return limits.core_steps == 0 ? 0 : limits.core_steps + looks * operations;
}

template <Machine M>
Judgement settle(const History& history, std::vector<Partition<M>>& partitions, const Limits& limits) {
  const SearchResult result = search(partitions, limits);
  Judgement out;
  out.verdict = result.verdict;
  out.steps = result.steps;
  if (result.verdict == Verdict::valid) {
    if (!limits.details_if_valid) return out;
    std::vector<Placed> placed;
    for (std::size_t i = 0; i < partitions.size(); ++i) place_order(partitions[i].ops, result.orders[i], placed);
    out.order = detail::merge_orders(std::move(placed));
    return out;
  }
  Partition<M>& p = partitions[result.partition];
  if (result.verdict == Verdict::undecided) {
    out.explanation = describe_shortage(result, history.operations[p.ops.front().origin], limits);
    return out;
  }
  const std::uint64_t steps = core_steps(limits, p.ops.size());
  Core core = CoreFinder<M>(p.machine, p.classes, p.ops, result.failing, steps).find();
  if (steps > 0) core = Blame<M>(p.machine, p.classes, p.ops, steps).settle(std::move(core));
  for (const CompactOp& op : core.ops) out.core.push_back(op.origin);
  out.failing = core.ops[core.failing].origin;
  out.explanation = detail::explain(history, out.core, out.failing);
  return out;
}

}  // namespace

std::string_view to_text(Verdict verdict) {
  switch (verdict) {
    case Verdict::valid: return "valid";
    case Verdict::invalid: return "invalid";
    case Verdict::undecided: break;
  }
  return "undecided";
}

Result<Judgement> judge_linearizable(ModelName model, const History& history, const Limits& limits) {
  if (model == ModelName::multi_register) return judge_with(MultiRegister(history), history, limits);
  auto partitions = partition_values(model, history);
  if (!partitions.ok()) return partitions.error();
  return settle(history, *partitions, limits);
}

Judgement sharpened(ModelName model, const History& history, Judgement found, const Limits& limits) {
  if (found.verdict != Verdict::invalid || limits.core_steps == 0) return found;
  // The operations of the violated object. `places` has their indices in the whole history.
  History part;
  part.initial = history.initial;
  part.nil_reads_match_any = history.nil_reads_match_any;
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    if (history.operations[i].key != history.operations[found.failing].key) continue;
    part.operations.push_back(history.operations[i]);
    places.push_back(i);
  }
  const std::uint64_t steps = core_steps(limits, part.operations.size());
  const auto judged = judge_linearizable(model, part, {steps, limits.bytes, limits.core_steps});
  if (!judged.ok() || judged->verdict != Verdict::invalid) return found;
  found.core.clear();
  for (const std::size_t i : judged->core) found.core.push_back(places[i]);
  found.failing = places[judged->failing];
  found.explanation = detail::explain(history, found.core, found.failing);
  return found;
}

Judgement judge_partitions(const History& history, std::vector<Partition<ModelMachine>>& partitions, const Limits& limits) {
  return settle(history, partitions, limits);
}

namespace detail {

std::vector<std::size_t> merge_orders(std::vector<Placed> placed) {
  // The sort must be stable. A point is the position of an invocation, so operations with the same point belong to one partition.
  std::stable_sort(placed.begin(), placed.end(), [](const Placed& a, const Placed& b) { return a.point < b.point; });
  std::vector<std::size_t> out;
  out.reserve(placed.size());
  for (const Placed& op : placed) out.push_back(op.origin);
  return out;
}

std::string explain(const History& history, const std::vector<std::size_t>& core, std::size_t failing) {
  const Operation& culprit = history.operations[failing];
  std::string out = named(culprit) + " " + ended(culprit) + when(history, failing);
  if (core.size() == 1) {
    return out + (is_read(culprit) ? ", which nothing had written by then" : ", though nothing before it allows that");
  }
  // Finds the last operation that ended before the culprit began, or the first one that followed it. In a small core, the culprit
  // contradicts this operation.
  constexpr std::size_t none = ~std::size_t{0};
  std::size_t before = none;
  std::size_t after = none;
  for (const std::size_t i : core) {
    const Operation& op = history.operations[i];
    if (op.outcome != Outcome::ok) continue;
    if (op.returned < culprit.invoked && (before == none || op.returned > history.operations[before].returned)) before = i;
    if (op.invoked > culprit.returned && (after == none || op.returned < history.operations[after].returned)) after = i;
  }
  // The write whose value a read returned does not contradict it. Then an operation that overlaps the read does.
  const auto is_origin = [&](std::size_t i) {
    const Operation& op = history.operations[i];
    return is_read(culprit) && !is_read(op) && op.input == culprit.output;
  };
  if (before != none && is_origin(before)) {
    before = none;
    for (const std::size_t i : core) {
      const Operation& op = history.operations[i];
      if (op.outcome != Outcome::ok || op.returned >= culprit.returned || is_origin(i)) continue;
      if (before == none || op.returned > history.operations[before].returned) before = i;
    }
  }
  const auto told = [&](std::size_t i) {
    return named(history.operations[i]) + " had " + ended(history.operations[i]) + when(history, i);
  };
  if (const auto missing = is_read(culprit) ? missing_from(history, core, culprit) : std::nullopt) {
    out += ", which lacks " + shown(history.operations[*missing].input) + ", though " + told(*missing);
    before = *missing;
    after = none;
  } else if (after != none) {
    const Operation& op = history.operations[after];
    out += ", but after it " + named(op) + " " + ended(op) + when(history, after);
  } else if (before != none) {
    out += ", though " + told(before);
  }
  // The write whose value the read returned is not mentioned separately.
  std::size_t untold = 0;
  for (const std::size_t i : core) {
    if (i != failing && i != before && i != after && !is_origin(i)) ++untold;
  }
  if (untold > 0 || (before == none && after == none)) {
    out += "; no order explains these " + std::to_string(core.size()) + " operations: " + places(history, core);
  }
  return out;
}

}  // namespace detail

}  // namespace sim::check
