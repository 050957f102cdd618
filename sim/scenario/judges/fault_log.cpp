#include "sim/scenario/judges/fault_log.hpp"

#include <algorithm>

namespace sim::verdicts {

namespace {

/// Whether a fault that begins now would have hit one of the messages that are already on their way.
bool has_spared_messages(const World& world, const Step& step) {
  const auto number = static_cast<std::uint32_t>(step.fault);
  const bool of_links = hits_links(world.fault(number).kind);
  const std::span<const NodeId> hit = world.fault_hit(number);
  return std::ranges::any_of(world.in_flight(), [&](const auto& message) {
    const auto [from, to] = message;
    if (of_links) return world.network().disturbed(from, to);
    return std::ranges::count(hit, from) > 0 && (!world.up(from) || world.paused(from));
  });
}

}  // namespace

[[gnu::noinline]] void FaultLog::see(const World& world) {
  const Step& step = world.last();
  std::string text = fault_text(world, step);
  const bool names_files = step.fault_strikes && world.fault(static_cast<std::uint32_t>(step.fault)).halts_at_call();
  if (!text.empty()) lines_.push_back({world.now(), std::move(text), names_files});
  if (world.now() == Time{} && !step.fault_ends && has_spared_messages(world, step)) has_spared_ = true;
}

}  // namespace sim::verdicts
