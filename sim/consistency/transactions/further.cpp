#include "sim/consistency/transactions/further.hpp"

#include <algorithm>

#include "sim/consistency/transactions/explain.hpp"
#include "sim/consistency/transactions/infer.hpp"
#include "sim/consistency/transactions/weak.hpp"

namespace sim::check::transactions {

namespace {

/// Looks for what a model forbids beyond its base, in a log that satisfies the base.
class FurtherSearch {
 public:
  FurtherSearch(const Inferred& all, Kind kind, const Limits& limits) : all_(all), kind_(kind), limits_(limits) {}

  void run(const ElleModel& model) {
    const bool reads = model.base == Consistency::read_committed;
    switch (model.rule) {
      case ElleModel::Rule::none: return;
      case ElleModel::Rule::monotonic_view: return monotonic_view();
      case ElleModel::Rule::lost_update: return lost_updates();
      case ElleModel::Rule::single_rw: lost_updates(); return single_rw();
      case ElleModel::Rule::session_cycles: return ordered_cycles(Beyond::session, reads);
      case ElleModel::Rule::realtime_cycles: return ordered_cycles(Beyond::realtime, reads);
    }
  }

  std::vector<Finding> findings;
  std::string limit_reached;  ///< empty: the search was complete
  std::uint64_t steps = 0;

 private:
  static constexpr std::uint32_t kWriteEdges = bit(Why::ww) | kOrders;
  static constexpr std::uint32_t kCommittedEdges = kWriteEdges | bit(Why::wr);

  void monotonic_view() {
    WeakStudy study = judge_monotonic_view(all_, kind_, limits_);
    steps += study.steps;
    for (WeakFinding& found : study.findings) findings.push_back(std::move(found.finding));
    if (!study.undecided.empty()) limit_reached = std::move(study.explanation);
  }

  void lost_updates() {
    for (const Shown& shown : all_.shown.at(static_cast<std::size_t>(Anomaly::lost_update)).first)
      findings.push_back(explain_shown(all_, kind_, Anomaly::lost_update, shown));
  }

  void single_rw() {
    const Rule snapshots{.kinds = kCommittedEdges | bit(Why::rw), .no_adjacent_rw = true};
    cycles(name_of(Anomaly::g_single, Beyond::data), {.first = bit(Why::rw), .rest = {.kinds = kCommittedEdges}}, snapshots);
  }

  // A cycle is named after the least that it needs.
  void ordered_cycles(Beyond most, bool reads) {
    for (const Beyond beyond : {Beyond::session, Beyond::realtime}) {
      if (beyond > most || !findings.empty()) return;
      const Rule writes{.kinds = kWriteEdges, .beyond = beyond, .plain_ww = true};
      const Rule committed{.kinds = kCommittedEdges, .beyond = beyond, .plain_ww = true};
      cycles(name_of(Anomaly::g0, beyond), {.first = bit(Why::ww), .rest = writes}, writes);
      if (reads) cycles(name_of(Anomaly::g1c, beyond), {.first = bit(Why::wr), .rest = committed}, committed);
    }
  }

  // The components of `within` contain all cycles of the shape.
  void cycles(const std::string& name, const Shape& shape, const Rule& within) {
    std::uint64_t left = limits_.steps;
    const std::vector<Cycle> found = shortest_cycles(all_.graph, shape, components(all_.graph, within, {}), left);
    steps += limits_.steps - left;
    if (left == 0) limit_reached = "undecided: the limit of " + std::to_string(limits_.steps) + " steps was reached";
    for (std::size_t i = 0; i < std::min(found.size(), kMostTold); ++i)
      findings.push_back(explain_cycle(all_, kind_, name, found[i]));
  }

  const Inferred& all_;
  Kind kind_;
  Limits limits_;
};

}  // namespace

Result<Judgement> judge_further(const Log& log, Kind kind, const ElleModel& model, const Limits& limits,
                                const Assumptions& assume) {
  auto judged = judge(log, kind, model.base, limits, assume);
  if (!judged.ok()) return judged;
  // What the base allows, this model may forbid.
  const std::string allowed = ", which " + std::string(to_text(model.base)) + " allows: ";
  std::erase_if(judged->notes, [&](const std::string& note) { return note.find(allowed) != std::string::npos; });
  if (judged->verdict != Verdict::valid) return judged;

  Inferred all(log);
  if (assume.sequential_keys) all.session = Beyond::data;
  if (assume.linearizable_keys) all.realtime = Beyond::data;
  const auto inferred = kind == Kind::list_append ? infer_lists(all) : infer_registers(all);
  if (!inferred.ok()) return inferred.error();
  add_orders(all);
  all.graph.sort();
  FurtherSearch search(all, kind, limits);
  search.run(model);

  judged->steps += search.steps;
  if (!log.has_realtime && model.rule == ElleModel::Rule::realtime_cycles)
    judged->notes.emplace_back("the history has no real time: judged by the order of its sessions");
  if (!search.findings.empty()) {
    const Finding& first = search.findings.front();
    judged->verdict = Verdict::invalid;
    judged->explanation = first.explanation;
    judged->failing = first.operations.back();
    judged->core = first.operations;
    std::sort(judged->core.begin(), judged->core.end());
    judged->findings = std::move(search.findings);
  } else if (!search.limit_reached.empty()) {
    judged->verdict = Verdict::undecided;
    judged->explanation = std::move(search.limit_reached);
  } else if (!model.unchecked.empty()) {
    judged->assume("as in Elle, " + std::string(model.text) + " is judged without " + std::string(model.unchecked));
  }
  return judged;
}

}  // namespace sim::check::transactions
