#include "sim/consistency/sequential.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/consistency/judge.hpp"
#include "sim/consistency/sequential_search.hpp"
#include "sim/consistency/workloads/common.hpp"

namespace sim::check {

namespace {

bool reads_value(const Operation& op) { return op.f == "read" || op.f == "get"; }
// Whether a cas found another value than the expected one.
bool refused_cas(const Operation& op) { return op.f == "cas" && op.output == Value(false); }

// The value after a write or a cas, and the value that a read or a cas requires. nullptr if there is none.
const Value* left_by(const Operation& op) {
  if (op.f == "write" || op.f == "put") return &op.input;
  const Value::List* pair = op.f == "cas" ? op.input.list() : nullptr;
  return pair != nullptr && pair->size() == 2 ? &(*pair)[1] : nullptr;
}
const Value* needed_by(const Operation& op) {
  if (reads_value(op)) return &op.output;
  const Value::List* pair = op.f == "cas" ? op.input.list() : nullptr;
  return pair != nullptr && pair->size() == 2 ? pair->data() : nullptr;
}

std::string keyed(const Operation& op, const Value& value) { return op.key.value_or("") + "\n" + value.to_json(); }

History restricted(const History& history, const std::vector<std::size_t>& indices) {
  History part;
  part.initial = history.initial;
  part.nil_reads_match_any = history.nil_reads_match_any;
  for (const std::size_t i : indices) part.operations.push_back(history.operations[i]);
  return part;
}

// The verdict without its evidence, and the smallest number of operations that were left.
Result<std::pair<Judgement, std::size_t>> decide(ModelName model, const History& history, const Limits& limits) {
  if (model == ModelName::multi_register) {
    auto partitions = partition(MultiRegister(history), history);
    if (!partitions.ok()) return partitions.error();
    return detail::search_sequential(*partitions, history, limits);
  }
  auto partitions = partition_values(model, history);
  if (!partitions.ok()) return partitions.error();
  return detail::search_sequential(*partitions, history, limits);
}

// Makes the core small. It only drops operations that cannot make a valid history invalid: whole keys, reads, and writes of values
// that no other operation requires.
class SmallCore {
 public:
  /// `rows`: the operations that are a contradiction.
  SmallCore(ModelName model, const History& history, const std::vector<std::size_t>& rows, std::uint64_t budget)
      : model_(model), history_(history), budget_(budget) {
    for (const std::size_t i : rows) {
      if (history.operations[i].outcome != Outcome::fail) core_.push_back(i);
    }
  }

  std::vector<std::size_t> find() {
    drop_keys();
    for (std::size_t chunk = std::max<std::size_t>(1, core_.size() / 2); budget_ > 0; chunk /= 2) {
      for (std::size_t at = 0; at < core_.size() && budget_ > 0;) {
        if (!without(at, chunk)) at += chunk;
      }
      if (chunk == 1) break;
    }
    return core_;
  }

  // The operation to blame: one whose result, if it were unknown, would leave no contradiction. Reads come first, then what
  // returned something, and later operations come before earlier ones.
  std::size_t failing() const {
    constexpr std::size_t few = 64;
    std::vector<std::size_t> order(core_.rbegin(), core_.rend());
    const auto rank = [&](std::size_t i) {
      const Operation& op = history_.operations[i];
      return reads_value(op) ? 0 : op.output.is_nil() ? 2 : 1;
    };
    std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) { return rank(a) < rank(b); });
    if (core_.size() > few) return order.front();
    for (const std::size_t i : order) {
      History part = restricted(history_, core_);
      Operation& op = part.operations[static_cast<std::size_t>(std::find(core_.begin(), core_.end(), i) - core_.begin())];
      if (op.outcome != Outcome::ok) continue;
      op.outcome = Outcome::info;
      op.returned = Operation::kNever;
      op.output = Value();
      const auto judged = decide(model_, part, {10'000, std::size_t{1} << 20U, 0});
      if (judged.ok() && judged->first.verdict == Verdict::valid) return i;
    }
    return order.front();
  }

 private:
  // A valid history stays valid if all operations of some keys are left out.
  void drop_keys() {
    std::vector<std::optional<std::string>> keys;
    for (const std::size_t i : core_) keys.push_back(history_.operations[i].key);
    std::sort(keys.begin(), keys.end());
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    for (std::size_t chunk = (keys.size() + 1) / 2; keys.size() > 1 && budget_ > 0; chunk = (chunk + 1) / 2) {
      for (std::size_t at = 0; at < keys.size() && budget_ > 0;) {
        const auto from = keys.begin() + static_cast<std::ptrdiff_t>(at);
        const auto to = keys.begin() + static_cast<std::ptrdiff_t>(std::min(keys.size(), at + chunk));
        std::vector<std::size_t> kept;
        for (const std::size_t i : core_) {
          if (!std::binary_search(from, to, history_.operations[i].key)) kept.push_back(i);
        }
        if (still_invalid(std::move(kept))) {
          keys.erase(from, to);
        } else {
          at += chunk;
        }
      }
      if (chunk == 1) break;
    }
  }

  bool without(std::size_t at, std::size_t chunk) {
    std::vector<std::size_t> kept;
    std::vector<std::string> looked_for;
    const std::size_t end = std::min(core_.size(), at + chunk);
    for (std::size_t i = 0; i < core_.size(); ++i) {
      const Operation& op = history_.operations[core_[i]];
      if (i >= at && i < end && (reads_value(op) || refused_cas(op))) continue;
      kept.push_back(core_[i]);
      if (const Value* value = needed_by(op); value != nullptr) looked_for.push_back(keyed(op, *value));
    }
    if (plain(kept)) {
      std::sort(looked_for.begin(), looked_for.end());
      std::vector<std::size_t> fewer;
      for (const std::size_t i : kept) {
        const Operation& op = history_.operations[i];
        const bool inside = std::binary_search(core_.begin() + static_cast<std::ptrdiff_t>(at),
                                               core_.begin() + static_cast<std::ptrdiff_t>(end), i);
        const Value* left = left_by(op);
        if (inside && left != nullptr && !std::binary_search(looked_for.begin(), looked_for.end(), keyed(op, *left))) continue;
        fewer.push_back(i);
      }
      kept = std::move(fewer);
    }
    return still_invalid(std::move(kept));
  }

  // Whether these operations alone are a contradiction. If so, they are the new core.
  bool still_invalid(std::vector<std::size_t> kept) {
    if (kept.size() == core_.size() || kept.empty()) return false;
    const auto judged = decide(model_, restricted(history_, kept), {budget_, std::size_t{64} << 20U, 0});
    if (!judged.ok()) return false;
    budget_ -= std::min(budget_, judged->first.steps + kept.size());
    if (judged->first.verdict != Verdict::invalid) return false;
    core_ = std::move(kept);
    return true;
  }

  // Whether every operation reads or writes one whole value.
  bool plain(const std::vector<std::size_t>& rows) const {
    return model_ != ModelName::multi_register && std::all_of(rows.begin(), rows.end(), [&](std::size_t i) {
             const Operation& op = history_.operations[i];
             return !refused_cas(op) && (reads_value(op) || left_by(op) != nullptr);
           });
  }

  ModelName model_;
  const History& history_;
  std::uint64_t budget_;
  std::vector<std::size_t> core_;
};

// The causal past of operations. It follows from the order of each process, and from the write that each read saw.
class CausalPast {
 public:
  explicit CausalPast(const History& history) : history_(history) {}

  // The operations of a contradiction, with the read at the end. Empty if there is no contradiction, or if this method cannot
  // decide.
  std::vector<std::size_t> contradiction() {
    if (!collect()) return {};
    if (!thin_air_.empty()) return thin_air_;
    if (nodes_.size() * processes_.size() > kMost) return {};
    if (!clocks()) return cycle();
    for (std::uint32_t n = 0; n < nodes_.size(); ++n) {
      if (!nodes_[n].read) continue;
      const std::uint32_t between = overwritten(n);
      if (between == kNoIndex) continue;
      std::vector<std::size_t> out;
      if (nodes_[n].from != kNoIndex) path(nodes_[n].from, between, out);
      path(between, n, out);
      std::sort(out.begin(), out.end());
      out.erase(std::unique(out.begin(), out.end()), out.end());
      out.erase(std::find(out.begin(), out.end(), nodes_[n].origin));
      out.push_back(nodes_[n].origin);
      return out;
    }
    return {};
  }

 private:
  static constexpr std::size_t kMost = std::size_t{1} << 22U;  // entries of clocks

  struct Node {
    std::size_t origin = 0;
    std::uint32_t process = 0;
    std::uint32_t sequence = 0;       // position in its process, from 1
    std::uint32_t before = kNoIndex;  // the operation before it in its process
    std::uint32_t key = 0;
    bool read = false;
    std::uint32_t from = kNoIndex;  // for a read: the write of its value
  };

  bool collect() {
    std::map<std::optional<std::string_view>, std::uint32_t> keys;  // a missing key differs from an empty one
    std::map<std::int64_t, std::uint32_t> last;                     // process -> its last node
    std::map<std::pair<std::uint32_t, std::string>, std::uint32_t> written;
    for (const std::uint32_t i : by_invocation(history_)) {
      const Operation& op = history_.operations[i];
      if (op.outcome == Outcome::fail || (op.outcome == Outcome::info && reads_value(op))) continue;
      if (!reads_value(op) && op.f != "write" && op.f != "put") return false;
      if (reads_value(op) && history_.nil_reads_match_any && op.output.is_nil()) continue;
      Node node;
      node.origin = i;
      node.read = reads_value(op);
      node.key = keys.emplace(op.key, static_cast<std::uint32_t>(keys.size())).first->second;
      const auto n = static_cast<std::uint32_t>(nodes_.size());
      const auto before = last.find(op.process);
      if (before != last.end()) node.before = before->second;
      if (op.outcome == Outcome::info || before == last.end()) {
        node.process = static_cast<std::uint32_t>(processes_.size());
        processes_.emplace_back();
      } else {
        node.process = nodes_[before->second].process;
      }
      if (op.outcome != Outcome::info) last[op.process] = n;
      processes_[node.process].push_back(n);
      node.sequence = static_cast<std::uint32_t>(processes_[node.process].size());
      if (!node.read) {
        if (op.input == history_.initial) return false;
        if (!written.emplace(std::pair(node.key, op.input.to_json()), n).second) return false;
      }
      nodes_.push_back(node);
    }
    for (Node& node : nodes_) {
      if (!node.read) continue;
      const Value& value = history_.operations[node.origin].output;
      const auto write = written.find({node.key, value.to_json()});
      if (write != written.end()) {
        node.from = write->second;
      } else if (value != history_.initial) {
        thin_air_ = {node.origin};
      }
    }
    return true;
  }

  // Computes for each node how many operations of each process are in its past. False if causality has a cycle.
  bool clocks() {
    const std::size_t p = processes_.size();
    clock_.assign(nodes_.size() * p, 0);
    std::vector<std::vector<std::uint32_t>> after(nodes_.size());
    std::vector<std::uint32_t> wait(nodes_.size(), 0);
    for (std::uint32_t n = 0; n < nodes_.size(); ++n) {
      for (const std::uint32_t b : {nodes_[n].before, nodes_[n].from}) {
        if (b == kNoIndex) continue;
        after[b].push_back(n);
        ++wait[n];
      }
    }
    std::vector<std::uint32_t> ready;
    for (std::uint32_t n = 0; n < nodes_.size(); ++n) {
      if (wait[n] == 0) ready.push_back(n);
    }
    for (std::size_t at = 0; at < ready.size(); ++at) {
      const std::uint32_t n = ready[at];
      clock_[n * p + nodes_[n].process] = nodes_[n].sequence;
      for (const std::uint32_t a : after[n]) {
        for (std::size_t q = 0; q < p; ++q) clock_[a * p + q] = std::max(clock_[a * p + q], clock_[n * p + q]);
        if (--wait[a] == 0) ready.push_back(a);
      }
    }
    waiting_ = std::move(wait);
    return ready.size() == nodes_.size();
  }

  std::vector<std::size_t> cycle() const {
    const auto stuck = std::find_if(waiting_.begin(), waiting_.end(), [](std::uint32_t w) { return w != 0; });
    auto n = static_cast<std::uint32_t>(stuck - waiting_.begin());
    std::vector<bool> seen(nodes_.size(), false);
    const auto back = [&](std::uint32_t m) {
      const Node& node = nodes_[m];
      return node.from != kNoIndex && waiting_[node.from] != 0 ? node.from : node.before;
    };
    for (; !seen[n]; n = back(n)) seen[n] = true;
    std::vector<std::size_t> out;
    std::uint32_t m = n;
    do {
      out.push_back(nodes_[m].origin);
      m = back(m);
    } while (m != n);
    // A read comes last, because the caller blames the last operation.
    for (std::size_t i = 0; i < out.size(); ++i) {
      if (reads_value(history_.operations[out[i]])) std::swap(out[i], out.back());
    }
    return out;
  }

  bool past(std::uint32_t a, std::uint32_t b) const {
    return a != b && nodes_[a].sequence <= clock_[b * processes_.size() + nodes_[a].process];
  }

  // A write of the same key that causality puts between a read and the write that it saw.
  std::uint32_t overwritten(std::uint32_t read) {
    for (std::uint32_t p = 0; p < processes_.size(); ++p) {
      const std::uint32_t known = clock_[read * processes_.size() + p];
      for (std::uint32_t s = known; s-- > 0;) {
        const std::uint32_t w = processes_[p][s];
        if (nodes_[w].read || nodes_[w].key != nodes_[read].key) continue;
        if (w == nodes_[read].from) break;
        if (nodes_[read].from == kNoIndex || past(nodes_[read].from, w)) return w;
        break;
      }
    }
    return kNoIndex;
  }

  // Adds the operations on a path from a to b. Of several steps in one process, it adds only the first and the last.
  void path(std::uint32_t a, std::uint32_t b, std::vector<std::size_t>& out) const {
    std::uint32_t n = b;
    out.push_back(nodes_[n].origin);
    while (n != a) {
      const Node& node = nodes_[n];
      if (node.process == nodes_[a].process && node.sequence > nodes_[a].sequence) {
        n = a;
      } else if (node.from != kNoIndex && (node.from == a || past(a, node.from))) {
        n = node.from;
      } else {
        n = node.before;
      }
      out.push_back(nodes_[n].origin);
    }
  }

  const History& history_;
  std::vector<Node> nodes_;
  std::vector<std::vector<std::uint32_t>> processes_;
  std::vector<std::uint32_t> clock_;
  std::vector<std::uint32_t> waiting_;
  std::vector<std::size_t> thin_air_;
};

// Finds a read of a value that no operation wrote. kNoIndex if there is none.
std::size_t read_from_thin_air(const History& history) {
  std::vector<std::string> left;
  for (const Operation& op : history.operations) {
    if (op.outcome == Outcome::fail || reads_value(op)) continue;
    const Value* value = left_by(op);
    if (value == nullptr) return kNoIndex;
    left.push_back(keyed(op, *value));
  }
  std::sort(left.begin(), left.end());
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    if (op.outcome != Outcome::ok || !reads_value(op) || op.output == history.initial) continue;
    if (op.output.is_nil() && history.nil_reads_match_any) continue;
    if (!std::binary_search(left.begin(), left.end(), keyed(op, op.output))) return i;
  }
  return kNoIndex;
}

// Finds reads that contradict causality. Valid if there are none, but this does not prove that the history is sequential.
Judgement causal_filter(ModelName model, const History& history) {
  Judgement none;
  none.verdict = Verdict::valid;
  none.steps = history.operations.size();
  if (model != ModelName::reg && model != ModelName::cas_register) return none;
  if (const std::size_t read = read_from_thin_air(history); read != kNoIndex) return detail::unexplained(history, {read}, read);
  auto rows = CausalPast(history).contradiction();
  if (rows.empty()) return none;
  const std::size_t failing = rows.back();
  Judgement out = detail::unexplained(history, std::move(rows), failing);
  out.steps = none.steps;
  return out;
}

}  // namespace

namespace detail {

Sessions sessions_of(const History& history, const std::vector<std::vector<CompactOp>>& partitions) {
  struct Step {
    std::int64_t process = 0;
    std::uint64_t invoked = 0;
    bool pending = false;
    SessionOp op;
  };
  std::vector<Step> placed;
  for (std::uint32_t p = 0; p < partitions.size(); ++p) {
    for (const CompactOp& op : partitions[p]) {
      const Operation& from = history.operations[op.origin];
      placed.push_back({from.process, from.invoked, op.ret == CompactOp::kPending, {op.origin, p, op.cls, from.invoked}});
    }
  }
  std::sort(placed.begin(), placed.end(),
            [](const Step& a, const Step& b) { return a.process != b.process ? a.process < b.process : a.invoked < b.invoked; });
  Sessions out;
  for (std::size_t i = 0; i < placed.size(); ++i) {
    if (i == 0 || placed[i].process != placed[i - 1].process) out.all.emplace_back();
    if (placed[i].pending) {
      const auto session = static_cast<std::uint32_t>(out.all.size() - 1);
      out.loose.push_back({placed[i].op, session, static_cast<std::uint32_t>(out.all.back().size())});
    } else {
      out.all.back().push_back(placed[i].op);
    }
  }
  return out;
}

Judgement unexplained(const History& history, std::vector<std::size_t> core, std::size_t failing) {
  Judgement out;
  out.verdict = Verdict::invalid;
  std::sort(core.begin(), core.end());
  const Operation& op = history.operations[failing];
  const std::string key = op.key ? " of key " + workloads::shown(Value(*op.key)) : "";
  out.explanation = "the " + op.f + key + workloads::named(history, failing).substr(4 + op.f.size());
  if (!op.output.is_nil()) out.explanation += " returned " + workloads::shown(op.output);
  std::vector<std::string> places;
  places.reserve(core.size());
  const bool lines = history.operations[core.front()].call_line != 0;
  for (const std::size_t i : core) places.push_back(std::to_string(lines ? history.operations[i].call_line : i));
  const bool value = reads_value(op) || !(op.output.is_nil() || op.output == Value(true) || op.output == Value(false));
  out.explanation += core.size() == 1 ? (value ? ", which nothing had written" : "; no order allows that")
                                      : "; no order that keeps what each process did explains it: " +
                                            std::string(lines ? "lines " : "operations ") + workloads::listed(places);
  out.core = std::move(core);
  out.failing = failing;
  return out;
}

std::string left_open(std::uint64_t steps, std::size_t left, std::size_t operations, const Limits& limits) {
  return "all but " + std::to_string(left) + " of " + std::to_string(operations) + " operations are explained; the limit on " +
         (steps >= limits.steps ? "steps, " + std::to_string(limits.steps)
                                : "memory, " + std::to_string(limits.bytes >> 20U) + " MiB") +
         ", is reached";
}

}  // namespace detail

Result<Judgement> judge_sequential(ModelName model, const History& history, const Limits& limits) {
  Judgement filtered = causal_filter(model, history);
  if (filtered.verdict == Verdict::invalid) return filtered;
  // Every linearizable history is also sequential, and the check for linearizability often decides at once.
  constexpr std::uint64_t kGlance = 1'000'000;
  auto linear = judge_linearizable(model, history, {std::min(limits.steps, kGlance), limits.bytes, 0});
  if (!linear.ok()) return linear.error();
  if (linear->verdict == Verdict::valid) return *std::move(linear);
  const auto contradiction = [&](const std::vector<std::size_t>& rows, std::uint64_t steps) {
    SmallCore small(model, history, rows, limits.core_steps);
    std::vector<std::size_t> core = small.find();
    const std::size_t failing = small.failing();
    Judgement out = detail::unexplained(history, std::move(core), failing);
    out.steps = steps;
    return out;
  };
  std::vector<std::size_t> all;
  std::vector<std::size_t> suspect;  // the operations on the key that is not linearizable
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    all.push_back(i);
    if (linear->verdict == Verdict::invalid && history.operations[i].key == history.operations[linear->failing].key) {
      suspect.push_back(i);
    }
  }
  // One key may be a contradiction by itself. This is much quicker to find than an order of all keys.
  if (!suspect.empty() && suspect.size() < all.size()) {
    const auto alone = decide(model, restricted(history, suspect), {limits.steps / 4, limits.bytes / 4, 0});
    if (!alone.ok()) return alone.error();
    if (alone->first.verdict == Verdict::invalid) return contradiction(suspect, alone->first.steps);
  }
  auto decided = decide(model, history, limits);
  if (!decided.ok()) return decided.error();
  auto& [out, left] = *decided;
  if (out.verdict == Verdict::undecided) {
    out.explanation = detail::left_open(out.steps, left, history.operations.size(), limits);
  }
  if (out.verdict != Verdict::invalid) return std::move(out);
  return contradiction(all, out.steps);
}

}  // namespace sim::check
