#include "protocols/platform/cloud/storage.hpp"

#include <algorithm>

namespace protocols::cloud {

std::string StorageConfig::wrong(std::size_t nodes) const {
  if (nodes > 1) return "the storage is one node, which stands for a replicated service";
  return lease < 3_s ? "\"lease\" must be at least 3s, because an instance renews it at most once a second" : "";
}

// Renewals are not written, so each lease may have been renewed just before the crash.
void Storage::start(sim::Ctx& ctx) {
  writers = ctx.saved<Writers>();
  for (auto& [disk, writer] : writers.by_disk) writer.until = ctx.steady_now() + config.lease;
  meter = ctx.saved<ObjectMeter>();
  const auto log = ctx.log<kv::Request>("objects");
  for (std::uint64_t i = log.first(); i <= log.last(); ++i) objects.apply(log.at(i));
}

void Storage::on(sim::Ctx& ctx, NodeId from, const Mount& mount) {
  const std::uint64_t epoch = mount.volume.epoch;
  const Time now = ctx.steady_now();
  const Credits full = Credits::of_volume(mount.volume.gib, config.burst_credits, config.burst_iops);
  Writer& writer = writers.by_disk.try_emplace(mount.volume.disk, Writer{.credits = full}).first->second;
  if (epoch == writer.epoch && mount.credits) writer.credits.level = *mount.credits;
  if (epoch == writer.epoch && mount.release) writer.until = now;
  if (mount.release || epoch < writer.wanted) return;
  writer.wanted = epoch;
  if (epoch > writer.epoch) {
    if (now < writer.until) ctx.mark("fenced");
    UNLESS_BUG(detach_without_fence)
      if (now < writer.until) return;
    writer.epoch = epoch;
    ctx.save(writers);
  }
  writer.until = now + config.lease;
  ctx.send(from, Lease{epoch, mount.sent, config.lease, writer.credits});
}

void Storage::on(sim::Ctx& ctx, NodeId from, const kv::Request& request) {
  const bool reads = request.command.function == kv::Function::read;
  const auto answer = reads ? objects.read(request.command.key) : objects.apply(request);
  if (!answer) return;
  if (!reads) ctx.log<kv::Request>("objects").append(request);
  meter.advance(ctx.steady_now());
  meter.objects = objects.tables->values.size();
  ++(reads ? meter.reads : meter.writes);
  ctx.save(meter);
  ctx.send(from, kv::Reply{request.session.slot, request.sequence, kv::Status::ok, std::nullopt, answer->found, answer->value});
}

void ObjectMeter::advance(Time now) {
  const std::int64_t ms = (now - at).ns / 1'000'000;
  object_ms += objects * static_cast<std::uint64_t>(ms);
  at = at + 1_ms * ms;
}

billing::Bill Storage::bill(Time now) const {
  ObjectMeter last = meter;
  last.advance(now);
  billing::Bill out;
  out.add(billing::Item::objects, last.object_ms / 1000 * config.object_kib);
  out.add(billing::Item::object_writes, last.writes);
  out.add(billing::Item::object_reads, last.reads);
  return out;
}

}  // namespace protocols::cloud
