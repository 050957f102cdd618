#include "viz/panels/captions.hpp"

#include <algorithm>
#include <cassert>

#include "sim/scenario/narration.hpp"
#include "viz/model/framing.hpp"
#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/opening.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

const std::vector<Slide>& slides(Ui& ui) {
  static const std::vector<Slide> none;
  if (ui.session == nullptr || ui.views.empty()) return none;
  const Branch& branch = ui.session->branch(0);
  if (!branch.finished() || !branch.live()) return none;
  View& view = ui.views[0];
  if (view.slides) return *view.slides;

  const std::vector<sim::Caption> captions = sim::narration_of(*branch.wish().scenario).captions;
  const auto names_fields = [](const sim::Caption& caption) { return caption.cue && !caption.cue->pattern.values.empty(); };
  const Contents no_contents;
  const Contents& contents = std::ranges::any_of(captions, names_fields) ? view.reader.read_all(branch) : no_contents;
  return view.slides.emplace(slides_of(captions, branch.timeline(), contents));
}

void show_slide(Ui& ui, std::size_t slide) {
  const Slide& shown = slides(ui)[slide];
  assert(shown.missed.empty());
  select(ui, 0, 0);
  ui.slide = slide;
  ui.play.on = false;
  ui.table.is_open = false;
  ui.request = 0;
  if (ui.tab == Tab::hand) ui.tab = Tab::event;
  const Framing framing = frame_span(*ui.timeline(), shown.from, shown.until);
  ui.scale = framing.scale;
  ui.range = framing.range;
}

void step_captions(Ui& ui, int direction) {
  const std::vector<Slide>& all = slides(ui);
  if (all.empty()) return say(ui, "this run has no captions");
  const auto count = static_cast<std::ptrdiff_t>(all.size());
  std::ptrdiff_t next = direction > 0 ? 0 : count - 1;
  if (ui.slide) next = static_cast<std::ptrdiff_t>(*ui.slide) + direction;

  say(ui, "");
  for (; next >= 0 && next < count; next += direction) {
    const Slide& slide = all[static_cast<std::size_t>(next)];
    if (slide.missed.empty()) return show_slide(ui, static_cast<std::size_t>(next));
    say(ui, "caption " + std::to_string(next + 1) + " is left out: " + slide.missed, true);
  }
  end_captions(ui);
}

void end_captions(Ui& ui) {
  ui.slide.reset();
  frame_first_picture(ui);
}

void end_captions_if_left(Ui& ui) {
  if (!ui.slide) return;
  const bool elsewhere = ui.active != 0 || ui.tab == Tab::hand || ui.table.is_open || ui.request != 0;
  if (elsewhere || (ui.focus.event() != 0 && ui.timeline()->event(ui.focus.event()).at > *horizon_of(ui))) ui.slide.reset();
}

std::optional<sim::Time> horizon_of(const Ui& ui) {
  if (ui.slide) return (*ui.views[0].slides)[*ui.slide].until;
  const std::optional<std::uint32_t> last = last_event_by_hand(ui);
  return last ? std::optional(ui.timeline()->event(*last).at) : std::nullopt;
}

float draw_caption_offer(Ui& ui, ImVec2 from, float right) {
  const std::size_t count = slides(ui).size();
  if (count == 0 || ui.active != 0) return from.y;
  ImGui::SetCursorScreenPos(ImVec2(from.x + ui.em(12), from.y));
  if (button(ui, "captions", "Tell the story (Y)", "Page Down and Page Up step too, and Esc ends it")) step_captions(ui, 1);
  const ImVec2 end = ImGui::GetItemRectMax();
  const float left = end.x + ui.em(10);
  draw_text(*ImGui::GetWindowDrawList(), ui.fonts.small, ImVec2(left, (from.y + end.y - size_of(ui.fonts.small)) / 2),
            ui.theme->dim, std::to_string(count) + (count == 1 ? " caption" : " captions"), right - left);
  return end.y + ui.em(4);
}

}  // namespace viz
