#include "viz/model/detail/slides.hpp"

#include <algorithm>

#include "sim/engine/pattern.hpp"
#include "sim/scenario/narration.hpp"
#include "viz/model/sketches.hpp"

namespace viz {

namespace {

/// Finds the moments of one cue in a finished run.
class CueFinder {
 public:
  CueFinder(const sim::Cue& cue, const sim::Timeline& timeline, const Contents& contents)
      : cue_(cue), timeline_(timeline), contents_(contents) {}

  /// In no order.
  std::vector<sim::Time> moments() const {
    switch (cue_.kind) {
      case sim::CueKind::sends:
      case sim::CueKind::gets: return of_messages();
      case sim::CueKind::becomes: return of_roles();
      case sim::CueKind::starts: return of_restarts();
    }
    return {};
  }

 private:
  bool is_named(std::string_view name) const { return std::ranges::count(cue_.pattern.names, name) > 0; }

  bool is_among(const sim::Target& target, std::uint32_t node, sim::Time at) const {
    if (!target.nodes.empty() && std::ranges::count(target.nodes, static_cast<sim::NodeId>(node)) == 0) return false;
    if (target.role.empty()) return true;
    if (!target.system.empty() && target.system != timeline_.nodes[node].system) return false;
    const std::uint32_t role = timeline_.role_at(node, at);
    return role != sim::Timeline::kNone && role_name(timeline_.text(timeline_.roles[role].role)) == target.role;
  }

  std::vector<sim::Time> of_messages() const {
    const bool sends = cue_.kind == sim::CueKind::sends;
    std::vector<sim::Time> out;
    for (const sim::Timeline::Message& message : timeline_.messages) {
      const bool counts = sends ? !message.again && message.from != message.to : message.event != 0;
      if (!counts || !is_named(timeline_.text(message.type))) continue;
      const sim::Time at = sends ? message.sent : message.ended;
      if (!is_among(cue_.actors, sends ? message.from : message.to, at)) continue;
      if (!is_among(cue_.peers, sends ? message.to : message.from, at)) continue;
      if (sim::has_values(cue_.pattern, contents_.fields_of(message))) out.push_back(at);
    }
    return out;
  }

  std::vector<sim::Time> of_roles() const {
    std::vector<sim::Time> out;
    for (const sim::Timeline::Role& role : timeline_.roles) {
      if (is_named(role_name(timeline_.text(role.role))) && is_among(cue_.actors, role.node, role.begin)) out.push_back(role.begin);
    }
    return out;
  }

  std::vector<sim::Time> of_restarts() const {
    std::vector<sim::Time> out;
    std::vector<bool> has_started(timeline_.nodes.size());
    for (const sim::Timeline::Event& event : timeline_.events) {
      if (event.kind != sim::RecordKind::start) continue;
      if (has_started[event.node] && is_among(cue_.actors, event.node, event.at)) out.push_back(event.at);
      has_started[event.node] = true;
    }
    return out;
  }

  const sim::Cue& cue_;
  const sim::Timeline& timeline_;
  const Contents& contents_;
};

/// Empty: its cue does not come after `previous`.
std::optional<sim::Time> moment_of(const sim::Caption& caption, std::optional<sim::Time> previous, const sim::Timeline& timeline,
                                   const Contents& contents) {
  if (!caption.cue) return caption.at;
  std::vector<sim::Time> moments = CueFinder(*caption.cue, timeline, contents).moments();
  std::erase_if(moments, [&](sim::Time at) { return at < caption.at || (previous && at <= *previous); });
  std::sort(moments.begin(), moments.end());
  if (caption.cue->pattern.skip >= moments.size()) return std::nullopt;
  return std::min(moments[caption.cue->pattern.skip] + caption.cue->after, timeline.end);
}

}  // namespace

std::vector<Slide> slides_of(std::span<const sim::Caption> captions, const sim::Timeline& timeline, const Contents& contents) {
  std::vector<Slide> out;
  const Slide* previous = nullptr;  // the last one that the run reaches
  out.reserve(captions.size());
  for (const sim::Caption& caption : captions) {
    Slide& slide = out.emplace_back(Slide{.text = caption.text});
    const auto moment = moment_of(caption, previous == nullptr ? std::nullopt : std::optional(previous->until), timeline, contents);
    if (!moment) {
      slide.missed = "its cue (" + sim::cue_text(*caption.cue) + sim::skip_text(caption.cue->pattern) + ") does not come";
      if (previous != nullptr)
        slide.missed +=
            " after caption " + std::to_string(previous - out.data() + 1) + ", which is at " + sim::to_text(previous->until);
      continue;
    }
    if (*moment > timeline.end) {
      slide.missed = "the run ends at " + sim::to_text(timeline.end);
      continue;
    }
    slide.until = *moment;
    // A caption that has no span of its own says more about that of the one before.
    if (previous != nullptr) slide.from = previous->until < slide.until ? previous->until : previous->from;
    if (caption.from) slide.from = *caption.from;
    if (slide.from >= slide.until) slide.from = sim::Time{};
    previous = &slide;
  }
  return out;
}

}  // namespace viz
