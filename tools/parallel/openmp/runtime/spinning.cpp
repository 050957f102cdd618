#include "tools/parallel/openmp/runtime/spinning.hpp"

#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

// In pairs of an access and a basic block.
constexpr std::int64_t kLongestRound = 128;
constexpr std::int64_t kLongestLook = 16;
constexpr int kRoundsOfGrace = 3;  // a lock that is seen to be free must still be taken

std::int64_t cost_of(std::int64_t steps) { return steps * (settings.access_cost + settings.block_cost); }

void count_as_waiting(std::int64_t work, std::int64_t busy) {
  me->work -= work;
  me->busy -= busy;
  me->waited += busy;
}

void settle(Spin& spin) {
  if (spin.rounds_of_grace > 0) count_as_waiting(spin.work, spin.busy);
  spin.work = 0;
  spin.busy = 0;
  spin.rounds_of_grace = 0;
}

void end_round(Spin& spin) {
  const std::uint64_t trail = me->trail - spin.round.trail;
  if (std::exchange(spin.trail, trail) != trail) return settle(spin);
  spin.work += me->work - spin.round.work;
  spin.busy += me->busy - spin.round.busy;
  if (spin.rounds_of_grace > 0) --spin.rounds_of_grace;
}

void note_value(Spin& spin, const void* address, std::uint64_t value) {
  const auto seen = std::find_if(spin.seen.begin(), spin.seen.end(), [&](const Spin::Seen& it) { return it.address == address; });
  if (seen == spin.seen.end()) {
    spin.seen[spin.replaced++ % spin.seen.size()] = {.address = address, .value = value};
  } else if (std::exchange(seen->value, value) != value) {
    spin.rounds_of_grace = kRoundsOfGrace;
  }
}

}  // namespace

Progress progress() {
  return {.work = me->work, .busy = me->busy, .slept = me->slept, .trail = me->trail, .writes = me->writes, .chunks = me->chunks};
}

void note_poll(const void* address, std::uint64_t value) {
  if (active_teams == 0) return;
  Spin& spin = me->spin;
  const std::int64_t computed = me->work - spin.round.work - (me->slept - spin.round.slept);
  if (!spin.polling || me->writes != spin.round.writes || me->chunks != spin.round.chunks || computed > cost_of(kLongestRound)) {
    settle(spin);
    spin.polling = true;
    spin.anchor = address;
  } else if (address == spin.anchor) {
    end_round(spin);
  }
  if (address == spin.anchor) spin.round = progress();
  note_value(spin, address, value);
}

void end_polling() {
  settle(me->spin);
  me->spin.polling = false;
}

void discount_if_idle(const Progress& begun) {
  const std::int64_t work = me->work - begun.work;
  if (me->writes == begun.writes && me->chunks == begun.chunks && work <= cost_of(kLongestLook))
    count_as_waiting(work, me->busy - begun.busy);
}

}  // namespace omp
