// Unsaved work: what was done by hand is not lost without a question.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

bool is_unsaved(const Branch& branch);
/// In any branch, or in an action that is still running.
bool has_unsaved_work(const Ui& ui);
/// Sets Ui::quit, after a question if there is unsaved work.
void ask_to_quit(Ui& ui);

/// These two need Ui::question. The letter of the stroke is in lower case.
void take_answer(Ui& ui, const Stroke& stroke);
void draw_question(Ui& ui);

}  // namespace viz
