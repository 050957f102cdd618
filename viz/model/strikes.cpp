#include "viz/model/strikes.hpp"

#include <iterator>
#include <map>
#include <set>

namespace viz {

std::vector<Strike> last_strikes(const sim::Timeline& timeline, sim::Time until, std::size_t count) {
  constexpr std::size_t kMaxLength = 300;  // the event's own notes have the rest
  std::map<std::uint32_t, std::string> by_event;
  for (const sim::Timeline::FaultEvent& fault : timeline.fault_events) {
    if (fault.phase != sim::FaultPhase::strikes || fault.fault == sim::Timeline::kNone) continue;
    const std::optional<sim::FaultKind> type = timeline.faults[fault.fault].type();
    if (type == sim::FaultKind::crash || type == sim::FaultKind::kill) by_event[fault.event] = fault.text;
  }
  std::set<std::uint32_t> clipped;
  for (const sim::Timeline::Loss& loss : timeline.losses) {
    std::string& text = by_event[loss.event];
    if (text.empty()) {
      text = timeline.nodes[loss.node].name + ": " + std::string(sim::note_prefix(loss.cause)) + loss.what;
    } else if (text.size() < kMaxLength) {
      text += ", " + loss.what;
    } else if (clipped.insert(loss.event).second) {
      text += ", ...";
    }
  }
  std::vector<Strike> strikes;
  for (const auto& [event, text] : by_event) {
    if (event != 0 && timeline.event(event).at <= until) strikes.push_back({event, text});
  }
  if (strikes.size() > count) strikes.erase(strikes.begin(), std::prev(strikes.end(), static_cast<std::ptrdiff_t>(count)));
  return strikes;
}

}  // namespace viz
