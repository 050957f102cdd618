#include "viz/panels/plot.hpp"

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/trace/palette.hpp"
#include "viz/model/framing.hpp"
#include "viz/panels/following.hpp"
#include "viz/panels/pen.hpp"
#include "viz/panels/plot_labels.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

/// Draws one scene.
class Plot : private PlotLayer {
 public:
  Plot(ImDrawList& list, const PlotInput& in) : PlotLayer(in), pen_(list), labels_(in) {}

  void draw() {
    pen_.fill_rect(in_.origin, corner(), theme_.plot);
    pen_.push_clip(in_.origin, corner());
    // The clip area begins below the axis, so that scrolled lanes do not cover its labels.
    pen_.push_clip(ImVec2(in_.origin.x, in_.origin.y + in_.metrics.axis), corner());
    ground();
    absences();
    horizon();
    shades();
    fault_lines();
    rates();
    losses();
    ribbons();
    bars();
    veils();
    stretches();
    bundles();
    arrows();
    dots(false);
    cuts();
    notes();
    labels_.add_logs();
    labels_.add_arrows();
    labels_.draw(pen_);
    dots(true);
    pen_.pop_clip();
    axis();
    risk();
    flags();
    focus();
    pen_.pop_clip();
  }

 private:
  ImVec2 corner() const { return {in_.origin.x + in_.size.x, in_.origin.y + in_.size.y}; }
  bool hovered(Hit::Kind kind, std::uint32_t index) const { return in_.hover.kind == kind && in_.hover.index == index; }

  bool shows_whole_past() const { return !scene_.cuts.empty() && scene_.cuts.back().past; }

  void ground() {
    bool odd = false;
    for (const LaneRow& row : scene_.lanes) {
      if (odd) pen_.fill_rect(at(0, row.y), at(in_.size.x, row.y + in_.metrics.lane), theme_.stripe);
      odd = !odd;
    }
    for (const GroupRow& row : scene_.groups) {
      pen_.fill_rect(at(0, row.y), at(in_.size.x, row.y + in_.metrics.group), theme_.background);
      pen_.line(at(0, row.y), at(in_.size.x, row.y), theme_.border);
    }
    for (const Tick& tick : scene_.ticks) {
      const ImU32 colour = tick.major ? theme_.grid : faded(theme_.grid, 0.5F);
      pen_.line(at(std::floor(tick.x) + 0.5F, 0), at(std::floor(tick.x) + 0.5F, in_.size.y), colour);
    }
    if (scene_.detail == Detail::rates) return;
    for (const LaneRow& row : scene_.lanes) pen_.line(at(row.x0, row.middle), at(row.x1, row.middle), faded(theme_.faint, 0.45F));
  }

  /// Before a node begins and after it ends, its lane has the colour of the background.
  void absences() {
    for (const LaneRow& row : scene_.lanes) {
      const float bottom = row.y + in_.metrics.lane;
      if (row.x0 > 0) pen_.fill_rect(at(0, row.y), at(row.x0, bottom), theme_.background);
      if (row.x1 < in_.size.x) pen_.fill_rect(at(row.x1, row.y), at(in_.size.x, bottom), theme_.background);
    }
  }

  void horizon() {
    if (!scene_.horizon_x) return;
    pen_.fill_rect(at(*scene_.horizon_x, 0), corner(), theme_.background);
    pen_.line(at(*scene_.horizon_x, 0), at(*scene_.horizon_x, in_.size.y), theme_.faint, px(1));
  }

  void shades() {
    for (const Shade& shade : scene_.shades) {
      const sim::Timeline::Fault& fault = in_.timeline->faults[shade.fault];
      const ImU32 colour = fault_colour(theme_, fault.type());
      const bool bright = hovered(Hit::Kind::fault, shade.fault);
      const float x1 = std::max(shade.x1, shade.x0 + px(1.5F));
      pen_.fill_rect(at(shade.x0, shade.y0), at(x1, shade.y1), faded(colour, bright ? 0.34F : 0.20F));
      if (fault.type() == sim::FaultKind::crash) hatch(shade, colour);
      if (shade.x0 > 0) pen_.line(at(shade.x0, shade.y0), at(shade.x0, shade.y1), faded(colour, 0.8F), px(1.5F));
      const float y = shade.y1 - size_of(in_.fonts->small) - px(2);
      if (!shade.label.empty())
        labels_.add(shade.x0, x1, y, mixed(colour, theme_.text, 0.35F), mixed(theme_.plot, colour, 0.2F), shade.label);
    }
  }

  /// A lane is hatched while its node is down.
  void hatch(const Shade& shade, ImU32 colour) {
    const float left = std::max(shade.x0, 0.0F);
    const float right = std::min(shade.x1, in_.size.x);
    const float height = shade.y1 - shade.y0;
    if (right - left < px(6)) return;
    pen_.push_clip(at(left, shade.y0), at(right, shade.y1));
    const float gap = px(9);
    for (float x = std::floor((left - height) / gap) * gap; x < right; x += gap)
      pen_.line(at(x, shade.y1), at(x + height, shade.y0), faded(colour, 0.35F));
    pen_.pop_clip();
  }

  void rates() {
    for (const RateColumn& column : scene_.rates) {
      const float x1 = std::max(column.x1, column.x0 + 1);
      const float top = column.base - column.height;
      pen_.fill_rect(at(column.x0, top), at(x1, column.base), faded(theme_.rate, 0.85F));
      if (column.lost > 0) pen_.fill_rect(at(column.x0, top - column.lost_height), at(x1, top), theme_.bad);
    }
  }

  /// A few lost messages among thousands have no visible height, so they get crosses too.
  void losses() {
    const RateColumn* crossed = nullptr;
    for (const RateColumn& column : scene_.rates) {
      const bool crowded = crossed != nullptr && crossed->base == column.base && column.x0 - crossed->x0 < px(12);
      if (column.lost == 0 || crowded) continue;
      crossed = &column;
      const float top = column.base - column.height - column.lost_height;
      draw_cross(pen_.list(), at((column.x0 + column.x1) / 2, top - px(4)), theme_.bad, 0.7F * in_.fonts->scale);
    }
  }

  void fault_lines() {
    const float height = size_of(in_.fonts->small) + px(2);
    for (const FaultLine& line : scene_.fault_lines) {
      const ImU32 colour = fault_colour(theme_, in_.timeline->faults[line.fault].type());
      pen_.line(at(line.x0, line.y), at(line.x1, line.y), faded(colour, 0.8F), px(2.5F));
      pen_.line(at(line.x0, line.y), at(line.x0, line.y - height), colour, px(1.5F));
      for (const float y : {line.y - height, line.y - 2 * height}) {
        if (line.y - y > in_.metrics.lane / 2 || labels_.taken(at(line.x0 + px(4), y), text_width(in_.fonts->small, line.label)))
          continue;
        labels_.add(line.x0, in_.size.x, y, mixed(colour, theme_.text, 0.35F), theme_.plot, line.label);
        break;
      }
    }
  }

  /// The more logs a host leads, the more it has the colour of a leader.
  ImU32 led_colour(float share) const {
    return share <= 0 ? theme_.usual_role : mixed(theme_.usual_role, theme_.roles[0], 0.5F + 0.5F * share);
  }

  void ribbons() {
    for (const Ribbon& ribbon : scene_.ribbons) {
      ImU32 colour = ribbon.led ? led_colour(*ribbon.led) : in_.colours->role(theme_, in_.timeline->text(ribbon.role));
      ImU32 ink = colour == theme_.usual_role ? theme_.dim : theme_.on_role;
      if (ribbon.health) {
        colour = health_colour(theme_, *ribbon.health);
        ink = theme_.text;
      }
      pen_.fill_rect(at(ribbon.x0, ribbon.y0), at(std::max(ribbon.x1 - 1, ribbon.x0 + 1), ribbon.y1), colour);
      ImFont* font = in_.fonts->small;
      const float room = ribbon.y1 - ribbon.y0;
      const bool has_letters = !ribbon.label.empty() && room >= size_of(font) - px(1);
      if (!has_letters && ribbon.role != 0) {
        const std::size_t look = sim::colour_of_role(role_name(in_.timeline->text(ribbon.role)));
        draw_role_pattern(pen_, at(ribbon.x0, ribbon.y0), at(ribbon.x1 - 1, ribbon.y1), look, theme_.plot, in_.fonts->scale);
      }
      // In a short run a brief role can be the point, as that of a breaker that is half open.
      const bool unnamed = ribbon.label.empty() && ribbon.role != 0 && colour != theme_.usual_role && ribbon.x1 - ribbon.x0 > px(8);
      if (unnamed && is_short(*in_.timeline) && scene_.logs.empty()) {
        const std::string name(role_name(in_.timeline->text(ribbon.role)));
        labels_.add_where_free(ribbon.x0, ribbon.y1 + px(1), ribbon.y0 + in_.metrics.lane / 2, mixed(colour, theme_.text, 0.5F),
                               theme_.plot, name);
      }
      if (!has_letters) continue;
      const float y = ribbon.y0 + (room - size_of(font)) / 2 - px(0.5F);
      labels_.add(ribbon.x0, ribbon.x1, y, ink, colour, ribbon.label);
    }
  }

  void bars() {
    for (const OperationBar& bar : scene_.bars) {
      const OperationNote* note = nullptr;
      if (in_.notes != nullptr) {
        const auto found = in_.notes->find(bar.operation);
        if (found != in_.notes->end()) note = &found->second;
      }
      if (bar.pending) note = nullptr;
      const bool guilty = note != nullptr && note->guilty;
      const std::string_view outcome = bar.pending ? std::string_view("ok") : in_.timeline->operations[bar.operation].outcome;
      ImU32 fill = outcome == "fail" ? mixed(theme_.bar, theme_.plot, 0.55F) : theme_.bar;
      if (guilty) fill = mixed(theme_.bar, theme_.bad, 0.35F);
      if (hovered(Hit::Kind::operation, bar.operation)) fill = mixed(fill, theme_.text, 0.18F);
      const float x1 = std::max(bar.x1 - 1, bar.x0 + 1);
      pen_.fill_rect(at(bar.x0, bar.y0), at(x1, bar.y1), fill, px(3));
      if (outcome != "ok" && bar.count == 1) pen_.rect(at(bar.x0, bar.y0), at(x1, bar.y1), faded(theme_.unsure, 0.8F), px(3));
      if (guilty) pen_.rect(at(bar.x0, bar.y0), at(x1, bar.y1), theme_.bad, px(3), px(1.6F));
      ImFont* font = in_.fonts->small;
      if (bar.y1 - bar.y0 < size_of(font) - px(2) || bar.count > 1) continue;
      const float y = (bar.y0 + bar.y1 - size_of(font)) / 2 - px(0.5F);
      float left = std::max(bar.x0, 0.0F);
      if (note != nullptr && !note->label.empty() && bar.x1 - left > text_width(font, note->label) + px(6)) {
        labels_.add(left, bar.x1, y, mixed(theme_.accent, theme_.text, 0.3F), fill, note->label);
        left += text_width(font, note->label) + px(4);
      }
      const bool overflows = left + text_width(font, bar.label) + px(6) > bar.x1;
      if (is_short(*in_.timeline) && overflows &&
          labels_.add_where_free(left, bar.y0 + px(2), bar.y1, theme_.text, theme_.raised, bar.label))
        continue;
      if (!bar.label.empty()) {
        labels_.add(left, std::max(bar.x1, bar.label_end), y, theme_.text, overflows ? 0 : fill, bar.label);
      }
    }
  }

  /// What is not in the whole past of the focus steps back. Messages and events do so by their own colours.
  void veils() {
    if (!shows_whole_past()) return;
    for (const CutLine::Place& place : scene_.cuts.back().places) {
      if (place.x < in_.size.x)
        pen_.fill_rect(at(std::max(place.x, 0.0F), place.y0), at(in_.size.x, place.y1), faded(theme_.plot, 0.6F));
    }
  }

  /// A cut is upright in the middle of each lane, and leans between them.
  void cuts() {
    for (const CutLine& cut : scene_.cuts) {
      const ImU32 colour = cut.past ? theme_.past : theme_.text;
      std::vector<ImVec2> points;
      for (const CutLine::Place& place : cut.places) {
        const float lean = (place.y1 - place.y0) * 0.3F;
        const bool top = &place == &cut.places.front();
        const bool bottom = &place == &cut.places.back();
        points.push_back(at(place.x, place.y0 + (top ? 0 : lean)));
        points.push_back(at(place.x, place.y1 - (bottom ? 0 : lean)));
      }
      pen_.polyline(points, faded(colour, 0.9F), px(2));
      const CutLine::Place& first = cut.places.front();
      const float y = first.y0 + in_.metrics.ribbon + px(2);
      if (!cut.label.empty()) labels_.add(first.x, in_.size.x, y, theme_.text, theme_.plot, cut.label);
    }
  }

  /// Their texts are written above the label of a fault, if the lane has room for both below its events.
  void notes() {
    const float height = size_of(in_.fonts->small) + px(2);
    const bool roomy = in_.metrics.lane - in_.metrics.ribbon >= 4 * height;
    for (const NoteTick& note : scene_.notes) {
      const bool written = roomy && note.room > 0;
      pen_.line(at(note.x, note.y - (written ? 2 * height : px(5))), at(note.x, note.y), faded(theme_.text, 0.7F), px(1));
      if (!written) continue;
      const std::string& words = in_.timeline->asides[note.aside].text;
      labels_.add(note.x, note.x + note.room, note.y - 2 * height, theme_.text, theme_.plot, words.substr(0, words.find('\n')));
    }
  }

  void stretches() {
    for (const Stretch& stretch : scene_.stretches) {
      const bool sync = stretch.kind == sim::RecordKind::sync;
      const ImU32 colour = faded(sync ? theme_.good : theme_.dim, (sync ? 0.6F : 0.32F) * weight(stretch.kin));
      const float y = std::floor(stretch.y) + 0.5F;
      pen_.line(at(stretch.x0, y), at(stretch.x1, y), colour, px(sync ? 2.5F : 1));
      if (stretch.x1 - stretch.x0 > px(16)) pen_.line(at(stretch.x0, y - px(2.5F)), at(stretch.x0, y + px(2.5F)), colour, px(1));
    }
  }

  void bundles() {
    for (const BundleLine& bundle : scene_.bundles) {
      const ImU32 colour = faded(in_.colours->type(theme_, in_.timeline->text(bundle.type)), in_.focused ? 0.35F : 0.55F);
      const float width = px(0.8F + 0.25F * std::log2(static_cast<float>(bundle.count)));
      draw_arrow(pen_.list(), at(bundle.x0, bundle.y0), at(bundle.x1, bundle.y1),
                 {.colour = colour,
                  .bad = theme_.bad,
                  .width = width,
                  .scale = in_.fonts->scale,
                  .fate = bundle.lost ? sim::MessageFate::loss : sim::MessageFate::delivered,
                  .late = bundle.late,
                  .head = !scene_.horizon_x || bundle.x1 < *scene_.horizon_x,
                  .shape = in_.colours->head(in_.timeline->text(bundle.type))});
    }
  }

  std::string title_of(const ArrowLine& line) const {
    const sim::Timeline& timeline = *in_.timeline;
    const sim::Timeline::Message& message = timeline.messages[line.message];
    const std::string why = line.inside ? timeline.explain(message) : "";
    return timeline.name_of(message) + " from " + timeline.nodes[message.from].name + " to " + timeline.nodes[message.to].name +
           ", sent " + clock_text(message.sent) + (why.empty() ? "" : ": " + why);
  }

  void arrow(const ArrowLine& line, bool bright) {
    if (line.x0 == line.x1 && line.y0 == line.y1) return;
    ImU32 colour = in_.colours->type(theme_, in_.timeline->text(line.type));
    const bool kin = line.kin != Kin::none;
    const float strength = bright ? 1.0F : weight(line.kin) * (kin ? 1.0F : 0.85F);
    const ImVec2 from = at(line.x0, line.y0);
    const ImVec2 to = at(line.x1, line.y1);
    const bool marked = kin && line.kin != Kin::before;
    const Pen::Group group(pen_, [&] { return title_of(line); });
    // A halo would fill the gaps of a lost message.
    if (marked && line.kin != Kin::self && line.fate == sim::MessageFate::delivered)
      pen_.line(from, to, faded(line.kin == Kin::past ? theme_.past : theme_.future, 0.30F), px(5));
    if (line.kin == Kin::self) pen_.line(from, to, faded(theme_.self, 0.35F), px(5));
    draw_arrow(pen_.list(), from, to,
               {.colour = faded(colour, strength),
                .bad = faded(theme_.bad, std::max(strength, 0.55F)),
                .width = px(bright || marked ? 2.0F : 1.2F),
                .scale = in_.fonts->scale,
                .fate = line.fate,
                .again = line.again,
                .late = line.late,
                .head = line.inside,
                .shape = in_.colours->head(in_.timeline->text(line.type))});
  }

  void arrows() {
    const ArrowLine* under = nullptr;
    for (const ArrowLine& line : scene_.arrows) {
      if (line.kin == Kin::none) arrow(line, false);
    }
    for (const ArrowLine& line : scene_.arrows) {
      if (line.kin != Kin::none) arrow(line, false);
      if (hovered(Hit::Kind::message, line.message)) under = &line;
    }
    if (under != nullptr) arrow(*under, true);
  }

  ImU32 dot_colour(const Dot& dot) const {
    switch (dot.kind) {
      case sim::RecordKind::timer: return theme_.dim;
      case sim::RecordKind::sync: return theme_.good;
      case sim::RecordKind::start: return theme_.text;
      case sim::RecordKind::fault: return theme_.bad;
      default: return in_.colours->type(theme_, in_.timeline->text(dot.type));
    }
  }

  void dot(const Dot& one) {
    const ImU32 colour = faded(dot_colour(one), std::max(weight(one.kin), 0.4F));
    const ImVec2 centre = at(one.x0, one.y);
    const float r = px(3);
    if (one.count > 1) {
      const float half = px(2.5F);
      const bool plain = one.kin == Kin::none || one.kin == Kin::before;
      const float strength = shows_whole_past() && one.kin == Kin::none ? 0.3F : 0.8F;
      const ImU32 many = faded(plain ? theme_.rate : one.kin == Kin::past ? theme_.past : theme_.future, strength);
      pen_.fill_rect(at(one.x0 - px(1), one.y - half), at(std::max(one.x1, one.x0 + 1) + px(1), one.y + half), many, half);
      return;
    }
    if (one.kin == Kin::past || one.kin == Kin::future)
      pen_.circle(centre, px(5.5F), one.kin == Kin::past ? theme_.past : theme_.future, px(1.8F));
    if (one.kin == Kin::self) {
      pen_.fill_circle(centre, px(7.5F), theme_.plot);
      pen_.circle(centre, px(7.5F), theme_.self, px(2));
    }
    if (one.kind == sim::RecordKind::timer) {
      pen_.fill_quad(ImVec2(centre.x, centre.y - r), ImVec2(centre.x + r, centre.y), ImVec2(centre.x, centre.y + r),
                     ImVec2(centre.x - r, centre.y), colour);
    } else if (one.kind == sim::RecordKind::sync) {
      pen_.fill_rect(ImVec2(centre.x - r + 0.5F, centre.y - r + 0.5F), ImVec2(centre.x + r - 0.5F, centre.y + r - 0.5F), colour);
    } else if (one.kind == sim::RecordKind::start) {
      pen_.fill_triangle(ImVec2(centre.x - r, centre.y - r * 1.3F), ImVec2(centre.x + r * 1.4F, centre.y),
                         ImVec2(centre.x - r, centre.y + r * 1.3F), colour);
    } else {
      pen_.fill_circle(centre, r, colour);
    }
    if (hovered(Hit::Kind::event, one.event)) pen_.circle(centre, px(6.5F), theme_.text, px(1.5F));
  }

  void dots(bool akin) {
    for (const Dot& one : scene_.dots) {
      if ((one.kin != Kin::none) == akin) dot(one);
    }
  }

  void axis() {
    pen_.fill_rect(in_.origin, at(in_.size.x, in_.metrics.axis), theme_.background);
    ImFont* font = in_.fonts->small;
    float written = 0;
    for (const Tick& tick : scene_.ticks) {
      const float x = std::floor(tick.x) + 0.5F;
      pen_.line(at(x, in_.metrics.axis - px(tick.major ? 6 : 3)), at(x, in_.metrics.axis), theme_.faint);
      if (!tick.major) continue;
      // The label is beside its line, so that the first and last labels are not cut off.
      const float width = text_width(font, tick.label);
      const float left = x + px(4) + width > in_.size.x ? x - px(4) - width : x + px(4);
      if (left < written) continue;
      written = left + width + px(6);
      pen_.text(font, at(left, in_.metrics.risk + px(3)), theme_.dim, tick.label);
    }
    pen_.line(at(0, in_.metrics.axis), at(in_.size.x, in_.metrics.axis), theme_.border);
  }

  float risk_y(std::uint32_t percent) const {
    const float room = in_.metrics.risk - px(8);  // room for a decisive event at the top
    return in_.metrics.risk - room * static_cast<float>(percent) / 100;
  }

  void risk() {
    if (in_.metrics.risk <= 0) return;
    pen_.fill_rect(in_.origin, at(in_.size.x, in_.metrics.risk), theme_.plot);
    const RiskStep* before = nullptr;
    for (const RiskStep& step : scene_.risk) {
      const float y = risk_y(step.percent);
      const bool bright = hovered(Hit::Kind::risk, static_cast<std::uint32_t>(&step - scene_.risk.data()));
      pen_.fill_rect(at(step.x0, y), at(step.x1, in_.metrics.risk), faded(theme_.bad, bright ? 0.5F : 0.3F));
      if (before != nullptr) pen_.line(at(step.x0, risk_y(before->percent)), at(step.x0, y), theme_.bad, px(1.2F));
      pen_.line(at(step.x0, y), at(step.x1, y), theme_.bad, px(1.2F));
      before = &step;
    }
    pen_.line(at(0, in_.metrics.risk), at(in_.size.x, in_.metrics.risk), theme_.border);
  }

  void decisive(const Flag& flag) {
    const ImVec2 centre = at(std::floor(flag.x) + 0.5F, risk_y(in_.timeline->risk_after(in_.timeline->decisive[flag.index])));
    const float r = px(hovered(Hit::Kind::flag, static_cast<std::uint32_t>(&flag - scene_.flags.data())) ? 6 : 5);
    const Pen::Group group(pen_, [&] { return "decisive: " + flag.label; });
    pen_.fill_circle(centre, r + px(1.5F), theme_.plot);
    pen_.fill_circle(centre, r, theme_.bad);
  }

  ImU32 flag_colour(const Flag& flag) const {
    switch (flag.kind) {
      case Flag::Kind::violated: return theme_.bad;
      case Flag::Kind::reached: return theme_.good;
      case Flag::Kind::mark: return theme_.dim;
      default: return fault_colour(theme_, in_.timeline->faults[flag.index].type());
    }
  }

  void flags() {
    for (const Flag& flag : scene_.flags) {
      if (flag.kind == Flag::Kind::decisive) {
        decisive(flag);
        continue;
      }
      if (flag.kind == Flag::Kind::reached && scene_.horizon_x) continue;  // a goal of coverage is no part of a story
      const ImU32 colour = flag_colour(flag);
      const float x = std::floor(flag.x) + 0.5F;
      const bool violated = flag.kind == Flag::Kind::violated;
      if (violated) pen_.line(at(x, in_.metrics.axis), at(x, in_.size.y), faded(colour, 0.75F), px(1.5F));
      if (flag.kind == Flag::Kind::mark) {
        pen_.fill_circle(at(x, in_.metrics.axis - px(3)), px(1.8F), faded(colour, 0.7F));
        continue;
      }
      const float w = px(violated ? 5 : 3.5F);
      const float h = px(violated ? 9 : 6);
      const float y = in_.metrics.axis;
      if (flag.kind == Flag::Kind::fault_ends) {
        pen_.triangle(at(x - w, y - h), at(x + w, y - h), at(x, y), colour, px(1.2F));
      } else {
        pen_.fill_triangle(at(x - w, y - h), at(x + w, y - h), at(x, y), colour);
      }
    }
  }

  void focus() {
    if (scene_.focus_x < 0) return;
    const float x = std::floor(scene_.focus_x) + 0.5F;
    pen_.line(at(x, 0), at(x, in_.size.y), faded(theme_.self, 0.55F), px(1));
    const float y = in_.metrics.risk;
    pen_.fill_triangle(at(x - px(5), y), at(x + px(5), y), at(x, y + px(7)), theme_.self);
  }

  Pen pen_;
  PlotLabels labels_;
};

}  // namespace

void draw_scene(ImDrawList& list, const PlotInput& input) { Plot(list, input).draw(); }

}  // namespace viz
