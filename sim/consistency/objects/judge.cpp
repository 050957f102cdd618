#include "sim/consistency/objects/judge.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/consistency/judge.hpp"
#include "sim/consistency/objects/compact.hpp"
#include "sim/consistency/objects/models.hpp"

namespace sim::check::objects {

namespace {

Judgement judge_items(const Items& items) {
  switch (items.log().kind()) {
    case Kind::queue: return judge_queue(items);
    case Kind::stack: return judge_stack(items);
    case Kind::set:
    case Kind::priority_queue: break;
  }
  return judge_priority_queue(items);
}

std::optional<Judgement> judge_directly(const Log& log, const Limits& limits);

// The insertions and takes of a value up to some moment.
struct Flow {
  std::vector<std::size_t> in;   // rows of insertions that had begun
  std::vector<std::size_t> out;  // rows of takes that had ended
};

std::string times(std::size_t n) { return n == 1 ? "once" : n == 2 ? "twice" : std::to_string(n) + " times"; }

// Looks for a value that was taken more often than it was inserted. nullopt: there is none.
std::optional<Judgement> made_up(const Log& log, const Places& places) {
  std::vector<Keyed> events;  // at the same position, a beginning comes before an end
  for (std::uint32_t i = 0; i < log.size(); ++i) {
    const Row& row = log.rows()[i];
    if (row.method == Method::insert) events.push_back({std::uint64_t{places.call[i]} * 2, i});
    if (row.method != Method::insert && row.result == Result3::yes) events.push_back({std::uint64_t{places.ret[i]} * 2 + 1, i});
  }
  sort_by_key(events);
  ValueNumbers numbers(log);
  std::vector<Flow> flows;
  for (const Keyed& event : events) {
    const Row& row = log.rows()[event.index];
    const std::uint32_t number = numbers.of(row.value);
    if (number == flows.size()) flows.emplace_back();
    Flow& flow = flows[number];
    if (row.method == Method::insert) {
      flow.in.push_back(event.index);
      continue;
    }
    if (row.method == Method::take) flow.out.push_back(event.index);
    if (!flow.in.empty() && flow.in.size() >= flow.out.size()) continue;
    std::vector<std::size_t> rows = flow.in;
    rows.insert(rows.end(), flow.out.begin(), flow.out.end());
    rows.push_back(event.index);
    std::string why = log.value(row.value).to_json() + " came out ";
    if (flow.in.empty()) {
      why += log.when(event.index) + ", though nobody had begun to put it in";
    } else {
      why += times(flow.out.size()) + " up to " + log.moment(event.index) + ", though it had been put in only " +
             times(flow.in.size());
    }
    return violation(log, std::move(rows), event.index, std::move(why));
  }
  return std::nullopt;
}

// A linearizable history stays linearizable if all operations on some of its values are omitted. This omits values that were
// inserted several times, and values that an open take may have taken. If the rest is invalid, the whole history is. nullopt: the
// rest is valid, or nothing can be omitted.
std::optional<Judgement> judge_some(const Log& log, const Limits& limits) {
  ValueNumbers numbers(log);
  std::vector<std::pair<std::size_t, std::size_t>> flows;  // by value: number of insertions and takes
  bool pending = false;
  const auto about = [](const Row& row) { return row.method == Method::insert || row.result == Result3::yes; };
  for (const Row& row : log.rows()) {
    pending = pending || (row.method == Method::take && row.result == Result3::unknown);
    if (!about(row)) continue;
    const std::uint32_t number = numbers.of(row.value);
    if (number == flows.size()) flows.emplace_back();
    flows[number].first += row.method == Method::insert ? 1 : 0;
    flows[number].second += row.method == Method::take ? 1 : 0;
  }
  std::vector<std::size_t> kept;
  for (std::size_t i = 0; i < log.size(); ++i) {
    const Row& row = log.rows()[i];
    if (!about(row)) {
      if (row.result == Result3::no) kept.push_back(i);
      continue;
    }
    const auto& [in, out] = flows[numbers.of(row.value)];
    if (in == 1 && (out != 0 || !pending)) kept.push_back(i);
  }
  if (kept.empty() || kept.size() == log.size()) return std::nullopt;
  auto judged = judge_directly(log.part(kept), limits);
  if (!judged || judged->verdict != Verdict::invalid) return std::nullopt;
  for (std::size_t& i : judged->core) i = kept[i];
  judged->failing = kept[judged->failing];
  return judged;
}

// Judges a log without the general search. Takes that never returned may have done nothing, or may have taken a value that is left
// over. nullopt: it cannot decide.
std::optional<Judgement> judge_directly(const Log& log, const Limits& limits) {
  const Places places = places_of(log);
  if (log.kind() == Kind::set) return judge_set(log, places, limits);
  Items items(log, places);
  if (items.trouble() == Items::Trouble::repeated) {
    auto found = made_up(log, places);
    return found ? found : judge_some(log, limits);
  }
  if (items.trouble() == Items::Trouble::broken) {
    return violation(log, items.culprits(), items.failing(), items.explanation());
  }
  Judgement out = judge_items(items);
  if (out.verdict == Verdict::valid || items.pending_takes().empty()) return out;
  std::vector<std::uint32_t> left;
  for (std::uint32_t i = 0; i < items.all().size(); ++i) {
    if (items.all()[i].take == kNoIndex) left.push_back(i);
  }
  if (left.empty()) return out;
  // Gives the values that are left over to the open takes, in the order of their calls.
  std::sort(left.begin(), left.end(), [&](std::uint32_t a, std::uint32_t b) {
    return std::pair(items.all()[a].call, a) < std::pair(items.all()[b].call, b);
  });
  for (std::size_t i = 0; i < std::min(left.size(), items.pending_takes().size()); ++i) {
    items.give(left[i], items.pending_takes()[i]);
  }
  if (items.trouble() == Items::Trouble::none) {
    out = judge_items(items);
    if (out.verdict == Verdict::valid) return out;
  }
  return judge_some(log, limits);
}

Result<Judgement> search_for_it(const Log& log, const Limits& limits) {
  const History history = log.history();
  if (log.kind() == Kind::set) return judge_with(SetModel(log), history, limits);
  return judge_with(CollectionModel(log), history, limits);
}

// Makes a core small. It drops whole values, then peeks and operations that found the collection empty. The rest must still be
// invalid.
class Shrink {
 public:
  Shrink(const Log& log, Judgement& found, const Limits& limits) : log_(log), found_(found), budget_(limits.core_steps) {}

  void run() {
    std::map<std::int64_t, std::size_t> values;
    for (const std::size_t row : found_.core) ++values[log_.rows()[row].value];
    if (values.size() > 1) {
      for (const auto& [value, count] : values) {
        try_without([&, v = value](const Row& row) { return about(row) && row.value == v; });
      }
    }
    const std::vector<std::size_t> rows = found_.core;
    for (const std::size_t i : rows) {
      const Row& row = log_.rows()[i];
      const bool looks = row.method == Method::peek || row.method == Method::contains || row.result == Result3::no;
      if (looks) try_without([&](const Row& other) { return &other == &log_.rows()[i]; });
    }
  }

 private:
  static bool about(const Row& row) {
    return row.result == Result3::yes || (row.method != Method::take && row.method != Method::peek);
  }

  template <class Drop>
  void try_without(Drop&& drop) {
    std::vector<std::size_t> kept;
    for (const std::size_t i : found_.core) {
      if (!drop(log_.rows()[i])) kept.push_back(i);
    }
    if (kept.size() == found_.core.size() || kept.empty() || kept.size() > budget_) return;
    budget_ -= kept.size();
    const Log part = log_.part(kept);
    auto judged = judge_directly(part, {});
    if (!judged || judged->verdict != Verdict::invalid) return;
    for (std::size_t& i : judged->core) i = kept[i];
    judged->failing = kept[judged->failing];
    judged->steps = found_.steps;
    found_ = *std::move(judged);
  }

  const Log& log_;
  Judgement& found_;
  std::uint64_t budget_;
};

}  // namespace

Result<Judgement> judge(const Log& log, const Limits& limits) {
  auto out = judge_directly(log, limits);
  if (!out) return search_for_it(log, limits);
  if (out->steps == 0) out->steps = log.size();
  if (out->verdict == Verdict::invalid) Shrink(log, *out, limits).run();
  return *std::move(out);
}

Result<Judgement> judge(Kind kind, const History& history, const Limits& limits) {
  const auto log = log_of(kind, history);
  if (!log.ok()) return log.error();
  auto out = judge(*log, limits);
  if (!out.ok()) return out;
  for (std::size_t& i : out->core) i = log->origin(i);
  for (std::size_t& i : out->order) i = log->origin(i);
  if (out->verdict == Verdict::invalid) out->failing = log->origin(out->failing);
  return out;
}

}  // namespace sim::check::objects
