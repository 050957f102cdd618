#include "viz/panels/opening.hpp"

#include "viz/model/framing.hpp"
#include "viz/model/offers.hpp"
#include "viz/panels/actions.hpp"

namespace viz {

void frame_first_picture(Ui& ui) {
  const sim::Timeline& timeline = ui.session->branch(0).timeline();
  ui.scale = Scale::time;
  ui.range = ui.whole();
  if (ui.session->size() > 1 || opens_by_hand(*ui.session)) return;
  if (is_short(timeline)) {
    const Framing framing = frame_short_run(timeline);
    ui.scale = framing.scale;
    ui.range = framing.range;
  } else if (ui.of_lab) {
    zoom_to_messages(ui);
  }
}

void zoom_to_messages(Ui& ui) {
  const sim::Timeline& timeline = *ui.timeline();
  ui.range = converted(timeline, readable_span(timeline, ui.focus.event()), Scale::time, ui.scale);
}

bool opens_by_hand(const Session& session) {
  const Branch& run = session.branch(0);
  if (session.size() > 1 || !why_not_by_hand(run).empty()) return false;
  // Shrinking may leave a run without clients and faults, and that opens at its violation.
  const bool fails = run.report()->violation() != nullptr;
  return is_to_play(run.wish().scenario->source) && run.wish().decisions.empty() && !fails;
}

void begin_by_hand(Ui& ui) {
  constexpr double kMinFlight = 0.4e9;  // nanoseconds of real time
  const sim::Timeline& timeline = ui.session->branch(0).timeline();
  ui.tab = Tab::hand;
  select(ui, 0, acting_event(timeline, 1));
  ui.play.speed = 0;
  for (int speed = 0; speed < std::ssize(kSpeeds); ++speed) {
    if (static_cast<double>(timeline.usual_flight.ns) / kSpeeds[speed].factor >= kMinFlight) ui.play.speed = speed;
  }
}

}  // namespace viz
