#include "tools/view/diagrams.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/words.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "viz/app/diagram.hpp"

namespace sim::cli {

namespace {

using DiagramFormat = viz::DiagramOptions::Format;

std::optional<DiagramFormat> format_of_diagram(const std::filesystem::path& path) {
  if (path.extension() == ".svg" || path.extension() == ".SVG") return DiagramFormat::svg;
  if (path.extension() == ".png" || path.extension() == ".PNG") return DiagramFormat::png;
  return std::nullopt;
}

/// "talk/figure.svg" and 3 give "talk/figure-3.svg".
std::string numbered_path(std::filesystem::path path, std::size_t number) {
  return path.replace_filename(fmt::format("{}-{}{}", path.stem().string(), number, path.extension().string())).string();
}

/// Empty: one is unknown (reported on stderr).
std::optional<std::vector<std::uint32_t>> nodes_named(const Timeline& timeline, const std::vector<std::string>& wanted) {
  std::vector<std::string> names;
  for (const Timeline::Node& node : timeline.nodes) names.push_back(node.name);
  for (const std::string& name : wanted) {
    if (std::ranges::count(names, name) > 0) continue;
    complain(fmt::format("--node: unknown node \"{}\", {}", name, expected_one_of(name, names)));
    return std::nullopt;
  }
  std::vector<std::uint32_t> out;
  for (std::uint32_t node = 0; node < names.size(); ++node) {  // a later process may take the name of an earlier one
    if (std::ranges::count(wanted, names[node]) > 0) out.push_back(node);
  }
  return out;
}

/// Ends the part after so many of its events. Returns a sentence about that, or nothing if it has no more.
std::string limit_events(const Timeline& timeline, std::uint64_t max_events, viz::DiagramOptions::Part& part) {
  std::uint64_t count = 0;
  Time last{};
  for (const Timeline::Event& event : timeline.events) {
    if (event.at < part.from || event.at > part.until) continue;
    if (!part.nodes.empty() && std::ranges::count(part.nodes, event.node) == 0) continue;
    ++count;
    if (count <= max_events) last = event.at;
  }
  if (max_events == 0 || count <= max_events) return {};
  part.until = last;
  return fmt::format("Only the first {} of {} events are shown, up to {}.", max_events, count, to_text(last));
}

}  // namespace

bool can_write_diagram(const ViewArguments& arguments) {
  if (format_of_diagram(arguments.diagram)) return arguments.caption == viz::kAllCaptions || all_writable({arguments.diagram});
  complain(fmt::format("--diagram: found \"{}\", expected a file whose name ends with .svg or .png", arguments.diagram));
  return false;
}

Exit write_diagrams(const ViewArguments& arguments, viz::Session& session, const viz::Door& door, const viz::ViewOptions& options) {
  const bool one_for_each = arguments.caption == viz::kAllCaptions;
  Exit result = Exit::ok;
  const auto write = [&](const viz::Picture& picture) {
    if (picture.contents.empty()) return complain(fmt::format("view: caption {} is left out: {}", picture.caption, picture.remark));
    const std::string path = one_for_each ? numbered_path(arguments.diagram, picture.caption) : arguments.diagram;
    if (result != Exit::ok || (one_for_each && !all_writable({path}))) {
      result = Exit::usage;
    } else if (const std::string why = write_bytes(path, picture.contents); !why.empty()) {
      complain(why);
      result = Exit::usage;
    } else {
      if (one_for_each) print(path + "\n");
      if (!picture.remark.empty()) complain(fmt::format("{}: {}", path, picture.remark));
    }
  };
  const viz::DiagramOptions diagram{.format = *format_of_diagram(arguments.diagram), .letters = arguments.letters};
  const std::string why = viz::draw_diagrams(session, door, options, diagram, write);
  if (why.empty()) return result;
  complain("view: " + why);
  return Exit::usage;
}

DrawnSvg draw_part_as_svg(viz::Session& session, const viz::Door& door, const WantedSvg& wanted) {
  viz::Branch& branch = session.branch(0);
  while (branch.advance(100'000)) {
  }
  const Timeline& timeline = branch.timeline();
  const auto nodes = nodes_named(timeline, wanted.nodes);
  if (!nodes) return {.status = DrawnSvg::Status::refused, .document = {}, .notice = {}};

  const Time complete_from = timeline.complete_from <= wanted.until ? timeline.complete_from : Time{};
  viz::DiagramOptions::Part part{.from = wanted.from.value_or(complete_from), .until = {}, .nodes = *nodes};
  part.until = std::max(part.from, std::min(wanted.until, timeline.end));
  DrawnSvg out{.status = DrawnSvg::Status::drawn, .document = {}, .notice = limit_events(timeline, wanted.max_events, part)};
  if (part.from > timeline.end) out.notice = fmt::format("The run ends at {}, before this part.", to_text(timeline.end));
  const Timeline::Claim* violated = timeline.violation();
  if (!out.notice.empty() && violated != nullptr && violated->at > part.until)
    out.notice += fmt::format(" The violation is later, at {}.", to_text(violated->at));
  if (!out.notice.empty()) branch.notice += (branch.notice.empty() ? "" : " ") + out.notice;
  viz::draw_diagrams(session, door, {.light = true}, {.format = DiagramFormat::svg, .part = part},
                     [&](const viz::Picture& picture) { out.document = picture.contents; });
  return out;
}

}  // namespace sim::cli
