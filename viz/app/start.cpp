#include "viz/app/start.hpp"

#include <algorithm>
#include <charconv>

#include "sim/core/words.hpp"
#include "viz/model/framing.hpp"
#include "viz/model/pools.hpp"
#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/captions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/hand_view.hpp"
#include "viz/panels/opening.hpp"

namespace viz {

namespace {

// If an event is given but no zoom, this share of the run is shown, and at least this number of events before the event.
constexpr double kAround = 0.02;
constexpr std::uint32_t kEventsBefore = 15;

template <class T>
std::optional<T> number(std::string_view text) {
  T out{};
  const auto parsed = std::from_chars(text.data(), text.data() + text.size(), out);
  if (parsed.ec != std::errc() || parsed.ptr != text.data() + text.size()) return std::nullopt;
  return out;
}

std::optional<std::uint32_t> node_named(const sim::Timeline& timeline, std::string_view name) {
  for (std::uint32_t i = 0; i < timeline.nodes.size(); ++i) {
    if (timeline.nodes[i].name == name) return i;
  }
  return std::nullopt;
}

std::string no_node(const sim::Timeline& timeline, std::string_view name) {
  std::string out = "there is no node \"" + std::string(name) + "\"; there are ";
  for (std::size_t i = 0; i < timeline.nodes.size(); ++i) out += (i == 0 ? "" : ", ") + timeline.nodes[i].name;
  return out;
}

std::vector<std::string> words_of(const std::string& text) {
  std::vector<std::string> out;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t to = std::min(text.find(' ', from), text.size());
    if (to > from) out.push_back(text.substr(from, to - from));
    from = to + 1;
  }
  return out;
}

/// Whether two runs were opened for comparison. Then the focus is their first difference.
bool compares(const Ui& ui) {
  for (std::size_t i = 0; i < ui.session->size(); ++i) {
    if (ui.session->branch(i).compared) return true;
  }
  return false;
}

std::string set_focus(Ui& ui, const std::string& at) {
  const sim::Timeline& timeline = *ui.timeline();
  if (at.empty()) return {};  // this is the default position
  if (at == "violation") {
    const sim::Timeline::Claim* claim = timeline.violation();
    if (claim != nullptr) select(ui, 0, claim->event);
    return claim == nullptr ? "--at violation: no claim is violated at an event of this run" : "";
  }
  if (const auto event = number<std::uint32_t>(at)) {
    if (*event == 0 || *event > timeline.events.size())
      return "--at " + at + ": the run has the events 1 to " + std::to_string(timeline.events.size());
    select(ui, 0, *event);
    return {};
  }
  const auto time = sim::parse_duration(at);
  if (!time) return "--at " + at + ": found neither an instant such as 4.2s, nor an event's number, nor \"violation\"";
  const std::uint32_t event = timeline.last_until(sim::Time{time->ns});
  if (event == 0) return "--at " + at + ": nothing has happened until then";
  select(ui, 0, event);
  return {};
}

void show(Ui& ui, double length) {
  const Range all = ui.whole();
  double middle = all.begin + all.length() / 2;
  if (ui.focus.event() != 0) {
    const sim::Timeline& timeline = *ui.timeline();
    middle = Axis{ui.scale, ui.range, 1}.position(timeline, timeline.event(ui.focus.event()).at, ui.focus.event());
  }
  ui.range = zoomed(all, all.length() / std::max(length, 1.0), middle, all);
  ui.range = moved(ui.range, middle - (ui.range.begin + ui.range.length() / 2), all);
}

/// The length to show around the selected event.
double around(const Ui& ui) {
  const sim::Timeline& timeline = *ui.timeline();
  const Axis axis{ui.scale, ui.range, 1};
  const auto position = [&](std::uint32_t event) { return axis.position(timeline, timeline.event(event).at, event); };
  const std::uint32_t event = ui.focus.event();
  const std::uint32_t first = event > kEventsBefore ? event - kEventsBefore : 1;
  return std::max(ui.whole().length() * kAround, 2 * (position(event) - position(first)));
}

std::string set_zoom(Ui& ui, const ViewOptions& options) {
  const std::string& zoom = options.zoom;
  if (zoom.empty() && !options.follow.empty()) return {};
  const bool is_whole_story = options.at.empty() && is_short(*ui.timeline());
  if (options.of_lab && zoom.empty() && options.at.empty() && !options.find.empty()) {
    fit(ui);  // a short span may have no match
    return {};
  }
  if (zoom == "messages" || (zoom.empty() && options.of_lab && !is_whole_story)) {
    zoom_to_messages(ui);
  } else if (zoom.empty() && (!options.at.empty() || compares(ui)) && ui.focus.event() != 0) {
    show(ui, around(ui));
  } else if (zoom.empty() && !options.scale && options.fork.empty()) {
    frame_first_picture(ui);
  } else if (zoom.empty() || zoom == "all") {
    fit(ui);
  } else if (const auto times = zoom.back() == 'x' ? number<std::uint32_t>(zoom.substr(0, zoom.size() - 1)) : std::nullopt) {
    if (*times == 0) return "--zoom " + zoom + ": expected at least 1x";
    show(ui, ui.whole().length() / *times);
  } else {
    const auto length = sim::parse_duration(zoom);
    if (!length)
      return "--zoom " + zoom + ": found neither \"all\", nor \"messages\", nor a duration such as 50ms, nor a factor such as 10x";
    const Scale scale = ui.scale;
    set_scale(ui, Scale::time);
    show(ui, static_cast<double>(length->ns));
    set_scale(ui, scale);
  }
  return {};
}

std::string set_panel(Ui& ui, const ViewOptions& options) {
  if (!options.find.empty()) {
    ui.filter.text = options.find;
    ui.tab = Tab::find;
  }
  if (!options.node.empty()) {
    const auto node = node_named(*ui.timeline(), options.node);
    if (!node) return "--node " + options.node + ": " + no_node(*ui.timeline(), options.node);
    ui.node = *node;
    ui.tab = Tab::state;
  }
  if (options.panel.empty()) return {};
  if (options.panel == "request") {
    show_request(ui);
    return ui.request == 0 ? "--panel request: " + ui.notice : "";
  }
  if (options.panel == "story" && ui.timeline()->violation() == nullptr) return "--panel story: this run violates no claim";
  ui.table.is_open = options.panel == "story" || options.panel == "log";
  if (ui.table.is_open) {
    ui.table.rows = options.panel == "log" ? Table::Rows::all : Table::Rows::story;
    return {};
  }
  constexpr const char* names[kTabs] = {"event", "state", "history", "claims", "find", "log", "cluster", "hand"};
  const auto found = std::find(std::begin(names), std::end(names), options.panel);
  if (found == std::end(names))
    return "--panel " + options.panel + ": expected event, state, history, claims, find, log, story, cluster, hand or request";
  ui.tab = static_cast<Tab>(found - std::begin(names));
  return {};
}

std::string set_lanes(Ui& ui, const std::string& lanes) {
  if (lanes.empty()) return {};
  View& view = ui.views[0];
  if (lanes == "systems" || lanes == "hosts" || lanes == "all") {
    const sim::Timeline& timeline = ui.session->branch(0).timeline();
    view.lanes = Lanes::of(timeline, lanes == "systems" ? systems_of(timeline) : std::set<std::string>());
    view.lanes.fold(lanes != "all");
    view.arranged = true;
    return {};
  }
  if (lanes == "workloads" || lanes == "machines") {
    if (!has_pods(ui.session->branch(0).timeline())) return "--lanes " + lanes + ": this run has no pods";
    pool_lanes(ui, lanes == "workloads" ? Pool::workload : Pool::machine);
    return {};
  }
  std::string known;
  for (const Log& log : view.logs) {
    if (log.name == lanes || log.system == lanes) {
      follow_log(ui, log.system);
      return {};
    }
    known += ", \"" + log.name + "\"";
  }
  return "--lanes " + lanes + ": expected workloads, machines, systems, hosts or all" +
         (known.empty() ? std::string() : ", or one of the logs" + known.substr(1));
}

/// A name may be shortened to any part that only one chart has. The measures are taken only if no other chart has the name.
std::string set_curves(Ui& ui, const std::vector<std::string>& wanted) {
  if (wanted.empty()) return {};
  Branch& branch = ui.session->branch(0);
  const auto names_with = [&](const std::string& part) {
    std::vector<std::string> out;
    for (const Chart& chart : branch.charts()) {
      if (chart.name == part) return std::vector{part};
      if (chart.name.find(part) != std::string::npos) out.push_back(chart.name);
    }
    return out;
  };
  ui.curves.chosen.emplace();
  for (const std::string& part : wanted) {
    if (part == "none") continue;
    if (names_with(part).empty()) branch.measure();
    while (ui.running()) advance(ui, 100'000);
    const std::vector<std::string> found = names_with(part);
    if (found.size() != 1) {
      std::string names;
      for (const std::string& name : found.empty() ? names_with("") : found) names += (names.empty() ? "\"" : ", \"") + name + "\"";
      return "--curves: found \"" + part + "\", " + (names.empty() ? "but this run has no curves" : "expected one of " + names);
    }
    std::erase(*ui.curves.chosen, found.front());
    ui.curves.chosen->push_back(found.front());
  }
  return {};
}

std::string set_actor(Ui& ui, const std::string& name) {
  if (name.empty()) return {};
  const std::vector<std::string>& actors = ui.views[ui.active].actors;
  if (actors.empty()) return "--actor " + name + ": this run has no actors, or their setting \"trace\" is false";
  if (std::find(actors.begin(), actors.end(), name) == actors.end())
    return "--actor: found \"" + name + "\", " + sim::expected_one_of(name, actors);
  follow_actor(ui, name);
  return {};
}

/// Reads what the filter needs of each branch, so that the first frame is complete.
void read_contents(Ui& ui) {
  for (std::size_t i = 0; i < ui.views.size(); ++i) filter_for(ui, i);
  while (ui.running()) advance(ui, 100'000);
  refresh_filter(ui);
}

std::string no_subject(const std::string& wanted, const std::vector<Subject>& subjects) {
  constexpr std::size_t kMaxNamed = 5;
  if (subjects.empty()) return "--follow " + wanted + ": nothing that could be followed begins in this run";
  std::string out =
      "--follow: found \"" + wanted + "\", expected \"next\" or one of " + std::to_string(subjects.size()) + " names:";
  for (std::size_t i = 0; i < std::min(subjects.size(), kMaxNamed); ++i) out += (i == 0 ? " \"" : ", \"") + subjects[i].name + "\"";
  return subjects.size() > kMaxNamed ? out + ", ..., \"" + subjects.back().name + "\"" : out;
}

std::string set_subject(Ui& ui, const ViewOptions& options) {
  const std::string& name = options.follow;
  if (name.empty()) return {};
  if (!ui.branch()->live()) return "--follow: a trace has no states of nodes; open its scenario or a bundle of the run";
  if (!has_subjects(ui)) return "--follow " + name + ": no system of this run has rumours, edits or orders";
  const std::uint32_t selected = ui.focus.event();
  follow_next_subject(ui);
  read_contents(ui);
  const Subject* subject = name == "next" ? ui.filter.subject : ui.filter.contents->subject_named(name);
  if (subject == nullptr) return no_subject(name, ui.filter.contents->subjects);
  follow_subject(ui, *subject);
  // --zoom and --fork apply at the selected event.
  if (!options.at.empty()) {
    select(ui, 0, selected, false);
  } else if (!options.zoom.empty()) {
    select(ui, 0, ui.timeline()->last_until(subject->begin), false);
  }
  return {};
}

/// Reads "drop", "delay DURATION", "crash NODE", "partition NODE..." or "reseed N", each at the focus.
std::string make_fork(Ui& ui, const std::string& wanted) {
  const std::vector<std::string> words = words_of(wanted);
  if (words.empty()) return {};
  if (ui.focus.event() == 0) return "--fork: it needs --at, the event from which on it differs";
  Change change{.event = ui.focus.event(), .nodes = {}};
  const std::string& kind = words.front();
  if (kind == "drop" || kind == "delay") {
    if (ui.message == kNone) return "--fork " + kind + ": no message is delivered at event " + std::to_string(change.event);
    change.kind = kind == "drop" ? Change::Kind::drop : Change::Kind::delay;
    change.message = ui.message;
    const auto by = sim::parse_duration(words.size() > 1 ? words[1] : "");
    if (kind == "delay" && !by) return "--fork delay: expected how much longer it takes, as 50ms";
    if (by) change.by = *by;
  } else if (kind == "crash" || kind == "partition") {
    change.kind = kind == "crash" ? Change::Kind::crash : Change::Kind::partition;
    for (std::size_t i = 1; i < words.size(); ++i) {
      const auto node = node_named(*ui.timeline(), words[i]);
      if (!node) return "--fork " + kind + ": " + no_node(*ui.timeline(), words[i]);
      change.nodes.push_back(*node);
    }
    const std::uint32_t own = ui.timeline()->event(change.event).node;
    if (change.nodes.empty() && own != kNone) change.nodes.push_back(own);
    change.by = *sim::parse_duration("2s");
  } else if (kind == "reseed") {
    const auto seed = words.size() > 1 ? number<std::uint64_t>(words[1]) : std::nullopt;
    if (!seed) return "--fork reseed: expected an integer after it";
    change.kind = Change::Kind::reseed;
    change.seed = *seed;
  } else {
    return "--fork " + kind + ": expected drop, delay DURATION, crash NODE, partition NODE... or reseed N";
  }
  if (!fork(ui, change)) return "--fork " + wanted + ": " + ui.notice;
  while (ui.running()) advance(ui, 100'000);
  return {};
}

std::string set_caption(Ui& ui, const ViewOptions& options) {
  const std::string& wanted = options.caption;
  if (wanted.empty()) return {};
  const std::string option = "--caption " + wanted + ": ";
  if (!ui.session->branch(0).live()) return option + "a trace or a stored run has no captions; open its scenario";
  const std::vector<Slide>& all = slides(ui);
  if (all.empty()) return option + R"(this scenario has no "captions")";
  if (wanted == kAllCaptions) {
    step_captions(ui, 1);
    if (!ui.slide) return option + "this run reaches none of them. Caption 1: " + all.front().missed;
  } else {
    const auto caption = number<std::size_t>(wanted);
    if (!caption || *caption == 0 || *caption > all.size())
      return option + "expected \"all\", or a number from 1 to " + std::to_string(all.size());
    if (!all[*caption - 1].missed.empty()) return option + all[*caption - 1].missed;
    show_slide(ui, *caption - 1);
  }
  if (options.scale) set_scale(ui, *options.scale);
  return {};
}

/// A run ends at its violation, so the last chance to act is the instant before it.
void set_hand(Ui& ui, const ViewOptions& options) {
  ui.hand.followed.reset();
  if (!is_acting(ui)) return;
  const sim::Timeline::Claim* violated = ui.timeline()->violation();
  if (options.at.empty() && violated != nullptr && ui.focus.event() == violated->event) previous_instant(ui);
  if (!options.zoom.empty()) keep_view_for_hand(ui);
}

}  // namespace

std::string start(Ui& ui, const ViewOptions& options) {
  ui.help = options.help;
  if (ui.session == nullptr) return {};
  while (ui.running()) advance(ui, 100'000);
  if (ui.timeline()->events.empty()) return {};
  ui.scale = options.scale.value_or(Scale::time);
  fit(ui);
  // A cluster to play with has opened by hand, unless something else is asked for.
  if (!options.panel.empty() || !options.follow.empty() || !options.fork.empty() || !options.curves.empty()) ui.tab = Tab::event;
  std::string error = set_focus(ui, options.at);
  if (error.empty()) error = set_lanes(ui, options.lanes);
  if (options.past) toggle_whole_past(ui);
  if (error.empty()) error = set_subject(ui, options);
  if (error.empty()) error = set_zoom(ui, options);
  if (error.empty()) error = set_curves(ui, options.curves);
  if (error.empty()) error = make_fork(ui, options.fork);
  if (error.empty()) error = set_panel(ui, options);
  if (error.empty()) error = set_actor(ui, options.actor);
  if (error.empty()) error = set_caption(ui, options);
  set_hand(ui, options);
  read_contents(ui);
  return error;
}

Settings read_settings(const std::string& text) {
  Settings out;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t to = std::min(text.find('\n', from), text.size());
    const std::vector<std::string> words = words_of(text.substr(from, to - from));
    from = to + 1;
    if (words.size() < 2) continue;
    if (words[0] == "theme") out.light = words[1] == "light";
    const auto value = number<int>(words[1]);
    if (!value) continue;
    if (words[0] == "side") out.side = static_cast<float>(std::clamp(*value, 200, 4000));
    if (words[0] == "font-percent") out.font_scale = static_cast<float>(std::clamp(*value, 60, 300)) / 100;
    const auto height = words[0] == "window" && words.size() > 2 ? number<int>(words[2]) : std::nullopt;
    if (!height) continue;
    out.width = std::clamp(*value, 640, 16384);
    out.height = std::clamp(*height, 400, 16384);
  }
  return out;
}

std::string to_text(const Settings& settings) {
  return std::string("theme ") + (settings.light ? "light" : "dark") + "\nside " + std::to_string(static_cast<int>(settings.side)) +
         "\nfont-percent " + std::to_string(static_cast<int>(settings.font_scale * 100 + 0.5F)) + "\nwindow " +
         std::to_string(settings.width) + " " + std::to_string(settings.height) + "\n";
}

}  // namespace viz
