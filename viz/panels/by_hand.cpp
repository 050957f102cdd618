// By hand: the cluster at the selected event, with a button for each thing that can happen next.
#include <algorithm>
#include <string>

#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr std::size_t kMaxHandRows = 24;  // of each list; the filter finds the others
constexpr float kHandPicture = 210;       // its height

std::uint32_t event_acted_on(const Ui& ui) { return acting_event(*ui.timeline(), hand_event(ui)); }
const Pending& pending_now(const Ui& ui) { return ui.branch()->pending(event_acted_on(ui)); }
const std::string& node_name(const Ui& ui, std::uint32_t node) { return ui.timeline()->nodes[node].name; }

/// Shows the rows of a list that pass the filter, as far as there is room.
class HandRows {
 public:
  explicit HandRows(const Ui& ui) : ui_(ui) {}
  bool admit(const std::string& words) {
    if (words.find(ui_.hand.filter) == std::string::npos) return false;
    ++count_;
    return count_ <= kMaxHandRows;
  }
  void finish() const {
    if (count_ == 0) text(ui_.theme->dim, "none");
    if (count_ > kMaxHandRows) text(ui_.theme->dim, "and " + grouped(count_ - kMaxHandRows) + " more: use the filter");
  }

 private:
  const Ui& ui_;
  std::size_t count_ = 0;
};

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

/// The chosen form, or nullptr if no workload has steps. What was typed stays while the scenario offers the same requests.
RequestForm* chosen_form(Ui& ui) {
  HandForm& hand = ui.hand;
  if (hand.forms_of != ui.branch()->wish().scenario) {
    hand.forms_of = ui.branch()->wish().scenario;
    std::vector<RequestForm> forms = request_forms(*hand.forms_of);
    const auto is_same = [](const RequestForm& a, const RequestForm& b) {
      return a.label == b.label && a.group == b.group && a.servers == b.servers;
    };
    if (!std::ranges::equal(forms, hand.forms, is_same)) {
      hand.forms = std::move(forms);
      hand.form = 0;
    }
  }
  return hand.forms.empty() ? nullptr : &hand.forms[hand.form];
}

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
  RequestForm* form = chosen_form(ui);
  if (form == nullptr) return wrapped(ui.theme->dim, "No request can be sent: no workload of this scenario takes steps.");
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
    input(ui, ("hand/argument/" + argument.name).c_str(), form->texts[i], "", width);
    tip(argument.doc.c_str());
  }
  if (sends) act(ui, request_action(*form, ui.hand.to));
}

// ---- nodes ----

/// Partitions cut hosts, so a further process of a host has no group of its own.
bool has_own_host(const Ui& ui, const PendingProcess& process) { return ui.timeline()->nodes[process.node].host == kNone; }

std::vector<std::vector<std::uint32_t>> groups_by(const Ui& ui, const std::map<std::string, std::size_t>& numbers) {
  std::vector<std::vector<std::uint32_t>> out;
  for (const PendingProcess& process : pending_now(ui).processes) {
    if (!has_own_host(ui, process)) continue;
    const auto found = numbers.find(node_name(ui, process.node));
    const std::size_t number = found == numbers.end() ? 0 : found->second;
    out.resize(std::max(out.size(), number + 1));
    out[number].push_back(process.node);
  }
  std::erase_if(out, [](const auto& group) { return group.empty(); });
  return out;
}

/// A node goes through the groups that others are in, then into one of its own, and then back to the first.
void move_to_next_group(std::map<std::string, std::size_t>& numbers, const std::string& name) {
  std::size_t highest = 0;
  for (const auto& [other, number] : numbers) {
    if (other != name) highest = std::max(highest, number);
  }
  std::size_t& own = numbers[name];
  own = own > highest ? 0 : own + 1;
}

void draw_split(Ui& ui) {
  const auto groups = groups_by(ui, ui.hand.groups);
  if (button(ui, "hand/split", "Split", "No message passes between the groups. Clients reach all of them", groups.size() > 1))
    act(ui, split_action(*ui.branch(), pending_now(ui), groups));
  ImGui::SameLine(0, ui.em(6));
  if (button(ui, "hand/heal", "Heal", "All faults of links end", pending_now(ui).links_disturbed)) act(ui, heal_action());
  ImGui::SameLine(0, ui.em(6));
  line(ui, ui.theme->dim, groups.size() > 1 ? "into " + grouped(groups.size()) + " groups" : "Click a node's group to change it.");
}

void draw_processes(Ui& ui) {
  heading(ui, "Nodes");
  HandRows rows(ui);
  for (const PendingProcess& process : pending_now(ui).processes) {
    const std::string& name = node_name(ui, process.node);
    if (!rows.admit(name)) continue;
    if (process.up && button(ui, ("hand/crash/" + name).c_str(), "Crash", "Its host loses power"))
      act(ui, crash_action(*ui.branch(), process.node));
    if (!process.up && button(ui, ("hand/restart/" + name).c_str(), "Restart", "It starts from its disk"))
      act(ui, restart_action(*ui.branch(), process.node));
    ImGui::SameLine(ui.em(70));
    if (has_own_host(ui, process)) {
      const std::size_t group = ui.hand.groups[name];
      if (chip(ui, ("hand/group/" + name).c_str(), "group " + grouped(group + 1), true, ui.theme->hues[group % kHues]))
        move_to_next_group(ui.hand.groups, name);
      ImGui::SameLine();
    }
    line(ui, process.up ? ui.theme->text : ui.theme->dim, name);
  }
  rows.finish();
  draw_split(ui);
}

// ---- timers and messages ----

std::string route_text(const Ui& ui, const PendingEvent& message) {
  return node_name(ui, message.from) + arrow(ui) + node_name(ui, message.node) + " " + message.type;
}

/// The rest of a row. Hovering shows all fields.
void draw_pending(const Ui& ui, const std::string& title, const PendingEvent& event) {
  constexpr std::size_t kMaxFieldBytes = 600;
  constexpr std::int64_t kPrecision = 10'000;  // nanoseconds
  const sim::Duration left = event.due - ui.timeline()->event(event_acted_on(ui)).at;
  const std::string when = left.ns < kPrecision ? "due" : "in " + to_text(sim::Duration{left.ns / kPrecision * kPrecision});
  ImGui::SameLine(0, ui.em(6));
  line(ui, ui.theme->text, title);
  ImGui::SameLine(0, ui.em(6));
  line(ui, ui.theme->dim, event.fields == "{}" ? when : when + " " + event.fields.substr(0, kMaxFieldBytes));
}

void draw_messages_in_flight(Ui& ui) {
  heading(ui, "Messages in flight");
  HandRows rows(ui);
  const std::vector<PendingEvent>& messages = pending_now(ui).messages;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const std::string title = route_text(ui, messages[i]);
    if (!rows.admit(title + messages[i].fields)) continue;
    if (button(ui, ("hand/deliver/" + std::to_string(i)).c_str(), "Deliver", "It arrives next"))
      act(ui, deliver_action(*ui.branch(), messages[i]));
    ImGui::SameLine(0, ui.em(4));
    if (button(ui, ("hand/drop/" + std::to_string(i)).c_str(), "Drop", "It is lost"))
      act(ui, drop_action(*ui.branch(), messages[i]));
    draw_pending(ui, title, messages[i]);
  }
  rows.finish();
}

void draw_pending_timers(Ui& ui) {
  heading(ui, "Timers");
  HandRows rows(ui);
  const std::vector<PendingEvent>& timers = pending_now(ui).timers;
  for (std::size_t i = 0; i < timers.size(); ++i) {
    const std::string title = node_name(ui, timers[i].node) + " " + timers[i].type;
    if (!rows.admit(title + timers[i].fields)) continue;
    if (button(ui, ("hand/fire/" + std::to_string(i)).c_str(), "Fire", "It fires now"))
      act(ui, fire_action(*ui.branch(), timers[i]));
    draw_pending(ui, title, timers[i]);
  }
  rows.finish();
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
  const std::uint32_t event = event_acted_on(ui);
  const bool edited = !ui.branch()->edits.empty();
  const bool goes_on = event < ui.timeline()->events.size();
  const std::string next = goes_on ? "Let it happen: " + ui.timeline()->describe(event + 1) : "";
  if (button(ui, "hand/next", "Next", next.c_str(), goes_on)) select(ui, ui.active, event + 1);
  ImGui::SameLine(0, ui.em(6));
  if (button(ui, "hand/undo", "Undo", "Take back the last action (U)", edited)) undo(ui);
  ImGui::SameLine(0, ui.em(6));
  if (button(ui, "hand/save", "Save", "As a scenario (S)", edited)) save(ui);
  ImGui::SameLine();
  if (ui.hand.rerun)
    return text(ui.theme->dim, "running, " + std::to_string(static_cast<int>(ui.hand.rerun->branch->progress() * 100)) + "%");
  const std::uint32_t now = event_acted_on(ui);
  text(ui.theme->dim, clock_text(ui.timeline()->event(now).at) + ", event " + grouped(now));
  tip("An action comes after all events of this instant");
}

void draw_hand_lists(Ui& ui) {
  const Pending& pending = pending_now(ui);
  const bool crowded = std::max({pending.processes.size(), pending.timers.size(), pending.messages.size()}) > kMaxHandRows;
  if (crowded || !ui.hand.filter.empty()) input(ui, "hand/filter", ui.hand.filter, "Filter by node, type or field", -1);
  ImGui::BeginChild("hand/lists");
  ImGui::PushStyleVar(ImGuiStyleVar_FramePadding, ImVec2(ui.em(6), ui.em(1)));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(ui.em(8), ui.em(3)));
  draw_processes(ui);
  draw_messages_in_flight(ui);
  draw_pending_timers(ui);
  draw_hand_edits(ui);
  ImGui::PopStyleVar(2);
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
  draw_cluster_to_act_on(ui, event_acted_on(ui), ui.em(kHandPicture));
  if (!ui.hand.message.empty()) wrapped(ui.hand.refused ? ui.theme->bad : ui.theme->text, ui.hand.message);
  draw_request_form(ui);
  draw_hand_lists(ui);
}

}  // namespace viz
