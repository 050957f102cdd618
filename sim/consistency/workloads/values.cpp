// Unique ids, queues that lose nothing, and comments that do not appear before the comments that they answer.
#include <algorithm>
#include <set>

#include "sim/consistency/workloads/common.hpp"
#include "sim/consistency/workloads/workloads.hpp"

namespace sim::check::workloads {

Result<Judgement> judge_unique_ids(const History& history) {
  Elements ids;
  std::vector<std::size_t> first;
  std::set<std::uint32_t> duplicated;
  Findings findings;
  std::size_t attempted = 0;
  std::size_t acknowledged = 0;
  std::optional<std::pair<std::int64_t, std::int64_t>> range;
  bool whole = true;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    if (op.f != "generate") continue;
    ++attempted;
    if (op.outcome != Outcome::ok) continue;
    ++acknowledged;
    if (const std::int64_t* n = op.output.integer()) {
      if (!range) range = {*n, *n};
      range = {std::min(range->first, *n), std::max(range->second, *n)};
    } else {
      whole = false;
    }
    // As in Clojure, 1 and 1.0 are two ids, though their JSON is the same here.
    const std::uint32_t id = ids.of(Value::List{op.output, Value(op.output.real() != nullptr)});
    if (id == first.size()) {
      first.push_back(i);
      continue;
    }
    duplicated.insert(id);
    findings.add(
        "duplicated", {first[id], i},
        named(history, i) + " returned " + shown(op.output) + ", which " + named(history, first[id]) + " had returned too");
  }
  std::vector<std::string> notes{std::to_string(attempted) + " attempted, " + std::to_string(acknowledged) + " acknowledged"};
  if (!duplicated.empty()) notes.push_back(counted(duplicated.size(), "id") + " not unique");
  if (range && whole) notes.push_back("from " + std::to_string(range->first) + " to " + std::to_string(range->second));
  return findings.judgement(history, Verdict::valid, std::move(notes));
}

namespace {

struct Flow {
  std::size_t attempts = 0;
  std::size_t enqueued = 0;
  std::size_t due = 0;  // number of these that must have come out
  std::size_t dequeued = 0;
  std::size_t enqueue = 0;  // the last enqueue that is due, or else the first attempt
  std::size_t dequeue = 0;
};

// The operations that put an element in or took it out.
std::vector<std::size_t> everything_about(const History& history, Elements& elements, std::uint32_t element) {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    const bool ok = op.outcome == Outcome::ok;
    if (op.f == "enqueue" ? elements.of(op.input) == element : op.f == "dequeue" && ok && elements.of(op.output) == element) {
      out.push_back(i);
    } else if (op.f == "drain" && ok) {
      const Value::List& list = *op.output.list();
      if (std::any_of(list.begin(), list.end(), [&](const Value& v) { return elements.of(v) == element; })) out.push_back(i);
    }
  }
  return out;
}

}  // namespace

Result<Judgement> judge_total_queue(const History& history) {
  Elements elements;
  std::vector<Flow> flows;
  // If queues are drained, an element that was enqueued after the last drain began may still be there.
  bool drains = false;
  std::uint64_t last_drain = 0;
  std::vector<std::size_t> drained;  // the last drain, if there is one
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    if (op.f != "drain") continue;
    drains = true;
    if (op.outcome != Outcome::ok || op.invoked < last_drain) continue;
    last_drain = op.invoked;
    drained = {i};
  }
  std::size_t perhaps = 0;                   // number of elements that dequeues with an unknown outcome may have taken
  std::optional<std::size_t> unknown_drain;  // it may have taken everything
  const auto flow = [&](const Value& value) -> Flow& {
    const std::uint32_t n = elements.of(value);
    if (n >= flows.size()) flows.resize(n + 1);
    return flows[n];
  };
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    if (op.f == "enqueue") {
      Flow& f = flow(op.input);
      ++f.attempts;
      const bool enqueued = op.outcome == Outcome::ok;
      const bool due = enqueued && (!drains || op.returned < last_drain);
      f.enqueued += enqueued ? 1 : 0;
      f.due += due ? 1 : 0;
      if (due || f.attempts == 1) f.enqueue = i;
    } else if (op.f == "dequeue" && op.outcome == Outcome::info) {
      ++perhaps;
    } else if (op.f == "dequeue" && op.outcome == Outcome::ok) {
      if (op.output.is_nil()) continue;  // the queue was empty
      Flow& f = flow(op.output);
      ++f.dequeued;
      f.dequeue = i;
    } else if (op.f == "drain" && op.outcome == Outcome::info) {
      unknown_drain = i;
    } else if (op.f == "drain" && op.outcome == Outcome::ok) {
      if (op.output.list() == nullptr) return at(history, i, "a drain should return the list of what it took out");
      for (const Value& value : *op.output.list()) {
        Flow& f = flow(value);
        ++f.dequeued;
        f.dequeue = i;
      }
    }
  }
  Findings findings;
  std::size_t sums[5] = {};  // attempted, acknowledged, came out, duplicated, recovered
  std::size_t unexpected = 0;
  std::size_t missing = 0;
  std::size_t left = 0;
  for (const Flow& f : flows) {
    missing += f.due - std::min(f.due, f.dequeued);
    left += f.enqueued - std::min(f.enqueued, std::max(f.due, f.dequeued));
  }
  for (std::uint32_t n = 0; n < flows.size(); ++n) {
    const Flow& f = flows[n];
    const std::size_t ok = std::min(f.attempts, f.dequeued);
    sums[0] += f.attempts;
    sums[1] += f.enqueued;
    sums[2] += ok;
    sums[3] += f.attempts == 0 ? 0 : f.dequeued - ok;
    sums[4] += ok - std::min(ok, f.enqueued);
    if (f.attempts == 0) {
      unexpected += f.dequeued;
      findings.add("unexpected", {f.dequeue},
                   named(history, f.dequeue) + " returned " + elements.name(n) + ", which nobody tried to enqueue");
    } else if (f.due > f.dequeued && missing > perhaps && !unknown_drain) {
      std::vector<std::size_t> involved = everything_about(history, elements, n);
      involved.insert(involved.end(), drained.begin(), drained.end());
      involved.push_back(f.enqueue);
      findings.add("lost", std::move(involved),
                   elements.name(n) + " was enqueued by " + named(history, f.enqueue) + " and never came out" +
                       (f.dequeued == 0 ? "" : " as often as it went in"));
    }
  }
  std::vector<std::string> notes{counted(sums[0], "enqueue") + " attempted, " + std::to_string(sums[1]) + " acknowledged, " +
                                 std::to_string(sums[2]) + " came out"};
  if (missing > perhaps && !unknown_drain) notes.push_back(std::to_string(missing - perhaps) + " lost");
  if (left > 0) notes.push_back(std::to_string(left) + " may still be there: no drain began after they were enqueued");
  if (missing > 0 && perhaps > 0) {
    notes.push_back(std::to_string(std::min(missing, perhaps)) + " that dequeues of unknown outcome may have taken out");
  }
  if (unexpected != 0) notes.push_back(std::to_string(unexpected) + " unexpected");
  if (sums[3] != 0) notes.push_back(std::to_string(sums[3]) + " duplicated: came out more often than they can have gone in");
  if (sums[4] != 0)
    notes.push_back(std::to_string(sums[4]) + " recovered: the outcome of their enqueues was unknown, and they came out");
  const bool told = !unknown_drain || missing + left == 0;
  Judgement out = findings.judgement(history, told ? Verdict::valid : Verdict::undecided, std::move(notes));
  if (out.verdict == Verdict::undecided) {
    out.explanation = named(history, *unknown_drain) + " has an unknown outcome: what it took out cannot be told";
  }
  return out;
}

Result<Judgement> judge_comments(const History& history) {
  // The writes by their completions. Assume that a read has an element. Then it must also have all writes that completed before the
  // write of this element began.
  std::vector<std::size_t> writes;
  std::map<std::string, std::size_t> write_of;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    if (op.f != "write") continue;
    // If an element was written again, the read may have it from the first write. A write that failed counts only if it is alone.
    const auto [place, fresh] = write_of.emplace(op.input.to_json(), i);
    if (!fresh && history.operations[place->second].outcome == Outcome::fail) place->second = i;
    if (op.outcome == Outcome::ok) writes.push_back(i);
  }
  std::sort(writes.begin(), writes.end(),
            [&](std::size_t a, std::size_t b) { return history.operations[a].returned < history.operations[b].returned; });
  Findings findings;
  std::size_t reads = 0;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& op = history.operations[i];
    if (op.f != "read" || op.outcome != Outcome::ok) continue;
    const Value::List* list = op.output.list();
    // A key is no list: [[1, 2], [3, 4]] has two elements that are pairs.
    const bool pair = list != nullptr && list->size() == 2 && list->front().list() == nullptr && list->back().list() != nullptr;
    const std::string key = pair ? list->front().to_json() : std::string();
    if (pair) list = list->back().list();
    if (list == nullptr) return at(history, i, "a read of comments should return a list");
    ++reads;
    std::set<std::string> seen;
    std::size_t latest = ~std::size_t{0};  // of the elements in the read, the write that began last
    for (const Value& value : *list) {
      std::string text = pair ? "[" + key + "," + value.to_json() + "]" : value.to_json();
      const auto write = write_of.find(text);
      seen.insert(std::move(text));
      if (write == write_of.end()) continue;
      if (latest == ~std::size_t{0} || history.operations[latest].invoked < history.operations[write->second].invoked) {
        latest = write->second;
      }
    }
    if (latest == ~std::size_t{0}) continue;
    for (const std::size_t w : writes) {
      const Operation& write = history.operations[w];
      if (write.returned > history.operations[latest].invoked) break;
      const Value::List* parts = write.input.list();
      if (pair && (parts == nullptr || parts->size() != 2 || parts->front().to_json() != key)) continue;
      if (seen.count(write.input.to_json()) != 0) continue;
      findings.add("causal-reverse", {w, latest, i},
                   named(history, i) + " has " + shown(history.operations[latest].input) + " and misses " + shown(write.input) +
                       ", whose write had completed before that of " + shown(history.operations[latest].input) + " began");
    }
  }
  return findings.judgement(history, Verdict::valid, {counted(reads, "read")});
}

}  // namespace sim::check::workloads
