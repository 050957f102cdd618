#include "viz/panels/following.hpp"

#include <algorithm>
#include <string>

#include "sim/check/tracker.hpp"
#include "viz/model/framing.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

std::string subject_noun(const Ui& ui) { return std::string(ui.branch()->sketches().trackings.front()->noun); }

const Subject& next_subject(const Ui& ui, const std::vector<Subject>& subjects) {
  if (const Subject* current = ui.filter.subject) return current == &subjects.back() ? subjects.front() : current[1];
  const sim::Timeline& timeline = *ui.timeline();
  for (const Subject& subject : subjects) {
    if (ui.message != kNone ? subject.has(timeline.messages[ui.message]) : subject.has(ui.focus.event())) return subject;
  }
  const sim::Time from =
      ui.focus.event() != 0 ? timeline.event(ui.focus.event()).at : Axis{ui.scale, ui.range, 1}.time_at(timeline, ui.range.begin);
  const auto later = std::ranges::find_if(subjects, [&](const Subject& subject) { return subject.begin >= from; });
  return later == subjects.end() ? subjects.back() : *later;
}

void draw_subject_list(Ui& ui, const std::vector<Subject>& subjects) {
  ImGui::SetNextWindowSize(ImVec2(ui.em(400), ui.em(360)));
  if (!ImGui::BeginPopup("follow/list")) return;
  const float column = clock_width(ui.timeline()->end) + ui.em(24);
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(subjects.size()));
  while (clipper.Step()) {
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const Subject& subject = subjects[static_cast<std::size_t>(i)];
      const std::string id = "follow/" + std::to_string(i);
      if (ImGui::Selectable(("##" + id).c_str(), &subject == ui.filter.subject)) follow_subject(ui, subject);
      ui.mark(id);
      ImGui::SameLine(0, 0);
      text(ui.theme->dim, clock_text(subject.begin));
      ImGui::SameLine(column);
      line(ui, ui.theme->text, subject.name + ": " + subject.detail);
    }
  }
  ImGui::EndPopup();
}

}  // namespace

Filter filter_for(Ui& ui, std::size_t branch) {
  ContentsReader& reader = ui.views[branch].reader;
  Filter out = ui.filter;
  if (!out.text.empty() || !out.followed.empty()) reader.request(ui.session->branch(branch));
  out.contents = reader.contents();
  out.subject = out.contents != nullptr && !out.followed.empty() ? out.contents->subject_named(out.followed) : nullptr;
  return out;
}

void refresh_filter(Ui& ui) {
  if (ui.branch() == nullptr) return;
  const Filter current = filter_for(ui, ui.active);
  if (current != ui.filter) ui.found.fresh = false;
  ui.filter = current;
  View& view = ui.views[ui.active];
  if (!view.wants_subject || current.contents == nullptr) return;
  view.wants_subject = false;
  if (current.contents->subjects.empty()) return say(ui, "this run has no " + subject_noun(ui));
  follow_subject(ui, next_subject(ui, current.contents->subjects));
}

bool has_subjects(const Ui& ui) { return ui.branch() != nullptr && !ui.branch()->sketches().trackings.empty(); }

void follow_subject(Ui& ui, const Subject& subject) {
  ui.filter.followed = subject.name;
  ui.filter = filter_for(ui, ui.active);
  ui.found.fresh = false;
  select(ui, ui.active, 0);
  ui.range = converted(*ui.timeline(), span_of(*ui.timeline(), subject), Scale::time, ui.scale);
  ui.tab = Tab::find;
  say(ui, "following " + subject.name + "; G follows the next, Esc shows everything");
}

void follow_next_subject(Ui& ui) {
  View& view = ui.views[ui.active];
  view.reader.request(*ui.branch());
  view.wants_subject = true;
  say(ui, "reading the messages of the run");
}

void stop_following(Ui& ui) {
  ui.filter.followed.clear();
  ui.filter.subject = nullptr;
  ui.found.fresh = false;
  say(ui, "");
}

void draw_subjects(Ui& ui) {
  if (!has_subjects(ui)) return;
  if (ui.filter.subject == nullptr) {
    const std::string label = "Follow one " + subject_noun(ui) + " (G)";
    if (button(ui, "follow/begin", label.c_str(), "That of the selected event, or the next: only its messages are shown"))
      follow_next_subject(ui);
    return;
  }
  push_font(ui.fonts.bold);
  wrapped(ui.theme->text, ui.filter.subject->name + ": " + ui.filter.subject->detail);
  ImGui::PopFont();
  const std::vector<Subject>& subjects = ui.filter.contents->subjects;
  if (button(ui, "follow/next", "Next (G)")) follow_next_subject(ui);
  ImGui::SameLine();
  if (button(ui, "follow/choose", ("Choose from " + sim::grouped(subjects.size())).c_str())) ImGui::OpenPopup("follow/list");
  ImGui::SameLine();
  if (button(ui, "follow/stop", "Show all")) stop_following(ui);
  draw_subject_list(ui, subjects);
}

ImU32 health_colour(const Theme& theme, Sketch::Health health) {
  switch (health) {
    case Sketch::Health::good: return mixed(theme.plot, theme.hues[0], 0.5F);
    case Sketch::Health::starting: return mixed(theme.plot, theme.roles[0], 0.45F);
    case Sketch::Health::ending: return mixed(theme.plot, theme.paused, 0.4F);
    case Sketch::Health::bad: break;
  }
  return mixed(theme.plot, theme.down, 0.7F);
}

}  // namespace viz
