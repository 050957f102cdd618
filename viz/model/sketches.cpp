#include "viz/model/sketches.hpp"

#include <algorithm>
#include <limits>

namespace viz {

namespace {

// The budget counts the rows of sketches and the members that they are made of. One part is there from the beginning, and the
// other grows with virtual time, so that a busy start leaves enough for the rest.
constexpr double kBudgetAtStart = 300'000;
constexpr double kBudgetOverRun = 1'500'000;

/// The element with this name. It is appended if there is none.
template <class Named>
Named& named(std::vector<Named>& all, const std::string& name) {
  const auto found = std::find_if(all.begin(), all.end(), [&](const Named& one) { return one.name == name; });
  return found != all.end() ? *found : all.emplace_back(Named{.name = name});
}

template <class T>
void append_once(std::vector<T>& all, const T& one) {
  if (std::find(all.begin(), all.end(), one) == all.end()) all.push_back(one);
}

void assign_rows(std::vector<Lifeline>& lifelines) {
  std::vector<sim::Time> ends;  // by row
  for (Lifeline& lifeline : lifelines) {
    const auto free = std::ranges::find_if(ends, [&](sim::Time end) { return end < lifeline.phases.front().begin; });
    lifeline.row = static_cast<std::size_t>(free - ends.begin());
    ends.resize(std::max(ends.size(), lifeline.row + 1));
    ends[lifeline.row] = lifeline.end;
  }
}

/// Numbers the texts of a timeline. They have 16 bits, so if they run out, roles lose their details.
class Texts {
 public:
  explicit Texts(std::vector<std::string>& texts) : texts_(&texts) {
    for (std::size_t i = 0; i < texts.size(); ++i) numbers_.emplace(texts[i], static_cast<std::uint16_t>(i));
  }

  std::uint16_t number_of(std::string text) {
    constexpr std::size_t kMax = std::numeric_limits<std::uint16_t>::max();
    constexpr std::size_t kKeptForNames = 1000;
    if (!numbers_.contains(text) && texts_->size() >= kMax - kKeptForNames) text.resize(role_name(text).size());
    if (!numbers_.contains(text) && texts_->size() >= kMax) return 0;
    const auto [place, fresh] = numbers_.emplace(text, static_cast<std::uint16_t>(texts_->size()));
    if (fresh) texts_->push_back(std::move(text));
    return place->second;
  }

 private:
  std::vector<std::string>* texts_;
  std::map<std::string, std::uint16_t> numbers_;
};

}  // namespace

Sketch sketch_of(const sim::Run& run, std::size_t group, bool wants_logs) {
  Sketch out{.wants_logs = wants_logs};
  const std::vector<sim::NodeId>& members = run.world().directory().systems[group].members;
  const sim::check::SystemInfo* protocol = members.empty() ? nullptr : run.protocol_of(members.front());
  if (protocol != nullptr && protocol->sketch != nullptr) protocol->sketch(run.world(), members, out);
  return out;
}

void add_details_to_roles(sim::Timeline& trace) {
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::string> details;  // by node and event
  for (const sim::Timeline::RoleDetail& detail : trace.role_details) {
    if (!detail.text.empty()) details[{detail.node, detail.event}] = detail.text;
  }
  Texts texts(trace.texts);
  for (sim::Timeline::Role& role : trace.roles) {
    const auto detail = details.find({role.node, role.event});
    if (detail != details.end()) role.role = texts.number_of(trace.text(role.role) + ", " + detail->second);
  }
}

void SketchRecorder::see(const sim::Run& run) {
  const sim::World& world = run.world();
  groups_.resize(world.directory().systems.size());
  started_.resize(world.size());
  if (world.last().kind == sim::EventKind::start) started_[index(world.last().node)] = world.incarnation(world.last().node);
  if (world.last().kind == sim::EventKind::fault) {
    for (std::size_t group = 0; group < groups_.size(); ++group) touch(world, group);
  } else if (const auto* protocol = run.protocol_of(world.last().node); protocol != nullptr && protocol->sketch != nullptr) {
    touch(world, world.directory().system_of[index(world.last().node)]);
  }
  const double progress = static_cast<double>(world.now().ns) / static_cast<double>(run.scenario().duration.ns + 1);
  if (spent_ <= kBudgetAtStart + kBudgetOverRun * progress) take_changed(run);
}

void SketchRecorder::touch(const sim::World& world, std::size_t group) {
  if (!groups_[group].changed) changed_.push_back(group);
  groups_[group].changed = true;
  groups_[group].event = static_cast<std::uint32_t>(index(world.last().event));
  groups_[group].at = world.now();
}

// Between a restart and its start event a node is blank: it has not read its disk yet.
bool SketchRecorder::restarts(const sim::World& world, const sim::Directory::System& system) const {
  return std::any_of(system.members.begin(), system.members.end(), [&](sim::NodeId id) {
    return world.incarnation(id) != started_[index(id)] && world.since(id) == world.now();
  });
}

void SketchRecorder::take_changed(const sim::Run& run) {
  for (const std::size_t number : changed_) {
    const sim::Directory::System& system = run.world().directory().systems[number];
    Group& group = groups_[number];
    group.changed = false;
    if (restarts(run.world(), system)) continue;
    const Sketch sketch = sketch_of(run, number, false);
    if (sketch.tracking != nullptr) append_once(out_.trackings, sketch.tracking);
    add_gauges(group, sketch);
    add_items(group, sketch);
    add_roles(group, run.world(), sketch);
    spent_ += static_cast<double>(system.members.size() + sketch.gauges.size() + sketch.items.size() + sketch.roles.size());
  }
  changed_.clear();
}

void SketchRecorder::add_gauges(Group& group, const Sketch& sketch) {
  for (const Sketch::Gauge& gauge : sketch.gauges)
    named(named(group.charts, gauge.chart).lines, gauge.line).add(group.at, gauge.value);
  for (Chart& chart : group.charts) {
    for (Line& line : chart.lines) {
      const auto is_its = [&](const Sketch::Gauge& gauge) { return gauge.line == line.name && gauge.chart == chart.name; };
      if (std::none_of(sketch.gauges.begin(), sketch.gauges.end(), is_its)) line.add(group.at, kGap);
    }
  }
}

void SketchRecorder::add_items(Group& group, const Sketch& sketch) {
  std::vector<std::size_t> seen;
  for (const Sketch::Item& item : sketch.items) {
    const auto [place, born] = group.living.try_emplace(item.name, out_.lifelines.size());
    if (born) out_.lifelines.push_back({.name = item.name});
    seen.push_back(place->second);
    std::vector<Lifeline::Phase>& phases = out_.lifelines[place->second].phases;
    if (!born && phases.back().name == item.phase && phases.back().version == item.version && phases.back().health == item.health)
      continue;
    phases.push_back({.begin = group.at, .event = group.event, .name = item.phase, .version = item.version, .health = item.health});
    append_once(out_.versions, item.version);
    append_once(out_.phase_names[item.health], item.phase);
  }
  std::sort(seen.begin(), seen.end());
  for (auto it = group.living.begin(); it != group.living.end();) {
    if (std::binary_search(seen.begin(), seen.end(), it->second)) {
      ++it;
      continue;
    }
    out_.lifelines[it->second].end = group.at;
    out_.lifelines[it->second].end_event = group.event;
    it = group.living.erase(it);
  }
}

void SketchRecorder::add_roles(Group& group, const sim::World& world, const Sketch& sketch) {
  if (sketch.roles.empty() && group.acting.empty()) return;
  roles_.resize(world.size());
  std::map<sim::NodeId, std::string> now;
  for (const sim::NodeId node : group.acting) now[node] = "";
  group.acting.clear();
  for (const Sketch::Role& role : sketch.roles) {
    if (!world.up(role.node)) continue;
    now[role.node] = role.detail.empty() ? role.name : role.name + ", " + role.detail;
    group.acting.push_back(role.node);
  }
  for (auto& [node, text] : now) {
    std::vector<RoleChange>& changes = roles_[index(node)];
    if (changes.empty() || changes.back().text != text) changes.push_back({group.at, group.event, std::move(text)});
  }
}

// Both lists of a node are in the order of their events. Where both have a role, the sketch's counts, unless the node is down.
void SketchRecorder::write_roles(sim::Timeline& timeline) const {
  if (roles_.empty()) return;
  Texts texts(timeline.texts);
  std::vector<sim::Timeline::Role> merged;
  for (std::uint32_t node = 0; node < timeline.nodes.size(); ++node) {
    const std::span<const sim::Timeline::Role> own = timeline.roles_of(node);
    const std::span<const RoleChange> said = node < roles_.size() ? roles_[node] : std::span<const RoleChange>();
    auto next_own = own.begin();
    auto next_said = said.begin();
    sim::Timeline::Role role{.node = node};
    std::uint16_t sketched = 0;
    while (next_own != own.end() || next_said != said.end()) {
      const std::uint32_t event = std::min(next_own == own.end() ? sim::Timeline::kNone : next_own->event,
                                           next_said == said.end() ? sim::Timeline::kNone : next_said->event);
      for (; next_own != own.end() && next_own->event == event; ++next_own) role = *next_own;
      for (; next_said != said.end() && next_said->event == event; ++next_said) {
        sketched = texts.number_of(next_said->text);
        role.begin = next_said->begin;
        role.event = event;
      }
      const bool down = next_own != own.begin() && role.role == 0;
      sim::Timeline::Role shown = role;
      if (sketched != 0 && !down) shown.role = sketched;
      const bool repeats =
          !merged.empty() && merged.back().node == node && merged.back().role == shown.role && merged.back().epoch == shown.epoch;
      if (!repeats) merged.push_back(shown);
    }
  }
  timeline.roles = std::move(merged);
}

Sketches SketchRecorder::finish(const sim::Run& run, sim::Timeline& timeline) {
  take_changed(run);
  write_roles(timeline);
  for (Lifeline& lifeline : out_.lifelines) {
    if (lifeline.end_event == 0) lifeline.end = timeline.end;
  }
  assign_rows(out_.lifelines);
  return std::move(out_);
}

std::vector<std::vector<Chart>> SketchRecorder::take_charts(const sim::Directory& directory) {
  std::vector<std::vector<Chart>> out;
  for (std::size_t number = 0; number < groups_.size(); ++number) {
    std::vector<Chart>& charts = groups_[number].charts;
    for (Chart& chart : charts) chart.name = directory.systems[number].name + ": " + chart.name;
    if (!charts.empty()) out.push_back(std::move(charts));
  }
  return out;
}

}  // namespace viz
