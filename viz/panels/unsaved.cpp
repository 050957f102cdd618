#include "viz/panels/unsaved.hpp"

#include "sim/core/numerals.hpp"
#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/overlay.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

std::vector<std::size_t> branches_at_stake(const Ui& ui) {
  if (ui.question->kind == Question::Kind::close_branch) return {ui.question->branch};
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < ui.session->size(); ++i) {
    if (is_unsaved(ui.session->branch(i))) out.push_back(i);
  }
  return out;
}

void carry_out_question(Ui& ui) {
  const Question question = *ui.question;
  ui.question.reset();
  switch (question.kind) {
    case Question::Kind::quit: ui.quit = true; return;
    case Question::Kind::open_chosen: return open_chosen(ui);
    case Question::Kind::close_branch: return discard_branch(ui, question.branch);
  }
}

void save_and_carry_out(Ui& ui) {
  if (ui.hand.rerun) {
    ui.question->error = "The last action is still running.";
    return;
  }
  for (const std::size_t branch : branches_at_stake(ui)) {
    if (save_by_hand(ui, branch)) continue;
    ui.question->error = ui.hand.message;
    return;
  }
  carry_out_question(ui);
}

const char* question_title(Question::Kind kind) {
  switch (kind) {
    case Question::Kind::quit: return "Save before you quit?";
    case Question::Kind::open_chosen: return "Save before you open another run?";
    case Question::Kind::close_branch: return "Save before you close this branch?";
  }
  return "";
}

}  // namespace

bool is_unsaved(const Branch& branch) { return !branch.edits.empty() && !branch.edits.back().saved; }

bool has_unsaved_work(const Ui& ui) {
  for (std::size_t i = 0; ui.session != nullptr && i < ui.session->size(); ++i) {
    if (is_unsaved(ui.session->branch(i))) return true;
  }
  return ui.hand.rerun && is_unsaved(*ui.hand.rerun->branch);
}

void ask_to_quit(Ui& ui) {
  if (has_unsaved_work(ui)) {
    ui.question = Question{.kind = Question::Kind::quit};
  } else {
    ui.quit = true;
  }
}

void take_answer(Ui& ui, const Stroke& stroke) {
  if (stroke.key == Key::escape) return ui.question.reset();
  if (stroke.character == 's') return save_and_carry_out(ui);
  if (stroke.character == 'd') return carry_out_question(ui);
}

void draw_question(Ui& ui) {
  std::size_t actions = 0;
  for (const std::size_t branch : branches_at_stake(ui)) actions += ui.session->branch(branch).edits.size();
  if (ui.hand.rerun && !ui.hand.rerun->undoes) ++actions;
  const Overlay overlay(ui, "question");
  push_font(ui.fonts.bold);
  text(ui.theme->text, question_title(ui.question->kind));
  ImGui::PopFont();
  text(ui.theme->dim, sim::plural(actions, "action", sim::Digits::plain) + " by hand would be lost.");
  if (!ui.question->error.empty()) line(ui, ui.theme->bad, ui.question->error, ui.em(600));
  ImGui::Dummy(ImVec2(0, ui.em(6)));
  const bool saves = button(ui, "question/save", "Save (S)", nullptr, true, true);
  ImGui::SameLine();
  const bool discards = button(ui, "question/discard", "Discard (D)");
  ImGui::SameLine();
  if (button(ui, "question/cancel", "Cancel (Esc)")) ui.question.reset();
  if (saves) save_and_carry_out(ui);
  if (discards) carry_out_question(ui);
}

}  // namespace viz
