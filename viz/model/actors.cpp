#include "viz/model/actors.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace viz {

namespace {

struct ActorNote {
  std::string_view name;
  std::string_view text;
};

std::optional<ActorNote> actor_note(const sim::Timeline::Aside& aside) {
  constexpr std::string_view kBegin = "actor ";
  const std::string_view text = aside.text;
  if (aside.kind != sim::RecordKind::note || aside.event == 0 || !text.starts_with(kBegin)) return std::nullopt;
  const std::size_t colon = text.find(": ", kBegin.size());
  if (colon == std::string_view::npos) return std::nullopt;
  return ActorNote{text.substr(kBegin.size(), colon - kBegin.size()), text.substr(colon + 2)};
}

/// Cuts `text` at the last `mark`, and returns what followed it. Empty if there is no such mark.
std::string_view cut_off(std::string_view& text, std::string_view mark) {
  const std::size_t at = text.rfind(mark);
  if (at == std::string_view::npos) return {};
  return std::exchange(text, text.substr(0, at)).substr(at + mark.size());
}

using ActorPlace = std::pair<std::string_view, std::uint32_t>;  // its name, and the node that it lives on

class ActorReader {
 public:
  ActorReader(const sim::Timeline& run, std::vector<sim::Timeline::Node> nodes)
      : run_(run), steps_(nodes.size()), living_(run.nodes.size()), builder_(std::move(nodes), {}) {
    for (const sim::Timeline::Role& role : run.roles) {
      if (role.role == 0) crashes_.emplace(role.event, &role);
    }
  }

  void read(const sim::Timeline::Aside& aside, const ActorNote& note, std::uint32_t lane) {
    crash_until(aside.event);
    const Step before = now_;
    now_ = {.lane = lane, .in_run = aside.event, .at = run_.event(aside.event).at};
    std::string_view text = note.text;
    if (text.starts_with("gets ")) {
      const std::string_view letter = cut_off(text, " (letter ");
      const auto sent = causes_.find({cut_off(text, " from "), letter});
      add_event(sent == causes_.end() ? sim::RecordKind::timer : sim::RecordKind::deliver, text.substr(5),
                sent == causes_.end() ? Step{} : sent->second);
    } else if (text.starts_with("starts ")) {
      const auto spawned = causes_.extract({note.name, {}});
      add_event(sim::RecordKind::start, {}, spawned ? spawned.mapped() : steps_[lane]);
      set_role(lane, cut_off(text, " as "));
      living_[aside.node].insert(lane);
    } else if (steps_[lane].in_run != aside.event) {
      // It is stopped, restarted or refused a letter in the step of another actor, or by its node.
      const bool caused = before.in_run == aside.event;
      add_event(caused ? sim::RecordKind::deliver : sim::RecordKind::timer, caused ? "Signal" : "Runtime",
                caused ? before : steps_[lane]);
    }
    now_ = steps_[lane];
    if (text.starts_with("sends ")) causes_[{note.name, cut_off(text, " (letter ")}] = now_;
    if (text.starts_with("spawns ")) causes_[{text.substr(7), {}}] = now_;
    if (text.starts_with("becomes ")) set_role(lane, text.substr(8));
    if (text.starts_with("stops: ") && living_[aside.node].erase(lane) > 0) set_role(lane, {});
    write(sim::RecordKind::note, lane, note.text);
  }

  sim::Timeline finish() && {
    crash_until(sim::Timeline::kNone);
    for (sim::Timeline::Claim claim : run_.claims) {
      const auto until = std::upper_bound(in_run_.begin(), in_run_.end(), claim.event);
      claim.event = static_cast<std::uint32_t>(until - in_run_.begin());
      if (claim.kind != "history") builder_.add_claim(std::move(claim));
    }
    sim::Timeline out = std::move(builder_).finish(run_.end);
    out.scenario = run_.scenario;
    out.seed = run_.seed;
    out.not_checked = run_.not_checked;
    out.assumed = run_.assumed;
    out.undecided = run_.undecided;
    return out;
  }

 private:
  struct Step {
    std::uint32_t event = 0;
    std::uint32_t lane = 0;
    std::uint32_t in_run = 0;
    sim::Time at{};
  };

  void add_event(sim::RecordKind kind, std::string_view type, const Step& cause) {
    in_run_.push_back(now_.in_run);
    now_.event = static_cast<std::uint32_t>(in_run_.size());
    builder_.write({.record = {.kind = kind,
                               .event = sim::EventId{now_.event},
                               .cause = sim::EventId{cause.event},
                               .at = now_.at,
                               .node = sim::NodeId{now_.lane},
                               .peer = sim::NodeId{cause.lane},
                               .sent = cause.at},
                    .type = type,
                    .value = {}});
    steps_[now_.lane] = now_;
  }
  void write(sim::RecordKind kind, std::uint32_t lane, std::string_view text) {
    builder_.write(
        sim::Record{.kind = kind, .event = sim::EventId{in_run_.size()}, .at = now_.at, .node = sim::NodeId{lane}, .text = text});
  }
  void set_role(std::uint32_t lane, std::string_view role) { write(sim::RecordKind::role, lane, role); }

  /// Actors that die with their node write no note.
  void crash_until(std::uint32_t event) {
    for (; !crashes_.empty() && crashes_.begin()->first < event; crashes_.erase(crashes_.begin())) {
      const sim::Timeline::Role& crash = *crashes_.begin()->second;
      now_.at = crash.begin;
      for (const std::uint32_t lane : std::exchange(living_[crash.node], {})) set_role(lane, {});
    }
  }

  const sim::Timeline& run_;
  std::vector<Step> steps_;                      // by lane: its last one
  std::vector<std::set<std::uint32_t>> living_;  // by node of the run
  sim::TimelineBuilder builder_;
  std::multimap<std::uint32_t, const sim::Timeline::Role*> crashes_;
  // The step that sent a letter, by its sender and number; or that spawned an actor, by its name.
  std::map<std::pair<std::string_view, std::string_view>, Step> causes_;
  std::vector<std::uint32_t> in_run_;  // by event
  Step now_;
};

}  // namespace

std::vector<std::string> actors_of(const sim::Timeline& run) {
  std::vector<std::string> out;
  std::set<std::string_view> known;
  for (const sim::Timeline::Aside& aside : run.asides) {
    if (const auto note = actor_note(aside); note && known.insert(note->name).second) out.emplace_back(note->name);
  }
  return out;
}

std::string actor_at(const sim::Timeline& run, std::uint32_t event) {
  auto aside = std::partition_point(run.asides.begin(), run.asides.end(), [&](const auto& one) { return one.event < event; });
  for (; aside != run.asides.end() && aside->event == event; ++aside) {
    if (const auto note = actor_note(*aside)) return std::string(note->name);
  }
  return {};
}

sim::Timeline actor_timeline(const sim::Timeline& run) {
  std::map<ActorPlace, std::uint32_t> lanes;
  std::vector<sim::Timeline::Node> nodes;
  for (const sim::Timeline::Aside& aside : run.asides) {
    const auto note = actor_note(aside);
    if (!note || !lanes.emplace(ActorPlace{note->name, aside.node}, static_cast<std::uint32_t>(nodes.size())).second) continue;
    nodes.push_back({.name = std::string(note->name), .system = std::string(note->name), .zone = {}, .epoch = {}});
  }
  for (auto at = lanes.begin(); at != lanes.end(); ++at) {
    const auto same = [&](auto other) { return other->first.first == at->first.first; };
    if ((at != lanes.begin() && same(std::prev(at))) || (std::next(at) != lanes.end() && same(std::next(at))))
      nodes[at->second].name += " on " + run.nodes[at->first.second].name;
  }
  ActorReader reader(run, std::move(nodes));
  for (const sim::Timeline::Aside& aside : run.asides) {
    if (const auto note = actor_note(aside)) reader.read(aside, *note, lanes.at({note->name, aside.node}));
  }
  return std::move(reader).finish();
}

Lanes lanes_around(const sim::Timeline& actors, std::string_view name) {
  const auto own = [&](std::uint32_t node) { return actors.nodes[node].system == name; };
  Lanes out;
  out.groups.push_back({"the actor", {}});
  for (std::uint32_t node = 0; node < actors.nodes.size(); ++node) {
    if (own(node)) out.groups.back().lanes.push_back({.node = node});
  }
  std::map<std::uint32_t, std::size_t> messages;
  for (const sim::Timeline::Message& message : actors.messages) {
    if (own(message.from) != own(message.to)) ++messages[own(message.from) ? message.to : message.from];
  }
  if (messages.empty()) return out;
  std::vector<Lane> partners;
  partners.reserve(messages.size());
  for (const auto& [node, count] : messages) partners.push_back({.node = node});
  std::stable_sort(partners.begin(), partners.end(),
                   [&](const Lane& a, const Lane& b) { return messages[a.node] > messages[b.node]; });
  const bool all = partners.size() <= kMostPartners;
  if (!all) partners.resize(kMostPartners);
  out.groups.push_back(
      {all ? "its partners" : std::to_string(kMostPartners) + " of " + std::to_string(messages.size()) + " partners",
       std::move(partners)});
  return out;
}

}  // namespace viz
