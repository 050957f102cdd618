#include "sim/shrink/lockstep.hpp"

#include <algorithm>
#include <utility>

#include "sim/shrink/look.hpp"

namespace sim {

Beginnings::Beginnings(const Run& left, const Run& right) {
  const std::vector<std::string>& names = left.scenario().node_names;
  const std::vector<std::string>& others = right.scenario().node_names;
  for (std::uint32_t i = 0; i < std::max(names.size(), others.size()); ++i) {
    const NodeId node{i};
    Node& begun = nodes_.emplace_back();
    begun.shared = i < std::min(names.size(), others.size()) && names[i] == others[i];
    if (!begun.shared || left.world().node_digest(node) == right.world().node_digest(node)) continue;
    for (Difference& d : differences(node_state(left, node), node_state(right, node))) begun.differed.push_back(std::move(d.path));
  }
}

bool Beginnings::all_equal() const {
  return std::all_of(nodes_.begin(), nodes_.end(), [](const Node& node) { return !node.shared || node.differed.empty(); });
}

std::vector<Difference> Beginnings::beyond(NodeId node, const Run& left, const Run& right) const {
  std::vector<Difference> out = differences(node_state(left, node), node_state(right, node));
  if (index(node) >= nodes_.size()) return out;
  const std::vector<std::string>& known = nodes_[index(node)].differed;
  std::erase_if(out, [&](const Difference& d) { return std::find(known.begin(), known.end(), d.path) != known.end(); });
  return out;
}

// Comparing states as trees after every event would be too slow. So it checks the last few events before the difference. It goes
// further back only if the states already differ at the first of these.
EventId first_other_state(const Run& left, const Run& right, EventId parting) {
  constexpr std::uint64_t least = 100;
  constexpr std::uint64_t most = 12'800;
  const Beginnings beginnings(left, right);
  if (beginnings.all_equal()) return {};
  const std::uint64_t common = index(parting) - 1;
  for (std::uint64_t window = least; window <= most; window *= 2) {
    Run a = left;
    Run b = right;
    const std::uint64_t begin = common - std::min(common, window);
    for (std::uint64_t e = 0; e < begin; ++e) {
      a.step();
      b.step();
    }
    bool differ_already = false;
    for (std::uint32_t i = 0; i < a.world().size() && begin > 0; ++i)
      differ_already = differ_already || beginnings.strayed(NodeId{i}, a, b);
    for (std::uint64_t e = begin; e < common && !differ_already; ++e) {
      a.step();
      b.step();
      const Step& at = a.world().last();
      if (at.kind != EventKind::fault && beginnings.strayed(at.node, a, b)) return at.event;
    }
    if (!differ_already) return {};
  }
  return {};
}

namespace {

/// Two runs at the same event.
struct RunPair {
  Run left;
  Run right;

  std::uint64_t events() const { return left.world().counters().events; }
  /// False: their events differ, or they end before that one.
  bool go_to(std::uint64_t event) {
    while (events() < event) {
      if (!left.step() || !right.step() || left.world().trace_digest() != right.world().trace_digest()) return false;
    }
    return true;
  }
  bool differ_at(NodeId node) const {
    return index(node) < std::min(left.world().size(), right.world().size()) &&
           left.world().node_digest(node) != right.world().node_digest(node);
  }
};

Divergence parting_of_states(const World& world, NodeId node, std::string_view what) {
  return {Parting::states, world.last().event, world.now(),
          std::string(what) + " left node " + world.directory().node_names[index(node)] + " in different states"};
}

}  // namespace

Lockstep::Lockstep(Run& left, Run& right)
    : left_(&left), right_(&right), beginnings_(left, right), left_anew_(left), right_anew_(right) {
  left_anew_.forget_claims();
  right_anew_.forget_claims();
}

bool Lockstep::time_to_look(NodeId node) {
  constexpr std::uint64_t always = 128;
  constexpr std::uint64_t share = 32;
  if (looks_.size() <= index(node)) looks_.resize(index(node) + 1);
  Looks& looks = looks_[index(node)];
  return ++looks.events <= always || looks.events > looks.last + looks.last / share;
}

// The nodes that had events since their states were last found equal.
std::vector<NodeId> Lockstep::overdue() const {
  std::vector<NodeId> out;
  for (std::uint32_t i = 0; i < looks_.size(); ++i) {
    if (looks_[i].events > looks_[i].last) out.push_back(NodeId{i});
  }
  return out;
}

// Repeats both runs, and bisects their first `events` for the one that left one of these nodes in different states. Finds nothing
// if the states are equal after all of them, or if the runs do not repeat themselves.
std::optional<Divergence> Lockstep::other_states(const std::vector<NodeId>& nodes, std::uint64_t events) const {
  if (nodes.empty()) return std::nullopt;
  RunPair equal{left_anew_, right_anew_};
  std::vector<NodeId> differing = nodes;
  {
    RunPair last = equal;
    if (!last.go_to(events)) return std::nullopt;
    std::erase_if(differing, [&](NodeId node) { return !last.differ_at(node); });
  }
  if (differing.empty()) return std::nullopt;
  for (std::uint64_t different = events; equal.events() + 1 < different;) {
    RunPair middle = equal;
    if (!middle.go_to(equal.events() + (different - equal.events()) / 2)) return std::nullopt;
    if (std::any_of(differing.begin(), differing.end(), [&](NodeId node) { return middle.differ_at(node); })) {
      different = middle.events();
    } else {
      equal = std::move(middle);
    }
  }
  // A fault or a timer that is left out changes a node between its events. That counts at its next one.
  while (equal.events() < events && equal.go_to(equal.events() + 1)) {
    const Step& at = equal.left.world().last();
    if (at.kind != EventKind::fault && std::binary_search(differing.begin(), differing.end(), at.node) && equal.differ_at(at.node))
      return parting_of_states(equal.left.world(), at.node, "the same event");
  }
  return std::nullopt;
}

bool Lockstep::step() {
  if (divergence_) return false;
  const bool left_goes_on = left_->step();
  const bool right_goes_on = right_->step();
  const World& left = left_->world();
  const World& right = right_->world();
  const World& one = left_goes_on ? left : right;
  const Step& at = one.last();
  const auto differs = [&](NodeId node) { return left.node_digest(node) != right.node_digest(node); };
  const std::uint64_t events = index(at.event);
  if (left_goes_on != right_goes_on) {
    divergence_ = other_states(overdue(), events - 1)
                      .value_or(Divergence{Parting::end, at.event, one.now(), "one run ended and the other went on"});
  } else if (!left_goes_on) {
    // Timers count by their distance, so states are equal only at equal times.
    std::vector<NodeId> nodes = overdue();
    const bool same_end = left.now() == right.now();
    if (same_end) std::erase_if(nodes, [&](NodeId node) { return !differs(node); });
    divergence_ = other_states(nodes, events);
    if (!divergence_ && same_end && !nodes.empty()) divergence_ = parting_of_states(one, nodes.front(), "the same events");
    return false;
  } else if (left.trace_digest() != right.trace_digest() || (at.kind != EventKind::fault && !beginnings_.shared(at.node))) {
    std::string what = "the runs handled different events: " + enum_name(RecordKind{static_cast<std::uint8_t>(at.kind)});
    if (at.kind != EventKind::fault) what += " at " + one.directory().node_names[index(at.node)];
    divergence_ = other_states(overdue(), events - 1)
                      .value_or(Divergence{Parting::events, at.event, std::min(left.now(), right.now()), std::move(what)});
  } else if (at.kind != EventKind::fault && beginnings_.equal(at.node) && time_to_look(at.node)) {
    Looks& looks = looks_[index(at.node)];
    if (!differs(at.node)) {
      looks.last = looks.events;
      return true;
    }
    const bool exact = looks.events == looks.last + 1;
    const std::vector<NodeId> nodes = overdue();
    if (!exact || nodes.size() > 1) divergence_ = other_states(nodes, events);
    if (!divergence_) divergence_ = parting_of_states(one, at.node, exact ? "the same event" : "the same events");
  }
  return !divergence_;
}

}  // namespace sim
