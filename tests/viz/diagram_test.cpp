// Pictures for slides, and what makes any picture honest: where marks stand, and what tells names apart.
#include "viz/app/diagram.hpp"

#include <algorithm>
#include <set>

#include "sim/trace/palette.hpp"

#include "pilot.hpp"
#include "tests/unit/catch.hpp"

namespace {

using Format = viz::DiagramOptions::Format;
using viz::Pilot;

const char* const kStory = "scenarios/raft/figure-8.json";

std::vector<viz::Picture> pictures_of(const viz::ViewOptions& view, const viz::DiagramOptions& options, const char* path = kStory) {
  const auto session = viz::test_session(path, 1);
  std::vector<viz::Picture> out;
  const auto keep = [&](const viz::Picture& picture) { out.push_back(picture); };
  REQUIRE(viz::draw_diagrams(*session, viz::test_door(), view, options, keep).empty());
  return out;
}

/// The value of an attribute of the element that has this text.
double attribute_of(const std::string& svg, const std::string& text, const std::string& name) {
  const std::size_t end = svg.find(">" + text + "</text>");
  REQUIRE(end != std::string::npos);
  return std::stod(svg.substr(svg.rfind(" " + name + "=\"", end) + name.size() + 3));
}

bool has_dejavu() { return viz::test_door().read(viz::test_door().fonts.front()).has_value(); }

}  // namespace

TEST_CASE("there is one picture for each caption, with its text, labels and nothing later", "[viz]") {
  const auto all = pictures_of({.width = 1280, .height = 720, .caption = "all"}, {.format = Format::svg});
  REQUIRE(all.size() == 7);
  CHECK(all[2].caption == 3);
  CHECK(all[2].remark.empty());
  for (const char* text : {"(b) S1 crashes.", ">Vote granted=false<", ">Vote granted=true<", ">leader, term 3<"})
    CHECK(all[2].contents.find(text) != std::string::npos);
  CHECK(all[2].contents.find("term 4") == std::string::npos);
  CHECK(all[2].contents == pictures_of({.width = 1280, .height = 720, .caption = "3"}, {.format = Format::svg}).front().contents);
}

TEST_CASE("letters grow with the picture, and its layout stays", "[viz]") {
  const std::string small = pictures_of({.width = 1280, .height = 720, .caption = "3"}, {.format = Format::svg})[0].contents;
  const std::string large = pictures_of({.width = 3840, .height = 2160, .caption = "3"}, {.format = Format::svg})[0].contents;
  for (const char* name : {"font-size", "x", "y"})
    CHECK(viz::about(attribute_of(large, "leader, term 3", name), 3 * attribute_of(small, "leader, term 3", name), 0.03));
  const std::string chosen = pictures_of({.caption = "3"}, {.format = Format::svg, .letters = 13})[0].contents;
  if (has_dejavu()) CHECK(attribute_of(chosen, "leader, term 3", "font-size") < attribute_of(small, "leader, term 3", "font-size"));
}

TEST_CASE("a picture says if lanes have no room", "[viz]") {
  const auto all = pictures_of({.width = 640, .height = 360}, {.format = Format::png, .letters = 30});
  CHECK(all.front().remark.find("of 5 lanes have room") != std::string::npos);
}

TEST_CASE("a name keeps its colour in every run, and types differ by their heads too", "[viz]") {
  std::set<ImU32> colours;
  for (const char* path : {kStory, "scenarios/raft/partition.json", "scenarios/chain/craq.json"}) {
    const Pilot pilot(viz::test_session(path, 1));
    const viz::Colours& looks = pilot.ui.colours;
    colours.insert(looks.type(*pilot.ui.theme, "RequestVote"));
    std::set<viz::Head> heads;
    std::size_t types = 0;
    for (const std::string& type : looks.types()) {
      if (!looks.has_arrows(type)) continue;
      heads.insert(looks.head(type));
      ++types;
    }
    CHECK(heads.size() == std::min(types, viz::kHeads));
  }
  CHECK(colours.size() == 1);
}

TEST_CASE("the names of one story have different colours", "[viz]") {
  using Names = std::vector<std::string_view>;
  const auto all_differ = [](const Names& names, std::size_t (*colour)(std::string_view)) {
    std::set<std::size_t> colours;
    for (const std::string_view name : names) colours.insert(colour(name));
    return colours.size() == names.size();
  };
  CHECK(all_differ({"RequestVote", "Vote", "AppendEntries", "AppendReply", "Request", "Reply"}, sim::hue_of));
  CHECK(all_differ({"Prepare", "Promise", "Accept", "Accepted", "Reject", "Decided"}, sim::hue_of));
  CHECK(all_differ({"Rumours", "Heard", "Request", "Reply"}, sim::hue_of));
  CHECK(all_differ({"Interval", "Joined", "EditRequest", "ReadRequest", "Reply"}, sim::hue_of));
  CHECK(all_differ({"Place", "Hold", "Answer", "Release"}, sim::hue_of));
  CHECK(all_differ({"infective", "susceptible", "up to date"}, sim::colour_of_role));
  CHECK(all_differ({"acceptor", "proposer", "learner"}, sim::colour_of_role));
  CHECK(all_differ({"closed", "open", "half-open"}, sim::colour_of_role));
}

TEST_CASE("a cross stands in the lane of the receiver, at the time of the loss", "[viz]") {
  Pilot pilot(viz::test_session(kStory, 1), 1280, 720);
  const viz::View& view = pilot.ui.views[0];
  const viz::Axis axis{pilot.ui.scale, pilot.ui.range, view.size.x};
  std::size_t crosses = 0;
  for (const viz::ArrowLine& arrow : view.scene.arrows) {
    if (arrow.fate == sim::MessageFate::delivered) continue;
    const sim::Timeline::Message& message = pilot.ui.timeline()->messages[arrow.message];
    const auto lane = std::ranges::find(view.scene.lanes, message.to, &viz::LaneRow::node);
    CHECK(arrow.y1 > lane->y + view.metrics.ribbon);
    CHECK(arrow.y1 < lane->y + view.metrics.lane);
    CHECK(viz::about(arrow.x1, axis.x(static_cast<double>(message.ended.ns)), 1e-4));
    ++crosses;
  }
  CHECK(crosses >= 9);
}

TEST_CASE("a bundle lies on one of its messages", "[viz]") {
  const auto session = viz::test_session("scenarios/raft/partition.json", 7);
  const sim::Timeline& timeline = session->branch(0).timeline();
  const viz::Lanes lanes = viz::Lanes::of(timeline);
  const viz::Axis axis{viz::Scale::time, viz::whole(timeline, viz::Scale::time), 900};
  const viz::Scene scene =
      viz::compose({.timeline = &timeline, .lanes = &lanes, .axis = axis, .height = 2000, .detail = viz::Detail::bundles});
  REQUIRE(scene.bundles.size() > 20);
  for (const viz::BundleLine& bundle : scene.bundles) {
    const std::uint32_t sender = std::ranges::find(scene.lanes, bundle.y0, &viz::LaneRow::middle)->node;
    CHECK(std::ranges::any_of(timeline.messages, [&](const sim::Timeline::Message& message) {
      return message.from == sender && axis.x(static_cast<double>(message.sent.ns)) == bundle.x0 &&
             axis.x(static_cast<double>(message.ended.ns)) == bundle.x1;
    }));
  }
}
