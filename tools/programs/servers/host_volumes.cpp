// The part of a Host that passes on the changes of shared volumes (linux/shared_volumes.hpp). They travel as Mail, since no fault
// of the network parts containers from their volume.
#include <algorithm>

#include "sim/engine/mailbox.hpp"
#include "tools/programs/guest/wire.hpp"
#include "tools/programs/servers/host.hpp"

namespace sim::servers {

namespace {

bool share_a_volume(const Config& one, const Config& other) {
  const auto name_in = [](const std::string& entry) { return shared_mount_in(entry).volume; };
  return std::ranges::find_first_of(one.volumes, other.volumes, {}, name_in, name_in) != one.volumes.end();
}

/// A machine that is not installed yet may begin anew, and then reads all letters again.
std::uint64_t letters_done(const Disk& disk) {
  const Payload saved = disk.saved(kPayloadType<PersistentState>);
  return saved && saved.as<PersistentState>()->installed ? saved.as<PersistentState>()->letters_read : 0;
}

}  // namespace

// A node gets its own mail too, for the case that its machine is installed again.
void Host::join_volumes(Ctx& ctx, std::uint32_t address) {
  if (config_.volumes.empty()) return;
  Mail release{.bytes = guest::wire::encode(guest::Order(kernel::shared::Changes{.host = address}))};
  for (const auto& [system, settings] : roster_.settings) {
    if (share_a_volume(config_, config_in(settings))) std::ranges::copy(ctx.members(system), std::back_inserter(release.to));
  }
  ctx.save(std::move(release));
  ctx.disk().sync(ctx.disk().written());
}

std::string Host::volume_orders(Ctx& ctx, PersistentState& state) const {
  if (config_.volumes.empty()) return {};
  const auto mailbox = ctx.saved<Mailbox>();
  std::string orders;
  for (const std::string_view letter : mailbox.after(state.letters_read)) orders += letter;
  state.letters_read = std::max(state.letters_read, mailbox.size());
  return orders;
}

// The message only wakes programs that watch the files.
void Host::take(Ctx& ctx, kernel::shared::Changes changes) const {
  const std::vector<NodeId> sharers = ctx.saved<Mail>().to;
  for (const NodeId id : sharers) {
    if (id != ctx.self()) ctx.tell(own_kernel::Direct{.to = id, .what = ctx.share(VolumeChanged{})});
  }
  ctx.tell(Mail{.to = sharers, .bytes = guest::wire::encode(guest::Order(std::move(changes))), .letters_done = letters_done});
  auto state = ctx.saved<PersistentState>();
  ++state.letters_read;
  keep(ctx, std::move(state));
}

void Host::on(Ctx& ctx, NodeId, const VolumeChanged&) {
  if (awake_) step(ctx);
}

}  // namespace sim::servers
