// By hand: a button for each thing that can happen after the selected event.
#include <algorithm>
#include <string>

#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/hand_choice.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr std::size_t kMaxHandRows = 24;  // of each list; the filter finds the others
constexpr float kRowMark = 10;            // the room before a row, for the mark of the chosen one

const std::string& node_name(const Ui& ui, std::uint32_t node) { return ui.timeline()->nodes[node].name; }

/// Shows the rows of a list that pass the filter, as far as there is room. The chosen row is always shown.
class HandRows {
 public:
  HandRows(Ui& ui, HandForm::Reveal reveal) : ui_(ui), reveal_(reveal) {}
  /// False: the row is left out.
  bool begin(const std::string& words, bool is_chosen) {
    if (!is_chosen && words.find(ui_.hand.filter) == std::string::npos) return false;
    if (!is_chosen && shown_ >= kMaxHandRows) {
      ++left_out_;
      return false;
    }
    ++shown_;
    if (is_chosen) mark_chosen();
    ImGui::SetCursorPosX(ui_.em(kRowMark));
    return true;
  }
  void finish() const {
    if (shown_ == 0) text(ui_.theme->dim, "none");
    if (left_out_ > 0) text(ui_.theme->dim, "and " + sim::grouped(left_out_) + " more: use the filter");
  }

 private:
  void mark_chosen() {
    const ImVec2 from = ImGui::GetCursorScreenPos();
    const ImVec2 to(from.x + ImGui::GetContentRegionAvail().x, from.y + ImGui::GetFrameHeight());
    const float middle = (from.y + to.y) / 2;
    ImDrawList& list = *ImGui::GetWindowDrawList();
    list.AddRectFilled(from, to, faded(ui_.theme->accent, 0.2F), ui_.em(3));
    list.AddTriangleFilled(ImVec2(from.x + ui_.em(1), middle - ui_.em(5)), ImVec2(from.x + ui_.em(8), middle),
                           ImVec2(from.x + ui_.em(1), middle + ui_.em(5)), ui_.theme->accent);
    if (ui_.hand.reveal != reveal_) return;
    ui_.hand.reveal = HandForm::Reveal::nothing;
    const float top = ImGui::GetWindowPos().y;
    if (from.y < top || to.y > top + ImGui::GetWindowHeight()) ImGui::SetScrollFromPosY(middle - top);
  }

  Ui& ui_;
  HandForm::Reveal reveal_;
  std::size_t shown_ = 0;
  std::size_t left_out_ = 0;
};

/// The keys stand at the right, if there is room.
void heading_with_keys(const Ui& ui, const char* title, std::string_view keys) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  heading(ui, title);
  const float room = std::min(text_width(ui.fonts.small, keys), width - text_width(ui.fonts.bold, title) - ui.em(8));
  draw_text(*ImGui::GetWindowDrawList(), ui.fonts.small, ImVec2(at.x + width - room, at.y + ui.em(9)), ui.theme->accent, keys,
            room + 1);
}

/// "in 12.3ms", and its fields.
std::string pending_text(const Ui& ui, const PendingEvent& event) {
  constexpr std::size_t kMaxFieldBytes = 600;
  const std::string when = time_left_text(event.due - cursor_time(ui));
  return event.fields == "{}" ? when : when + " " + event.fields.substr(0, kMaxFieldBytes);
}

/// The rest of a row. Hovering shows all of it.
void draw_detail(const Ui& ui, const std::string& words) {
  ImGui::SameLine(0, ui.em(6));
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() + ui.em(2));
  push_font(ui.fonts.small);
  line(ui, ui.theme->dim, words);
  ImGui::PopFont();
}

/// The next item stands beside the last one if it has room there.
void beside_if_room(const Ui& ui, float width) {
  ImGui::SameLine(0, ui.em(6));
  if (ImGui::GetContentRegionAvail().x < width) ImGui::NewLine();
}

bool hand_choice(Ui& ui, const std::string& name, const std::string& label) {
  const bool chosen = ImGui::Selectable((label + "##" + name).c_str());
  ui.mark(name);
  return chosen;
}

bool begin_hand_combo(Ui& ui, const std::string& name, const std::string& shown) {
  ImGui::SetNextItemWidth(std::min(ImGui::CalcTextSize(shown.c_str()).x + ui.em(38), ui.em(220)));
  const bool open = ImGui::BeginCombo(("##" + name).c_str(), shown.c_str());
  if (!open) ui.mark(name);
  return open;
}

// ---- requests ----

void draw_server_choice(Ui& ui, const RequestForm& form) {
  std::string& to = ui.hand.to;
  if (std::ranges::count(form.servers, to) == 0) to.clear();
  if (form.servers.empty()) return;
  beside_if_room(ui, ui.em(90));
  if (!begin_hand_combo(ui, "hand/to", "to " + (to.empty() ? "any" : to))) return;
  if (hand_choice(ui, "hand/to/any", "any")) to.clear();
  for (const std::string& server : form.servers) {
    if (hand_choice(ui, "hand/to/" + server, server)) to = server;
  }
  ImGui::EndCombo();
}

void draw_request_form(Ui& ui) {
  const std::optional<std::size_t> wanted = std::exchange(ui.hand.wanted_argument, std::nullopt);
  ui.hand.typed_argument.reset();
  RequestForm* form = chosen_form(ui);
  if (form == nullptr) return wrapped(ui.theme->dim, "No request can be sent: no workload of this scenario takes steps.");
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(ui.em(8), ui.em(3)));
  heading_with_keys(ui, "Request", "R send to the node   W which   A arguments");
  ImGui::PopStyleVar();
  const bool sends = button(ui, "hand/send", "Send", "A client sends this request now", true, true);
  ImGui::SameLine(0, ui.em(6));
  if (begin_hand_combo(ui, "hand/function", form->label)) {
    for (std::size_t i = 0; i < ui.hand.forms.size(); ++i) {
      const RequestForm& other = ui.hand.forms[i];
      if (hand_choice(ui, "hand/function/" + other.label, other.label)) ui.hand.form = i;
      tip(other.function.doc.c_str());
    }
    ImGui::EndCombo();
  }
  draw_server_choice(ui, *form);
  for (std::size_t i = 0; i < form->texts.size(); ++i) {
    const sim::check::StepArgument& argument = form->function.arguments[i];
    const float width = std::clamp(ImGui::CalcTextSize(form->texts[i].c_str()).x + ui.em(20), ui.em(36), ui.em(200));
    beside_if_room(ui, ImGui::CalcTextSize(argument.name.c_str()).x + ui.em(4) + width);
    ImGui::AlignTextToFramePadding();
    text(ui.theme->dim, argument.name);
    ImGui::SameLine(0, ui.em(4));
    if (wanted == i) focus_next_field();
    input(ui, ("hand/argument/" + argument.name).c_str(), form->texts[i], "", width);
    if (ImGui::IsItemActive()) ui.hand.typed_argument = i;
    tip(argument.doc.c_str());
  }
  if (sends) act(ui, request_action(*form, ui.hand.to));
}

// ---- nodes ----

void draw_split(Ui& ui) {
  const auto groups = groups_by(ui, ui.hand.groups);
  if (button(ui, "hand/split", "Split (P)", "No message passes between the groups. Clients reach all of them", groups.size() > 1))
    act(ui, split_action(*ui.branch(), pending_now(ui), groups));
  ImGui::SameLine(0, ui.em(6));
  if (button(ui, "hand/heal", "Heal (H)", "All faults of links end", pending_now(ui).links_disturbed)) act(ui, heal_action());
  ImGui::SameLine(0, ui.em(6));
  line(ui, ui.theme->dim, groups.size() > 1 ? "into " + sim::grouped(groups.size()) + " groups" : "Change a node's group first.");
}

void draw_fire(Ui& ui, const PendingRow& timer) {
  if (button(ui, ("hand/fire/" + std::to_string(timer.index)).c_str(), "Fire", "It fires now"))
    act(ui, fire_action(*ui.branch(), timer.in(pending_now(ui))));
}

void draw_process(Ui& ui, const PendingProcess& process) {
  const std::string& name = node_name(ui, process.node);
  const std::optional<PendingRow> timer = next_timer_of(pending_now(ui), process.node);
  if (process.up && button(ui, ("hand/crash/" + name).c_str(), "Crash", "Its host loses power"))
    act(ui, crash_action(*ui.branch(), process.node));
  if (!process.up && button(ui, ("hand/restart/" + name).c_str(), "Restart", "It starts from its disk"))
    act(ui, restart_action(*ui.branch(), process.node));
  if (timer) {
    ImGui::SameLine(0, ui.em(4));
    draw_fire(ui, *timer);
  }
  ImGui::SameLine(ui.em(kRowMark + 99));
  if (has_own_host(ui, process)) {
    const std::size_t group = ui.hand.groups[name];
    if (chip(ui, ("hand/group/" + name).c_str(), "group " + sim::grouped(group + 1), true, ui.theme->hues[group % kHues]))
      move_to_next_group(ui.hand.groups, name);
    ImGui::SameLine(0, ui.em(6));
  }
  line(ui, process.up ? ui.theme->text : ui.theme->dim, name);
  if (!timer) return;
  const PendingEvent& next = timer->in(pending_now(ui));
  draw_detail(ui, next.type + " " + pending_text(ui, next));
}

void draw_processes(Ui& ui) {
  heading_with_keys(ui, "Nodes", "up, down: choose   C crash, restart   F fire   G group");
  HandRows rows(ui, HandForm::Reveal::process);
  for (const PendingProcess& process : pending_now(ui).processes) {
    if (rows.begin(node_name(ui, process.node), process.node == chosen_process(ui)->node)) draw_process(ui, process);
  }
  rows.finish();
  draw_split(ui);
}

// ---- timers and messages ----

std::string route_text(const Ui& ui, const PendingEvent& message) {
  return node_name(ui, message.from) + arrow(ui) + node_name(ui, message.node) + " " + message.type;
}

void draw_deliver_and_drop(Ui& ui, const PendingRow& row) {
  const PendingEvent& message = row.in(pending_now(ui));
  if (button(ui, ("hand/deliver/" + std::to_string(row.index)).c_str(), "Deliver", "It arrives next"))
    act(ui, deliver_action(*ui.branch(), message));
  ImGui::SameLine(0, ui.em(4));
  if (button(ui, ("hand/drop/" + std::to_string(row.index)).c_str(), "Drop", "It is lost"))
    act(ui, drop_action(*ui.branch(), message));
}

void draw_pending_rows(Ui& ui, const std::vector<PendingRow>& list) {
  const std::optional<PendingRow> chosen = chosen_row(ui);
  HandRows rows(ui, HandForm::Reveal::row);
  for (const PendingRow& row : list) {
    const PendingEvent& event = row.in(pending_now(ui));
    const std::string title = row.is_timer ? node_name(ui, event.node) + " " + event.type : route_text(ui, event);
    if (!rows.begin(title + event.fields, row == chosen)) continue;
    if (row.is_timer) {
      draw_fire(ui, row);
    } else {
      draw_deliver_and_drop(ui, row);
    }
    ImGui::SameLine(0, ui.em(6));
    line(ui, ui.theme->text, title);
    draw_detail(ui, pending_text(ui, event));
  }
  rows.finish();
}

void draw_messages_and_timers(Ui& ui) {
  const std::vector<PendingRow> rows = pending_rows(pending_now(ui));
  const auto first_timer = std::ranges::find(rows, true, &PendingRow::is_timer);
  heading_with_keys(ui, "Messages", "M choose   Enter deliver   D drop");
  draw_pending_rows(ui, {rows.begin(), first_timer});
  if (first_timer == rows.end()) return;
  heading_with_keys(ui, "Further timers", "M choose   Enter fire");
  draw_pending_rows(ui, {first_timer, rows.end()});
}

// ---- the whole panel ----

void draw_hand_edits(Ui& ui) {
  const std::vector<HandEdit>& edits = ui.branch()->edits;
  if (!edits.empty()) heading(ui, "Done by hand");
  for (std::size_t i = 0; i < edits.size(); ++i) {
    if (link(ui, ("hand/edit/" + std::to_string(i)).c_str(), to_text(edits[i].at) + "  " + edits[i].text))
      select(ui, ui.active, ui.timeline()->last_until(edits[i].at));
  }
}

void draw_hand_buttons(Ui& ui) {
  const bool edited = !ui.branch()->edits.empty();
  const bool goes_on = event_acted_on(ui) < ui.timeline()->events.size();
  const std::string next = std::string("Next (") + arrow(ui) + ")";
  if (button(ui, "hand/next", next.c_str(), "Let the next event happen. The left arrow goes back", goes_on)) next_instant(ui);
  ImGui::SameLine(0, ui.em(6));
  if (button(ui, "hand/play", ui.play.on ? "Stop (space)" : "Play (space)", "Let the run go on", goes_on)) toggle_play(ui);
  ImGui::SameLine(ImGui::GetItemRectMin().x - ImGui::GetWindowPos().x + ImGui::CalcTextSize("Stop (space)").x + ui.em(26));
  if (button(ui, "hand/undo", "Undo (U)", "Take back the last action", edited)) undo(ui);
  beside_if_room(ui, ui.em(76));
  if (button(ui, "hand/save", "Save (S)", "As a file that repeats this run", edited)) save(ui);
}

struct HandNotice {
  std::string words;
  ImU32 colour = 0;
};

HandNotice hand_notice(const Ui& ui) {
  if (ui.hand.rerun)
    return {"running, " + std::to_string(static_cast<int>(ui.hand.rerun->branch->progress() * 100)) + "%", ui.theme->dim};
  if (!ui.hand.message.empty()) return {ui.hand.message, ui.hand.refused ? ui.theme->bad : ui.theme->text};
  const sim::Timeline::Claim* violated = ui.timeline()->violation();
  if (violated != nullptr && !hides_verdict(ui)) return {violated->name + " is violated: " + violated->headline(), ui.theme->bad};
  return {ui.timeline()->describe(hand_event(ui)), ui.theme->dim};
}

/// The filter and the notice come and go. They stand below the lists, so that no button moves.
void draw_hand_lists(Ui& ui) {
  const Pending& pending = pending_now(ui);
  const bool crowded = std::max({pending.processes.size(), pending.timers.size(), pending.messages.size()}) > kMaxHandRows;
  const bool has_filter = crowded || !ui.hand.filter.empty();
  const HandNotice notice = hand_notice(ui);
  const ImVec2 room = ImGui::GetContentRegionAvail();
  const float notice_height = std::min(ImGui::CalcTextSize(notice.words.c_str(), nullptr, false, room.x).y, room.y / 3);
  const float below = notice_height + ImGui::GetStyle().ItemSpacing.y + (has_filter ? ImGui::GetFrameHeightWithSpacing() : 0);
  ImGui::BeginChild("hand/lists", ImVec2(0, -below));
  ImGui::PushStyleVar(ImGuiStyleVar_FramePadding, ImVec2(ui.em(6), ui.em(1)));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(ui.em(8), ui.em(3)));
  draw_processes(ui);
  draw_messages_and_timers(ui);
  draw_hand_edits(ui);
  ImGui::PopStyleVar(2);
  ImGui::EndChild();
  if (has_filter) input(ui, "hand/filter", ui.hand.filter, "Filter by node, type or field", -1);
  ImGui::BeginChild("hand/notice");
  wrapped(notice.colour, notice.words);
  ImGui::EndChild();
}

}  // namespace

void draw_node_menu(Ui& ui, std::uint32_t node) {
  const Branch& branch = *ui.branch();
  const Pending& pending = pending_now(ui);
  const std::string& name = node_name(ui, node);
  const auto offer = [&](const std::string& id, const HandAction& action) {
    if (hand_choice(ui, "hand/menu/" + id, action.text)) act(ui, action);
  };
  const RequestForm* form = chosen_form(ui);
  if (form != nullptr && std::ranges::count(form->servers, name) > 0) offer("send", request_action(*form, name));
  for (const PendingEvent& timer : pending.timers) {
    if (timer.node == node && timer.skip == 0) offer("fire/" + timer.type, fire_action(branch, timer));
  }
  for (const PendingEvent& message : pending.messages) {
    if (message.node == node && message.skip == 0) offer("deliver/" + route_text(ui, message), deliver_action(branch, message));
  }
  for (const PendingProcess& process : pending.processes) {
    if (process.node == node) offer("power", process.up ? crash_action(branch, node) : restart_action(branch, node));
  }
  const auto groups = groups_by(ui, {{name, 1}});
  if (groups.size() > 1 && hand_choice(ui, "hand/menu/isolate", "isolate " + name)) act(ui, split_action(branch, pending, groups));
  if (!hand_choice(ui, "hand/menu/state", "show its state")) return;
  select(ui, ui.active, event_acted_on(ui));
  ui.node = node;
  ui.tab = Tab::state;
}

void draw_by_hand(Ui& ui) {
  if (ui.branch() == nullptr) return;
  if (!ui.views[ui.active].actor.empty()) return wrapped(ui.theme->dim, "To act by hand, select an event of the run above.");
  if (why_not_by_hand(*ui.branch()).empty()) draw_hand_buttons(ui);
  // Undo may have made another branch the active one.
  if (const std::string why = why_not_by_hand(*ui.branch()); !why.empty()) {
    wrapped(ui.theme->dim, "Nothing can be done by hand here. " + sentence(*ui.timeline(), why));
    return ui.mark("hand/impossible");
  }
  draw_request_form(ui);
  draw_hand_lists(ui);
}

}  // namespace viz
