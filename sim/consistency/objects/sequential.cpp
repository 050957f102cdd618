#include "sim/consistency/objects/sequential.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/consistency/objects/models.hpp"
#include "sim/consistency/sequential_search.hpp"

namespace sim::check::objects {

namespace {

using Partitions = std::vector<Partition<ModelMachine>>;

// Judges parts of a history. The whole history decides whether -1 is a value or means that a collection was empty.
class Collections {
 public:
  Collections(Kind kind, const History& history) : kind_(kind), history_(history) {
    for (const Operation& op : history.operations) {
      const auto method = method_named(kind, op.f);
      if (method != Method::insert || op.input != Value(std::int64_t{-1}) || inserts_minus_one_) continue;
      inserts_minus_one_ = op;
      inserts_minus_one_->outcome = Outcome::fail;
      inserts_minus_one_->key.reset();
    }
  }

  // The verdict, and the number of operations that were left. `which` has indices in the history.
  Result<std::pair<Judgement, std::size_t>> decide(const std::vector<std::size_t>& which, const Limits& limits) const {
    std::map<std::optional<std::string>, std::vector<std::size_t>> by_key;
    for (const std::size_t i : which) by_key[history_.operations[i].key].push_back(i);
    Partitions all;
    for (const auto& [key, operations] : by_key) {
      History part;
      for (const std::size_t i : operations) {
        part.operations.push_back(history_.operations[i]);
        part.operations.back().key.reset();
      }
      if (inserts_minus_one_) part.operations.push_back(*inserts_minus_one_);
      const auto log = log_of(kind_, part);
      if (!log.ok()) return log.error();
      auto partitions =
          kind_ == Kind::set ? partition(SetModel(*log), log->history()) : partition(CollectionModel(*log), log->history());
      if (!partitions.ok()) return partitions.error();
      for (auto& p : *partitions) {
        for (CompactOp& op : p.ops) op.origin = static_cast<std::uint32_t>(operations[log->origin(op.origin)]);
        all.push_back(std::move(p));
      }
    }
    return detail::search_sequential(all, history_, limits);
  }

  // Finds a value that was taken more often than it was inserted. Returns its insertions and takes, or nothing.
  std::vector<std::size_t> taken_too_often(const std::vector<std::size_t>& which) const {
    if (kind_ == Kind::set) return {};
    std::map<std::string, std::vector<std::size_t>> inserts;
    std::map<std::string, std::vector<std::size_t>> takes;
    for (const std::size_t i : which) {
      const auto method = method_named(kind_, history_.operations[i].f);
      if (!method) return {};
      if (method == Method::insert) inserts[group_of(i)].push_back(i);
      if (method == Method::take) takes[group_of(i)].push_back(i);
    }
    for (auto& [value, taken] : takes) {
      if (!value.starts_with("value ")) continue;
      std::vector<std::size_t> core = inserts[value];
      if (taken.size() <= core.size()) continue;
      taken.resize(core.size() + 1);
      core.insert(core.end(), taken.begin(), taken.end());
      return core;
    }
    return {};
  }

  // Drops whole values, and operations that change nothing, while the rest still has no order. This is safe, because an order of
  // the whole history also orders the rest.
  std::vector<std::size_t> core(std::vector<std::size_t> which, std::uint64_t budget) const {
    std::map<std::string, std::vector<std::size_t>> groups;
    for (const std::size_t i : which) groups[group_of(i)].push_back(i);
    for (const auto& [name, group] : groups) {
      std::vector<std::size_t> rest;
      std::set_difference(which.begin(), which.end(), group.begin(), group.end(), std::back_inserter(rest));
      if (rest.empty() || budget == 0) continue;
      const auto judged = decide(rest, {budget, std::size_t{64} << 20U, 0});
      if (!judged.ok()) continue;
      budget -= std::min(budget, judged->first.steps + rest.size());
      if (judged->first.verdict == Verdict::invalid) which = std::move(rest);
    }
    return which;
  }

 private:
  std::string group_of(std::size_t i) const {
    const Operation& op = history_.operations[i];
    const Method method = *method_named(kind_, op.f);
    const bool takes = method == Method::take || method == Method::peek;
    const bool found_none = op.output.is_nil() || (!inserts_minus_one_ && op.output == Value(std::int64_t{-1}));
    if (method == Method::peek || method == Method::contains || (takes && (op.outcome != Outcome::ok || found_none))) {
      return "alone " + std::to_string(i);
    }
    return "value " + op.key.value_or("") + "\n" + (takes ? op.output : op.input).to_json();
  }

  Kind kind_;
  const History& history_;
  std::optional<Operation> inserts_minus_one_;
};

}  // namespace

Result<Judgement> judge_sequential(Kind kind, const History& history, const Limits& limits) {
  const Collections collections(kind, history);
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    if (history.operations[i].outcome != Outcome::fail) all.push_back(i);
  }
  if (std::vector<std::size_t> core = collections.taken_too_often(all); !core.empty()) {
    const std::size_t last = core.back();
    return detail::unexplained(history, std::move(core), last);
  }
  auto decided = collections.decide(all, limits);
  if (!decided.ok()) return decided.error();
  auto& [out, left] = *decided;
  if (out.verdict == Verdict::undecided) out.explanation = detail::left_open(out.steps, left, all.size(), limits);
  if (out.verdict != Verdict::invalid) return std::move(out);
  std::vector<std::size_t> core = collections.core(std::move(all), limits.core_steps);
  // Blames the last successful operation that is not an insertion.
  std::size_t failing = core.back();
  for (const std::size_t i : core) {
    if (history.operations[i].outcome == Outcome::ok && method_named(kind, history.operations[i].f) != Method::insert) failing = i;
  }
  Judgement evidence = detail::unexplained(history, std::move(core), failing);
  evidence.steps = out.steps;
  return evidence;
}

}  // namespace sim::check::objects
