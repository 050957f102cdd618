// Cluster: the nodes at the cursor in a circle, with their roles, timers and votes, the cut routes, the messages in flight and
// who waits for whom.
#include <algorithm>
#include <cmath>
#include <numbers>
#include <string>
#include <vector>

#include "viz/panels/acting.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/hand_choice.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/strip.hpp"
#include "viz/panels/widgets.hpp"

namespace viz {

namespace {

constexpr std::size_t kMaxVertices = 64;
constexpr std::size_t kMaxNamed = 18;   // more have their names in tooltips only
constexpr std::size_t kMaxMeshed = 12;  // between more, only cut routes are drawn
constexpr std::size_t kMaxCrossed = 9;  // between more, a route that is cut both ways only has a gap
constexpr std::size_t kMaxFlights = 400;
constexpr float kNameRoom = 62;  // beside the circle
constexpr float kRing = 5;       // the room around a node, for its timer

/// A lane that exists at the cursor. So the picture is folded as the lanes are.
struct Vertex {
  const Lane* lane = nullptr;
  std::uint32_t node = 0;  ///< the newest of its nodes that exists; of a folded host, the host's own
  ImVec2 at{};
};

ImVec2 between(ImVec2 a, ImVec2 b, float share) { return {a.x + (b.x - a.x) * share, a.y + (b.y - a.y) * share}; }

class Picture {
 public:
  Picture(Ui& ui, std::uint32_t event, sim::Time now)
      : ui_(ui),
        branch_(*ui.branch()),
        timeline_(branch_.timeline()),
        list_(*ImGui::GetWindowDrawList()),
        event_(event),
        now_(now),
        vertex_of_(timeline_.nodes.size(), kNone),
        is_acting_(is_acting(ui)) {
    if (is_acting_) note_choice();
    for (const LaneGroup& group : ui.views[ui.active].lanes.groups) {
      for (const Lane& lane : group.lanes) add_vertex(lane);
    }
  }

  void draw(float max_height) {
    const ImVec2 from = ImGui::GetCursorScreenPos();
    const ImVec2 size(ImGui::GetContentRegionAvail().x, std::min(ImGui::GetContentRegionAvail().x, max_height));
    place(from, size);
    if (branch_.live()) draw_routes();
    flights_ = draw_flights();
    draw_waits();
    for (const Vertex& vertex : vertices_) draw_vertex(vertex);
    ImGui::SetCursorScreenPos(from);
    ImGui::Dummy(size);
    ui_.mark("cluster");
  }

  void draw_caption() const {
    std::string words = sim::grouped(flights_) + (flights_ == 1 ? " message is" : " messages are") + " in flight.";
    if (!branch_.moment(event_).timers.empty()) words += " A ring is the time left of a node's next timer.";
    if (cut_) words += " A route with a gap or a cross is cut by a partition.";
    if (!branch_.live()) words += " A trace does not say which routes are cut.";
    if (!branch_.live() && timeline_.role_details.empty()) words += " Nor does this one say who waits for whom.";
    if (left_out_ > 0) words += " " + sim::grouped(left_out_) + " more lanes have no room here: fold or hide some.";
    wrapped(ui_.theme->dim, words);
  }

 private:
  void note_choice() {
    if (const std::optional<PendingProcess> process = chosen_process(ui_)) chosen_node_ = process->node;
    const std::optional<PendingRow> row = chosen_row(ui_);
    if (row && !row->is_timer) chosen_message_ = row->in(pending_now(ui_));
  }

  void add_vertex(const Lane& lane) {
    if (!lane.shown()) return;
    std::uint32_t node = kNone;
    for (const std::uint32_t one : lane.drawn()) {
      const bool exists = timeline_.nodes[one].begin <= now_ && now_ <= timeline_.nodes[one].end;
      if (exists && (node == kNone || !lane.folded)) node = one;
    }
    if (node == kNone) return;
    if (vertices_.size() == kMaxVertices) {
      ++left_out_;
      return;
    }
    for (const std::uint32_t one : lane.drawn()) vertex_of_[one] = static_cast<std::uint32_t>(vertices_.size());
    vertices_.push_back({.lane = &lane, .node = node});
  }

  void place(ImVec2 from, ImVec2 size) {
    centre_ = ImVec2(from.x + size.x / 2, from.y + size.y / 2);
    left_ = from.x;
    right_ = from.x + size.x;
    radius_ = ui_.em(vertices_.size() <= kMaxMeshed ? 13 : 6);
    const float margin = vertices_.size() <= kMaxNamed ? radius_ + ui_.em(kRing + 31) : 2 * radius_;
    const ImVec2 half(size.x / 2 - std::max(margin, ui_.em(kNameRoom)), size.y / 2 - margin);
    for (std::size_t i = 0; i < vertices_.size(); ++i) {
      const float angle = 2 * std::numbers::pi_v<float> * static_cast<float>(i) / static_cast<float>(vertices_.size());
      vertices_[i].at = ImVec2(centre_.x + half.x * std::sin(angle), centre_.y - half.y * std::cos(angle));
    }
  }

  void draw_routes() {
    for (std::size_t a = 0; a < vertices_.size(); ++a) {
      for (std::size_t b = a + 1; b < vertices_.size(); ++b) {
        // A folded system is on many hosts, of which a partition may cut some.
        if (!vertices_[a].lane->system && !vertices_[b].lane->system) draw_route(vertices_[a], vertices_[b]);
      }
    }
  }

  /// Each direction that is cut ends in a cross near its sender.
  void draw_route(const Vertex& a, const Vertex& b) {
    const bool there = branch_.blocked(event_, a.node, b.node);
    const bool back = branch_.blocked(event_, b.node, a.node);
    if (!there && !back) {
      const bool of_client = a.lane->client || b.lane->client;
      if (vertices_.size() <= kMaxMeshed && !of_client) list_.AddLine(a.at, b.at, faded(ui_.theme->faint, 0.7F), ui_.em(1));
      return;
    }
    cut_ = true;
    if (there && back && vertices_.size() > kMaxCrossed) {
      list_.AddLine(a.at, between(a.at, b.at, 0.3F), ui_.theme->cut, ui_.em(1));
      list_.AddLine(b.at, between(b.at, a.at, 0.3F), ui_.theme->cut, ui_.em(1));
      return;
    }
    const ArrowStyle style{.colour = ui_.theme->cut,
                           .bad = ui_.theme->cut,
                           .width = ui_.em(1),
                           .scale = ui_.fonts.scale,
                           .fate = sim::MessageFate::cut};
    if (there) draw_arrow(list_, a.at, between(a.at, b.at, 0.4F), style);
    if (back) draw_arrow(list_, b.at, between(b.at, a.at, 0.4F), style);
  }

  /// Returns their number, also of those that have no route in the picture.
  std::size_t draw_flights() {
    std::size_t count = 0;
    ui_.views[ui_.active].index->each_message(Scale::time, now_.ns, now_.ns, [&](std::uint32_t number) {
      const sim::Timeline::Message& message = timeline_.messages[number];
      const bool ended = message.event != 0 ? message.event <= event_ : message.ended < now_;
      if (message.cause > event_ || ended || message.from == message.to) return;
      ++count;
      if (count <= kMaxFlights) draw_flight(message);
    });
    return count;
  }

  void draw_flight(const sim::Timeline::Message& message) {
    const std::uint32_t from = vertex_of_[message.from];
    const std::uint32_t to = vertex_of_[message.to];
    if (from == kNone || to == kNone || from == to) return;
    const auto flight = static_cast<double>((message.ended - message.sent).ns);
    const auto done = static_cast<float>(flight > 0 ? static_cast<double>((now_ - message.sent).ns) / flight : 0);
    // It is visible beside both nodes.
    const float share = 0.25F + 0.6F * done;
    const ImVec2 head = between(vertices_[from].at, vertices_[to].at, share);
    const ImVec2 tail = between(vertices_[from].at, vertices_[to].at, share - 0.12F);
    const std::string& type = timeline_.text(message.type);
    const bool hides_fate = is_acting_ && message.ended > now_;
    draw_arrow(list_, tail, head,
               {.colour = ui_.colours.type(*ui_.theme, type),
                .bad = ui_.theme->bad,
                .width = ui_.em(2.2F),
                .scale = ui_.fonts.scale,
                .fate = hides_fate ? sim::MessageFate::delivered : message.fate});
    if (chosen_message_ && chosen_message_->from == message.from && chosen_message_->number == message.number)
      list_.AddCircle(between(tail, head, 0.75F), ui_.em(10), ui_.theme->accent, 24, ui_.em(1.5F));
    const float near = ui_.em(7);
    if (!ImGui::IsWindowHovered() ||
        !ImGui::IsMouseHoveringRect(ImVec2(head.x - near, head.y - near), ImVec2(head.x + near, head.y + near)))
      return;
    ImGui::BeginTooltip();
    text(ui_.theme->text, type + " from " + timeline_.nodes[message.from].name + " to " + timeline_.nodes[message.to].name);
    ImGui::EndTooltip();
  }

  void draw_waits() {
    for (const Moment::Wait& wait : branch_.moment(event_).waits) {
      const std::uint32_t from = vertex_of_[wait.node];
      const std::uint32_t to = vertex_of_[wait.on];
      if (from == kNone || to == kNone || from == to) continue;
      const ImVec2 a = vertices_[from].at;
      const ImVec2 b = vertices_[to].at;
      // Each keeps to its right side, so that two who wait for each other have two arrows.
      const float length = std::max(std::hypot(b.x - a.x, b.y - a.y), 1.0F);
      const ImVec2 aside((a.y - b.y) / length * ui_.em(5), (b.x - a.x) / length * ui_.em(5));
      const float gap = (radius_ + ui_.em(3)) / length;
      const ImVec2 tail = between(a, b, gap);
      const ImVec2 head = between(a, b, 1 - gap);
      draw_arrow(
          list_, ImVec2(tail.x + aside.x, tail.y + aside.y), ImVec2(head.x + aside.x, head.y + aside.y),
          {.colour = wait.in_cycle ? ui_.theme->bad : ui_.theme->dim, .width = ui_.em(2.2F), .scale = 1.4F * ui_.fonts.scale});
    }
  }

  /// Its role directly after the event; empty: it has none.
  std::string role_of(const Vertex& vertex) const {
    if (vertex.lane->system) return {};
    const auto roles = timeline_.roles_of(vertex.node);
    const auto after = std::partition_point(roles.begin(), roles.end(), [&](const auto& role) { return role.event <= event_; });
    return after == roles.begin() ? std::string() : timeline_.role_text(*std::prev(after));
  }

  /// The newest fault that affects it; nullptr: none.
  const sim::Timeline::Fault* fault_of(const Vertex& vertex) const {
    const sim::Timeline::Fault* out = nullptr;
    if (vertex.lane->system) return out;
    for (const sim::Timeline::Ailment& ailment : timeline_.ailments_of(vertex.node)) {
      const sim::Timeline::Fault& fault = timeline_.faults[ailment.fault];
      if (fault.begin_event <= event_ && ailment.begin <= now_ && now_ < ailment.end) out = &fault;
    }
    return out;
  }

  /// A ring that runs out towards the top. Returns the same in words, or "" if the node has no timer.
  std::string draw_timer(const Vertex& vertex) {
    const std::vector<Moment::Timer>& timers = branch_.moment(event_).timers;
    const auto timer = std::ranges::find(timers, vertex.node, &Moment::Timer::node);
    if (timer == timers.end() || vertex.lane->system || vertex.lane->client) return {};
    constexpr float kTurn = 2 * std::numbers::pi_v<float>;
    constexpr int kSegments = 40;
    const float radius = radius_ + ui_.em(kRing - 1.5F);
    list_.AddCircle(vertex.at, radius, faded(ui_.theme->faint, 0.35F), kSegments, ui_.em(3));
    list_.PathArcTo(vertex.at, radius, -kTurn / 4, kTurn * (timer->share_left(now_) - 0.25F), kSegments);
    list_.PathStroke(ui_.theme->text, 0, ui_.em(3));
    return timer->type + " " + time_left_text(timer->due - now_);
  }

  /// Writes the number of its votes into the node. Returns them in words, or "" if the node collects none.
  std::string draw_tally(const Vertex& vertex) {
    const std::vector<Sketch::Tally>& tallies = branch_.moment(event_).tallies;
    const auto tally = std::ranges::find(tallies, sim::NodeId{vertex.node}, &Sketch::Tally::node);
    if (tally == tallies.end() || vertex.lane->system) return {};
    ImFont* font = ui_.fonts.small;
    const std::string count = sim::grouped(tally->from.size()) + (tally->needed == 0 ? "" : "/" + sim::grouped(tally->needed));
    const ImVec2 half(text_width(font, count) / 2, size_of(font) / 2);
    if (half.x <= radius_) {
      // A follower with pre-votes and a candidate have different colours, so the digits get a ground of their own.
      list_.AddCircleFilled(vertex.at, radius_ - ui_.em(2), ui_.theme->panel, 24);
      list_.AddText(font, size_of(font), ImVec2(vertex.at.x - half.x, vertex.at.y - half.y), ui_.theme->text, count.c_str());
    }
    std::string words = tally->from.empty() ? "no " + tally->what : tally->what + " of";
    for (const sim::NodeId voter : tally->from) words.append(" ").append(timeline_.nodes[index(voter)].name);
    return words;
  }

  void mark_chosen_node(const Vertex& vertex) {
    const float tip_x = vertex.at.x - radius_ - ui_.em(kRing + 2);
    list_.AddTriangleFilled(ImVec2(tip_x - ui_.em(10), vertex.at.y - ui_.em(7)), ImVec2(tip_x, vertex.at.y),
                            ImVec2(tip_x - ui_.em(10), vertex.at.y + ui_.em(7)), ui_.theme->accent);
  }

  void draw_vertex(const Vertex& vertex) {
    const std::string& name = vertex.lane->name.empty() ? timeline_.nodes[vertex.node].name : vertex.lane->name;
    const std::string role = role_of(vertex);
    const sim::Timeline::Fault* fault = fault_of(vertex);
    const ImVec2 from(vertex.at.x - radius_, vertex.at.y - radius_);
    const ImVec2 to(vertex.at.x + radius_, vertex.at.y + radius_);
    ImU32 fill = role.empty() ? ui_.theme->usual_role : ui_.colours.role(*ui_.theme, role);
    if (role == "down") fill = ui_.theme->down;
    const ImU32 edge = fault != nullptr ? fault_colour(*ui_.theme, fault->type()) : ui_.theme->faint;
    const float rounding = vertex.lane->client ? ui_.em(2) : radius_;
    list_.AddRectFilled(from, to, vertex.lane->client ? ui_.theme->bar : fill, rounding);
    list_.AddRect(from, to, edge, rounding, 0, ui_.em(fault != nullptr ? 2.5F : 1));
    const std::string timer = draw_timer(vertex);
    const std::string tally = draw_tally(vertex);
    if (vertices_.size() <= kMaxNamed)
      draw_words(vertex, tally.empty() ? name : name + ": " + tally, role.empty() && fault != nullptr ? fault->kind : role);
    if (vertex.node == chosen_node_) mark_chosen_node(vertex);

    ImGui::SetCursorScreenPos(from);
    const std::string id = "cluster/" + timeline_.nodes[vertex.node].name;
    ImGui::PushID(static_cast<int>(vertex.node));
    const bool pressed = ImGui::InvisibleButton(id.c_str(), ImVec2(2 * radius_, 2 * radius_));
    ImGui::PopID();
    ui_.mark(id);
    std::string hint = name + (role.empty() ? "" : ": " + role);
    for (const std::string& more : {tally, timer, fault == nullptr ? std::string() : fault->text}) {
      if (!more.empty()) hint.append("\n").append(more);
    }
    tip(hint.c_str());
    if (is_acting_) return offer_menu(id, vertex.node, pressed);
    if (!pressed) return;
    ui_.node = vertex.node;
    ui_.tab = Tab::state;
  }

  void offer_menu(const std::string& id, std::uint32_t node, bool pressed) {
    if (ImGui::IsItemHovered()) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
    if (pressed || ImGui::IsItemClicked(ImGuiMouseButton_Right)) {
      ui_.play.on = false;
      choose_node(ui_, node);
      ImGui::OpenPopup(id.c_str());
    }
    if (!ImGui::BeginPopup(id.c_str())) return;
    draw_node_menu(ui_, node);
    ImGui::EndPopup();
  }

  /// Above the nodes of the upper half, and below the others.
  void draw_words(const Vertex& vertex, const std::string& name, const std::string& role) {
    ImFont* font = ui_.fonts.small;
    const float line = size_of(font) + ui_.em(1);
    const float lines = role.empty() ? 1 : 2;
    const float gap = radius_ + ui_.em(kRing + 1);
    const float top = vertex.at.y < centre_.y - 1 ? vertex.at.y - gap - lines * line : vertex.at.y + gap;
    const float room = ui_.em(vertices_.size() <= 6 ? 190 : 2 * kNameRoom - 14);
    const auto write = [&](const std::string& words, float y, ImU32 colour) {
      const float width = std::min(text_width(font, words), room);
      const float x = std::max(std::min(vertex.at.x - width / 2, right_ - width), left_);
      list_.AddRectFilled(ImVec2(x, y), ImVec2(x + width, y + line), faded(ui_.theme->panel, 0.8F));
      draw_text(list_, font, ImVec2(x, y), colour, words, width + 1);
    };
    write(name, top, ui_.theme->text);
    write(role, top + line, ui_.theme->dim);
  }

  Ui& ui_;
  Branch& branch_;
  const sim::Timeline& timeline_;
  ImDrawList& list_;
  std::uint32_t event_;
  sim::Time now_;
  std::vector<Vertex> vertices_;
  std::vector<std::uint32_t> vertex_of_;  // by node
  std::size_t flights_ = 0;
  std::size_t left_out_ = 0;
  ImVec2 centre_;
  float left_ = 0;
  float right_ = 0;
  float radius_ = 0;
  bool cut_ = false;
  bool is_acting_;
  std::uint32_t chosen_node_ = kNone;
  std::optional<PendingEvent> chosen_message_;
};

/// Those of a cycle first.
void list_waits(Ui& ui, const Moment& moment) {
  constexpr std::size_t kMaxListed = 32;
  if (moment.waits.empty()) return;
  const sim::Timeline& timeline = *ui.timeline();
  std::vector<Moment::Wait> waits = moment.waits;
  std::stable_partition(waits.begin(), waits.end(), [](const Moment::Wait& wait) { return wait.in_cycle; });
  heading(ui, waits.front().in_cycle ? "A cycle of waits" : "Waits");
  ui.mark(waits.front().in_cycle ? "cluster/cycle" : "cluster/waits");
  for (std::size_t i = 0; i < std::min(waits.size(), kMaxListed); ++i) {
    std::string words = timeline.nodes[waits[i].node].name + " waits for " + timeline.nodes[waits[i].on].name;
    const std::uint32_t role = timeline.role_at(waits[i].node, cursor_time(ui));
    const std::string& doing = timeline.text(role == kNone ? 0 : timeline.roles[role].role);
    if (const std::size_t comma = doing.find(','); comma != std::string::npos) words += ":" + doing.substr(comma + 1);
    wrapped(waits[i].in_cycle ? ui.theme->bad : ui.theme->dim, words);
  }
  if (waits.size() > kMaxListed) text(ui.theme->dim, "and " + sim::grouped(waits.size() - kMaxListed) + " more");
}

}  // namespace

void draw_cluster_to_act_on(Ui& ui, std::uint32_t event, float height) {
  const ImVec2 corner = ImGui::GetCursorScreenPos();
  Picture(ui, event, ui.focus.event() == 0 ? ui.timeline()->event(event).at : cursor_time(ui)).draw(height);
  const std::string caption = "At " + clock_text(cursor_time(ui)) + "\nRings are timers.";
  ImGui::GetWindowDrawList()->AddText(ui.fonts.small, size_of(ui.fonts.small), corner, ui.theme->dim, caption.c_str());
}

void draw_cluster(Ui& ui) {
  Branch* branch = ui.branch();
  if (branch == nullptr) return;
  const sim::Timeline& timeline = branch->timeline();
  const std::uint32_t event = ui.focus.event() != 0 ? ui.focus.event() : timeline.last_until(cursor_time(ui));
  text(ui.theme->text, "At " + clock_text(cursor_time(ui)) + ", after event " + sim::grouped(event));
  if (const sim::Timeline::Claim* claim = timeline.violation(); claim != nullptr && claim->event <= event)
    line(ui, ui.theme->bad, claim->name + " is violated");
  const Moment& moment = branch->moment(event);
  const bool more = !moment.logs.empty() || !moment.holdings.empty() || !moment.waits.empty();
  Picture picture(ui, event, cursor_time(ui));
  picture.draw(std::max(ImGui::GetWindowHeight() * (more ? 0.46F : 0.75F), ui.em(200)));
  picture.draw_caption();
  list_waits(ui, moment);
  draw_node_data(ui, moment);
}

}  // namespace viz
