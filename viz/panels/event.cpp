// Event: the focused event, its cause and its effects.
#include <algorithm>
#include <string>

#include "sim/core/tree.hpp"
#include "sim/trace/packets.hpp"
#include "viz/model/clocks.hpp"
#include "viz/model/strikes.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr float kForks = 130;      // pixels
constexpr std::size_t kLinks = 6;  // number of listed events; of the others, only the number is shown

/// An event as a line that can be clicked: its number, then its description.
void event_link(Ui& ui, const sim::Timeline& timeline, std::uint32_t number, const char* where) {
  const std::string name = std::string(where) + "/" + std::to_string(number);
  if (link(ui, name.c_str(), sim::grouped(number) + "  " + timeline.describe(number))) {
    ui.trail.clear();
    select(ui, ui.active, number);
  }
}

void draw_basics(Ui& ui, const sim::Timeline& timeline) {
  const std::uint32_t number = ui.focus.event();
  const sim::Timeline::Event& event = timeline.event(number);
  push_font(ui.fonts.bold);
  const std::string description = timeline.describe(number);
  wrapped(ui.theme->text, description);
  copyable(ui, description);
  ImGui::PopFont();
  for (const sim::Timeline::Claim& claim : timeline.claims) {
    if (claim.event != number || claim.status != "violated") continue;
    wrapped(ui.theme->bad, claim.name + " is violated here. " + sentence(timeline, claim.headline()));
    copyable(ui, claim.message);
  }
  for (const sim::Timeline::Decisive& decisive : timeline.decisive) {
    if (decisive.event == number) wrapped(ui.theme->bad, "Decisive: the risk of the failure is " + decisive.text() + ".");
  }
  ImGui::Dummy(ImVec2(0, ui.em(2)));
  field(ui, "event", sim::grouped(number) + " of " + sim::grouped(timeline.events.size()));
  field(ui, "time", sim::to_text(event.at));
  if (event.node != kNone) {
    field_name(ui, "node");
    if (link(ui, "event/node", timeline.nodes[event.node].name)) {
      ui.node.reset();
      ui.tab = Tab::state;
    }
  }
  const std::uint32_t role = event.node == kNone ? kNone : timeline.role_at(event.node, event.at);
  if (role != kNone) field(ui, "role", timeline.role_text(timeline.roles[role]));
  const Inspection* seen = event.node == kNone ? nullptr : inspected(ui, event.node);
  if (seen == nullptr) return;
  for (const LogicalClock& clock : logical_clocks(seen->state)) field(ui, clock.name.c_str(), clock.value);
}

/// The selected message, or the message that is delivered here.
void draw_message(Ui& ui, const sim::Timeline& timeline) {
  if (ui.message == kNone) return;
  const sim::Timeline::Message& message = timeline.messages[ui.message];
  heading(ui, "Message");
  const std::string_view label = timeline.label_of(message);
  field(ui, label.empty() ? "type" : "says", timeline.name_of(message));
  field(ui, "route", timeline.nodes[message.from].name + " " + arrow(ui) + " " + timeline.nodes[message.to].name);
  field(ui, "sent", sim::to_text(message.sent));
  if (message.fate == sim::MessageFate::delivered) {
    field(ui, "in flight", sim::to_text(message.ended - message.sent));
  } else {
    field_name(ui, "fate");
    text(ui.theme->bad, "never delivered");
  }
  const std::string why = timeline.explain(message);
  if (why.empty()) return;
  field_name(ui, "because");
  wrapped(ui.theme->bad, why);
  copyable(ui, why);
}

void draw_content(Ui& ui, const sim::Timeline& timeline) {
  const sim::Value line = ui.branch()->line_of(ui.focus.event());
  const sim::Value* value = line.find("value");
  const sim::Timeline::Event& event = timeline.event(ui.focus.event());
  const bool deliver = event.kind == sim::RecordKind::deliver;
  if (value == nullptr || (deliver && ui.message != event.message)) return;
  if (value->map() != nullptr && value->map()->empty()) return;
  heading(ui, deliver ? "What it carries" : "Timer");
  if (!sim::packets::is_packet(*value)) return draw_tree(ui, *value, "", {});
  field(ui, "ports", brief(sim::tree::at(*value, "from_port")) + " " + arrow(ui) + " " + brief(sim::tree::at(*value, "to_port")));
  if (!sim::tree::has(*value, "size")) return;
  field(ui, "bytes", brief(sim::tree::at(*value, "size")));
  push_font(ui.fonts.mono);
  const std::string payload = sim::packets::text_of(*value);
  wrapped(ui.theme->text, payload);
  copyable(ui, payload);
  ImGui::PopFont();
  if (!sim::packets::bytes_of(*value)) wrapped(ui.theme->unsure, "The stored run has no more of it. --today runs it again.");
}

/// A switch at the right end of the last heading.
void draw_reach(Ui& ui) {
  const char* words = "whole past (A)";
  const ImVec2 below = ImGui::GetCursorPos();
  const float width = text_width(ui.fonts.small, words) + ui.em(24);
  ImGui::SetCursorPos(ImVec2(below.x + ImGui::GetContentRegionAvail().x - width - ui.em(2), below.y - ui.em(34)));
  const bool on = ui.focus.reach() == Reach::whole_past;
  if (chip(ui, "event/past", words, on, ui.theme->past)) toggle_whole_past(ui);
  tip("Everything that happened before this event, and could have influenced it");
  ImGui::SetCursorPos(below);
}

void draw_causes(Ui& ui, const sim::Timeline& timeline) {
  const std::uint32_t number = ui.focus.event();
  heading(ui, "Caused by");
  draw_reach(ui);
  const std::uint32_t cause = timeline.event(number).cause;
  if (cause == 0) {
    text(ui.theme->dim, "nothing: it is the scenario's own");
  } else {
    event_link(ui, timeline, cause, "cause");
  }
  if (const Past* past = ui.focus.whole_past())
    wrapped(ui.theme->text, sim::grouped(past->count) + (past->count == 1 ? " event" : " events") + " happened before it.");
  const auto effects = timeline.effects_of(number);
  heading(ui, "Led to");
  if (effects.empty()) text(ui.theme->dim, "nothing that happened later");
  for (std::size_t i = 0; i < std::min(effects.size(), kLinks); ++i) event_link(ui, timeline, effects[i], "effect");
  if (effects.size() > kLinks) text(ui.theme->dim, "and " + sim::grouped(effects.size() - kLinks) + " more");
  if (ui.focus.whole_past() != nullptr || (ui.focus.past().empty() && ui.focus.future().empty())) return;
  const auto counted = [&](std::size_t n, bool more) { return sim::grouped(n) + (more ? "+" : ""); };
  const std::string words = counted(ui.focus.past().size(), ui.focus.more_past()) + " before, " +
                            counted(ui.focus.future().size(), ui.focus.more_future()) + " after, within " +
                            std::to_string(ui.focus.hops()) + " hops";
  ImGui::Dummy(ImVec2(0, ui.em(2)));
  wrapped(ui.theme->dim, words);
}

/// Messages of this event that were lost. They are listed here because no other event refers to them.
void draw_lost(Ui& ui, const sim::Timeline& timeline) {
  const std::uint32_t number = ui.focus.event();
  const sim::Time at = timeline.event(number).at;
  auto row = std::lower_bound(timeline.messages.begin(), timeline.messages.end(), at,
                              [](const sim::Timeline::Message& message, sim::Time time) { return message.sent < time; });
  bool titled = false;
  for (; row != timeline.messages.end() && row->sent == at; ++row) {
    if (row->cause != number || row->fate == sim::MessageFate::delivered) continue;
    if (!titled) heading(ui, "Sent and lost");
    titled = true;
    const auto index = static_cast<std::uint32_t>(row - timeline.messages.begin());
    const std::string words = timeline.name_of(*row) + " " + arrow(ui) + " " + timeline.nodes[row->to].name;
    if (link(ui, ("lost/" + std::to_string(index)).c_str(), words)) ui.message = index;
    wrapped(ui.theme->bad, timeline.explain(*row));
  }
}

void draw_asides(const Ui& ui, const sim::Timeline& timeline) {
  const auto below = [](const sim::Timeline::Aside& aside, std::uint32_t event) { return aside.event < event; };
  auto row = std::lower_bound(timeline.asides.begin(), timeline.asides.end(), ui.focus.event(), below);
  if (row == timeline.asides.end() || row->event != ui.focus.event()) return;
  heading(ui, "Notes");
  for (; row != timeline.asides.end() && row->event == ui.focus.event(); ++row) {
    wrapped(ui.theme->text, (row->kind == sim::RecordKind::mark ? "mark: " : "") + row->text);
    copyable(ui, row->text);
  }
}

void draw_own_changes(Ui& ui, const sim::Timeline& timeline) {
  const std::uint32_t node = timeline.event(ui.focus.event()).node;
  if (node == kNone) return;
  const Inspection* seen = inspected(ui, node);
  if (seen == nullptr) return;
  heading(ui, "What it changed");
  if (seen->changes.empty()) text(ui.theme->dim, "nothing of the node's state");
  draw_changes(ui, *seen);
}

}  // namespace

void draw_strikes(Ui& ui) {
  constexpr std::size_t kMaxStrikes = 4;
  const sim::Timeline& timeline = *ui.timeline();
  const auto violation = std::ranges::find(timeline.claims, std::string_view("violated"), &sim::Timeline::Claim::status);
  if (violation == timeline.claims.end()) return;
  const std::size_t its_event = violation->event == 0 ? timeline.events.size() : violation->event;
  if (ui.focus.event() != 0 && ui.focus.event() < its_event) return;
  const std::vector<Strike> strikes = last_strikes(timeline, violation->at, kMaxStrikes);
  if (!strikes.empty()) heading(ui, "Last hits");
  for (const Strike& strike : strikes) {
    const std::string name = "strike/" + std::to_string(strike.event);
    if (link(ui, name.c_str(), sim::to_text(timeline.event(strike.event).at))) select(ui, ui.active, strike.event);
    wrapped(ui.theme->text, strike.text);
  }
}

void draw_changes(const Ui& ui, const Inspection& seen) {
  push_font(ui.fonts.mono);
  for (const sim::Difference& change : seen.changes) {
    const std::string path = change.path.empty() ? "everything" : change.path.substr(1);
    line(ui, ui.theme->dim, path);
    copyable(ui, path);
    std::string words = "  ";
    if (change.left) words += brief(*change.left) + " ";
    words += change.right ? std::string(arrow(ui)) + " " + brief(*change.right) : "is gone";
    line(ui, ui.theme->text, words);
    copyable_value(ui, change.right ? *change.right : *change.left);
  }
  ImGui::PopFont();
}

void draw_event(Ui& ui) {
  const sim::Timeline* timeline = ui.timeline();
  if (timeline == nullptr) return;
  if (ui.focus.event() == 0) {
    return draw_overview(ui);
  }
  // The fork panel stays visible below the text.
  const float forks = ui.branch()->live() ? ui.em(kForks) : 0;
  ImGui::BeginChild("told", ImVec2(0, std::max(ImGui::GetContentRegionAvail().y - forks, ui.em(80))));
  draw_basics(ui, *timeline);
  draw_strikes(ui);
  draw_waterfall(ui);
  // The list of subjects would take the selection away from the rest of this panel.
  if (ui.filter.subject == nullptr) draw_subjects(ui);
  draw_message(ui, *timeline);
  draw_content(ui, *timeline);
  draw_asides(ui, *timeline);
  draw_causes(ui, *timeline);
  draw_lost(ui, *timeline);
  draw_own_changes(ui, *timeline);
  ImGui::EndChild();
  draw_fork(ui);
}

}  // namespace viz
