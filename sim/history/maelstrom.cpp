#include "sim/history/maelstrom.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/consistency/linearizability_table.hpp"
#include "sim/consistency/workloads/common.hpp"
#include "sim/history/values.hpp"

namespace sim::check::workloads {

namespace {

// The values that a counter may have: sorted ranges that do not touch.
class PossibleSums {
 public:
  static constexpr std::size_t kMostRanges = 100'000;

  // False: a sum overflows.
  bool add(std::int64_t delta, bool surely) {
    if (!surely) {
      unknown_.push_back(delta);
    } else if (__builtin_add_overflow(sure_, delta, &sure_)) {
      return false;
    }
    // Every sum lies between these two.
    return !__builtin_add_overflow(delta < 0 ? least_ : most_, delta, delta < 0 ? &least_ : &most_);
  }

  // False: there are too many to list.
  bool settle() {
    ranges_ = {{sure_, sure_}};
    std::sort(unknown_.begin(), unknown_.end());
    for (const std::int64_t delta : unknown_) {
      std::vector<Range> all = ranges_;
      for (const Range& range : ranges_) all.emplace_back(range.first + delta, range.second + delta);
      std::inplace_merge(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(ranges_.size()), all.end());
      ranges_ = {all.front()};
      for (const Range& range : all) {
        std::int64_t& end = ranges_.back().second;
        if (range.first <= end || range.first - 1 == end) {
          end = std::max(end, range.second);
        } else {
          ranges_.push_back(range);
        }
      }
      if (ranges_.size() > kMostRanges) return false;
    }
    return true;
  }

  bool contains(std::int64_t sum) const {
    return std::any_of(ranges_.begin(), ranges_.end(),
                       [&](const Range& range) { return range.first <= sum && sum <= range.second; });
  }

  std::string text() const {
    std::vector<std::string> all;
    all.reserve(ranges_.size());
    for (const auto& [from, to] : ranges_) all.push_back(std::to_string(from) + (from == to ? "" : " to " + std::to_string(to)));
    return (all.size() > 1 ? "one of " : "") + listed(all);
  }

 private:
  using Range = std::pair<std::int64_t, std::int64_t>;
  std::int64_t sure_ = 0;
  std::int64_t least_ = 0;
  std::int64_t most_ = 0;
  std::vector<std::int64_t> unknown_;
  std::vector<Range> ranges_;
};

std::vector<std::size_t> final_reads_of(const History& history, const std::vector<bool>& closing, bool marked) {
  std::vector<std::size_t> out;
  std::set<std::int64_t> processes;
  for (std::size_t i = history.operations.size(); i-- > 0;) {
    const Operation& op = history.operations[i];
    if (!marked && (!op.is("read") || !processes.insert(op.process).second)) break;
    if (op.is("read") && op.outcome == Outcome::ok && (!marked || closing[i])) out.push_back(i);
  }
  std::reverse(out.begin(), out.end());
  return out;
}

// The elements that were put into sets, and when.
class Origins {
 public:
  explicit Origins(const History& history) {
    for (const Operation& op : history.operations) {
      if (op.is("read") && op.outcome == Outcome::ok) {
        const Value::List* pair = pair_of(op.output);
        pairs_ = pairs_ && pair != nullptr && pair->front().list() == nullptr && pair->back().list() != nullptr;
      }
      if (op.is("read") || op.outcome == Outcome::fail) continue;
      if (const Value::List* accesses = accesses_in(op.input)) {
        for (const Value& access : *accesses) {
          if (head_of(access).starts_with('w') && access.list()->size() == 3) put(op, about(access));
        }
      } else {
        put(op, op.input);
      }
    }
    std::sort(since_.begin(), since_.end());
  }

  bool empty() const { return since_.empty(); }

  // An element of the read that nothing had put there, or nullptr.
  const Value* stranger_in(const Operation& read) const {
    const Value::List* all = read.output.list();
    if (all == nullptr) return nullptr;
    const bool accesses = accesses_in(read.input) != nullptr;
    const bool pairs = pairs_ && !accesses;
    for (const Value& element : pairs ? *all->back().list() : *all) {
      if (accesses && (head_of(element).empty() || element.list()->size() != 3 || element.list()->back().is_nil())) continue;
      const bool known = accesses ? has(read, about(element))
                         : pairs  ? has(read, Value::List{all->front(), element})
                                  : has(read, element);
      if (!known) return &element;
    }
    return nullptr;
  }

 private:
  static Value about(const Value& access) { return Value::List{(*access.list())[1], (*access.list())[2]}; }
  static std::uint64_t digest(const Operation& op, const Value& element) {
    return digest_of_value(element) + (op.key ? hash_text(*op.key) : 0);
  }
  void put(const Operation& op, const Value& element) { since_.emplace_back(digest(op, element), op.invoked); }
  bool has(const Operation& read, const Value& element) const {
    const std::uint64_t wanted = digest(read, element);
    const auto first = std::lower_bound(since_.begin(), since_.end(), std::pair(wanted, std::uint64_t{0}));
    return first != since_.end() && first->first == wanted && first->second < read.returned;
  }

  bool pairs_ = true;                                           // every read returns [key, elements], for inputs [key, element]
  std::vector<std::pair<std::uint64_t, std::uint64_t>> since_;  // digest and position
};

}  // namespace

Judgement judge_echo(const History& history) {
  Findings findings;
  std::size_t open = 0;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    const Value* member = op.output.find(":echo") != nullptr ? op.output.find(":echo") : op.output.find("echo");
    if (op.returned == Operation::kNever) {
      ++open;
    } else if (op.outcome != Outcome::ok) {
      findings.add("unanswered", {i},
                   named(history, i) + " got no answer to " + shown(op.input) + "; Maelstrom wants one to every echo");
    } else if (op.output != op.input && (member == nullptr || *member != op.input)) {
      findings.add("wrong-echo", {i},
                   named(history, i) + " returned " + shown(member != nullptr ? *member : op.output) + " for " + shown(op.input));
    }
  }
  std::vector<std::string> notes;
  if (open > 0) notes.push_back(counted(open, "request") + " still open at the end");
  return findings.judgement(history, Verdict::valid, std::move(notes));
}

Result<Judgement> judge_final_reads(const History& history, const std::vector<bool>& closing) {
  std::map<std::optional<std::string>, PossibleSums> sums;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    PossibleSums& sum = sums[op.key];
    if (!op.is("add") || op.outcome == Outcome::fail) continue;
    if (op.input.integer() == nullptr) return at(history, i, "an add of a counter needs an integer");
    if (!sum.add(*op.input.integer(), op.outcome == Outcome::ok)) return at(history, i, "the counter overflows");
  }
  Judgement undecided;
  undecided.explanation = "the adds with an unknown outcome allow too many sums to list them";
  for (auto& [key, sum] : sums) {
    if (!sum.settle()) return undecided;
  }
  const bool marked = std::find(closing.begin(), closing.end(), true) != closing.end();
  const std::vector<std::size_t> reads = final_reads_of(history, closing, marked);
  undecided.explanation = "no final read succeeded: there is nothing to judge";
  if (reads.empty()) return undecided;
  Findings findings;
  for (const std::size_t i : reads) {
    const Operation& op = history.operations[i];
    if (op.output.integer() == nullptr) return at(history, i, "a read of a counter should return an integer");
    if (sums[op.key].contains(*op.output.integer())) continue;
    findings.add(
        "wrong-sum", {i},
        named(history, i) + " is final and returned " + shown(op.output) + ", though the adds sum up to " + sums[op.key].text());
  }
  return findings.judgement(history, Verdict::valid,
                            {"assumed: the counter begins at 0 and may lag, so only the " + counted(reads.size(), "read") +
                             (marked ? " marked as final" : " at the end") + " must be right (--model counter judges every read)"});
}

bool ends_with_final_reads(const History& history) {
  std::uint64_t last_add = 0;
  std::map<std::int64_t, const Operation*> last;  // by process
  for (const Operation& op : history.operations) {
    if (!op.is("read")) last_add = std::max(last_add, op.outcome == Outcome::ok ? op.returned : op.invoked);
    last[op.process] = &op;
  }
  const auto is_final = [&](const auto& it) { return it.second->is("read") && it.second->invoked > last_add; };
  const auto is_done = [&](const auto& it) { return it.second->outcome == Outcome::info || is_final(it); };
  return std::any_of(last.begin(), last.end(), is_final) && std::all_of(last.begin(), last.end(), is_done);
}

std::optional<std::uint64_t> start_of_last_polls(const History& history, const std::vector<bool>& closing) {
  std::optional<std::uint64_t> marked;
  std::optional<std::uint64_t> unmarked;
  bool crashed = false;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    if (op.is("send") || op.is("txn")) {
      crashed = false;
      unmarked.reset();
    }
    crashed = crashed || op.is("crash");
    if (op.is("assign") && i < closing.size() && closing[i]) marked = op.invoked;
    if (op.is("assign") && crashed) unmarked = op.invoked;
  }
  return marked ? marked : unmarked;
}

Result<Judgement> judge_committed_offsets(const History& history) {
  Findings findings;
  std::map<std::string, std::int64_t> highest;
  for (const Event& event : events_of(history)) {
    const Operation& op = history.operations[event.operation];
    const bool commits = event.invocation && op.is("commit_offsets") && op.outcome != Outcome::fail;
    const bool lists = !event.invocation && op.is("list_committed_offsets") && op.outcome == Outcome::ok;
    const Value& offsets = commits ? op.input : op.output;
    if ((!commits && !lists) || offsets.is_nil()) continue;
    const auto whole = [](const auto& member) { return member.second.integer() != nullptr; };
    if (offsets.map() == nullptr || !std::all_of(offsets.map()->begin(), offsets.map()->end(), whole)) {
      return at(history, event.operation, "a " + op.f + " should carry a map from keys to offsets");
    }
    for (const auto& [key, offset] : *offsets.map()) {
      std::int64_t& most = highest[key];  // 0 is where a consumer begins without a commit
      if (commits) most = std::max(most, *offset.integer());
      if (*offset.integer() <= most) continue;
      findings.add("uncommitted-offset", {event.operation},
                   named(history, event.operation) + " returned " + shown(offset) + " for key " + shown(Value(key)) +
                       ", though nobody had committed more than " + std::to_string(most));
    }
  }
  return findings.judgement(history, Verdict::valid, {});
}

Judgement judge_origins(const History& history) {
  const Origins origins(history);
  Findings findings;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    // Examples of long forks often leave out all writes.
    if (!op.is("read") || op.outcome != Outcome::ok || (origins.empty() && accesses_in(op.input) != nullptr)) continue;
    if (const Value* stranger = origins.stranger_in(op)) {
      findings.add("unexpected", {i},
                   named(history, i) + " returned " + shown(*stranger) + ", which nothing had put there by then");
    }
  }
  return findings.judgement(history, Verdict::valid, {});
}

}  // namespace sim::check::workloads
