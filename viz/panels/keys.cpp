// Keys: all actions are possible without a mouse.
#include <algorithm>

#include <cmath>

#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/captions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/hand_view.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/unsaved.hpp"

namespace viz {

namespace {

constexpr double kPan = 0.1;  // share of the visible range

void fork_here(Ui& ui, Change::Kind kind) {
  const sim::Timeline* timeline = ui.timeline();
  if (timeline == nullptr || ui.focus.event() == 0) return say(ui, "a fork needs a focus: click an event first");
  const std::uint32_t node = timeline->event(ui.focus.event()).node;
  Change change{.kind = kind, .event = ui.focus.event(), .message = ui.message, .nodes = {}};
  if (kind == Change::Kind::drop && ui.message == kNone) return say(ui, "no message is selected that could be lost");
  if (kind == Change::Kind::crash || kind == Change::Kind::partition) {
    if (node == kNone) return say(ui, "this event is at no single node");
    change.nodes = {node};
    const auto last = sim::parse_duration(ui.fork.last);
    if (last) change.by = *last;
  }
  if (kind == Change::Kind::reseed) return fork_with_luck(ui);
  fork(ui, change);
}

void take_arrow(Ui& ui, const Stroke& stroke) {
  const bool next = stroke.key == Key::right;
  if (stroke.alt || stroke.shift) return step(ui, next ? Step::next_of_type : Step::previous_of_type);
  if (stroke.ctrl) return step(ui, next ? Step::next_of_node : Step::previous_of_node);
  step(ui, next ? Step::next : Step::previous);
}

void take_escape(Ui& ui) {
  if (is_acting(ui)) {
    ui.tab = Tab::event;
  } else if (ui.focus.event() == 0 && ui.slide) {
    end_captions(ui);
  } else if (ui.focus.event() == 0 && !ui.filter.followed.empty()) {
    stop_following(ui);
  } else if (ui.focus.event() == 0 && !ui.log.empty()) {
    follow_log(ui, "");
  } else {
    select(ui, ui.active, 0);
  }
}

void toggle(bool& on) { on = !on; }

void toggle_request(Ui& ui) {
  if (ui.request == 0) return show_request(ui);
  ui.request = 0;
}

void look_for(Ui& ui) {
  ui.tab = Tab::find;
  ui.find_typing = true;
}

void set_speed(Ui& ui, int by) {
  const int last = static_cast<int>(std::size(kSpeeds)) - 1;
  ui.play.speed = std::clamp(ui.play.speed + by, 0, last);
  say(ui, std::string("plays at ") + kSpeeds[ui.play.speed].label);
}

void next_branch(Ui& ui) {
  if (ui.session == nullptr || ui.session->size() < 2) return;
  const std::size_t to = (ui.active + 1) % ui.session->size();
  if (!ui.session->branch(to).finished()) return;
  const auto events = static_cast<std::uint32_t>(ui.session->branch(to).timeline().events.size());
  select(ui, to, std::min(ui.focus.event(), events), false);
}

void set_font_scale(Ui& ui, int steps) {
  ui.font_scale = std::clamp(std::round(ui.font_scale * 10 + static_cast<float>(steps)) / 10, 0.6F, 3.0F);
  ui.rescaled = true;
}

/// The action of a character, if it is the same for all panels.
void take_character(Ui& ui, char32_t c) {
  switch (c) {
    case ' ': return toggle_play(ui);
    case '[': return step(ui, Step::cause);
    case ']': return step(ui, Step::effect);
    case '+':
    case '=': return zoom(ui, 1.5);
    case '-': return zoom(ui, 1 / 1.5);
    case '0': return fit(ui);
    case '1':
    case '2':
    case '3':
    case '4':
    case '5':
    case '6':
    case '7':
    case '8': return show_tab(ui, static_cast<Tab>(c - '1'));
    case '<': return set_speed(ui, -1);
    case '>': return set_speed(ui, 1);
    case ',': return next_bookmark(ui, -1);
    case '.': return next_bookmark(ui, 1);
    case '{': return change_hops(ui, -1);
    case '}': return change_hops(ui, 1);
    case '(': return set_font_scale(ui, -1);
    case ')': return set_font_scale(ui, 1);
    case 'a': return toggle_whole_past(ui);
    case 'g': return follow_next_log(ui);
    case 'z': return toggle_folds(ui);
    case 'm': return next_pools(ui);
    case 'k': return toggle(ui.curves.hidden);
    case 'i': return toggle(ui.lifelines);
    case 'e': return toggle_request(ui);
    case 'h': return pan(ui, -kPan);
    case 'j': return pan(ui, kPan);
    case 'n': return next_branch(ui);
    case 'b': return toggle_bookmark(ui);
    case 'f':
    case '/': return look_for(ui);
    case 'v': return go_to_violation(ui);
    case 'w': return next_decisive(ui);
    case 't': return set_scale(ui, ui.scale == Scale::time ? Scale::events : Scale::time);
    case 'l': return set_light(ui, !ui.theme->light);
    case 'd': return fork_here(ui, Change::Kind::drop);
    case 'c': return fork_here(ui, Change::Kind::crash);
    case 'p': return fork_here(ui, Change::Kind::partition);
    case 'r': return fork_here(ui, Change::Kind::reseed);
    case 'u': return undo(ui);
    case 's': return save(ui);
    case 'y': return step_captions(ui, 1);
    case 'x': return close_branch(ui, ui.active);
    default: return;
  }
}

/// Letters are not taken here, because they go into the filter.
void take_in_picker(Ui& ui, const Stroke& stroke) {
  if (stroke.key == Key::escape && ui.session != nullptr) ui.picker.open = false;
  if (stroke.key == Key::escape && ui.session == nullptr && ui.picker.filter.empty()) ask_to_quit(ui);
  if (ui.picker.in_lines) return;
  if (stroke.key == Key::up) choose_offer(ui, -1);
  if (stroke.key == Key::down) choose_offer(ui, 1);
  if (stroke.key == Key::enter) run_chosen(ui);
  if (stroke.character != '?') return;
  ui.help = true;
  ImGui::GetIO().InputQueueCharacters.resize(0);
}

void take_in_help(Ui& ui, const Stroke& stroke) {
  if (stroke.key == Key::escape || stroke.character == '?') ui.help = false;
  if (stroke.character == 'q') ask_to_quit(ui);
}

/// Keys are input there. Enter goes on to the next hit, or to the next argument.
void take_in_field(Ui& ui, const Stroke& stroke) {
  if (stroke.key != Key::enter) return;
  if (ui.tab == Tab::find && ui.finding) {
    go_to_next_found(ui);
    ui.find_typing = true;  // Enter has moved the keyboard out of the field
  }
  if (ui.tab == Tab::hand && ui.hand.typed_argument) {
    ui.hand.wanted_argument = *ui.hand.typed_argument + 1;
    ImGui::SetWindowFocus(nullptr);
  }
}

void take_in_run(Ui& ui, const Stroke& stroke) {
  const char32_t c = stroke.character;
  if (stroke.key == Key::escape) return take_escape(ui);
  if (c == '?') return toggle(ui.help);
  if (c == 'q') return ask_to_quit(ui);
  if (c == 'o') return toggle_picker(ui);
  follow_hand(ui);
  if (is_acting(ui) && take_hand_key(ui, stroke)) return;
  switch (stroke.key) {
    case Key::left:
    case Key::right: return take_arrow(ui, stroke);
    case Key::up:
    case Key::down:
      if (ui.active < ui.views.size())
        ui.views[ui.active].scroll += (stroke.key == Key::up ? -1.0F : 1.0F) * ui.views[ui.active].metrics.lane;
      return;
    case Key::page_down: return step_captions(ui, 1);
    case Key::page_up: return step_captions(ui, -1);
    case Key::home: return fit(ui);
    case Key::end: return go_to_violation(ui);
    case Key::character: return take_character(ui, c);
    default: return;
  }
}

void take(Ui& ui, Stroke stroke) {
  if (stroke.key != Key::character) stroke.character = 0;
  if (stroke.character >= 'A' && stroke.character <= 'Z') stroke.character += 'a' - 'A';
  if (ui.question) return take_answer(ui, stroke);
  if (ui.help) return take_in_help(ui, stroke);
  if (ui.picker.open) return take_in_picker(ui, stroke);
  if (ImGui::GetIO().WantTextInput) return take_in_field(ui, stroke);
  take_in_run(ui, stroke);
}

/// A key that is typed ahead refers to the result of the running action. Only quitting does not wait for that.
bool waits_for_action(const Ui& ui, const Stroke& stroke) {
  if (!ui.hand.rerun || ui.question || ui.picker.open || ImGui::GetIO().WantTextInput) return false;
  return stroke.character != 'q' && stroke.character != 'Q';
}

}  // namespace

void take_strokes(Ui& ui) {
  const std::vector<Stroke> strokes = std::exchange(ui.strokes, {});
  for (const Stroke& stroke : strokes) {
    if (waits_for_action(ui, stroke)) {
      ui.strokes.push_back(stroke);
    } else {
      take(ui, stroke);
    }
  }
}

const std::vector<KeyGroup>& key_groups() {
  static const std::vector<KeyGroup> groups = {{"Moving",
                                                {{"left, right", "the previous, the next event"},
                                                 {"ctrl + left, right", "of the same node"},
                                                 {"shift + left, right", "of the same type (alt too)"},
                                                 {"[  ]", "to what caused it, and back or on"},
                                                 {"{  }", "follow fewer or more hops"},
                                                 {"A", "all that happened before, or causes"},
                                                 {"space", "play, pause"},
                                                 {"<  >", "play slower, faster"},
                                                 {"V", "the first violation"},
                                                 {"W", "why: the next decisive event"},
                                                 {"Y, Page Down", "the next caption; Page Up: back"},
                                                 {"B", "set or remove a bookmark"},
                                                 {",  .", "the previous, the next bookmark"}}},
                                               {"Forking, at the focus",
                                                {{"D", "lose the message"},
                                                 {"C", "crash the node"},
                                                 {"P", "cut the node off"},
                                                 {"R", "other random choices from here on"},
                                                 {"N", "the next branch"},
                                                 {"X", "close this fork"},
                                                 {"8", "act by hand; ? there shows its keys"},
                                                 {"S  U", "save; undo an action by hand"}}},
                                               {"Seeing",
                                                {{"+  -", "zoom in, out"},
                                                 {"0, Home", "the whole run"},
                                                 {"H  J", "to the left, to the right"},
                                                 {"up, down", "scroll the lanes"},
                                                 {"Z", "unfold systems; fold or unfold hosts"},
                                                 {"M", "lanes by workload, by machine"},
                                                 {"G", "follow a log, actor, rumour, edit, order"},
                                                 {"T", "axis of time, or of events"},
                                                 {"L", "light or dark"},
                                                 {"(  )", "smaller, larger letters"}}},
                                               {"Panels",
                                                {{"1 .. 8", "the panels; 6: story, messages, logs"},
                                                 {"K  I", "hide or show curves; lifelines"},
                                                 {"E", "a request as a waterfall"},
                                                 {"F, /", "find; Enter goes to the next hit"},
                                                 {"O", "open another scenario"},
                                                 {"?", "this help"},
                                                 {"Esc", "close, or select nothing"},
                                                 {"Q", "quit"}}},
                                               {"With the mouse",
                                                {{"wheel", "zoom at the pointer"},
                                                 {"drag", "pan"},
                                                 {"right drag", "measure this range, and zoom to it"},
                                                 {"ctrl + drag", "only measure"},
                                                 {"right click", "copy a value or a row"},
                                                 {"shift + drag", "the focus follows the pointer"},
                                                 {"double click", "the whole run"},
                                                 {"ctrl + wheel", "scroll the lanes"}}}};
  return groups;
}

}  // namespace viz
