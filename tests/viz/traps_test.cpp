// Measuring a range, copying a value, and letters of other scripts.
#include "pilot.hpp"
#include "tests/unit/catch.hpp"
#include "viz/panels/panels.hpp"

namespace {

using viz::Pilot;

std::unique_ptr<viz::Session> partitioned_raft() { return viz::test_session("scenarios/raft/partition.json", 8); }

ImVec2 place_of_second(const Pilot& pilot, double second) {
  const viz::View& view = pilot.ui.views[0];
  return {view.origin.x + viz::Axis{pilot.ui.scale, pilot.ui.range, view.size.x}.x(second * 1e9), view.origin.y + view.size.y / 2};
}

/// The duration at the start of the status line's message, in seconds.
double said_seconds(const Pilot& pilot) {
  const auto duration = sim::parse_duration(pilot.ui.notice.substr(0, pilot.ui.notice.find(' ')));
  REQUIRE(duration);
  return static_cast<double>(duration->ns) / 1e9;
}

std::string copied_by_right_click(Pilot& pilot, const std::string& name) {
  const ImVec2 corner = pilot.corner(name);
  pilot.move(ImVec2(corner.x + 5, corner.y + 5));
  pilot.wait();
  pilot.press(1);
  pilot.release(1);
  const char* text = ImGui::GetClipboardText();
  return text == nullptr ? "" : text;
}

std::size_t pixels_of_colour(const viz::Image& image, ImU32 colour) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < image.rgba.size(); i += 4) {
    if (IM_COL32(image.rgba[i], image.rgba[i + 1], image.rgba[i + 2], 255) == colour) ++count;
  }
  return count;
}

/// The first frame of a picker whose status line has this message.
std::vector<std::uint8_t> picture_of(const std::string& message, const viz::Door& door, float scale = 1) {
  viz::Ui ui;
  ui.door = &door;
  ui.font_scale = scale;
  ui.notice = message;
  viz::Canvas canvas(ui, static_cast<int>(320 * scale), static_cast<int>(120 * scale));
  canvas.frame();
  return canvas.image().rgba;
}

}  // namespace

TEST_CASE("a drag with the right button shows its duration, and then zooms", "[viz]") {
  Pilot pilot(partitioned_raft());
  const std::size_t without_label = pixels_of_colour(pilot.image(), pilot.ui.theme->accent);
  pilot.move(place_of_second(pilot, 5));
  pilot.press(1);
  pilot.move(place_of_second(pilot, 12));
  CHECK(pixels_of_colour(pilot.image(), pilot.ui.theme->accent) > without_label + 400);
  pilot.release(1);
  CHECK(viz::about(said_seconds(pilot), 7, 0.02));
  CHECK(viz::about(pilot.ui.range.length(), 7e9, 0.02));
}

TEST_CASE("a drag with Ctrl measures, and moves nothing", "[viz]") {
  Pilot pilot(partitioned_raft());
  viz::zoom(pilot.ui, 1.5, 0);
  pilot.wait();
  const viz::Range range = pilot.ui.range;
  pilot.hold_ctrl(true);
  for (const int button : {0, 1}) {
    pilot.drag(place_of_second(pilot, 12), place_of_second(pilot, 5 + button), button);
    CHECK(viz::about(said_seconds(pilot), 7 - button, 0.02));
    CHECK(pilot.ui.range == range);
    CHECK(pilot.ui.focus.event() == 0);
  }
}

TEST_CASE("a right click copies a field, a whole subtree, or a row", "[viz]") {
  Pilot pilot(partitioned_raft(), 1280, 1600);
  viz::select(pilot.ui, 0, 5545);
  pilot.wait(4);
  const std::string time = sim::to_text(pilot.ui.timeline()->event(5545).at);
  CHECK(copied_by_right_click(pilot, "field/time") == time);
  CHECK(pilot.ui.notice == "copied: " + time);

  pilot.ui.tab = viz::Tab::state;
  pilot.ui.node = 0;
  pilot.wait(4);
  const sim::Value state = *pilot.ui.inspection->state.find("state");
  const auto is_shown_abbreviated = [&](const auto& member) {
    return member.second.to_json().size() > 120 && pilot.sees("tree/state/" + member.first);
  };
  const auto subtree = std::ranges::find_if(*state.map(), is_shown_abbreviated);
  REQUIRE(subtree != state.map()->end());
  CHECK(copied_by_right_click(pilot, "tree/state/" + subtree->first) == subtree->second.to_json());

  viz::select(pilot.ui, 0, 0);
  pilot.ui.table.is_open = true;
  pilot.wait(4);
  pilot.finish();
  const auto row = pilot.ui.views[0].journal->line(2);
  CHECK(copied_by_right_click(pilot, "row/2") ==
        std::to_string(row.event) + "\t" + sim::to_text(row.at) + "\t" + row.node + "\t" + row.text);
  CHECK(pilot.ui.focus.event() == 0);
}

TEST_CASE("a long value is abbreviated between two characters", "[viz]") {
  CHECK(viz::brief(sim::Value("привет"), 4) == "\"п...");
  CHECK(viz::brief(sim::Value("привет"), 5) == "\"пр...");
}

TEST_CASE("the first frame has every letter of the font, and a box for any other", "[viz]") {
  const viz::Door door = viz::test_door();
  if (!door.read(door.fonts.front())) return;  // the built-in font has only Latin-1
  for (const float scale : {1.0F, 6.0F}) {
    const auto box = picture_of("□", door, scale);
    const auto blank = picture_of("", door, scale);
    CHECK((box != blank));
    CHECK((picture_of("领", door, scale) == box));
    for (const char* letter : {"ы", "ầ", "λ", "ł"}) {
      INFO(letter);
      const auto picture = picture_of(letter, door, scale);
      CHECK((picture != box));
      CHECK((picture != blank));
    }
  }
}

TEST_CASE("a fallback font is read only for a letter that the font lacks", "[viz]") {
  viz::Door door = viz::test_door();
  const std::string mono = "/usr/share/fonts/truetype/dejavu/DejaVuSansMono.ttf";
  const char* const only_in_mono = "⍋";
  if (!door.read(mono)) return;
  const auto box = picture_of("□", door);
  REQUIRE((picture_of(only_in_mono, door) == box));
  int reads = 0;
  door.fallback_fonts = {"absent", "fallback"};
  door.read = [&, read = door.read](const std::string& path) {
    if (path != "fallback") return read(path);
    ++reads;
    return read(mono);
  };
  picture_of("a", door);
  CHECK(reads == 0);
  CHECK((picture_of(only_in_mono, door) != box));
  CHECK(reads > 0);
}
