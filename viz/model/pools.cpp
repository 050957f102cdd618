#include "viz/model/pools.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace viz {

namespace {

using Run = sim::Timeline;

/// A process begins or ends on a machine.
struct Shift {
  std::uint32_t event = 0;
  std::uint32_t process = 0;
  std::uint32_t machine = 0;
  bool begins = false;
};

struct Placement {
  std::vector<std::set<std::uint32_t>> machines;  ///< by node: where it ever ran; empty: on a host of its own
  std::vector<Shift> shifts;                      ///< in their order
  bool pods = false;
};

/// The notes "SEAT runs on HOST, VERSION" by their events, as seats and machines.
std::multimap<std::uint32_t, std::pair<std::uint32_t, std::uint32_t>> seatings(const Run& run) {
  constexpr std::string_view kRunsOn = " runs on ";
  std::map<std::string_view, std::uint32_t> named;
  for (std::uint32_t n = 0; n < run.nodes.size(); ++n) named.emplace(run.nodes[n].name, n);
  std::multimap<std::uint32_t, std::pair<std::uint32_t, std::uint32_t>> out;
  for (const Run::Aside& aside : run.asides) {
    const std::string_view text = aside.text;
    const std::size_t at = aside.kind == sim::RecordKind::note ? text.find(kRunsOn) : std::string_view::npos;
    const auto seat = at == std::string_view::npos ? named.end() : named.find(text.substr(0, at));
    if (seat == named.end()) continue;
    const std::string_view rest = text.substr(at + kRunsOn.size());
    const auto host = named.find(rest.substr(0, rest.find(',')));
    if (host == named.end() || host->second != seat->second)
      out.emplace(aside.event, std::pair(seat->second, host == named.end() ? aside.node : host->second));
  }
  return out;
}

/// The node whose handler has started this one, if it is none of the scenario's.
std::uint32_t spawner_of(const Run& run, std::uint32_t node) {
  const std::uint32_t cause = run.by_node[node].empty() ? 0 : run.events[run.by_node[node].front()].cause;
  return cause == 0 || run.event(cause).node == node ? Run::kNone : run.event(cause).node;
}

Placement place_processes(const Run& run) {
  const auto seated = seatings(run);
  Placement out{.machines = std::vector<std::set<std::uint32_t>>(run.nodes.size()), .shifts = {}, .pods = !seated.empty()};
  // A timeline does not know a host that the scenario has named. It is then that of the node which starts the pods: the kubelet.
  std::set<std::string_view> kubelets;
  for (const auto& [event, seating] : seated) kubelets.insert(run.nodes[seating.second].system);
  for (std::uint32_t n = 0; n < run.nodes.size(); ++n) {
    if (run.nodes[n].system.find('/') == std::string::npos || spawner_of(run, n) == Run::kNone) continue;
    kubelets.insert(run.nodes[spawner_of(run, n)].system);
    out.pods = true;
  }
  std::vector<std::uint32_t> now(run.nodes.size(), Run::kNone);
  for (std::uint32_t n = 0; n < run.nodes.size(); ++n) {
    const std::uint32_t spawner = spawner_of(run, n);
    now[n] = run.nodes[n].host;
    if (now[n] == Run::kNone && spawner != Run::kNone && kubelets.contains(run.nodes[spawner].system)) now[n] = spawner;
  }
  // A seat is declared by one node, and runs on another.
  for (const auto& [event, seating] : seated) now[seating.first] = Run::kNone;
  for (std::uint32_t n = 0; n < run.nodes.size(); ++n) {
    if (now[n] != Run::kNone) out.machines[n].insert(now[n]);
  }

  std::vector<std::uint32_t> running(run.nodes.size(), Run::kNone);  // on which machine
  const auto shift = [&](std::uint32_t event, std::uint32_t node, std::uint32_t machine) {
    if (running[node] != Run::kNone) out.shifts.push_back({event, node, running[node], false});
    if (machine != Run::kNone) out.shifts.push_back({event, node, machine, true});
    running[node] = machine;
  };
  auto seating = seated.begin();
  auto aside = run.asides.begin();
  for (std::uint32_t e = 1; e <= run.events.size(); ++e) {
    if (run.event(e).kind == sim::RecordKind::start) shift(e, run.event(e).node, now[run.event(e).node]);
    for (; aside != run.asides.end() && aside->event <= e; ++aside) {
      if (aside->kind == sim::RecordKind::exit) shift(e, aside->node, Run::kNone);
    }
    for (; seating != seated.end() && seating->first <= e; ++seating) {
      const auto [seat, machine] = seating->second;
      out.machines[seat].insert(now[seat] = machine);
    }
  }
  return out;
}

void count_in(const Run& run, const Shift& shift, Lane& lane) {
  const std::uint32_t before = lane.led.empty() ? 0 : lane.led.back().count;
  const std::uint32_t count = shift.begins ? before + 1 : before - 1;
  if (!lane.led.empty() && lane.led.back().event == shift.event) lane.led.pop_back();
  lane.led.push_back({run.event(shift.event).at, shift.event, count, std::to_string(count) + " running"});
}

/// The pools, by the name of a workload or a machine.
std::map<std::string, Lane> pools_of(const Run& run, const Placement& placement, Pool by) {
  std::map<std::string, Lane> out;
  const auto pool = [&](std::uint32_t process, std::uint32_t machine) -> Lane& {
    const std::string& name = by == Pool::workload ? run.nodes[process].system : run.nodes[machine].name;
    Lane fresh{.node = by == Pool::workload ? process : machine, .folded = true, .name = name, .system = true, .pool = by};
    if (by == Pool::machine) fresh.all = {machine};
    return out.try_emplace(name, std::move(fresh)).first->second;
  };
  for (std::uint32_t n = 0; n < run.nodes.size(); ++n) {
    for (const std::uint32_t machine : placement.machines[n]) {
      Lane& lane = pool(n, machine);
      const bool belongs = by == Pool::workload ? machine == *placement.machines[n].begin() : placement.machines[n].size() == 1;
      if (belongs) lane.all.push_back(n);
    }
  }
  if (by == Pool::machine) {
    // Also a machine that has never had a pod.
    std::set<std::string_view> systems;
    for (const auto& [name, lane] : out) systems.insert(run.nodes[lane.node].system);
    for (std::uint32_t n = 0; n < run.nodes.size(); ++n) {
      if (placement.machines[n].empty() && systems.contains(run.nodes[n].system)) pool(n, n);
    }
  }
  for (const Shift& shift : placement.shifts) count_in(run, shift, pool(shift.process, shift.machine));
  return out;
}

/// The lanes of all nodes that are in no pool. Beside workloads, each system has one.
std::vector<LaneGroup> other_lanes(const Run& run, const std::vector<char>& taken, Pool by, const std::set<std::string>& opened) {
  std::vector<char> client(run.nodes.size(), 0);
  for (const Run::Operation& operation : run.operations) client[operation.node] = 1;
  std::vector<LaneGroup> out{{"systems", {}}};
  std::map<std::string_view, std::size_t> places;  // by system: its lane in the first group, or its group
  for (std::uint32_t n = 0; n < run.nodes.size(); ++n) {
    if (taken[n] != 0) continue;
    const std::uint32_t host = run.nodes[n].host;
    // The members of a system's own log go with it.
    const std::string& system = run.nodes[host == Run::kNone || by == Pool::machine ? n : host].system;
    if (by == Pool::workload && client[n] == 0 && !opened.contains(system)) {
      const auto [place, fresh] = places.emplace(system, out[0].lanes.size());
      if (fresh) out[0].lanes.push_back({.node = n, .folded = true, .name = system, .system = true});
      out[0].lanes[place->second].all.push_back(n);
      continue;
    }
    const auto group = std::find_if(out.begin() + 1, out.end(), [&](const LaneGroup& it) { return it.title == system; });
    (group == out.end() ? out.emplace_back(LaneGroup{system, {}}) : *group).lanes.push_back({.node = n, .client = client[n] != 0});
  }
  return out;
}

}  // namespace

bool has_pods(const Run& timeline) { return place_processes(timeline).pods; }

Lanes pooled(const Run& timeline, Pool by, const std::set<std::string>& opened) {
  Placement placement = place_processes(timeline);
  // A second node in the process of its host, such as a member of its log, is no pod.
  const auto joined = [&](std::uint32_t n) {
    const std::uint32_t host = timeline.nodes[n].host;
    return host != Run::kNone && timeline.nodes[n].name.starts_with(timeline.nodes[host].name + "/");
  };
  std::erase_if(placement.shifts, [&](const Shift& shift) { return joined(shift.process); });
  for (std::uint32_t n = 0; n < timeline.nodes.size() && by == Pool::workload; ++n) {
    if (joined(n)) placement.machines[n].clear();
  }
  Lanes out{.groups = {{by == Pool::workload ? "workloads" : "machines", {}}}, .pool = by, .opened = opened};
  std::vector<char> taken(timeline.nodes.size(), 0);
  for (auto& [name, lane] : pools_of(timeline, placement, by)) {
    for (const std::uint32_t node : lane.all) taken[node] = 1;
    for (const Lead& lead : lane.led) out.most_led = std::max(out.most_led, lead.count);
    if (!opened.contains(name)) {
      out.groups[0].lanes.push_back(std::move(lane));
      continue;
    }
    out.groups.push_back({name, {}});
    for (const std::uint32_t node : lane.all) out.groups.back().lanes.push_back({.node = node});
  }
  if (by == Pool::machine)
    std::sort(out.groups[0].lanes.begin(), out.groups[0].lanes.end(), [](const Lane& a, const Lane& b) { return a.node < b.node; });
  for (LaneGroup& group : other_lanes(timeline, taken, by, opened)) out.groups.push_back(std::move(group));
  std::erase_if(out.groups, [](const LaneGroup& group) { return group.lanes.empty(); });
  return out;
}

}  // namespace viz
