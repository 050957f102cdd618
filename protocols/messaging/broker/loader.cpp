#include "protocols/messaging/broker/loader.hpp"

#include <algorithm>
#include <utility>

namespace protocols::broker {

Loader::Loader(const sim::check::Workload& w) : loop{.workload = w} {}

void Loader::start(sim::Ctx& ctx) {
  connection.start(ctx, loop);
  next = connection.next;
}

void Loader::on(sim::Ctx& ctx, const clients::Next&) {
  if (producer.known()) return fill(ctx);
  connection.ask(ctx, kAnyBroker, InitProducerId{});
}

void Loader::on(sim::Ctx& ctx, sim::NodeId from, const Answer& answer) {
  if (!connection.answered(ctx, from, answer)) return;
  if (const auto* id = answer.result.as<ProducerId>()) producer.become(*id);
  for (std::size_t i = 0; i < slots.size(); ++i) {
    Slot& slot = slots[i];
    if (slot.request != answer.id || slot.request == 0) continue;
    const auto* stored = answer.result.as<Produced>();
    if (stored != nullptr) ctx.tell(Stored{.partition = slot.partition, .offset = stored->offset, .records = slot.records});
    const auto outcome = stored == nullptr ? sim::check::Outcome::info : sim::check::Outcome::ok;
    ctx.observe(sim::check::Answered{loop.process(ctx) + i, outcome, {}});
    slot = {};
  }
  fill(ctx);
}

// A partition knows only the last batches of a producer. So no batch may be further ahead of one without an answer: that one could
// no longer be recognised (max.in.flight.requests.per.connection).
bool Loader::too_far_ahead(std::uint32_t partition) const {
  const auto sequence = producer.sequences.find(partition);
  return std::any_of(connection.open.begin(), connection.open.end(), [&](const Connection::Open& open) {
    const auto* request = open.partition == partition ? open.request.as<Produce>() : nullptr;
    return request != nullptr && sequence->second - request->batch.base_sequence >= static_cast<std::int32_t>(kInFlight * kBatch);
  });
}

// The partitions take turns. So several batches for one partition are on their way only if there are few partitions.
void Loader::fill(sim::Ctx& ctx) {
  for (std::size_t i = 0; i < slots.size(); ++i) {
    if (slots[i].request != 0 || loop.done()) continue;
    const std::uint32_t partition = loop.workload.key_offset + next % loop.workload.keys;
    if (too_far_ahead(partition)) return;
    if (loop.workload.arrivals) {
      const auto after = loop.workload.wait(ctx.steady_now(), {});
      if (!after) return;
      if (*after > sim::Duration{}) return ctx.set_timer(clients::Next{}, *after);
      loop.workload.arrivals.take();
    }
    ++next;
    ++loop.issued;
    Records records;
    for (std::uint32_t r = 0; r < kBatch; ++r) records.all.push_back({.delta = r, .key = r, .value = loop.value++});
    const sim::Payload payload = ctx.share(std::move(records));
    ctx.observe(
        sim::check::Called{loop.process(ctx) + i, "batch", "[" + std::to_string(partition) + "," + std::to_string(kBatch) + "]"});
    slots[i] = {.request = connection.ask(ctx, partition, Produce{.batch = producer.batch(partition, payload, kBatch)}),
                .partition = partition,
                .records = payload};
  }
}

}  // namespace protocols::broker
