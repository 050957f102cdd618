// The part of a Host that carries out delegated faults (sim/engine/delegated.hpp), or hands them to its machine.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/engine/delegated.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/guest/wire.hpp"
#include "tools/programs/servers/host.hpp"

namespace sim::servers {

namespace {

/// A reset takes one of so many packets, so that it falls on requests and on replies.
constexpr std::uint64_t kPacketsOfReset = 4;
constexpr std::size_t kMaxLossesShown = 6;

/// The disk keeps them until the engine changes them, which is between events.
std::span<const delegated::NumberedFault> active_faults(Ctx& ctx) {
  const auto* active = ctx.disk().saved(kPayloadType<delegated::ActiveFaults>).as<delegated::ActiveFaults>();
  return active == nullptr ? std::span<const delegated::NumberedFault>() : active->faults;
}

kernel::Trap trap_of(std::uint32_t number, const Fault& fault) {
  return {.fault = number,
          .kind = fault.kind == FaultKind::preempt ? kernel::Trap::Kind::preemption : kernel::Trap::Kind::crash,
          .call = fault.trap->call,
          .turn = fault.trap->turn,
          .instructions = fault.trap->instructions,
          .lasts = fault.trap->lasts.ns,
          .until = fault.trap->until.ns};
}

/// A file's name may have any bytes.
std::string printable_name(const std::string& text) { return guest::clipped(text, 500); }

}  // namespace

std::string Host::fault_orders(Ctx& ctx) {
  const std::span<const delegated::NumberedFault> active = active_faults(ctx);
  if (is_in_setup()) return {};
  if (told_faults_ && std::ranges::equal(active, *told_faults_, {}, &delegated::NumberedFault::number)) return {};
  told_faults_.emplace();
  guest::order::SetFaults faults;
  for (const auto& [number, fault] : active) {
    told_faults_->push_back(number);
    if (fault.kind == FaultKind::disk) faults.fails_syncs = true;
    if (fault.trap && fault.kind != FaultKind::reset) faults.traps.push_back(trap_of(number, fault));
  }
  return guest::wire::encode(guest::Order(std::move(faults)));
}

bool Host::has_crash_trap(Ctx& ctx) {
  return std::ranges::any_of(active_faults(ctx), [](const auto& active) { return active.fault.halts_at_call(); });
}

bool Host::reads_segments(Ctx& ctx) {
  return std::ranges::any_of(active_faults(ctx), [](const auto& active) { return active.fault.kind == FaultKind::segment; });
}

// For a packet with data. True: it is lost, and both ends get a reset, as from a middlebox that has forgotten the connection.
bool Host::resets(Ctx& ctx, std::int64_t stream, std::string_view direction, std::size_t size) {
  for (const auto& [number, fault] : active_faults(ctx)) {
    if (fault.kind != FaultKind::reset || !connections_.contains(stream)) continue;
    if (own_kernel::is_within_machine(links_.at(connections_.at(stream)).connection)) continue;
    const std::uint64_t seen = packets_seen_[number]++;
    if (seen != fault.trap->turn % kPacketsOfReset) continue;
    const NodeId peer = links_.at(connections_.at(stream)).connection.other_end(ctx.self());
    ctx.tell(delegated::Strike{number, fmt::format("with {} bytes in flight {} {}", size, direction, ctx.name_of(peer))});
    const kernel::Segment reset{.kind = Packet::reset, .stream = stream};
    send_packet(ctx, reset);
    order(reset);
    return true;
  }
  return false;
}

void Host::take(Ctx& ctx, const guest::event::NewPlace& reached) {
  ctx.mark(fmt::format("{}{}: {}", delegated::kPlaceReached, ctx.group(), printable_name(reached.place)));
}

void Host::take(Ctx& ctx, const guest::event::Struck& struck) const {
  ctx.tell(delegated::Strike{struck.fault, printable_name(masked(struck.where))});
  for (const auto& [number, fault] : active_faults(ctx)) {
    if (number == struck.fault && !fault.trap->call.empty()) ctx.mark(delegated::strike_mark(fault.trap->call));
  }
  auto state = ctx.saved<PersistentState>();
  if (struck.place.empty() || !state.last_crash.empty()) return;
  ctx.mark(fmt::format("{}{}: {}", delegated::kPlaceHit, ctx.group(), printable_name(struck.place)));
  state.last_crash = printable_name(masked(struck.where));
  keep(ctx, std::move(state));
}

// A machine learns of a power loss when it starts again.
void Host::take(Ctx& ctx, const guest::event::Lost& lost) {
  const std::string taken(lost.by_power_loss ? delegated::kLostByPower : delegated::kLostBySync);
  std::vector<std::string> shown;
  for (const std::string& what : lost.what) {
    ctx.note(taken + printable_name(masked(what)));
    if (shown.size() < kMaxLossesShown) shown.push_back(printable_name(masked(what)));
  }
  if (shown.size() < lost.what.size()) shown.push_back(fmt::format("and {} more (in the trace)", lost.what.size() - shown.size()));
  const std::string text = fmt::format("{}{}", taken, fmt::join(shown, ", "));
  ctx.tell(delegated::Consequence{ctx.name() + ": " + text});
  harm_.push_back(text);
}

}  // namespace sim::servers
