#include "tools/replay/stopped_run.hpp"

#include <algorithm>

#include "tools/host/os/program_context.hpp"
#include "tools/host/report/running.hpp"

namespace sim::cli {

StoppedRun::Checkpoints StoppedRun::checkpoints_for(const OpenedBundle& opened) {
  constexpr std::uint64_t kCostOfCopy = 100;  // of a small world, as in check::Costs
  const auto is_slow = [](const SystemPlan& system) { return system.protocol->costs.event > kCostOfCopy; };
  const auto has_programs = [](const SystemPlan& system) { return system.protocol->programs != nullptr; };
  if (std::ranges::any_of(opened.scenario.systems, is_slow)) return Checkpoints::each_event;
  // A World alone knows no interventions, and its programs would begin anew from each checkpoint.
  const bool can_resume = opened.decisions.interventions.empty() && std::ranges::none_of(opened.scenario.systems, has_programs);
  return can_resume ? Checkpoints::spaced : Checkpoints::none;
}

StoppedRun::StoppedRun(const OpenedBundle& opened, StopAt stop, StoredEvents& stored)
    : opened_(opened),
      programs_(context_or_default(opened.scenario.program_context)),
      stored_(stored),
      limit_(stop),
      checkpoints_(checkpoints_for(opened)),
      first_(opened.run()) {
  constexpr std::size_t kComparedIfFast = 1000;  // to print such an event takes longer than to handle it
  stored_.expect(stop, checkpoints_ == Checkpoints::each_event ? SIZE_MAX : kComparedIfFast);
  World& world = first_.world();
  const auto until = static_cast<double>(std::min(stop.time.ns, opened.scenario.duration.ns));
  Progress progress;
  last_.resize(world.size());
  world.watch(this);
  while (first_.step() && !programs_->halts_programs) {
    note_event();
    const std::uint64_t events = index(stop_.event);
    if (events == limit_.event) programs_->halts_programs = true;
    if (events % 16 == 0) progress.show(static_cast<double>(world.now().ns), until, events, "events");
  }
  world.watch(nullptr);
  programs_->halts_programs = false;
  if (world.counters().events == index(stop_.event)) end_ = world.now();
  node_names_ = world.directory().node_names;
  node_names_.resize(last_.size());
}

// An event's record precedes its handler.
void StoppedRun::write(const Record& record) {
  if (record.kind > RecordKind::fault) return;
  if (record.at > limit_.time) programs_->halts_programs = true;
  stored_.compare(record, first_.world().directory().node_names);
}

void StoppedRun::note_event() {
  const World& world = first_.world();
  const Step& step = world.last();
  const std::uint64_t events = index(step.event);
  const std::uint64_t spacing = std::max<std::uint64_t>({1024, 4 * world.size(), events / 32});
  const bool is_due = checkpoints_ == Checkpoints::spaced && events >= (stop_.after ? stop_.after->counters().events : 0) + spacing;
  stop_.event = step.event;
  stop_.before = stop_.after;
  if (is_due || checkpoints_ == Checkpoints::each_event || events == limit_.event || first_.violated())
    stop_.after = std::make_shared<const World>(world);
  last_.resize(world.size());
  const bool is_fault = step.kind == EventKind::fault;
  for (const NodeId node : is_fault ? world.fault_hit(static_cast<std::uint32_t>(step.fault)) : std::span(&step.node, 1))
    last_[index(node)] = stop_;
}

Run& StoppedRun::seek(const Checkpoint& checkpoint, std::uint64_t events) {
  if (!checkpoint) {
    if (!second_ || second_->world().counters().events > events) second_ = opened_.run({.claims = false, .history = false});
    advance(*second_, events);
    return *second_;
  }
  const std::uint64_t current = first_.world().counters().events;
  const bool is_on_the_way = has_gone_back_ && checkpoint->counters().events < current && current <= events;
  if (!is_on_the_way) {
    first_.forget_claims();
    first_.world() = *checkpoint;
    has_gone_back_ = true;
  }
  advance(first_, events);
  return first_;
}

Look StoppedRun::look_at_last_event(std::span<const NodeId> nodes) {
  const Place& place = last_[index(nodes.front())];
  Run& before = seek(place.before, index(place.event) - 1);
  if (checkpoints_ != Checkpoints::each_event) return look_at_next(before, nodes);
  std::vector<Value> states;
  for (const NodeId node : nodes) states.push_back(node_state(before, node));
  programs_->halts_programs = true;
  Look look{.event = look_at_next(before, {}).event, .asides = {}, .nodes = {}};
  programs_->halts_programs = false;
  const Run& after = seek(place.after, index(place.event));
  for (std::size_t i = 0; i < nodes.size(); ++i)
    look.nodes.push_back({nodes[i], differences(states[i], node_state(after, nodes[i]))});
  return look;
}

}  // namespace sim::cli
