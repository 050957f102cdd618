#include "sim/explain/scene.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "sim/core/scan.hpp"

namespace sim::story {

namespace {

void find_conflicts(const Timeline& timeline, Scene& scene) {
  // What a read has returned may be all that the store holds.
  constexpr std::size_t kMaxClueBytes = 40;
  // Of more, most only explain that value. The message names the others by their times.
  constexpr std::size_t kMaxConflicts = 4;
  const Timeline::Claim& violation = *scene.violation;
  for (const Timeline::Conflict& conflict : violation.conflicts) {
    const auto found = std::ranges::find(timeline.operations, conflict.event, &Timeline::Operation::begin_event);
    const bool matters = found != timeline.operations.end() && (violation.conflicts.size() <= kMaxConflicts ||
                                                                scan::contains(violation.message, " " + to_text(found->end)));
    scene.conflicts.push_back(matters ? static_cast<std::uint32_t>(found - timeline.operations.begin()) : Timeline::kNone);
    if (!matters) continue;
    scene.last_event = std::max({scene.last_event, found->begin_event, found->end_event});
    scene.moments.push_back(found->end_event == 0 ? found->begin : found->end);
    for (const std::string& text : {found->input, found->output}) {
      if (text.size() <= kMaxClueBytes) scene.clues.add(text);
    }
  }
}

void find_named_nodes(const Timeline& timeline, Scene& scene) {
  const Timeline::Claim& violation = *scene.violation;
  for (std::size_t i = 0; i < timeline.nodes.size(); ++i) {
    const std::string& name = timeline.nodes[i].name;
    scene.is_named[i] = name == violation.node || std::ranges::count(violation.nodes, name) > 0 || scene.clues.has_word(name);
  }
}

/// When the requests began to fail that still fail in the end. Nothing: none does.
std::optional<Time> onset_of_failures(const Timeline& timeline, Time end) {
  // A client of a store sends a new request each time. One of HTTP repeats each of its own.
  std::map<std::tuple<std::uint32_t, std::string_view, std::string_view>, std::optional<Time>> failing_since;
  for (const Timeline::Operation& operation : timeline.operations) {
    const bool is_under_way = operation.end_event == 0 && end - operation.begin < 1_s;
    if (operation.begin > end || is_under_way) continue;
    const bool is_http = !operation.function.empty() && scan::is_upper(operation.function.front());
    std::optional<Time>& since =
        is_http ? failing_since[{operation.node, operation.function, operation.input}] : failing_since[{operation.node, {}, {}}];
    since = operation.outcome == "ok" ? std::nullopt : std::optional(since.value_or(operation.begin));
  }
  std::optional<Time> onset;
  for (const auto& [request, since] : failing_since) {
    if (since) onset = std::min(*since, onset.value_or(*since));
  }
  return onset;
}

/// When a node that the violation names has sent or got its last message.
std::optional<Time> onset_of_silence(const Timeline& timeline, std::span<const Entry> entries, const Scene& scene) {
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
    if (entry->kind != EntryKind::message || entry->event > scene.last_event) continue;
    if (scene.is_named[entry->node] || scene.is_named[timeline.messages[entry->item].from]) return entry->at;
  }
  return std::nullopt;
}

Duration distance_between(const Timeline::Fault& fault, Time moment) {
  if (moment < fault.begin) return fault.begin - moment;
  return moment > fault.end ? moment - fault.end : Duration{};
}

/// A disk reports what it has lost when its node starts again.
bool has_lost_data(const Timeline& timeline, const Timeline::Fault& fault) {
  return fault.type() == FaultKind::crash && std::ranges::any_of(timeline.losses, [&](const Timeline::Loss& loss) {
           return fault.hits(loss.node) && distance_between(fault, timeline.event(loss.event).at) < 1_s;
         });
}

// The nearer to a moment of the scene, the more likely. One that takes data or a named node counts as nearer.
void rank_faults(const Timeline& timeline, std::span<const Entry> entries, Scene& scene) {
  std::set<std::uint32_t> begun;
  for (const Entry& entry : entries) {
    if (entry.kind == EntryKind::fault && entry.event <= scene.last_event) begun.insert(timeline.fault_events[entry.item].fault);
  }
  std::multimap<Duration, std::uint32_t> by_distance;
  for (auto number = begun.rbegin(); number != begun.rend(); ++number) {
    const Timeline::Fault& fault = timeline.faults[*number];
    Duration distance = Duration::longest();
    for (const Time moment : scene.moments) distance = std::min(distance, distance_between(fault, moment));
    const auto is_named = [&](std::uint32_t node) { return node < scene.is_named.size() && scene.is_named[node]; };
    if (std::ranges::any_of(fault.nodes, is_named) || std::ranges::any_of(fault.others, is_named)) distance = distance / 2;
    if (has_lost_data(timeline, fault)) distance = distance / 4;
    if (fault.begin == Time{} && fault.type() != FaultKind::partition) distance = distance + 1_s;  // it is near to everything
    by_distance.emplace(distance, *number);
  }
  for (const auto& [distance, number] : by_distance) scene.faults.push_back(number);
}

}  // namespace

const Timeline::Claim* first_violated(const Timeline& timeline) {
  if (const Timeline::Claim* violation = timeline.violation()) return violation;
  const auto violated = std::ranges::find(timeline.claims, std::string_view("violated"), &Timeline::Claim::status);
  return violated == timeline.claims.end() ? nullptr : &*violated;
}

Scene scene_of(const Timeline& timeline, std::span<const Entry> entries) {
  Scene scene{.violation = first_violated(timeline),
              .last_event = static_cast<std::uint32_t>(timeline.events.size()),
              .is_stall = false,
              .is_named = std::vector<bool>(timeline.nodes.size()),
              .clues = Clues(timeline),
              .conflicts = {},
              .faults = {},
              .moments = {}};
  Time end = timeline.end;
  if (scene.violation != nullptr) {
    scene.is_stall = scene.violation->kind == "eventually";
    // Of other claims, the event is only where the end of the run has shown them to be false.
    if (scene.violation->event != 0 && scene.violation->kind != "promise") scene.last_event = scene.violation->event;
    if (scene.last_event != 0) end = timeline.event(scene.last_event).at;
    std::string_view message = scene.violation->headline();
    scene.clues.add(scan::take_line(message));
    find_named_nodes(timeline, scene);
    find_conflicts(timeline, scene);
  }
  std::optional<Time> onset;
  if (scene.is_stall) onset = onset_of_failures(timeline, end);
  if (scene.is_stall && !onset) onset = onset_of_silence(timeline, entries, scene);
  scene.moments.push_back(onset.value_or(end));
  rank_faults(timeline, entries, scene);
  return scene;
}

std::vector<const Timeline::Operation*> operations_in_conflict(const Timeline& timeline, const Scene& scene) {
  std::vector<const Timeline::Operation*> operations;
  for (const std::uint32_t number : scene.conflicts) {
    if (number != Timeline::kNone) operations.push_back(&timeline.operations[number]);
  }
  return operations;
}

bool involves_named_node(const Timeline& timeline, const Scene& scene, const Entry& entry) {
  if (const Timeline::Message* message = message_of(timeline, entry))
    return scene.is_named[message->from] || scene.is_named[message->to];
  return entry.node != Timeline::kNone && scene.is_named[entry.node];
}

}  // namespace sim::story
