// Following: shows only the messages of one rumour, edit or order, and its state at each node.
#pragma once

#include "viz/panels/ui.hpp"

namespace viz {

/// The user's filter for one finished branch, with that branch's contents. It has them read if the filter needs them.
Filter filter_for(Ui& ui, std::size_t branch);
/// Brings Ui::filter up to date with the active branch and with what has been read. Call it in each frame.
void refresh_filter(Ui& ui);

/// Whether the active branch has a system with subjects.
bool has_subjects(const Ui& ui);
/// Follows a subject of the active branch, and moves the axis to it.
void follow_subject(Ui& ui, const Subject& subject);
/// Follows the subject of the selected event, or else the next that begins. It takes effect once the contents are read.
void follow_next_subject(Ui& ui);
void stop_following(Ui& ui);

/// A button that begins to follow; then the followed subject, and a list of the others.
void draw_subjects(Ui& ui);
/// The colour of a phase of a subject or a lifeline.
ImU32 health_colour(const Theme& theme, Sketch::Health health);

}  // namespace viz
