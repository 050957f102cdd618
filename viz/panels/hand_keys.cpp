// The keys of the panel By hand. While the user acts, they come before the keys of the same letters in keys.cpp.
#include <algorithm>

#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/hand_choice.hpp"
#include "viz/panels/panels.hpp"

namespace viz {

namespace {

constexpr const char* kNoRequests = "no workload of this scenario takes steps";

void choose_next_row(Ui& ui, int by) {
  ui.hand.row_steps += by;
  ui.hand.reveal = HandForm::Reveal::row;
}

void let_row_happen(Ui& ui) {
  const std::optional<PendingRow> row = chosen_row(ui);
  if (!row) return say(ui, "no message is in flight");
  const PendingEvent& event = row->in(pending_now(ui));
  act(ui, row->is_timer ? fire_action(*ui.branch(), event) : deliver_action(*ui.branch(), event));
}

void drop_row(Ui& ui) {
  const std::optional<PendingRow> row = chosen_row(ui);
  if (!row || row->is_timer) return say(ui, "no message is chosen");
  act(ui, drop_action(*ui.branch(), row->in(pending_now(ui))));
}

void split_into_groups(Ui& ui) {
  const auto groups = groups_by(ui, ui.hand.groups);
  if (groups.size() < 2) return say(ui, "all nodes are in one group: G moves the chosen node to another");
  act(ui, split_action(*ui.branch(), pending_now(ui), groups));
}

void heal_links(Ui& ui) {
  if (!pending_now(ui).links_disturbed) return say(ui, "no link has a fault");
  act(ui, heal_action());
}

void choose_next_form(Ui& ui) {
  if (chosen_form(ui) == nullptr) return say(ui, kNoRequests);
  ui.hand.form = (ui.hand.form + 1) % ui.hand.forms.size();
}

void type_arguments(Ui& ui) {
  const RequestForm* form = chosen_form(ui);
  if (form == nullptr) return say(ui, kNoRequests);
  if (form->texts.empty()) return say(ui, form->label + " has no arguments");
  ui.hand.wanted_argument = 0;
}

void send_request_to(Ui& ui, const PendingProcess& process) {
  const RequestForm* form = chosen_form(ui);
  if (form == nullptr) return say(ui, kNoRequests);
  const std::string& name = ui.timeline()->nodes[process.node].name;
  ui.hand.to = std::ranges::count(form->servers, name) > 0 ? name : "";
  act(ui, request_action(*form, ui.hand.to));
}

void crash_or_restart(Ui& ui, const PendingProcess& process) {
  act(ui, process.up ? crash_action(*ui.branch(), process.node) : restart_action(*ui.branch(), process.node));
}

void fire_next_timer(Ui& ui, const PendingProcess& process) {
  const std::optional<PendingRow> timer = next_timer_of(pending_now(ui), process.node);
  if (!timer) return say(ui, ui.timeline()->nodes[process.node].name + " has no timer");
  act(ui, fire_action(*ui.branch(), timer->in(pending_now(ui))));
}

void change_group(Ui& ui, const PendingProcess& process) {
  const std::string& name = ui.timeline()->nodes[process.node].name;
  if (!has_own_host(ui, process)) return say(ui, name + " is in the group of its host");
  move_to_next_group(ui.hand.groups, name);
}

void at_chosen_node(Ui& ui, void (*action)(Ui&, const PendingProcess&)) {
  if (const std::optional<PendingProcess> process = chosen_process(ui)) action(ui, *process);
}

bool take_hand_letter(Ui& ui, char32_t letter) {
  switch (letter) {
    case 'c': at_chosen_node(ui, crash_or_restart); return true;
    case 'f': at_chosen_node(ui, fire_next_timer); return true;
    case 'g': at_chosen_node(ui, change_group); return true;
    case 'r': at_chosen_node(ui, send_request_to); return true;
    case 'w': choose_next_form(ui); return true;
    case 'a': type_arguments(ui); return true;
    case 'p': split_into_groups(ui); return true;
    case 'h': heal_links(ui); return true;
    case 'm': choose_next_row(ui, 1); return true;
    case 'd': drop_row(ui); return true;
    default: return false;
  }
}

bool take_hand_arrow(Ui& ui, const Stroke& stroke) {
  if (stroke.ctrl || stroke.alt) return false;
  if (stroke.key == Key::up || stroke.key == Key::down) {
    const int by = stroke.key == Key::down ? 1 : -1;
    if (stroke.shift) {
      choose_next_row(ui, by);
    } else {
      choose_next_node(ui, by);
    }
    return true;
  }
  if (stroke.shift) return false;
  if (stroke.key == Key::right) {
    next_instant(ui);
  } else {
    previous_instant(ui);
  }
  return true;
}

}  // namespace

bool take_hand_key(Ui& ui, const Stroke& stroke) {
  switch (stroke.key) {
    case Key::character: return take_hand_letter(ui, stroke.character);
    case Key::enter: let_row_happen(ui); return true;
    case Key::left:
    case Key::right:
    case Key::up:
    case Key::down: return take_hand_arrow(ui, stroke);
    default: return false;
  }
}

const std::vector<KeyGroup>& hand_key_groups() {
  static const std::vector<KeyGroup> groups = {{"By hand: nodes",
                                                {{"up, down", "choose a node"},
                                                 {"F", "fire its next timer"},
                                                 {"C", "crash it, or restart it"},
                                                 {"R", "send it the request"},
                                                 {"W", "which request"},
                                                 {"A", "type its arguments; Enter goes on"},
                                                 {"G", "move it to the next group"},
                                                 {"P", "split the nodes into their groups"},
                                                 {"H", "heal all links"}}},
                                               {"Messages and further timers",
                                                {{"M", "choose the next one"},
                                                 {"shift + up, down", "the previous, the next one"},
                                                 {"Enter", "deliver it, or fire it"},
                                                 {"D", "drop it"}}},
                                               {"Time",
                                                {{"right", "let the next event happen"},
                                                 {"left", "go back"},
                                                 {"space", "play, pause"},
                                                 {"<  >", "play slower, faster"},
                                                 {"U", "undo the last action"},
                                                 {"S", "save"}}},
                                               {"Seeing",
                                                {{"+  -", "zoom in, out"},
                                                 {"ctrl + up, down", "scroll the lanes"},
                                                 {"T", "axis of time, or of events"},
                                                 {"N  X", "the next branch; close this one"},
                                                 {"Esc, 1 .. 7", "the whole run, with the other keys"},
                                                 {"O  Q", "open another scenario; quit"}}}};
  return groups;
}

}  // namespace viz
